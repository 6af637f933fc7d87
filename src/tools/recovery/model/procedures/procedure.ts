import type { Commands } from '../../../../model/commands/commands.ts';
import type { Optional } from '../../../../model/core/step.ts';
import type { DataFile } from '../data-file.ts';
import type { HostPrograms, RescueHost } from '../evidence.ts';
import type { RebuildStageId, Stage } from '../guide.ts';
import type { Precondition } from '../steps/preconditions.ts';
import type { DataPaths } from '../steps/shell.ts';
import type { RescueStep, RescueTarget } from '../steps/step-record.ts';

/** One distribution's commands. The planners decide on their order, on safety and on progress. */
export type RecoveryProcedure = {
  readonly service?: EtcdService | undefined;
  /** The stages that create a cluster of one member. */
  readonly rebuild: (context: RebuildContext) => readonly Stage<RebuildStageId>[];
  /** Defaults to `member remove`. */
  readonly remove?: ((context: JoinContext) => readonly Optional<RescueStep>[]) | undefined;
  /** Stops etcd on the target, moves its data aside and starts it as a member of the existing cluster. */
  readonly join: (context: JoinContext) => readonly Optional<RescueStep>[];
  /** What is left to clean up once the member has joined. */
  readonly afterJoin?: string | undefined;
  /** Whether `join` also adds and promotes the member. */
  readonly addsMember: (isNewHost: boolean) => boolean;
  /** Before this release of the distribution, `join` adds a voter rather than a learner. */
  readonly addsVoterBefore?: string | undefined;
  /**
   * Commands that move the data of a stopped member aside, and put back what `rebuild` or `join` replaced: the newest
   * old data that is not of the given new cluster. They fail if there is none. Defaults to `putBackMember`.
   * `oldIds` are the members of the old cluster.
   */
  readonly putBack?:
    | ((paths: DataPaths, newClusterId: string | undefined, oldIds: readonly string[]) => readonly string[])
    | undefined;
  /** What `--undo` says instead, where the distribution's own tools replace the data. */
  readonly manualUndo?: string | undefined;
};

/** Commands that stop and start etcd on a host. They are safe to repeat. */
export type EtcdService = {
  readonly stop: string;
  readonly start: string;
  /** What else it takes to start an etcd that failed by itself. */
  readonly revive?: string | undefined;
  /** What `stop` stops, if that is more than etcd. */
  readonly scope?: string | undefined;
};

export type RebuildContext = {
  readonly self: RescueTarget;
  readonly host: RescueHost;
  readonly programs: HostPrograms;
  readonly local: DataFile | undefined;
  /** The data to restore, unless it is the member's own. */
  readonly from: DataFile | undefined;
  /** Whether the work directory has a current snapshot, or will have one after the first stage. */
  readonly hasSnapshot: boolean;
  /** Whether an earlier restore left its output behind. */
  readonly hasRestored: boolean;
  readonly hasWorkDir: boolean;
  /** Whether the work directory is on another file system than the data. */
  readonly hasWorkDisk: boolean;
  /** The alarms in the data to restore, or undefined if they could not be read. */
  readonly alarms: readonly string[] | undefined;
  readonly isCopied: boolean;
  readonly isRunning: boolean;
  /** The free space that a copy of the local data needs, and a restore. Both leave room for etcd to start. */
  readonly copyBytes: number;
  readonly restoreBytes: number;
  /** A sentence that says where the restored data ends, and whose later writes are given up. */
  readonly loss: string;
  /** Keeps a running survivor from being stopped before the lost hosts that are up. */
  readonly requireFence: Optional<Precondition>;
  /** A precondition for a step on this host: a new run still plans this stage next. */
  readonly requireNext: (id: RebuildStageId) => Optional<Precondition>;
};

export type JoinContext = {
  readonly target: RescueTarget;
  /** A healthy voter. */
  readonly via: RescueTarget;
  /** The local setup, if the target's host presumably uses the same paths. */
  readonly host: RescueHost | undefined;
  readonly commands: Commands;
  readonly initialCluster: string;
  readonly isNewHost: boolean;
  /** Whether the cluster was rebuilt, so that the target's old data can be newer than the restored data. */
  readonly isRegrowing: boolean;
  /** The id that the cluster has given the new member, and the known ids of the members that it replaces. */
  readonly newId: string | undefined;
  readonly formerIds: readonly string[];
  /** A new run still plans this stage next. The step must run where etcdoc did, which by default means on `via`. */
  readonly requireNext: (id: 'remove' | 'join', runsHere?: boolean) => Optional<Precondition>;
};
