import { parseUrlHost } from '../../../util/address.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import type { Commands } from '../../commands/commands.ts';
import type { CommandTarget } from '../../commands/endpoint.ts';
import { isPresent, type Optional, onHost, type Step } from '../../core/step.ts';
import type { MemberSample } from '../../sample/sample.ts';
import type { DataFile } from '../data-file.ts';
import { getRescuePaths, type HostPrograms, type RescueHost } from '../evidence.ts';
import { createStage, type RebuildStageId, type Stage } from '../guide.ts';

/** A member, labeled with the name of its host. */
export type RescueTarget = CommandTarget & { readonly sample: MemberSample };

/** One distribution's commands. The planners decide on their order, on safety and on progress. */
export type RecoveryProcedure = {
  /** Commands that stop and start etcd on a host. They are safe to repeat. */
  readonly service?: { readonly stop: string; readonly start: string } | undefined;
  /** Starts an etcd that failed by itself, if that differs from `service.start`. */
  readonly revive?: string | undefined;
  /** The stages that create a cluster of one member. */
  readonly rebuild: (context: RebuildContext) => readonly Stage<RebuildStageId>[];
  /** Defaults to `member remove`. */
  readonly remove?: ((context: JoinContext) => readonly Optional<Step>[]) | undefined;
  /** Stops etcd on the target, moves its data aside and starts it as a member of the existing cluster. */
  readonly join: (context: JoinContext) => readonly Optional<Step>[];
  /** Whether `join` also adds and promotes the member. */
  readonly addsMember: (isNewHost: boolean) => boolean;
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
  readonly isCopied: boolean;
  readonly isRunning: boolean;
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
};

/** A template tag that quotes every interpolated value for the shell. */
export const sh = (parts: TemplateStringsArray, ...values: readonly string[]): string =>
  String.raw({ raw: parts }, ...values.map((value) => quoteShellArg(value) || "''"));

/** Joins commands so that a failure stops the rest. */
export const chainCommands = (...commands: readonly Optional<string>[]): string =>
  commands.filter(isPresent).join(' && ');

/** No step deletes data. */
export const moveAside = (path: string): string => sh`mv -T ${path} ${path}.old-$(date +%s)`;

export const runIfExists = (path: string, command: string): string => `${sh`if [ -e ${path} ]`}; then ${command}; fi`;

/**
 * The kubelet rereads its manifests every 20 seconds. Until then it can restart a crashed etcd with the old settings,
 * which creates a second cluster if the data has been moved.
 */
export const waitForKubelet = 'sleep 25';

/** etcd locks its database for as long as it runs. A kubelet stops it asynchronously. */
export function waitForExit(dataDir: string): string {
  const database = `${dataDir}/member/snap/db`;
  return runIfExists(database, sh`flock --verbose -w 120 ${database} true`);
}

/** Moves `member` rather than the data directory, which is often a mount point. */
export const moveDataAside = ({ dataDir, walDir }: Pick<RescueHost, 'dataDir' | 'walDir'>): string =>
  chainCommands(
    waitForExit(dataDir),
    ...[`${dataDir}/member`, walDir].map((path) => path && runIfExists(path, moveAside(path))),
  );

export const createWorkDir = ({ dataDir }: RescueHost): string =>
  sh`mkdir -p -m 700 ${getRescuePaths(dataDir).workDir}`;

/** The copy gets its final name only when it is complete. */
export function copyData({ host, local }: RebuildContext): string {
  const copy = `${getRescuePaths(host.dataDir).workDir}/member`;
  return chainCommands(
    createWorkDir(host),
    local && sh`cp -aLT ${host.dataDir}/member ${copy}.part`,
    local?.wal && host.walDir && sh`cp -aLT ${host.walDir} ${copy}.part/wal`,
    local && sh`mv -T ${copy}.part ${copy}`,
  );
}

/** `extra` is a command that saves further files. */
export function createCopyStage(context: RebuildContext, stop: string | undefined, extra?: string): Stage<'copy'> {
  const { self, host, local, isCopied, isRunning } = context;
  return createStage(
    'copy',
    `Stop etcd on ${self.label}${local ? ' and copy its data' : ''}`,
    [
      stop === undefined && `Stop etcd on ${self.label}, and make sure that nothing restarts it`,
      onHost(self, chainCommands(stop, waitForExit(host.dataDir), !isCopied && copyData(context), extra)),
    ],
    isCopied && !isRunning,
  );
}

export const createStartStage = (self: RescueTarget, start: string | undefined, isDone = false): Stage<'start'> =>
  createStage(
    'start',
    `Start etcd on ${self.label}`,
    [start === undefined ? `Start etcd on ${self.label} with the same settings as before` : onHost(self, start)],
    isDone,
  );

/** Runs before the data is replaced. It fails if the copy is outdated, as with commands from an earlier run. */
export const prepareInstall = ({ host, from }: RebuildContext): string =>
  chainCommands(
    runIfExists(`${host.dataDir}/member/snap/db`, sh`cmp ${host.dataDir}/member/snap/db ${getCopiedDatabase(host)}`),
    sh`ln -sfn ${from?.path ?? 'member'} ${getRescuePaths(host.dataDir).source}`,
  );

/** Fails on any other host, where the commands after it would stop a healthy member. */
export function requireHost({ label, sample }: RescueTarget, test?: string): string {
  const host = parseUrlHost(sample.peerUrls[0] ?? '') ?? '';
  const address = /^[\d.]+$|:/.test(host) ? sh`${host}` : sh`$(getent ahosts ${host} | sed 's/ .*//;q')`;
  const complain = sh`echo ${`This is not the host of ${label}`}`;
  return `{ ${test ?? `ip -o address show to ${address} | grep -q .`} || ! ${complain}; }`;
}

export const getCopiedDatabase = ({ dataDir }: RescueHost): string =>
  `${getRescuePaths(dataDir).workDir}/member/snap/db`;
