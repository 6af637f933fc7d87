import { formatInteger } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import type { Step } from '../core/step.ts';
import type { DatabaseSummary } from './database.ts';
import type { WalSummary } from './wal.ts';

/** Returns the recovery steps for a member whose files are unusable. */
export const adviseMemberRecovery = (wal: WalSummary | undefined, database?: DatabaseSummary): readonly Step[] => [
  'copy these files before you do anything else',
  ...(isOnlyVoter(wal, database) ? adviseRestore(database) : adviseReplacement(wal?.memberId)),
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

function adviseRestore(database: DatabaseSummary | undefined): readonly Step[] {
  const isIntact = database?.faults.count === 0 && database.fileBytes >= database.neededBytes;
  return [
    { where: 'these files list no other voter, so find the newest backup', command: 'etcdoc diagnose backup' },
    ...(isIntact
      ? [
          `if no backup is newer than revision ${formatInteger(database.revision)}, use member/snap/db as FILE, with --skip-hash-check`,
        ]
      : []),
    {
      command: 'etcdutl snapshot restore FILE --data-dir NEW-DIR',
      remark: "add the member's --name, --initial-cluster and --initial-advertise-peer-urls; later writes are lost",
    },
    'put NEW-DIR in place of the data directory, start etcd and restart its clients',
  ];
}

const adviseReplacement = (id = 'ID'): readonly Step[] => [
  {
    where: 'if the other members have quorum',
    command: `etcdctl member remove ${quoteShellArg(id)}`,
    remark: 'then empty the data directory and add the member again',
  },
  'without quorum, start the members whose files are intact; restore a snapshot only if too few remain, and first take a new one from a member that still responds',
];

export const damagedSnapshotSteps: readonly Step[] = [
  'use another snapshot, or copy this one again from its source',
  { where: 'if a member is running, take a new one', command: 'etcdoc snapshot FILE' },
];
