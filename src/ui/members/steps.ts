import { clockTime } from '../../model/basics/clock.ts';
import { formatDuration } from '../../model/basics/format.ts';
import { isDown, type NodeSteps } from '../../model/history/node-steps.ts';
import { canDrainOne } from '../../model/maintenance/can-drain.ts';
import type { Maintenance } from '../../model/maintenance/progress.ts';
import type { NodeStep } from '../../model/view/finding.ts';
import { downSeconds, isRebooting } from '../../model/view/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Line, PaneProps, Span } from '../pane.ts';
import { cell, cutSpan, foreign, span } from '../widgets/row.ts';
import type { TableColumn } from '../widgets/table.ts';
import { figureColumn, memberCell, sparkColumn, sparkKey, sparkSpans } from './cells.ts';
import { optionalColumns } from './columns.ts';

const stepNames: readonly NodeStep[] = ['cordoned', 'drained', 'down', 'back', 'uncordoned'];
const stepWidth = 10;

/** The cells that the steps of a maintenance take in a row of the member table. */
export const stepsWidth = stepNames.length * (stepWidth + 1);

const figures = optionalColumns.flatMap((column) => {
  if (column.key === 'walFsyncP99') return { ...column, header: 'fsync ms', width: 8 };
  return column.key === 'quotaUsedRatio' ? column : [];
});
const figuresColumns = figures.reduce((sum, { width }) => sum + width + 2, 0);
const answerColumns = 26;
const sparkColumns = 24;

/** What has room behind the steps in `room` cells: the answer first, then the figures, then the history of the disk. */
function shapeOf(room: number) {
  const left = room - stepsWidth - answerColumns;
  const sparks = left >= figuresColumns + 3 * sparkColumns ? (['walFsyncP99', 'backendCommitP99'] as const) : [];
  const shown = left >= figuresColumns ? figures : [];
  const taken = (shown.length > 0 ? figuresColumns : 0) + sparks.length * (sparkColumns + 2);
  return { hasAnswer: left >= 0, shown, sparks, answerRoom: room - stepsWidth - taken - 3 };
}

/** The columns behind name and role. */
export function stepColumns(props: PaneProps, room: number): TableColumn[] {
  const { hasAnswer, shown, sparks } = shapeOf(room);
  const answer: TableColumn = { key: 'answer', head: [span('safe to take down?', 'dim')], align: 'left', gap: 3 };
  return [
    ...stepNames.map((key): TableColumn => ({ key, head: [cell(key, stepWidth, 'dim')], align: 'left', gap: 1 })),
    ...sparks.map((metric) => sparkColumn(props, metric, sparkColumns, 2)),
    ...shown.map((column) => figureColumn(column, 2)),
    ...(hasAnswer ? [answer] : []),
  ];
}

/** The row of a member behind its name and role: the first empty cell is its next step. A sentence stands for steps that it has not begun. */
export function stepRow(props: PaneProps, member: MemberView, maintenance: Maintenance, room: number) {
  const { view, look } = props;
  const { hasAnswer, shown, sparks, answerRoom } = shapeOf(room);
  const steps = maintenance.steps.get(member.id);
  const [isDone, isNext] = [maintenance.done.includes(member), maintenance.next === member];
  const cells: Record<string, Line> = {};
  for (const metric of sparks) cells[sparkKey(metric)] = sparkSpans(props, member, metric, sparkColumns);
  for (const column of shown) cells[column.key] = memberCell(member, column, look);
  if (hasAnswer) {
    const answer = foreign(answerText(view, member, steps, answerRoom), look);
    cells.answer = [cutSpan(answer, answerRoom, isNext ? 'bold' : steps && !isDone ? 'plain' : 'dim')];
  }
  if (steps === undefined) {
    const line = [cell(` ${foreign(withoutSteps(member, isNext), look)}`, stepsWidth, 'dim')];
    return { cells, sentence: { covers: stepNames.length, line } };
  }
  for (const name of stepNames) {
    const { text, tone } = stepCell(name, steps, member, view);
    cells[name] = [cutSpan(text, stepWidth, isDone ? 'dim' : tone)];
  }
  return { cells };
}

/** The full reason why a node is not known is too long for the row, so it is in the member's details. */
const withoutSteps = ({ sample: { node, nodeProblem, isNodeEncrypted } }: MemberView, isNext: boolean): string =>
  [
    isNext && 'next',
    node?.ready === false && 'its node is not ready',
    nodeProblem && `its node is ${isNodeEncrypted ? 'encrypted' : 'unknown'}`,
  ]
    .filter(Boolean)
    .join('; ');

function stepCell(name: NodeStep, steps: NodeSteps, member: MemberView, view: ClusterView): Span {
  if (name === 'down' && isDown(steps)) {
    const seconds = formatDuration(Math.round(downSeconds(view, steps)));
    return span(`${steps.foundDown ? '>' : 'for'} ${seconds}`, isRebooting(view, member) ? 'bold' : 'critical');
  }
  const at = steps[`${name}At`];
  if (at !== undefined && !(name === 'down' && steps.foundDown)) return span(clockTime(at));
  if (name === 'cordoned' || (name === 'down' && steps.backAt !== undefined)) return span('earlier');
  if (name !== 'drained') return span('');
  const { podsLeft: left, hasAllPods } = member.sample.node ?? {};
  const isOver = steps.downAt !== undefined || steps.backAt !== undefined;
  return !left || isOver ? span('unknown', 'dim') : span(`${left}${hasAllPods ? '' : '+'} left`, 'bold');
}

/** With its reason where that has room. */
function answerText(view: ClusterView, member: MemberView, steps: NodeSteps | undefined, room: number): string {
  if (steps && isDown(steps)) return 'down';
  const { answer, brief, secondsLeft } = canDrainOne(view, member);
  const may = answer === 'yes' || answer === 'after';
  if (may && steps?.backAt !== undefined) return 'done';
  if (may && steps && steps.drainedAt === undefined) return 'once it is drained';
  if (may) return answer === 'yes' ? 'yes' : 'after moving the leader';
  if (secondsLeft !== undefined) return `in ${formatDuration(secondsLeft)}`;
  const word = { wait: 'not yet', no: 'no', unknown: 'unknown' }[answer];
  return word.length + 2 + brief.length <= room ? `${word}: ${brief}` : word;
}
