import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { explainDenial, groupTlsErrors, listAuthErrors } from '../../model/sample/connection-errors.ts';
import { explainFailedSetup, lacksCertificates } from '../../model/view/failed-discovery.ts';
import { measureWidth } from '../../text/width.ts';
import type { Host } from '../host.ts';
import { fitTableShape } from '../members/columns.ts';
import { buildTableColumns, Members, type TableColumn } from '../members/members.tsx';
import { type Area, type Line, type PaneContext, pickArea } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { drawMarker } from '../widgets/markers.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';

type EndpointsProps = {
  readonly area: Area;
  readonly tableColumns: readonly TableColumn[];
  readonly endpoints: readonly Endpoint[];
  readonly hint: string | undefined;
};

type Endpoint = { readonly url: string; readonly error: string | undefined };

/** Replaces the member table while no member is known. Shows its header row and each endpoint's error. */
export const Endpoints = memo(function Endpoints(props: EndpointsProps): ReactElement {
  const { area, tableColumns } = props;
  return (
    <>
      <Members area={{ ...area, rows: 1 }} columns={tableColumns} rows={[]} />
      {area.rows > 1 && <Lines area={{ ...area, rows: area.rows - 1 }} lines={drawEndpoints(props)} />}
    </>
  );
}, isDeepStrictEqual);

export function selectEndpoints(context: PaneContext, host: Pick<Host, 'endpoints' | 'mode'>): EndpointsProps {
  const { view, state, columns, display } = context;
  const errors = new Map(view.endpoints.map(({ endpoint, error }) => [endpoint, error.text]));
  for (const [first, ...others] of groupTlsErrors(view.endpoints))
    for (const { endpoint } of others) errors.set(endpoint, `same error as ${first.endpoint}`);
  const urls = new Set([...(host.mode === 'live' ? host.endpoints : []), ...errors.keys()]);
  const [authError] = listAuthErrors(view);
  // If another cause is known, the address and the certificates are right.
  const isExplained =
    view.kubernetes !== undefined ||
    explainFailedSetup(view) !== undefined ||
    (view.causes.length > 0 &&
      view.causes.every(({ cause, confidence }) => cause !== 'no-answer' || confidence === 'high'));
  return {
    area: pickArea(context),
    tableColumns: buildTableColumns(context, fitTableShape(view, columns, state.columns, display)),
    // The default endpoint is not expected to work in these cases.
    endpoints: [...urls].map((url) => ({
      url,
      error: view.isEtcdAbsent || lacksCertificates(view) ? undefined : errors.get(url),
    })),
    hint: isExplained
      ? undefined
      : `Retrying at every interval. ${authError ? explainDenial(authError).remedy : defaultHint}`,
  };
}

const defaultHint =
  'Set the address with --endpoints, and TLS with --cacert, --cert and --key. `etcdoc discover` shows what runs on this host.';

export const countEndpointRows = (context: PaneContext, host: Pick<Host, 'endpoints' | 'mode'>): number =>
  drawEndpoints(selectEndpoints({ ...context, rows: Number.POSITIVE_INFINITY }, host)).length;

/** Errors are shown in full while there is room, because they help more than the hint. */
function drawEndpoints({ area, endpoints, hint }: EndpointsProps): Line[] {
  let spare = area.rows - 1 - endpoints.length;
  const lines = endpoints.flatMap((endpoint) => {
    const full = wrapEndpoint(endpoint, area);
    if (full.length - 1 > spare) return [drawEndpoint(endpoint, area)];
    spare -= full.length - 1;
    return full;
  });
  const hints = drawText(sanitize(hint, area.display), area.columns, 'dim', [span('  ')]);
  return hints.length <= spare ? [...lines, ...hints] : lines;
}

function wrapEndpoint(endpoint: Endpoint, area: Area): Line[] {
  const [url, error] = [sanitize(endpoint.url, area.display), sanitize(endpoint.error, area.display)];
  if (measureWidth(`  ${url}  ${error}`) <= area.columns) return [drawEndpoint(endpoint, area)];
  return [drawEndpoint({ url, error: '' }, area), ...drawText(error, area.columns, 'warning', [span('    ')])];
}

function drawEndpoint({ url, error }: Endpoint, { columns, display }: Area): Line {
  const marker = error === undefined ? drawMarker('unknown', 'dim', display) : drawMarker('down', 'critical', display);
  return row(columns, [
    marker,
    span(sanitize(url, display)),
    span(error ? `  ${sanitize(error, display)}` : '', 'warning'),
  ]);
}
