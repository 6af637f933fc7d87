import { formatDuration } from '../../model/basics/format.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { type Maintenance, runningMaintenance } from '../../model/maintenance/progress.ts';
import { isHostUnreachable } from '../../model/sample/access.ts';
import type { ErrorKind } from '../../model/sample/sample.ts';
import { currentState, hasIssue } from '../../model/view/member-state.ts';
import { isRebooting } from '../../model/view/reboots.ts';
import type { MemberView } from '../../model/view/view.ts';
import { fit, width } from '../../text/width.ts';
import { type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import { cell, cutSpan, foreign, signOfMember, signSpan, span, widthOf } from '../widgets/row.ts';
import { figureHead, figureSpan, roleSpan, sparkHead, sparkSpans } from './cells.ts';
import { hasSparkline, safeColumns, stepColumns, type TableShape, tableShape } from './columns.ts';
import type { MembersProps, TableColumn, TableRow } from './members.tsx';
import { listMembers, orderedMembers } from './order.ts';
import { safeSpan, stepSpan } from './steps.ts';

/** Returns the member table. A maintenance adds columns to it and takes none of the sparklines away. */
export function selectMembers(context: PaneContext): MembersProps {
  const { view, state, look, rows } = context;
  const area = pickArea(context);
  if (state.hidden.includes('members') && rows === 1) {
    const head = [span('members hidden: 2 shows them', 'dim')];
    return { area, columns: [{ key: 'name', head, align: 'left', gap: 0 }], rows: [] };
  }
  const shape = tableShape(view, context.columns, state.columns, look);
  const members = listMembers(view, state, rows - 1);
  const columns = listColumns(context, shape, orderedMembers(view, state).length - members.length);
  const maintenance = runningMaintenance(view);
  return { area, columns, rows: members.map((member) => memberRow(context, member, shape, columns, maintenance)) };
}

/** `more` counts the members that have no row. */
export function listColumns(context: PaneContext, shape: TableShape, more = 0): TableColumn[] {
  const left = (key: string, head: string, columns: number, gap: number): TableColumn[] =>
    columns === 0 ? [] : [{ key, head: [cell(head, columns, 'dim')], align: 'left', gap }];
  const count = more > 0 ? `+${more}` : '';
  return [
    ...left('name', shape.role > 0 || count === '' ? '  MEMBER' : `  ${count}`, shape.name + 2, 0),
    ...left('role', count === '' ? 'ROLE' : `${count} more`, shape.role, 1),
    ...left('step', 'STEP', shape.hasStep ? stepColumns : 0, 1),
    ...shape.columns.map((column): TableColumn => {
      const { column: sorted, inverted } = context.state.sort;
      const order = column.key !== sorted ? '' : inverted ? '^' : 'v';
      const isSpark = hasSparkline(column);
      const head = isSpark ? sparkHead(context, column, shape.spark) : figureHead(column);
      const spans = [span(order + head, order ? 'accent' : 'dim')];
      return { key: column.key, head: spans, align: isSpark ? 'left' : 'right', gap: 2 - order.length };
    }),
    ...left('safe', 'SAFE TO DRAIN', shape.hasSafe ? safeColumns : 0, 2),
  ];
}

function memberRow(
  context: PaneContext,
  member: MemberView,
  shape: TableShape,
  columns: readonly TableColumn[],
  maintenance: Maintenance | undefined,
): TableRow {
  const { view } = context;
  const cells: Record<string, Line> = {
    name: nameSpans(context, member, shape),
    role: [roleSpan(member, shape.role)],
  };
  if (maintenance) cells.step = [stepSpan(view, member, maintenance)];
  const problem = isRebooting(view, member) && maintenance ? undefined : describeProblem(member);
  if (problem !== undefined) {
    // The first sparkline stays, because it shows when the member stopped responding.
    const spark = shape.columns.slice(0, 1).find(hasSparkline);
    if (spark) cells[spark.key] = sparkSpans(context, member, spark.key, shape.spark);
    const kept = columns.filter(({ key }) => key in cells);
    const used = kept.reduce(
      (sum, { key, head, gap }) => sum + gap + (key === spark?.key ? shape.spark : widthOf(head)),
      0,
    );
    const line = noteSpans(context, member, problem, context.columns - used);
    return { cells, note: { after: kept.at(-1)?.key ?? 'name', line } };
  }
  for (const column of shape.columns) {
    const figure = figureSpan(context, member, column);
    cells[column.key] = hasSparkline(column)
      ? [...sparkSpans(context, member, column.key, shape.spark), cell(figure.text, column.width, figure.tone, 'right')]
      : [figure];
  }
  if (shape.hasSafe) cells.safe = [safeSpan(view, member)];
  return { cells };
}

/** A label that is too long keeps the digits that tell members of the same name apart. */
function shortenLabel(label: string, columns: number): string {
  const [, name, digits] = /^(.*)(:[0-9a-f]{4})$/.exec(label) ?? [];
  return name === undefined || digits === undefined || width(label) <= columns
    ? label
    : fit(name, columns - digits.length) + digits;
}

function nameSpans(
  { view, look, state }: PaneContext,
  member: MemberView,
  { name: columns, role }: TableShape,
): Span[] {
  const isPlanned = isRebooting(view, member);
  // Without a role column, the name shows who leads.
  const usual = role === 0 && member.role === 'leader' ? 'accent' : 'plain';
  const tone = isPlanned ? 'bold' : isBeyondBound(member.level) ? member.level : usual;
  const label = shortenLabel(foreign(member.label, look), columns);
  return [
    isPlanned ? signSpan('planned', 'accent', look) : signOfMember(member, look),
    cell(label, columns, state.selected === member.id ? 'selected' : tone),
  ];
}

function noteSpans({ look }: PaneContext, { ageSeconds, level }: MemberView, problem: string, columns: number): Line {
  const text = `  ${foreign(problem, look)}`;
  const timed = ageSeconds ? `${text} for ${formatDuration(Math.round(ageSeconds))}` : text;
  const tone = level === 'unknown' ? 'dim' : level === 'ok' ? 'plain' : level;
  return [cutSpan(width(timed) <= columns ? timed : text, columns, tone)];
}

/** ★ Why a member has no figures. */
const errors: Readonly<Partial<Record<ErrorKind, string>>> = {
  refused: 'connection refused',
  reset: 'connection reset',
  timeout: 'no response',
  dns: 'DNS lookup failing',
  tls: 'TLS handshake failing',
};

/** Returns the text for the row of a member without figures. */
function describeProblem(member: MemberView): string | undefined {
  const { sample, trouble } = member;
  const state = currentState(member);
  if (state.kind === 'never-started') return 'never started';
  if (hasIssue(member, 'defragmenting')) return 'defragmenting';
  if (state.kind === 'starting') return state.phase === 'waiting-for-peers' ? 'waiting for its peers' : 'starting';
  if (state.kind === 'stopping') return 'shutting down';
  if (state.kind === 'unknown')
    return { denied: trouble, 'no-address': 'address unknown', 'local-error': 'not queried' }[state.reason];
  if (member.access !== 'down') return undefined;
  if (isHostUnreachable(sample.statusError)) return 'host unreachable';
  const { kind, text } = sample.statusError ?? sample.metricsError ?? { kind: 'other', text: 'no response' };
  return errors[kind] ?? text;
}
