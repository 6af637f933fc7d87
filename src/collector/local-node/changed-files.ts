import { dirname } from 'node:path';
import { readFlags } from '../../etcd/discovery/command-line.ts';
import { existsOnHost, type HostFiles } from '../../etcd/discovery/host-files.ts';
import type { Launch, NextStart } from '../../etcd/discovery/next-start.ts';
import { findNewProgram } from '../../etcd/discovery/settings-drift.ts';
import { readUnit, type SystemdUnit } from '../../etcd/discovery/systemd/read-unit.ts';
import { readProcessStart } from '../../etcd/host/process-stats.ts';
import { isPresent } from '../../model/core/step.ts';
import { readSupervisorConfig } from './pending-settings.ts';
import { listSharedFiles } from './rancher-start.ts';
import {
  canJudgePath,
  hasChangedSince,
  isGenerated,
  type LaunchChanges,
  type RunningEtcd,
  type StartContext,
} from './start-context.ts';
import type { ShownUnit } from './supervisor.ts';
import { listTlsFiles } from './tls-faults.ts';

type ChangeQuery = Pick<StartContext, 'host' | 'visibility'> & {
  readonly next: NextStart | undefined;
  readonly process: Pick<RunningEtcd, 'pid' | 'startedAt'> | undefined;
  readonly unit: ShownUnit | undefined;
};

/** Without a process, no file is proven, and there is no time to compare with. */
const unknownChanges: LaunchChanges = {
  settings: [],
  tls: [],
  supervisor: [],
  shared: [],
  hasNewSettings: true,
  hasNewTls: true,
};

/** Compares every file of the launch with the start of the process that reads it. Call it inside `runDeferredReads`. */
export function findLaunchChanges(query: ChangeQuery): LaunchChanges {
  const { host, next, process, unit } = query;
  if (process === undefined || next === undefined) return unknownChanges;
  const { configured: launch, running } = next;
  const { startedAt } = process;
  const select = (paths: readonly (string | undefined)[], since: number) =>
    omitParents(
      [...new Set(paths.filter(isPresent))].filter(
        (path) => !path.startsWith('/proc/') && canJudgePath(query, path) && hasChangedSince(host, path, since),
      ),
    );
  const settings = select([...(launch ? listLaunchFiles(host, launch) : []), running?.configFile], startedAt);
  // A unit that was edited before the start, but never reloaded, is not the one that runs.
  const unloaded =
    unit?.isEtcd && unit.shown.NeedDaemonReload === 'yes' && settings.length === 0 ? launch?.unit?.files : [];
  const edited = [...settings, ...(unloaded ?? []), findNewProgram(host, process.pid, launch?.program)].filter(
    isPresent,
  );
  // RKE2 and K3s write etcd's config after its certificates, at each of their own starts.
  const generatedAt = launch && isGenerated(launch) ? host.stat(launch.path)?.mtimeMs : undefined;
  const tlsFiles = launch ? listTlsFiles(launch.server.settings) : [];
  const mainPid = Number(unit?.shown.MainPID);
  const supervisedAt = (mainPid > 0 && readProcessStart(host, mainPid)) || (generatedAt ?? startedAt);
  const tlsReadAt = Math.max(startedAt, (generatedAt ?? 0) + 1);
  // A restart of etcd alone does not verify an edit of a shared file, and the server itself changes their owner.
  const shared = (launch ? listSharedFiles(host, launch) : []).filter(
    (path) => (host.stat(path)?.mtimeMs ?? 0) > (generatedAt ?? startedAt) || hasChangedSince(host, path, tlsReadAt),
  );
  return {
    settings: generatedAt === undefined ? [...new Set(edited)] : [],
    tls: select(tlsFiles, tlsReadAt),
    supervisor: select(listSupervisorFiles(host, launch, unit), supervisedAt + 1),
    shared,
    hasNewSettings: edited.length > 0,
    // Replacing a symlink changes only its directory.
    hasNewTls: select([...tlsFiles, ...tlsFiles.map(dirname)], startedAt).length > 0,
  };
}

/** A changed directory indicates a removed file, so it is omitted if one of its files is listed. */
const omitParents = (paths: readonly string[]): readonly string[] =>
  paths.filter((path) => !paths.some((other) => dirname(other) === path));

function listLaunchFiles(host: HostFiles, { path, configFile, unit, variableSources }: Launch) {
  return [path, configFile, ...variableSources.map(({ file }) => file), ...(unit ? listUnitFiles(host, unit) : [])];
}

function listUnitFiles(host: HostFiles, { name, files, environmentFiles, programs }: SystemdUnit): readonly string[] {
  const directories = [`/etc/systemd/system/${name}.d`, ...files.slice(1).map(dirname)];
  // The system's own programs change with every package update.
  const own = programs.filter((path) => !/^(?:\/usr)?\/s?bin\/(?!.*(?:etcd|kubelet|rke2|k3s|k0s))/.test(path));
  return [...files, ...environmentFiles, ...[...directories, ...own].filter((path) => existsOnHost(host, path))];
}

function listSupervisorFiles(host: HostFiles, launch: Launch | undefined, shown: ShownUnit | undefined) {
  const unit = shown === undefined || shown.isEtcd ? undefined : readUnit(host, `${shown.unit}.service`);
  const kubeletConfig = shown?.unit === 'kubelet' ? readFlags(unit?.args ?? []).config : undefined;
  const config = launch && readSupervisorConfig(host, launch);
  return [...(unit ? listUnitFiles(host, unit) : []), kubeletConfig, ...(config?.files ?? [])];
}
