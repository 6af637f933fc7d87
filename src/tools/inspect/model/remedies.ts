import type { Step } from '../../../model/core/step.ts';
import type { DatabaseSummary } from '../../../model/stored/database.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import type { WalSummary } from './wal.ts';

/** Returns the recovery steps for a member whose files are unusable. */
export const adviseMemberRecovery = (wal: WalSummary | undefined, database?: DatabaseSummary): readonly Step[] => [
  'copy these files before you do anything else',
  ...(isOnlyVoter(wal, database) ? [restoreStep] : listReplacementSteps(wal?.memberId)),
];

export function isOnlyVoter(wal: WalSummary | undefined, database: DatabaseSummary | undefined): boolean {
  const changes = wal?.kinds.find(({ kind }) => kind === 'member change')?.entries ?? 0;
  // The first entry of a cluster adds its first member.
  const laterChanges = wal?.first === 1 ? changes - 1 : changes;
  const voters = database?.members.filter(({ learner }) => !learner) ?? [];
  if (database === undefined || voters.length === 0 || database.faults.count > 0)
    return wal?.first === 1 && laterChanges === 0 && wal.gaps.length === 0 && wal.broken.count === 0;
  // The member list of an old database can be outdated.
  const isBehind = (database.index ?? 0) < (wal?.committed ?? 0);
  if (isBehind && (laterChanges > 0 || wal?.gaps.length)) return false;
  return voters.length === 1 && (wal?.memberId === undefined || voters[0]?.id === wal.memberId);
}

const restoreStep: Step = {
  where: 'these files list no other voter, so on its host',
  command: 'etcdoc rescue quorum',
  remark: 'compares them with the backups, and prints the restore steps',
};

const listReplacementSteps = (id = 'NAME'): readonly Step[] => [
  { where: 'if the other members have quorum, on one of them', command: `etcdoc rescue member ${quoteShellArg(id)}` },
  { where: 'otherwise', command: 'etcdoc rescue quorum' },
];

export const damagedSnapshotSteps: readonly Step[] = [
  'use another snapshot, or copy this one again from its source',
  { where: 'if a member is running, take a new one', command: 'etcdoc snapshot FILE' },
];
