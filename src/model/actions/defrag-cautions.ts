import { formatBytes, formatDuration, namesOf, plural } from '../basics/format.ts';
import { faultsOfDefrag } from '../checks/advisories.ts';
import { type Conditions, conditionsOf } from '../checks/conditions.ts';
import { toldFault } from '../checks/fault.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type DiskHere, isHere, missingHere } from './room.ts';

type Request = {
  readonly compaction: boolean;
  readonly moveLeader: boolean;
  readonly wholeCluster: boolean;
};

/** What clients and members can lose while these members are defragmented. */
export function cautionsFor(
  view: ClusterView,
  able: readonly MemberView[],
  { moveLeader, compaction, wholeCluster }: Request,
  disk: DiskHere | undefined,
): string[] {
  const longest = Math.max(...able.map((member) => defragSeconds(member) ?? 0));
  const pause = longest > 0 ? `, for about ${formatDuration(Math.max(1, longest))}` : '';
  const leader = able.find(({ role }) => role === 'leader');
  const isAlone = wholeCluster && view.quorum.voters === 1;
  return [
    ...faultsIn(able, conditionsOf(view)),
    ...roomOf(able, view, compaction, disk),
    // Measured with 3.4 and 3.5: a member that defragments goes on to take part in raft.
    isAlone
      ? `All clients are blocked meanwhile${pause}, because there is no other member.`
      : "A member's clients are blocked while it is defragmented. Other members keep serving.",
    ...(wholeCluster && !isAlone
      ? [`The member keeps voting, so the cluster still tolerates ${plural(view.quorum.canLose, '# failure')}.`]
      : []),
    ...(!isAlone && leader !== undefined && !moveLeader
      ? [`Leases cannot be renewed while the leader ${leader.label} is defragmented${pause}.`]
      : []),
    ...(compaction ? ['Clients that read or watch an older revision get an error and must start over.'] : []),
  ];
}

/** "m1 and m2 run 3.5.16: ...", for each fault of their releases. */
function faultsIn(able: readonly MemberView[], conditions: Conditions): string[] {
  const versions = new Set(able.flatMap(({ version }) => version ?? []));
  return [...versions].flatMap((version) => {
    const running = able.filter((one) => one.version === version);
    const who = `${namesOf(running)} ${plural(running, 'runs', 'run')} ${version}`;
    return faultsOfDefrag(version, conditions).map((fault) => `${who}: ${toldFault(fault)}.`);
  });
}

/** etcd writes a copy of what is in use beside the database. Only the disk of this host can be looked at. */
function roomOf(
  able: readonly MemberView[],
  view: ClusterView,
  compaction: boolean,
  disk: DiskHere | undefined,
): string[] {
  const here = able.find((member) => disk !== undefined && isHere(member, view));
  const missing = here && missingHere(here, view, disk);
  const others = able.filter((member) => member !== here);
  const copied = Math.max(0, ...others.map(({ readings }) => readings.dbInUseBytes.value ?? 0));
  const size = copied > 0 ? `, ${formatBytes(copied)} at most` : '';
  return [
    ...(missing === undefined
      ? []
      : [
          `${missing}. Free disk space first${compaction ? ', unless the compaction makes the copy small enough' : ''}.`,
        ]),
    ...(others.length === 0
      ? []
      : [
          `${namesOf(others)} ${plural(others, 'needs', 'need')} disk space for a copy of the data${size}. Check df first.`,
        ]),
  ];
}

/** What to do at a member that could not be defragmented, before anything is written to it. */
export function afterFailure(label: string, version: string | undefined, problem: string): string {
  const left = 'member/snap/db.tmp.* in its data directory';
  if (!/no space left|quota exceeded/i.test(problem))
    return `check that ${label} is running and has disk space: ${left} can be left over`;
  const ends = faultsOfDefrag(version ?? '').some(({ defragmenting }) => defragmenting === 'without room');
  return ends
    ? `${label} runs ${version} and will crash on the next write: free disk space, remove ${left} and restart it`
    : `free disk space and remove ${left}`;
}

/** How fast etcd copies a database when the disk is no hindrance; see docs/measurements.md. */
const bytesPerSecond = 70 * 2 ** 20;
/** etcd makes the copy durable after so many keys, in so many writes that the disk confirms. */
const keysPerCommit = 10_000;
const syncsPerCommit = 5;

/**
 * How long a member probably needs to defragment, from what is in use and how long its disk takes. Undefined when the sizes are not known. etcd
 * copies what is in use, so the size of the file does not count.
 */
export function defragSeconds({ readings }: Pick<MemberView, 'readings'>): number | undefined {
  const { dbInUseBytes, dbSizeBytes, walFsyncP99, keys } = readings;
  const bytes = dbInUseBytes.value ?? dbSizeBytes.value;
  if (bytes === undefined) return undefined;
  const commits = Math.ceil((keys.value ?? 0) / keysPerCommit) + 1;
  return bytes / bytesPerSecond + commits * syncsPerCommit * (walFsyncP99.value ?? 0);
}
