import { isDeepStrictEqual } from 'node:util';
import { Box } from 'ink';
import InkTable, { type CellProps } from 'ink-table';
import { createContext, memo, type ReactElement, use } from 'react';
import { isBreached } from '../../model/core/severity.ts';
import { findRecentMaintenance, type RollingMaintenance } from '../../model/maintenance/progress.ts';
import { hasOnlyTunnel, isHostUnreachable } from '../../model/sample/access.ts';
import type { ErrorKind } from '../../model/sample/sample.ts';
import { getCurrentState, hasIssue } from '../../model/view/members/member-state.ts';
import { isRebooting } from '../../model/view/nodes/reboots.ts';
import type { MemberView } from '../../model/view/view.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { formatDuration } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import { paintLine } from '../theme.ts';
import { drawMemberMarker } from '../widgets/markers.ts';
import { cell, clippedSpan, joinSpans, measureSpans, sanitize, span } from '../widgets/row.ts';
import {
  drawNodeStep,
  drawRole,
  drawSafeToDrain,
  drawSparklines,
  drawUsualFsync,
  drawValue,
  formatSparkHead,
  formatValueHead,
  type Sparklines,
} from './cells.ts';
import { drainColumns, fitTableShape, hasSparkline, stepColumns, type TableShape, usualColumns } from './columns.ts';
import { orderMembers, pickVisibleMembers } from './order.ts';

export type MembersProps = {
  readonly area: Area;
  readonly columns: readonly TableColumn[];
  readonly rows: readonly TableRow[];
};

export type TableColumn = {
  readonly key: string;
  /** Padded to the column's fixed width. */
  readonly head: Line;
  readonly align: 'left' | 'right';
  /** The blanks before the column. */
  readonly gap: number;
};

type TableRow = {
  readonly cells: Readonly<Record<string, Line>>;
  /** A text that follows the cell with the key `after`, in place of the remaining cells. */
  readonly note?: { readonly after: string; readonly line: Line } | undefined;
};

/** ink-table passes only text to its cells, so they look up their tones here. */
const TableContext = createContext<MembersProps | undefined>(undefined);

/** The member table. ink-table measures, pads and aligns the columns. */
export const Members = memo(function Members(props: MembersProps): ReactElement {
  const { area, columns, rows } = props;
  return (
    <TableContext value={props}>
      <Box height={area.rows} flexShrink={0}>
        <InkTable
          data={rows.map(({ cells }) =>
            Object.fromEntries(columns.map(({ key }) => [key, joinSpans(cells[key] ?? [])])),
          )}
          columns={columns.map(({ key, head, align, gap }) => ({
            key,
            heading: joinSpans(head),
            align,
            padding: [gap, 0],
          }))}
          measure={measureWidth}
          header={Cell}
          cell={Cell}
          skeleton={null}
        />
      </Box>
    </TableContext>
  );
}, isDeepStrictEqual);

function Cell({ row, column, children }: CellProps): string {
  const table = use(TableContext);
  const definition = table?.columns[column];
  if (table === undefined || definition === undefined) return '';
  const { cells, note } = table.rows[row ?? -1] ?? { cells: { [definition.key]: definition.head } };
  const spans = cells[definition.key] ?? [];
  const padded = String(children);
  const { length } = joinSpans(spans);
  // A column has padding only on its left, so the text ends with a right-aligned cell and follows the gap in any other.
  const start = definition.align === 'right' ? padded.length - length : definition.gap;
  const before = [span(padded.slice(0, start)), ...spans];
  if (note?.after === definition.key) return paintLine([...before, ...note.line], table.area.display);
  if (note && table.columns.findIndex(({ key }) => key === note.after) < column) return '';
  return paintLine([...before, span(padded.slice(start + length))], table.area.display);
}

/** A maintenance adds columns to the table, but never displaces a sparkline. */
export function selectMembers(context: PaneContext): MembersProps {
  const { view, state, display, rows } = context;
  const area = pickArea(context);
  if (state.hidden.includes('members') && rows === 1) {
    const head = [span('members hidden: 2 shows them', 'dim')];
    return { area, columns: [{ key: 'name', head, align: 'left', gap: 0 }], rows: [] };
  }
  const shape = fitTableShape(view, context.columns, state.columns, display);
  const members = pickVisibleMembers(view, state, rows - 1);
  const sparklines = new Map(
    shape.columns.filter(hasSparkline).map(({ key }) => [key, drawSparklines(context, members, key, shape.spark)]),
  );
  const columns = buildTableColumns(context, shape, orderMembers(view, state).length - members.length, sparklines);
  const table = { shape, columns, sparklines, maintenance: findRecentMaintenance(view) };
  return { area, columns, rows: members.map((member) => buildMemberRow(context, member, table)) };
}

/** What all rows have in common. */
type TableParts = {
  readonly shape: TableShape;
  readonly columns: readonly TableColumn[];
  /** By column. */
  readonly sparklines: ReadonlyMap<string, Sparklines>;
  readonly maintenance: RollingMaintenance | undefined;
};

const usualColumn: TableColumn = {
  key: 'usual',
  head: [cell('USUAL', usualColumns, 'dim', 'right')],
  align: 'right',
  gap: 1,
};

export function buildTableColumns(
  context: PaneContext,
  shape: TableShape,
  hiddenCount = 0,
  sparklines?: TableParts['sparklines'],
): TableColumn[] {
  const leftAligned = (key: string, head: string, columns: number, gap: number): TableColumn[] =>
    columns === 0 ? [] : [{ key, head: [cell(head, columns, 'dim')], align: 'left', gap }];
  const count = hiddenCount > 0 ? `+${hiddenCount}` : '';
  return [
    ...leftAligned('name', shape.role > 0 || count === '' ? '  MEMBER' : `  ${count}`, shape.name + 2, 0),
    ...leftAligned('role', count === '' ? 'ROLE' : `${count} more`, shape.role, 2),
    ...leftAligned('step', 'STEP', shape.hasStep ? stepColumns : 0, 1),
    ...shape.columns.flatMap((column): TableColumn[] => {
      const { column: sorted, inverted } = context.state.sort;
      const arrow = inverted ? '^' : 'v';
      const order = column.key === sorted ? arrow : '';
      const isSpark = hasSparkline(column);
      const range = sparklines?.get(column.key)?.range;
      const head = isSpark
        ? formatSparkHead(context, column, shape.spark, { order, range })
        : order + formatValueHead(column);
      const spans = [span(head, order ? 'accent' : 'dim')];
      return [
        { key: column.key, head: spans, align: isSpark ? 'left' : 'right', gap: isSpark ? 2 : 2 - order.length },
        ...(shape.hasUsual && column.key === 'walFsyncP99' ? [usualColumn] : []),
      ];
    }),
    ...leftAligned('safe', 'SAFE TO DRAIN', shape.hasDrain ? drainColumns : 0, 2),
  ];
}

function buildMemberRow(
  context: PaneContext,
  member: MemberView,
  { shape, columns, sparklines, maintenance }: TableParts,
): TableRow {
  const { view } = context;
  const getSparkline = (key: string) => sparklines.get(key)?.lines.get(member.id) ?? [];
  const cells: Record<string, Line> = { name: drawName(context, member, shape), role: [drawRole(member, shape.role)] };
  if (shape.hasStep) cells.step = [drawNodeStep(view, member, maintenance)];
  const problem = isRebooting(view, member) && context.diagnosis.goOn ? undefined : describeProblem(member);
  if (problem !== undefined) {
    // The first sparkline stays, because it shows when the member stopped responding.
    const spark = shape.columns.slice(0, 1).find(hasSparkline);
    if (spark) cells[spark.key] = getSparkline(spark.key);
    const filled = columns.filter(({ key }) => key in cells);
    const used = sumBy(filled, ({ key, head, gap }) => gap + (key === spark?.key ? shape.spark : measureSpans(head)));
    const line = drawNote(context, member, problem, context.columns - used);
    return { cells, note: { after: filled.at(-1)?.key ?? 'name', line } };
  }
  for (const column of shape.columns) {
    const value = drawValue(context, member, column);
    cells[column.key] = hasSparkline(column)
      ? [...getSparkline(column.key), cell(value.text, column.width, value.tone, 'right')]
      : [value];
  }
  if (shape.hasUsual) cells.usual = [drawUsualFsync(member)];
  if (shape.hasDrain) cells.safe = [drawSafeToDrain(view, member)];
  return { cells };
}

/** A label that is too long keeps the digits that tell members of the same name apart. */
function shortenLabel(label: string, columns: number): string {
  const [, name, digits] = /^(.*)(:[0-9a-f]{4})$/.exec(label) ?? [];
  return name === undefined || digits === undefined || measureWidth(label) <= columns
    ? label
    : fitText(name, columns - digits.length) + digits;
}

function drawName(
  { view, display, state }: PaneContext,
  member: MemberView,
  { name: columns, role }: TableShape,
): Span[] {
  const isPlanned = isRebooting(view, member);
  // Without a role column, the name's color marks the leader.
  const defaultTone = role === 0 && member.role === 'leader' ? 'accent' : 'plain';
  const levelTone = isBreached(member.level) ? member.level : defaultTone;
  const tone = isPlanned ? 'bold' : levelTone;
  const label = shortenLabel(sanitize(member.label, display), columns);
  return [
    drawMemberMarker(view, member, display),
    cell(label, columns, state.selectedId === member.id ? 'selected' : tone),
  ];
}

function drawNote({ display }: PaneContext, { ageSeconds, level }: MemberView, problem: string, columns: number): Line {
  const text = `  ${sanitize(problem, display)}`;
  const timed = ageSeconds ? `${text} for ${formatDuration(Math.round(ageSeconds))}` : text;
  const tone = ({ unknown: 'dim', ok: 'plain', warning: 'warning', critical: 'critical' } as const)[level];
  return [clippedSpan(measureWidth(timed) <= columns ? timed : text, columns, tone)];
}

const errorLabels: Readonly<Partial<Record<ErrorKind, string>>> = {
  refused: 'connection refused',
  reset: 'connection reset',
  timeout: 'no response',
  dns: 'DNS lookup failing',
  tls: 'TLS handshake failing',
};

/** Returns the text that replaces a member's values, or undefined if it has values to show. */
function describeProblem(member: MemberView): string | undefined {
  const { sample, problem } = member;
  const state = getCurrentState(member);
  if (state.kind === 'never-started') return 'never started';
  if (hasIssue(member, 'defragmenting')) return 'defragmenting';
  if (state.kind === 'starting') return state.phase === 'waiting-for-peers' ? 'waiting for its peers' : 'starting';
  if (state.kind === 'stopping') return 'shutting down';
  if (state.kind === 'unknown') {
    if (state.reason === 'reconnecting') return 'running, but no port-forward';
    if (hasOnlyTunnel(sample)) return `unknown: ${sample.tunnelError?.text}`;
    return {
      denied: problem,
      indirect: 'not seen from here',
      'no-address': 'address unknown',
      'local-error': 'not queried',
    }[state.reason];
  }
  if (member.access !== 'down') return undefined;
  // A firewall looks the same as a host that is down.
  if (isHostUnreachable(sample.statusError)) return 'unreachable';
  const { kind, text } = sample.statusError ?? sample.metricsError ?? { kind: 'other', text: 'no response' };
  return errorLabels[kind] ?? text;
}
