import { clockTime } from '../../model/basics/clock.ts';
import { formatDuration } from '../../model/basics/format.ts';
import { isDown, type NodeSteps } from '../../model/history/node-steps.ts';
import { canDrainOne } from '../../model/maintenance/can-drain.ts';
import type { Maintenance } from '../../model/maintenance/progress.ts';
import type { NodeStep } from '../../model/view/finding.ts';
import { downSeconds, isRebooting } from '../../model/view/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { PaneProps, Span } from '../pane.ts';
import { cell, foreign, span } from '../widgets/row.ts';
import { memberCell, sparkHead, sparkSpans } from './cells.ts';
import { optionalColumns } from './columns.ts';

const stepNames: readonly NodeStep[] = ['cordoned', 'drained', 'down', 'back', 'uncordoned'];
const stepColumns = 11;

/** The cells that the steps of a maintenance take in a row of the member table. */
export const stepsColumns = stepNames.length * stepColumns;

const figures = optionalColumns.flatMap((column) => {
  if (column.key === 'walFsyncP99') return { ...column, header: 'fsync ms', width: 8 };
  return column.key === 'quotaUsedRatio' ? column : [];
});
const figuresColumns = figures.reduce((sum, { width }) => sum + width + 2, 0);
const answerColumns = 26;
const sparkColumns = 24;

/** What has room behind the steps in `room` cells: the answer first, then the figures, then the history of the disk. */
function shapeOf(room: number) {
  const left = room - stepsColumns - answerColumns;
  const sparks = left >= figuresColumns + 3 * sparkColumns ? (['walFsyncP99', 'backendCommitP99'] as const) : [];
  const shown = left >= figuresColumns ? figures : [];
  const taken = (shown.length > 0 ? figuresColumns : 0) + sparks.length * (sparkColumns + 2);
  return { hasAnswer: left >= 0, shown, sparks, answerRoom: room - stepsColumns - taken - 3 };
}

/** The heads behind name and role. */
export function stepHeads({ view }: PaneProps, room: number): Span[] {
  const { hasAnswer, shown, sparks } = shapeOf(room);
  return [
    ...stepNames.map((name) => cell(` ${name}`, stepColumns, 'dim')),
    ...sparks.map((metric) =>
      cell(`  ${sparkHead(metric, sparkColumns, view.intervalSeconds)}`, sparkColumns + 2, 'dim'),
    ),
    ...shown.map(({ header, width }) => cell(header, width + 2, 'dim', 'right')),
    span(hasAnswer ? '   may it go down now?' : '', 'dim'),
  ];
}

/** The row of a member behind its name and role: the first empty cell is its next step. */
export function stepCells(props: PaneProps, member: MemberView, maintenance: Maintenance, room: number): Span[] {
  const { view, look } = props;
  const { hasAnswer, shown, sparks, answerRoom } = shapeOf(room);
  const steps = maintenance.steps.get(member.id);
  const [isDone, isNext] = [maintenance.done.includes(member), maintenance.next === member];
  const cells = steps
    ? stepNames.map((name) => {
        const { text, tone } = stepCell(name, steps, member, view);
        return cell(` ${text}`, stepColumns, isDone ? 'dim' : tone);
      })
    : [cell(` ${foreign(withoutSteps(member, isNext), look)}`, stepsColumns, 'dim')];
  const answer = hasAnswer ? answerText(view, member, steps, answerRoom) : '';
  return [
    ...cells,
    ...sparks.flatMap((metric) => [span('  '), ...sparkSpans(props, member, metric, sparkColumns)]),
    ...shown.flatMap((column) => [span('  '), ...memberCell(member, column, look)]),
    span(answer && `   ${foreign(answer, look)}`, isNext ? 'bold' : steps && !isDone ? 'plain' : 'dim'),
  ];
}

/** Why a node is not known is too long for the row: the detail of the member has it. */
const withoutSteps = ({ sample: { node, nodeProblem } }: MemberView, isNext: boolean): string =>
  [isNext && 'next', node?.ready === false && 'its node is not ready', nodeProblem && 'its node is not known']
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
  const left = member.sample.node?.podsLeft;
  const isOver = steps.downAt !== undefined || steps.backAt !== undefined;
  return left === undefined || isOver ? span('not known', 'dim') : span(`${left} left`, 'bold');
}

/** With its reason where that has room. */
function answerText(view: ClusterView, member: MemberView, steps: NodeSteps | undefined, room: number): string {
  if (steps && isDown(steps)) return 'it is down';
  const { answer, brief, secondsLeft } = canDrainOne(view, member);
  const may = answer === 'yes' || answer === 'after';
  if (may && steps?.backAt !== undefined) return 'it was down already';
  if (may && steps && steps.drainedAt === undefined) return 'once it is drained';
  if (may) return answer === 'yes' ? 'yes' : 'after moving the leader';
  if (secondsLeft !== undefined) return `in ${formatDuration(secondsLeft)}`;
  const word = { wait: 'not yet', no: 'no', unknown: 'not known' }[answer];
  return word.length + 2 + brief.length <= room ? `${word}: ${brief}` : word;
}
