import { isPresent, type Optional } from '../../../../model/core/step.ts';
import { getRescuePaths } from '../evidence.ts';
import { createStage, type Stage } from '../guide.ts';
import {
  type Precondition,
  requireCopied,
  requireData,
  requireFreeSpace,
  requireNoPath,
  requireOtherOwner,
  requireOwner,
  requireOwnerOrNoData,
  requireStopped,
} from '../steps/preconditions.ts';
import { type DataPaths, moveDataAside, sh, toShellPaths, waitForExit } from '../steps/shell.ts';
import { type GuardedStep, type RescueTarget, renderStep, type StepRecord } from '../steps/step-record.ts';
import type { EtcdService, JoinContext, RebuildContext } from './procedure.ts';

/** The undo of every step of a rebuild. That command derives the way back from the current state. */
export const undoRebuild = 'Run etcdoc rescue quorum --undo.';

/** The remark of every step that starts etcd. The guide cannot tell a start that failed from one that was not tried. */
export const startHint = 'if it fails, see etcdoc diagnose logs';

export const warnUntestedWipe = (distribution: string): string =>
  `This block has never run on ${distribution}, so compare it with the documentation of your release first.`;

/**
 * The kubelet rereads its manifests every 20 seconds. Until then it can restart a crashed etcd with the old settings,
 * which creates a second cluster if the data has been moved.
 */
export const waitForKubelet = 'sleep 25';

export const createWorkDir = (paths: DataPaths): string => `mkdir -p -m 700 ${toShellPaths(paths).workDir}`;

/** A work directory that does not exist yet is created next to the data directory. */
export function requireWorkSpace({ host, hasWorkDir }: Pick<RebuildContext, 'host' | 'hasWorkDir'>, bytes: number) {
  const { workDir, data } = toShellPaths(host);
  return requireFreeSpace(hasWorkDir ? `${workDir}/` : `${data}/..`, bytes);
}

/** The local data is that of the same cluster as when the step was printed. */
export function requireSameData({ host, local }: Pick<RebuildContext, 'host' | 'local'>): Optional<Precondition> {
  const failure = 'the data was replaced';
  if (local === undefined) return requireNoPath(toShellPaths(host).database, failure);
  return local.wal?.clusterId !== undefined && requireOwner(host, [local.wal.clusterId], failure);
}

/** Copies the local data. The copy gets its final name only when it is complete. */
export function describeCopy(context: RebuildContext): {
  readonly requires: readonly Precondition[];
  readonly commands: readonly Optional<string>[];
} {
  const { host, local, isCopied, copyBytes } = context;
  if (isCopied) return { requires: [], commands: [] };
  if (local === undefined) return { requires: [], commands: [createWorkDir(host)] };
  const { workDir, member, separateWal } = toShellPaths(host);
  const part = `${workDir}/member.part`;
  return {
    requires: [requireNoPath(`${workDir}/member`, 'the copy already exists'), requireWorkSpace(context, copyBytes)],
    commands: [
      createWorkDir(host),
      `rm -rf ${part}`,
      `cp -aLT ${member} ${part}`,
      local.wal && separateWal && `cp -aLT ${separateWal} ${part}/wal`,
      `mv -T ${part} ${workDir}/member`,
    ],
  };
}

/** `extra` are commands that save further files. */
export function createCopyStage(
  context: RebuildContext,
  service: Pick<EtcdService, 'stop' | 'scope'> | undefined,
  ...extra: readonly string[]
): Stage<'copy'> {
  const { self, host, local, isCopied, isRunning } = context;
  const copy = describeCopy(context);
  const { workDir } = getRescuePaths(host.dataDir);
  const effects = [
    service && `stops ${service.scope ?? 'etcd'}`,
    !isCopied && (local ? `copies the data to ${workDir}` : `creates ${workDir}`),
  ].filter(isPresent);
  const step = renderStep({
    host: self,
    paths: host,
    requires: [requireSameData(context), context.requireFence, ...copy.requires],
    commands: [service?.stop, waitForExit(host), ...copy.commands, ...extra],
    effect: `This ${effects.join(' and ') || 'waits for etcd to exit'}. The data does not change.`,
    undo: undoRebuild,
  });
  const stopByHand = service === undefined && `Stop etcd on ${self.label}, and make sure that nothing restarts it`;
  const title = `Stop etcd on ${self.label}${local ? ' and copy its data' : ''}`;
  return createStage('copy', title, [stopByHand, step], { isDone: isCopied && !isRunning });
}

/** What must hold before the local data is replaced. */
export const listInstallPreconditions = ({ host, local, requireNext }: RebuildContext): Optional<Precondition>[] => [
  local?.database ? requireCopied(host) : requireSameData({ host, local }),
  requireStopped(host),
  requireNext('install'),
];

/** Records which data is restored. */
export const linkSource = ({ host, from }: RebuildContext): string =>
  sh`ln -sfn ${from?.path ?? 'member'} ` + toShellPaths(host).source;

export function createStartStage(self: RescueTarget, paths: DataPaths, start: string | undefined): Stage<'start'> {
  const title = `Start etcd on ${self.label}`;
  if (start === undefined)
    return createStage('start', title, [`${title} with the same settings as before (${startHint})`]);
  const step = renderStep({
    host: self,
    paths,
    requires: [requireData(paths)],
    commands: [start],
    remark: startHint,
    effect: 'This starts the new cluster, which accepts writes at once.',
    undo: undoRebuild,
  });
  return createStage('start', title, [step]);
}

export function createRemoveStep({ target, via, commands, requireNext }: JoinContext): GuardedStep {
  const { where, command } = commands.etcdctl(via, 'member remove', target.sample.id);
  const stillPlanned = requireNext('remove', where === undefined);
  return renderStep({
    host: stillPlanned && where !== undefined ? `on ${via.label}` : where,
    requires: [stillPlanned],
    commands: [command],
    effect: `The cluster then rejects the data of ${target.label}, which stays on its disk.${stillPlanned ? '' : ' Do not run it if the member has recovered since.'}`,
    undo: 'There is none, except to add it again without that data.',
  });
}

type Join = Pick<StepRecord, 'hostTest' | 'requires'> & {
  readonly paths: DataPaths;
  readonly service: EtcdService;
  /** Commands that run once etcd is stopped, and what they edit. */
  readonly configure?: { readonly commands: readonly Optional<string>[]; readonly file: string } | undefined;
  /** Commands that take the place of `moveDataAside`, and where they leave the data. */
  readonly move?: { readonly commands: readonly Optional<string>[]; readonly to: string } | undefined;
};

/** The settings change before the data moves, so that a reboot in between cannot create a new cluster. */
export function createJoinStep(context: JoinContext, join: Join): GuardedStep {
  const { paths, service, configure, requires = [] } = join;
  const { move = { commands: moveDataAside(paths), to: 'member.old-TIME' } } = join;
  const edits = configure ? `edits ${configure.file}, ` : '';
  const stops = service.scope ? `stops ${service.scope}, ` : '';
  const { isRegrowing, via } = context;
  const warning = isRegrowing ? ' That data can hold writes that the restore lacks.' : '';
  return renderStep({
    host: context.target,
    hostTest: join.hostTest,
    paths,
    requires: [...requires, requireOldMember(context, paths), requireStopped(paths)],
    commands: [service.stop, ...(configure?.commands ?? []), waitForExit(paths), ...move.commands, service.start],
    remark: startHint,
    effect: `This ${stops}${edits}renames the data to ${move.to} and starts etcd.${warning}`,
    undo: isRegrowing ? `Run rescue quorum --undo on ${via.label}.` : 'Stop etcd. The old data is kept.',
  });
}

/** The step moves the data directory that this host has, but the target's settings can name another one. */
export const requireSameDataDir = ({ host, target }: JoinContext, test: string): Optional<Precondition> =>
  host?.name !== target.sample.name && { test, failure: 'this host uses another data directory' };

/** The data on the target's host is not that of the member which takes its place. */
export function requireOldMember({ newId, formerIds }: JoinContext, paths: DataPaths): Optional<Precondition> {
  const failure = 'it has already rejoined';
  if (newId !== undefined) return requireOtherOwner(paths, newId, failure);
  return formerIds.length > 0 && requireOwnerOrNoData(paths, formerIds, failure);
}

/** Ends the effect of a step that would harm a member which has rejoined, if `guard` is not available. */
export const warnIfUnguarded = (guard: Optional<Precondition>): string =>
  guard ? '' : ' Never run it after the rejoin: it cannot check that.';

/** Space for a restore, and for a second copy of its database in the work directory. The data directory can be gone. */
export function requireRestoreSpace(
  context: RebuildContext,
  { hasExtraCopy }: { readonly hasExtraCopy: boolean },
): Precondition[] {
  const { host, from, local, hasWorkDisk, restoreBytes } = context;
  const extraBytes = hasExtraCopy ? ((from ?? local)?.database?.fileBytes ?? 0) : 0;
  const { workDir, data } = toShellPaths(host);
  if (!hasWorkDisk) return [requireFreeSpace(workDir, restoreBytes + extraBytes)];
  const forData = requireFreeSpace(local ? data : `$(dirname ${data})`, restoreBytes);
  return extraBytes > 0 ? [forData, requireFreeSpace(`${workDir}/`, extraBytes)] : [forData];
}
