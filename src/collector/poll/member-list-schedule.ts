import type { MemberSample, StatusSample } from '../../model/sample/sample.ts';

/** The fields of a Status response are not read atomically, so the list is also refreshed on a timer. */
const maxAgeMs = 30_000;

/**
 * Decides when the member list can have changed. Only a raft entry changes it, and such an entry does not raise the
 * revision. The list therefore stays valid while every new entry has raised the revision by one.
 */
export function createMemberListSchedule(now: () => number = () => performance.now()) {
  let listed: { readonly nonRevisionEntries: number; readonly mono: number } | undefined;
  let allResponded = false;

  /** `poll` resolves to the polled members, and `refresh` to whether a voter has returned the list. */
  return async (poll: () => Promise<readonly MemberSample[]>, refresh: () => Promise<boolean>): Promise<void> => {
    // A member without a Status can hide a change, and delays the poll, so the request is sent at once.
    const early = allResponded ? undefined : refresh();
    const members = await poll();
    const statuses = members.flatMap(({ status }) => status ?? []);
    allResponded = statuses.length > 0 && statuses.length === members.length;
    const [last, mono] = [listed, now()];
    const isUnchanged = ({ raftIndex, revision }: StatusSample) =>
      Number(raftIndex - revision) === last?.nonRevisionEntries;
    if (early === undefined && last && mono - last.mono < maxAgeMs && allResponded && statuses.every(isUnchanged))
      return;
    listed = undefined;
    if (early !== undefined || statuses.length === 0) return void (await early);
    // The list includes every entry that all members had applied before it was requested.
    const nonRevisionEntries = Math.min(
      ...statuses.map(({ appliedIndex, revision }) => Number(appliedIndex - revision)),
    );
    if (await refresh()) listed = { nonRevisionEntries, mono };
  };
}
