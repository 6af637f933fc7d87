import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { hasNoQuota } from '../../model/core/reading.ts';
import { summarizeSafeToStop } from '../../model/maintenance/can-drain.ts';
import { planDefrag } from '../../model/maintenance/defrag-plan.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { formatBytes, formatRatio, joinLabels } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { listZoomKeys } from '../keys/key.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import type { StackedPaneRecord } from '../records.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, drawText, drawTitle, row, sanitize } from '../widgets/row.ts';

type MaintenanceProps = { readonly area: Area; readonly title: readonly Span[]; readonly items: readonly Item[] };

type Item = { readonly label: string; readonly text: string; readonly isDue?: boolean };

const labelColumns = 8;

/** Hints on draining, the quota and defragmentation. Unless zoomed, it shows only the hints that are due. */
const MaintenanceHints = memo(function MaintenanceHints(props: MaintenanceProps): ReactElement {
  return <Lines area={props.area} lines={drawMaintenance(props)} />;
}, isDeepStrictEqual);

export const maintenancePane: StackedPaneRecord = {
  title: 'maintenance',
  digit: '8',
  position: 20,
  requestRows: (context, { columns }) => [{ priority: 'due', min: countMaintenanceRows({ ...context, columns }) }],
  render: (context) => <MaintenanceHints {...selectMaintenance(context)} />,
  keys: listZoomKeys,
};

export function selectMaintenance(context: PaneContext): MaintenanceProps {
  const { view, diagnosis, state } = context;
  // The header's second line shows the same text, unless a note replaces it.
  const isDue = diagnosis.notes.length > 0 && !diagnosis.goOn;
  const drain = isDue || state.zoomed ? { label: 'drain', text: summarizeSafeToStop(view).text, isDue } : undefined;
  const items = [drain, describeQuota(view), describeDefrag(view)].flatMap((item) =>
    item && (item.isDue || state.zoomed) ? [item] : [],
  );
  return { area: pickArea(context), title: drawTitle(context, 'maintenance', 'Maintenance'), items };
}

/** The pane is hidden while there is a problem, because the advice then says what not to do. */
export function countMaintenanceRows(context: PaneContext): number {
  if (context.diagnosis.badge.level !== 'ok' || context.view.members.length === 0) return 0;
  const props = selectMaintenance(context);
  return props.items.length === 0 ? 0 : drawMaintenance(props).length;
}

export function drawMaintenance({ area: { columns, display }, title, items }: MaintenanceProps): Line[] {
  const lines = items.flatMap(({ label, text }) =>
    drawText(sanitize(text, display), columns, 'plain', [cell(label, labelColumns, 'dim')]),
  );
  return [row(columns, title), ...lines];
}

function describeQuota({ members }: ClusterView): Item | undefined {
  const fullest = findFullest(members);
  const used = fullest?.readings.quotaUsedRatio.value;
  if (fullest === undefined) return undefined;
  const { quotaBytes, dbSizeBytes, dbGrowthBytesPerSecond } = fullest.readings;
  const growth = (dbGrowthBytesPerSecond.value ?? 0) * 3600;
  const growthText = growth >= 1024 ? `, growing ${formatBytes(growth)}/h` : '';
  if (hasNoQuota(quotaBytes) && dbSizeBytes.value !== undefined)
    return { label: 'quota', text: `${formatBytes(dbSizeBytes.value)} used, no quota is set${growthText}` };
  if (used === undefined) return undefined;
  const quota = quotaBytes.value;
  const total = quota === undefined ? 'the quota' : formatBytes(quota);
  return { label: 'quota', text: `${formatRatio(used)} of ${total} used${growthText}`, isDue: used >= 0.5 };
}

function describeDefrag(view: ClusterView): Item | undefined {
  const { steps } = planDefrag(view);
  const freedBytes = sumBy(steps, ({ returnsBytes }) => returnsBytes);
  if (steps.length > 0)
    return { label: 'defrag', text: `${joinLabels(steps)}: would free ${formatBytes(freedBytes)}`, isDue: true };
  const shares = view.members.flatMap(({ readings }) => readings.dbInUseRatio.value ?? []);
  if (shares.length === 0) return undefined;
  return { label: 'defrag', text: `not needed: ${formatRatio(Math.min(...shares))} of the file is in use` };
}

function findFullest(members: readonly MemberView[]): MemberView | undefined {
  const used = ({ readings }: MemberView) => readings.quotaUsedRatio.value ?? -1;
  return members.toSorted((a, b) => used(b) - used(a))[0];
}
