import { furthestStatus } from '../sample/furthest-status.ts';
import type { Moment } from './moment.ts';
import { startedAt } from './process-start.ts';

/** A learner that is at most this many entries behind has caught up. */
export const caughtUpEntries = 100;

/** For how long a learner has waited for its promotion. `mayBeLonger` where it waited already at our first look, and tells no start time. */
export type LearnerWait = { readonly seconds: number; readonly mayBeLonger: boolean };

/** It looks little further back than `most` seconds. Of the time before our first look the start of the learner tells. */
export function learnerWait(moment: Moment, id: string, most: number): LearnerWait {
  if (!hasCaughtUp(moment, id)) return { seconds: 0, mayBeLonger: false };
  const seconds = moment.secondsWhile((then) => hasCaughtUp(then, id), most);
  if (seconds < moment.historySeconds(most)) return { seconds, mayBeLonger: false };
  const page = moment.member(id)?.metrics;
  const started = page && startedAt(page.set);
  if (started === undefined) return { seconds, mayBeLonger: true };
  return { seconds: Math.max(seconds, (moment.at - started) / 1000), mayBeLonger: false };
}

function hasCaughtUp(moment: Moment, id: string): boolean {
  const { learner, status } = moment.member(id) ?? {};
  const furthest = furthestStatus(moment.sample, 'raftIndex');
  if (learner !== true || !status || !furthest) return false;
  return furthest.raftIndex - status.raftIndex <= caughtUpEntries;
}
