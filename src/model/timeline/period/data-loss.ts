import { findCurrentRollback } from '../../checks/storage/rollback.ts';
import type { Moment } from '../../history/moment.ts';
import type { Rollback } from '../../history/rollback.ts';
import { shiftTimes } from '../../history/store/elapsed-time.ts';
import { listActiveAlarms } from '../../sample/alarms.ts';
import { findLeaderSample } from '../../sample/raft-status.ts';
import { getMaxRevision } from '../../view/revision.ts';

/**
 * Whether a period shows data loss. `rolled-back` proves it, and `changed` is a rollback that does not. `unknown` means
 * too little evidence. Times are wall-clock ms.
 */
export type DataVerdict =
  | { readonly kind: 'intact' | 'behind'; readonly from: bigint; readonly to: bigint }
  | { readonly kind: 'rolled-back' | 'changed'; readonly at: number; readonly rollback: Rollback }
  | { readonly kind: 'other-cluster' | 'corrupt'; readonly at: number }
  | { readonly kind: 'unknown' };

/** Keeps the first rollback that the history detects in the period. */
export function createDataLossTracker() {
  let clusterId: string | undefined;
  let first: bigint | undefined;
  let last: bigint | undefined;
  let highest = 0n;
  let problem: Extract<DataVerdict, { at: number }> | undefined;
  return {
    add(moment: Moment) {
      const { at, sample } = moment;
      const rollback = findCurrentRollback(moment);
      if (rollback !== undefined && problem?.kind !== 'rolled-back') {
        const event = { at: rollback.after.at, rollback };
        if (rollback.kind === 'revision' || rollback.kind === 'keys') problem = { kind: 'rolled-back', ...event };
        else problem ??= { kind: 'changed', ...event };
      }
      clusterId ??= sample.clusterId;
      if ((sample.clusterId ?? clusterId) !== clusterId) problem ??= { kind: 'other-cluster', at };
      if (listActiveAlarms(sample).some(({ type }) => type === 'CORRUPT')) problem ??= { kind: 'corrupt', at };
      const revision = getMaxRevision(sample);
      // The history can rule out a rollback only when the leader responds.
      last = first !== undefined && findLeaderSample(sample)?.status ? revision : undefined;
      first ??= revision;
      if (revision !== undefined && revision > highest) highest = revision;
    },
    shiftClock(ms: number) {
      problem &&= shiftTimes(problem, ms);
    },
    result(): DataVerdict {
      if (problem) return problem;
      if (first === undefined || last === undefined) return { kind: 'unknown' };
      return last < highest ? { kind: 'behind', from: highest, to: last } : { kind: 'intact', from: first, to: last };
    },
  };
}
