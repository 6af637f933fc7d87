import { formatDuration } from '../../model/basics/format.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { type Maintenance, runningMaintenance } from '../../model/maintenance/progress.ts';
import { refusesAll } from '../../model/sample/access.ts';
import type { ErrorKind } from '../../model/sample/sample.ts';
import { isRebooting, stepsOf } from '../../model/view/reboots.ts';
import type { MemberView } from '../../model/view/view.ts';
import { fit, width } from '../../text/width.ts';
import type { Line, Look, PaneProps, Span } from '../pane.ts';
import { cell, foreign, row, signOfMember, signSpan, span, widthOf } from '../widgets/row.ts';
import { memberCell, roleSpan, sparkHead, sparkSpans } from './cells.ts';
import { type MemberColumn, sparkMetrics, type TableShape, tableShape } from './columns.ts';
import { orderedMembers, sickFirst } from './order.ts';
import { stepCells, stepHeads, stepsColumns } from './steps.ts';

/** The member table: a line of heads, then a line per member with its history in it; during a maintenance the steps of its node instead. */
export function memberLines(props: PaneProps): Line[] {
  const { view, state, look, columns, rows } = props;
  const shape = tableShape(view, columns, state.columns, look);
  const members = orderedMembers(view, state);
  const shown = listedMembers(members, Math.max(0, rows - 1), state.selected);
  const maintenance = state.zoomed ? undefined : runningMaintenance(view);
  const room = columns - shape.name - shape.role - 3;
  if (maintenance && room >= stepsColumns) {
    const title = members.length > shown.length ? `NODE +${members.length - shown.length}` : 'NODE';
    return [
      row(columns, [cell(`  ${title}`, columns - room, 'dim'), ...stepHeads(props, room)]),
      ...shown.map((member) => stepsLine(props, member, shape, maintenance)),
    ];
  }
  return [
    headLine(props, shape, members.length - shown.length),
    ...shown.map((member) => memberLine(props, member, shape)),
  ];
}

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

function headLine({ view, state, columns }: PaneProps, shape: TableShape, more: number): Line {
  const { name, role, fsync, commit, gap } = shape;
  const { column: sorted, inverted } = state.sort;
  const order = inverted ? '^' : 'v';
  const spark = (metric: (typeof sparkMetrics)[keyof typeof sparkMetrics], cells: number) =>
    cell(sparkHead(metric, cells, view.intervalSeconds), cells, 'dim');
  const heads = shape.columns.flatMap((column): Span[] => {
    const text = headOf(column, shape);
    const own = cell(text, column.width, column.key === sorted ? 'accent' : 'dim', alignOf(column));
    const before = column.key === sorted ? order.padStart(gap) : ' '.repeat(gap);
    const chart =
      column.key === 'backendCommitP99' && commit > 0 ? [span('  '), spark('backendCommitP99', commit)] : [];
    return [...chart, span(before, column.key === sorted ? 'accent' : 'dim'), own];
  });
  const left = name + (role > 0 ? role + 1 : 0);
  const titles = more > 0 ? [`MEMBER +${more}`, `+${more}`] : ['MEMBER'];
  const title = titles.find((text) => width(text) <= left) ?? '';
  return row(columns, [
    span('  '),
    cell(title, left, 'dim'),
    ...(fsync > 0 ? [span(' '), spark('walFsyncP99', fsync)] : []),
    ...heads,
  ]);
}

/** Beside its sparkline a number needs no name, only its unit. */
function headOf({ key, header }: MemberColumn, { fsync, commit }: TableShape): string {
  const beside = (key === 'walFsyncP99' && fsync > 0) || (key === 'backendCommitP99' && commit > 0);
  return beside ? 'ms' : header;
}

const alignOf = ({ header }: MemberColumn): 'left' | 'right' => (header === 'database' ? 'left' : 'right');

function memberLine(props: PaneProps, member: MemberView, shape: TableShape): Line {
  const { look, columns, view } = props;
  const { name, role, fsync, commit, gap } = shape;
  const left = [
    ...nameSpans(props, member, name),
    ...(role > 0 ? [span(' '), roleSpan(member, role)] : []),
    ...(fsync > 0 ? [span(' '), ...sparkSpans(props, member, sparkMetrics.fsync, fsync)] : []),
  ];
  const taken = left.reduce((sum, { text }) => sum + width(text), 0);
  const note = isRebooting(view, member) ? [span('   is rebooting')] : noteLine(member, columns - taken, look);
  if (note) return row(columns, [...left, ...note]);
  const cells = shape.columns.flatMap((column) => {
    const spark =
      column.key === 'backendCommitP99' && commit > 0
        ? [span('  '), ...sparkSpans(props, member, sparkMetrics.commit, commit)]
        : [];
    return [...spark, span(' '.repeat(gap)), ...memberCell(member, column, look)];
  });
  return row(columns, [...left, ...cells]);
}

function stepsLine(props: PaneProps, member: MemberView, { name, role }: TableShape, maintenance: Maintenance): Line {
  const { view, look, columns } = props;
  const isDone = maintenance.done.includes(member) && member.role === 'follower' && member.level !== 'critical';
  const left = [
    ...nameSpans(props, member, name),
    span(' '),
    isDone ? cell('done', role, 'dim') : roleSpan(member, role),
  ];
  const room = columns - widthOf(left);
  const note = stepsOf(view, member) ? undefined : noteLine(member, room, look);
  return row(columns, [...left, ...(note ?? stepCells(props, member, maintenance, room))]);
}

/** The sign and the name. One that is down on purpose has no colour of alarm. */
function nameSpans({ view, look, state }: PaneProps, member: MemberView, columns: number): Span[] {
  const isPlanned = isRebooting(view, member);
  const tone = isPlanned ? 'bold' : isBeyondBound(member.level) ? member.level : 'plain';
  return [
    isPlanned ? signSpan('planned', 'accent', look) : signOfMember(member, look),
    cell(foreign(member.label, look), columns, state.selected === member.id ? 'selected' : tone),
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
  timeout: 'no answer',
  dns: 'its name is not found',
  tls: 'the TLS handshake fails',
};

/** What stands in the row of a member that has no numbers; undefined for one that has some. */
function noteOf({ health, access, role, sample, trouble }: MemberView): string | undefined {
  if (role === 'unstarted') return 'was added and has never started';
  if (health === 'DEFRAG') return 'is being defragmented';
  if (refusesAll(sample)) return trouble;
  if (access !== 'down') return undefined;
  if (health === 'UNKNOWN') return 'was not asked';
  const { kind, text } = sample.statusError ?? sample.metricsError ?? { kind: 'other', text: 'no answer' };
  return errors[kind] ?? text;
}
