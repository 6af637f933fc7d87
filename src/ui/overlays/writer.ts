import { maxKeysPerWriter } from '../../model/sample/writes-sample.ts';
import type { WriterView } from '../../model/view/writes-view.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../../util/format.ts';
import { backKey, scrollKeys } from '../keys/key.ts';
import type { Line } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import type { OverlayState } from '../state.ts';
import { cell, row, sanitize, span } from '../widgets/row.ts';
import { backToPanes, drawFields, drawPage, type PageField } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    writer: { readonly resource: string; readonly writer: string | undefined };
  }
}

export const writerOverlay: OverlayRecord<'writer'> = {
  opener: undefined,
  draw: drawWriterDetail,
  keys: () => [backKey, ...scrollKeys],
  back: backToPanes,
};

/** Draws one writer's statistics and its most written keys. */
function drawWriterDetail(props: OverlayProps, overlay: OverlayState<'writer'>): Line[] {
  const { view, state, columns, display } = props;
  const title = `${sanitize(overlay.writer ?? 'Unknown writer', display)}, ${sanitize(overlay.resource, display)}`;
  const found = view.writes?.writers.find(
    ({ resource, writer }) => resource === overlay.resource && writer === overlay.writer,
  );
  const lines = found
    ? [...drawFields(listFields(found, props), columns), row(columns, []), ...drawKeys(found, props)]
    : [row(columns, [span('no writes in this period', 'dim')])];
  return drawPage(title, lines, state.overlayScroll ?? 0, props);
}

function listFields(writer: WriterView, { display, view }: OverlayProps): PageField[] {
  const { writesPerSecond, deletesPerSecond, bytesPerSecond, nowPerSecond, share, owner, namespaces, objects } = writer;
  const rates = `${formatPerSecond(writesPerSecond)}, now ${formatPerSecond(nowPerSecond)}`;
  return [
    ['writes', `${rates}; ${formatRatio(share)} of all writes`],
    ...(deletesPerSecond > 0 ? [['deletes', formatPerSecond(deletesPerSecond)] as PageField] : []),
    ['bytes', `${formatBytes(bytesPerSecond * 60)}/min`],
    ...(namespaces.length > 0 ? [['namespaces', sanitize(namespaces.join(', '), display)] as PageField] : []),
    ...(owner === undefined ? [] : [['controlled by', sanitize(owner, display)] as PageField]),
    ['objects', objects >= maxKeysPerWriter ? `${maxKeysPerWriter} or more` : `${objects}`],
    ['over', `${Math.round(view.writes?.seconds ?? 0)} s`],
  ];
}

const valueWidth = 9;

function drawKeys({ keys, exact }: WriterView, { columns, display }: OverlayProps): Line[] {
  if (keys.length === 0) return [row(columns, [span('Keys are only tracked for the busiest writers.', 'dim')])];
  const keyWidth = columns - 2 * valueWidth;
  const prefix = exact ? '' : '>';
  return [
    row(columns, [
      cell('KEY', keyWidth, 'dim'),
      cell('writes/s', valueWidth, 'dim', 'right'),
      cell('B/min', valueWidth, 'dim', 'right'),
    ]),
    ...keys.map(({ key, writesPerSecond, bytesPerSecond }) =>
      row(columns, [
        cell(sanitize(key, display), keyWidth),
        cell(`${prefix}${formatPerSecond(writesPerSecond)}`, valueWidth, 'plain', 'right'),
        cell(`${prefix}${formatBytes(bytesPerSecond * 60)}`, valueWidth, 'plain', 'right'),
      ]),
    ),
  ];
}
