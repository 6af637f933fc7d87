import type { DistributionId } from '../../../model/commands/distributions.ts';
import type { ConnectionSettings } from '../../../model/commands/etcdctl.ts';
import type { Verdict } from '../../../model/core/report.ts';
import type { EmptyStart } from '../../../model/sample/log-sample.ts';
import type { SettingOrigin } from '../../../model/sample/next-start.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import type { HistoryVerdict } from '../../../model/stored/data-history.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { type DataFile, findOwnRecord, listNamedMembers } from './data-file.ts';

/** What both rescue commands observe. */
export type RescueEvidence = {
  /** Undefined if no sample arrived in time. */
  readonly view: ClusterView | undefined;
  readonly distribution: DistributionId | undefined;
  readonly connection: ConnectionSettings;
  /** The flags with which a later run finds the same cluster and files, even while etcd is stopped. */
  readonly flags: string;
  /** Undefined unless a member's data directory on this host is known. */
  readonly host: RescueHost | undefined;
  readonly programs: HostPrograms;
  readonly hashes?: HashComparison | undefined;
};

/** How the local member is set up. Paths are as the host's shell sees them. */
export type RescueHost = {
  readonly dataDir: string;
  readonly walDir?: string | undefined;
  readonly name?: string | undefined;
  readonly peerUrls: readonly string[];
  /** The members in --initial-cluster, which can be out of date. */
  readonly initialMembers: readonly { readonly name: string; readonly peerUrls: readonly string[] }[];
  readonly pid?: number | undefined;
  /** The systemd unit of the process. */
  readonly unit?: string | undefined;
  /** Where etcd reads initial-cluster and its state. For a manual edit, `mention` replaces `file`. */
  readonly clusterSettings?: (SettingOrigin & { readonly mention?: string }) | undefined;
  readonly rancher?: RancherSetup | undefined;
  /** The path of k0s.yaml, unless k0s runs with its defaults. */
  readonly k0sConfig?: string | undefined;
};

export type RancherSetup = {
  readonly config: string;
  /** The directory of the executable with a trailing slash, or '' if it is unknown. */
  readonly binDir: string;
  /** Whether the unit passes settings that a manual run would lack. */
  readonly hasUnitSettings: boolean;
  readonly isProvisioned: boolean;
};

export type HostPrograms = {
  /** The command that runs this program, which is often not on the PATH. */
  readonly etcdoc: string;
  readonly isRoot: boolean;
  /** The IP addresses of this host, or undefined if etcdoc runs in a container and sees only its files. */
  readonly addresses: readonly string[] | undefined;
  readonly hasEtcdctl: boolean;
  /** The installed programs that can restore a snapshot. */
  readonly restoreTools: readonly { readonly command: string; readonly version: string }[];
  /** As in the names of etcd's release files. */
  readonly arch: string;
};

export type HashComparison = Verdict & {
  /** By member id. Empty unless all returned hashes are comparable. */
  readonly byMember: ReadonlyMap<string, number>;
  /** Why no host can compare all members, if that is by design. */
  readonly obstacle?: string | undefined;
};

/** The files that the steps of `rescue quorum` create. They are its only record of progress. */
export const getRescuePaths = (dataDir: string) => ({
  workDir: `${dataDir}-rescue`,
  snapshot: `${dataDir}-rescue/snapshot.db`,
  beforeReplay: `${dataDir}-rescue/before-replay`,
  givenUpPrefix: `${dataDir}-rescue/given-up-`,
  // With a member ID, the operator's confirmation that etcd is stopped on that member's host.
  stoppedPrefix: `${dataDir}-rescue/stopped-`,
  // A symbolic link to the data that was restored.
  source: `${dataDir}-rescue/source`,
  // On the data directory's file system, which is often a mount of its own, so that a rename installs it.
  restored: `${dataDir}/restored`,
});

export type RescueFiles = {
  readonly local?: DataFile | undefined;
  /** Undefined if the work directory does not exist. */
  readonly work?: WorkFiles | undefined;
  readonly restored?: DataFile | undefined;
  /** The paths on the command line, and that of --from. */
  readonly given: readonly DataFile[];
  readonly from?: DataFile | undefined;
  /** Undefined if it could not be measured. */
  readonly disk?: DiskUsage | undefined;
};

export type DiskUsage = {
  /** The size of the member's files, including a separate WAL directory. */
  readonly dataBytes: number;
  /** An incomplete copy in the work directory, which the next attempt deletes. */
  readonly partBytes: number;
  readonly freeBytes: number;
  /** Set only if the work directory is on another file system than the data. */
  readonly workFreeBytes?: number | undefined;
};

type WorkFiles = {
  readonly ageSeconds: number;
  readonly inode: bigint;
  readonly copy?: DataFile | undefined;
  /** Whether etcd has written to its database since the copy. */
  readonly isCopyStale?: boolean | undefined;
  readonly stoppedIds?: readonly string[] | undefined;
  readonly hasReplayed?: boolean | undefined;
  readonly source?: DataFile | undefined;
  readonly snapshot?: DataFile | undefined;
  /** Snapshots of newer data that appeared after the restore. Saving one is the decision to give that data up. */
  readonly givenUp?: readonly DataFile[] | undefined;
};

/** A member from a data directory, with the response at its client URL. */
export type ProbedMember = MemberSample & {
  readonly clusterId?: string | undefined;
  /** The member that responded, which can be another one than `id`. */
  readonly respondingId?: string | undefined;
};

export type FileEvidence = RescueEvidence & {
  readonly files: RescueFiles;
  readonly probed: readonly ProbedMember[];
  readonly histories?: readonly HistoryComparison[] | undefined;
};

/** One copy of the data, compared with one running member. */
export type HistoryComparison = {
  readonly kind: 'local' | 'work' | 'backup';
  readonly path: string;
  readonly revision: number;
  /** Undefined for a backup. A snapshot in the work directory has that of the data beside it. */
  readonly clusterId: string | undefined;
  /** Its `id` is that of the member that responded. */
  readonly member: ProbedMember;
  readonly verdict: HistoryVerdict;
};

export type QuorumEvidence = FileEvidence & {
  /** The values of --peer-url and --backups. */
  readonly peerUrls?: readonly string[] | undefined;
  readonly backupDir?: string | undefined;
  /** The newest intact backup, or why there is none. */
  readonly backup?: DataFile | string | undefined;
  readonly emptyStart?: EmptyStart | undefined;
};

/** `at` is the time of the run, in epoch ms. */
export type UndoEvidence = QuorumEvidence & { readonly at: number };

/** The members before the rebuild. A copy with a single member can be of a cluster that had started empty. */
export function listFormerMembers({ work }: RescueFiles) {
  const files = [work?.copy, work?.snapshot, work?.source].filter((file) => file?.members.length);
  return listNamedMembers(files.find((file) => file?.members.length !== 1) ?? files[0]);
}

/** Whether the local data directory belongs to a newer cluster than the data in the work directory. */
export function isRebuilt(files: RescueFiles): boolean {
  const { local, work } = files;
  if (work === undefined || local?.wal?.memberId === undefined) return false;
  const { memberId, clusterId } = local.wal;
  const former = listFormerMembers(files);
  const [before, now] = [former.find(({ id }) => id === memberId), findOwnRecord(local)];
  // A second restore by RKE2 or K3s computes the same ids as the first, but renames the member.
  if (work.copy && before?.name && now?.name && before.name !== now.name) return true;
  const formerCluster = work.copy?.wal?.clusterId;
  if (formerCluster !== undefined) return formerCluster !== clusterId;
  const isAnyKept = former.some(({ id }) => local.members.some((member) => member.id === id));
  return former.length > 0 && before === undefined && !isAnyKept;
}
