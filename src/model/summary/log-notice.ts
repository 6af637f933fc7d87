import { listDistinct } from '../../util/collections.ts';
import { joinFirstFew } from '../../util/strings.ts';
import { formatClock } from '../../util/time.ts';
import type { Message } from '../core/message.ts';
import type { LoggedProblem } from '../sample/log-sample.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';
import type { ClusterView } from '../view/view.ts';
import { areLinesUsual } from './usual-lines.ts';

/** A healthy cluster logs a few slow requests in 15 minutes, such as the first list of a controller. */
const routine = { count: 30, largeCount: 3, bytes: 32 * 2 ** 20, seconds: 1 };

/** The headline of `diagnose logs` for the last 15 minutes. It is evidence, and changes no state or exit code. */
export function describeLog(view: ClusterView): Message | undefined {
  const { memberId, problems = [], isPartial } = view.logSummary ?? {};
  const recent = problems.filter(({ lastAt = view.at }) => view.at - lastAt <= lookBackSeconds * 1000);
  const unusual = recent.filter((problem) => !areLinesUsual(problem, view));
  const first = unusual.find((problem) => !isRoutine(problem));
  if (first === undefined) return undefined;
  const label = view.members.find(({ id }) => id === memberId)?.label;
  const time = first.lastAt === undefined ? undefined : formatClock(first.lastAt).slice(0, 5);
  const source = [label, time].filter(Boolean).join(' at ');
  const prefix = source === '' ? '' : `${source}: `;
  const names = listDistinct(unusual, ({ name }) => name).filter((name) => name !== first.name);
  const also = names.length === 0 ? [] : [5, 2, 1].map((count) => `; also: ${joinFirstFew(names, count)}`);
  const gap = isPartial ? ' (partly read)' : '';
  const [text = '', ...shorter] = new Set([...also, ''].map((rest) => prefix + first.text + rest + gap));
  return { text, shorter: [...shorter, prefix + first.name, first.name] };
}

function isRoutine(problem: LoggedProblem): boolean {
  const { severity, followsRestarts, countedBy, kind, count, largeCount = 0, longestSeconds = 0 } = problem;
  if (severity === 'critical') return false;
  if (countedBy === undefined && kind !== 'api-server-slow') return followsRestarts === true;
  if ((problem.largestBytes ?? 0) >= routine.bytes) return false;
  return count < routine.count && largeCount < routine.largeCount && longestSeconds < routine.seconds;
}
