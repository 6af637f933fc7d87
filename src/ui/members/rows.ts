import { formatDuration } from '../../model/basics/format.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { type Maintenance, runningMaintenance } from '../../model/maintenance/progress.ts';
import { isHostUnreachable } from '../../model/sample/access.ts';
import type { ErrorKind } from '../../model/sample/sample.ts';
import { currentState, hasIssue } from '../../model/view/member-state.ts';
import { isRebooting, stepsOf } from '../../model/view/reboots.ts';
import type { MemberView } from '../../model/view/view.ts';
import { fit, width } from '../../text/width.ts';
import type { Line, Look, PaneProps, Span } from '../pane.ts';
import { cell, foreign, row, signOfMember, signSpan, span, widthOf } from '../widgets/row.ts';
import { type Table, type TableColumn, type TableRow, tableLines } from '../widgets/table.ts';
import { figureColumn, memberCell, roleSpan, sparkColumn, sparkKey, sparkSpans } from './cells.ts';
import { type MemberColumn, sparkMetrics, type TableShape, tableShape } from './columns.ts';
import { orderedMembers, sickFirst } from './order.ts';
import { stepColumns, stepRow, stepsWidth } from './steps.ts';

/** The member table: a row per member with its history in it; during a maintenance the steps of its node instead. */
export function memberTable(props: PaneProps): Table {
  const { view, state, look, columns, rows } = props;
  const shape = tableShape(view, columns, state.columns, look);
  const members = orderedMembers(view, state);
  const shown = listedMembers(members, Math.max(0, rows - 1), state.selected);
  const more = members.length - shown.length;
  const maintenance = state.zoomed ? undefined : runningMaintenance(view);
  if (maintenance && stepsRoom(props, shape) >= stepsWidth) {
    return {
      columns: [...nameColumns('NODE', more, shape), ...stepColumns(props, stepsRoom(props, shape))],
      rows: shown.map((member) => nodeRow(props, member, shape, maintenance)),
    };
  }
  const left = nameColumns('MEMBER', more, shape);
  if (shape.fsync > 0) left.push(sparkColumn(props, sparkMetrics.fsync, shape.fsync, 1));
  const right = shape.columns.flatMap((column) => figureColumns(props, column, shape));
  return { columns: [...left, ...right], rows: shown.map((member) => memberRow(props, member, shape, left, right)) };
}

/** The same as the lines of a pane. */
export const memberLines = (props: PaneProps): Line[] => tableLines(memberTable(props), props.columns);

/** The row that keys act on: the selected member, or the first while none is selected or that one is gone. */
export function selectedIndex(members: readonly MemberView[], selected: string | undefined): number {
  return Math.max(
    0,
    members.findIndex(({ id }) => id === selected),
  );
}

/** As many as there are lines for: those around the selected one, and the sick ones while none is selected. */
function listedMembers(members: readonly MemberView[], room: number, selected: string | undefined) {
  if (members.length <= room) return members;
  if (members.some(({ id }) => id === selected)) {
    const first = Math.min(selectedIndex(members, selected) - Math.floor(room / 2), members.length - room);
    return members.slice(Math.max(0, first), Math.max(0, first) + room);
  }
  const best = new Set(sickFirst(members).slice(0, room));
  return members.filter((member) => best.has(member));
}

/** Name and role. The number of members that have no row stands behind the title, or over the roles where names are short. */
function nameColumns(title: string, more: number, { name, role }: TableShape): TableColumn[] {
  const count = more > 0 ? `+${more}` : '';
  const whole = `${title} ${count}`.trimEnd();
  const [first, second] = width(whole) <= name ? [whole, ''] : role > 0 ? [title, count] : [count, ''];
  const names: TableColumn = { key: 'name', head: [cell(`  ${first}`, name + 2, 'dim')], align: 'left', gap: 0 };
  return role > 0 ? [names, { key: 'role', head: [cell(second, role, 'dim')], align: 'left', gap: 1 }] : [names];
}

/** The column of a number, and before that of the commit time its history. Beside its sparkline a number needs no name, only its unit. */
function figureColumns(props: PaneProps, column: MemberColumn, { fsync, commit, gap }: TableShape): TableColumn[] {
  const { column: sorted, inverted } = props.state.sort;
  const hasSpark = column.key === sparkMetrics.commit && commit > 0;
  const header = hasSpark || (column.key === sparkMetrics.fsync && fsync > 0) ? 'ms' : column.header;
  const order = column.key !== sorted ? undefined : inverted ? '^' : 'v';
  const figures = figureColumn({ ...column, header }, gap, order);
  return hasSpark ? [sparkColumn(props, sparkMetrics.commit, commit, 2), figures] : [figures];
}

/** `left` are the columns that every member fills; `right` those of the numbers. */
function memberRow(
  props: PaneProps,
  member: MemberView,
  { name, role, fsync, commit, columns }: TableShape,
  left: readonly TableColumn[],
  right: readonly TableColumn[],
): TableRow {
  const { look, view } = props;
  const cells: Record<string, Line> = { name: nameSpans(props, member, name), role: [roleSpan(member, role)] };
  if (fsync > 0) cells[sparkKey(sparkMetrics.fsync)] = sparkSpans(props, member, sparkMetrics.fsync, fsync);
  const room = left.reduce((rest, { head, gap }) => rest - gap - widthOf(head), props.columns);
  const note = isRebooting(view, member) ? [span('   is rebooting')] : noteLine(member, room, look);
  if (note) return { cells, sentence: { after: left.length - 1, covers: right.length, line: row(room, note) } };
  if (commit > 0) cells[sparkKey(sparkMetrics.commit)] = sparkSpans(props, member, sparkMetrics.commit, commit);
  for (const column of columns) cells[column.key] = memberCell(member, column, look);
  return { cells };
}

const stepsRoom = ({ columns }: PaneProps, { name, role }: TableShape): number => columns - name - role - 3;

function nodeRow(props: PaneProps, member: MemberView, shape: TableShape, maintenance: Maintenance): TableRow {
  const { view, look } = props;
  const isDone = maintenance.done.includes(member) && member.role === 'follower' && member.level !== 'critical';
  const role = isDone ? span('done', 'dim') : roleSpan(member, shape.role);
  const own = { name: nameSpans(props, member, shape.name), role: [role] };
  const room = stepsRoom(props, shape);
  const note = stepsOf(view, member) ? undefined : noteLine(member, room, look);
  const { cells, sentence } = note
    ? { cells: {}, sentence: { covers: Number.POSITIVE_INFINITY, line: row(room, note) } }
    : stepRow(props, member, maintenance, room);
  return { cells: { ...own, ...cells }, sentence: sentence && { ...sentence, after: Object.keys(own).length - 1 } };
}

/** Of a label that is too long the name is cut, and not the digits that tell members of one name apart. */
function withItsDigits(label: string, columns: number): string {
  const [, name, digits] = /^(.*)(:[0-9a-f]{4})$/.exec(label) ?? [];
  return name === undefined || digits === undefined || width(label) <= columns
    ? label
    : fit(name, columns - digits.length) + digits;
}

/** The sign and the name. One that is down on purpose has no colour of alarm. */
function nameSpans({ view, look, state }: PaneProps, member: MemberView, columns: number): Span[] {
  const isPlanned = isRebooting(view, member);
  const tone = isPlanned ? 'bold' : isBeyondBound(member.level) ? member.level : 'plain';
  return [
    isPlanned ? signSpan('planned', 'accent', look) : signOfMember(member, look),
    cell(
      withItsDigits(foreign(member.label, look), columns),
      columns,
      state.selected === member.id ? 'selected' : tone,
    ),
  ];
}

/** In place of numbers that nobody has: why, and for how long. */
function noteLine(member: MemberView, room: number, look: Look): readonly Span[] | undefined {
  const note = noteOf(member);
  if (note === undefined) return undefined;
  const since = member.ageSeconds === undefined ? '' : formatDuration(Math.round(member.ageSeconds));
  const space = Math.max(0, room - 3 - width(since) - 1);
  const tone = member.level === 'unknown' ? 'dim' : member.level === 'ok' ? 'plain' : member.level;
  return [span(`   ${fit(foreign(note, look), space)} `, tone), span(since, tone)];
}

/** ★ Why a member gave no numbers, in a few words. */
const errors: Readonly<Partial<Record<ErrorKind, string>>> = {
  refused: 'connection refused',
  reset: 'connection reset',
  timeout: 'no response',
  dns: 'DNS lookup failed',
  tls: 'TLS handshake failed',
};

/** What stands in the row of a member that has no numbers; undefined for one that has some. */
function noteOf(member: MemberView): string | undefined {
  const { sample, trouble } = member;
  const state = currentState(member);
  if (state.kind === 'never-started') return 'never started';
  if (hasIssue(member, 'defragmenting')) return 'is being defragmented';
  if (state.kind === 'starting')
    return state.phase === 'waiting-for-peers' ? 'is waiting for its peers' : 'is starting';
  if (state.kind === 'stopping') return 'is shutting down';
  if (state.kind === 'unknown')
    return { denied: trouble, 'no-address': 'address unknown', 'local-error': 'not queried' }[state.reason];
  if (member.access !== 'down') return undefined;
  if (isHostUnreachable(sample.statusError)) return 'host unreachable';
  const { kind, text } = sample.statusError ?? sample.metricsError ?? { kind: 'other', text: 'no response' };
  return errors[kind] ?? text;
}
