import { takesWrites, tellsNothing } from '../sample/access.ts';
import { reportedLeader } from '../sample/reported-leader.ts';
import type { ClusterSample } from '../sample/sample.ts';
import type { Change } from './value-changes.ts';

/** Whether etcd takes writes. An election that begins and ends between two samples is not seen. */
export type WritesState = 'work' | 'fail' | 'unknown';

/** For how many seconds of a time writes failed, and for how many that is not known. */
export type WritesPause = { readonly failedSeconds: number; readonly unknownSeconds: number };

type WithChanges = { changes(what: 'writes'): readonly Change<WritesState>[] };

export function writesStateIn(sample: ClusterSample, commitsNothing: boolean): WritesState {
  if (sample.members.every(tellsNothing)) return 'unknown';
  if (!takesWrites(sample) || commitsNothing) return 'fail';
  // Followers name a leader that has ended until their time for an election comes.
  const leader = reportedLeader(sample);
  const isSilent = leader.state === 'leader' && sample.members.some((one) => one.id === leader.id && tellsNothing(one));
  return isSilent ? 'unknown' : 'work';
}

export const writesState = (moment: WithChanges): WritesState => moment.changes('writes').at(-1)?.value ?? 'unknown';

/** Between two wall times, as far as a moment knows them. */
export const writesPause = (moment: WithChanges, fromAt: number, toAt: number): WritesPause =>
  pauseIn(moment.changes('writes'), fromAt, toAt);

export function pauseIn(changes: readonly Change<WritesState>[], fromAt: number, toAt: number): WritesPause {
  const ms = { work: 0, fail: 0, unknown: Math.max(0, Math.min(toAt, changes[0]?.at ?? toAt) - fromAt) };
  for (const [index, { at, value }] of changes.entries())
    ms[value] += Math.max(0, Math.min(toAt, changes[index + 1]?.at ?? toAt) - Math.max(fromAt, at));
  return { failedSeconds: ms.fail / 1000, unknownSeconds: ms.unknown / 1000 };
}
