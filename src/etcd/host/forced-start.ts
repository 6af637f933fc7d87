import { dirname } from 'node:path';
import { type ForcedStart, isTrueSetting, type NextStartSample } from '../../model/sample/next-start.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { shorten } from '../../util/shorten.ts';
import { findK0sForcedStart } from '../discovery/distributions/embedded.ts';
import { findRancherForcedStart } from '../discovery/distributions/rancher.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import {
  type Launch,
  listSettingUses,
  type NextStart,
  type NextStartQuery,
  readNextStart,
} from '../discovery/next-start.ts';
import type { SystemdUnit } from '../discovery/systemd/read-unit.ts';
import { readProcessStart } from './process-stats.ts';
import { readProgramOutput } from './program-output.ts';

/** Whether systemd holds an older version of a unit than its files. Undefined if systemd cannot be asked. */
type ReloadQuery = (host: HostFiles, unit: string) => Promise<boolean | undefined>;

/** Looks for force-new-cluster in a local member's next start. Returns undefined if its settings cannot be seen. */
export async function inspectNextStart(
  hostRoot: string | undefined,
  query: NextStartQuery,
  needsReload?: ReloadQuery,
): Promise<NextStartSample | undefined> {
  const host = openHost(hostRoot);
  const next = await runDeferredReads(() => readNextStart(host, query));
  return next && inspectForcedStart(host, next, needsReload);
}

export async function inspectForcedStart(
  host: HostFiles,
  next: NextStart,
  needsReload: ReloadQuery = askSystemd,
): Promise<NextStartSample | undefined> {
  const inFiles = await runDeferredReads(() => findInFiles(host, next));
  if (inFiles !== undefined) return { forced: { ...inFiles, file: inFiles.file && shorten(inFiles.file) } };
  const { configured, running } = next;
  // K3s embeds etcd, so there is no process to compare with.
  if (running === undefined) return configured?.id === 'k3s' ? {} : undefined;
  const inProcess = findForcedSetting(running);
  if (inProcess === undefined) return running.isComplete ? {} : undefined;

  // The process has the setting, and the files do not. That is a correction only if a file has changed since.
  const forced = { kind: inProcess.kind, file: undefined };
  if (!configured?.isComplete) return { forced };
  const changes = await runDeferredReads(() => listChanges(host, configured, running));
  if (!changes.hasNewUnit && !changes.hasNewFile) return { forced };
  if (configured.unit === undefined) return rereadingIds.has(configured.id) ? {} : { forced };
  const isStale = (await needsReload(host, configured.unit.name).catch(() => undefined)) ?? changes.hasNewUnit;
  return isStale ? { forced: { ...forced, needsReload: true } } : {};
}

/**
 * These read their arguments file at each start. The kubelet instead replaces a pod when its manifest changes, so a
 * pod that keeps the flag can come from a copy of the old manifest.
 */
const rereadingIds: ReadonlySet<Launch['id']> = new Set(['k8s-snap', 'microk8s']);

function findInFiles(host: HostFiles, { launch, configured }: NextStart): ForcedStart | undefined {
  const id = configured?.id;
  if (id === 'k0s') return findK0sForcedStart(host);
  if (id === 'rke2' || id === 'k3s') {
    const forced = findRancherForcedStart(host, id);
    // K3s rewrites etcd's config before each start. RKE2's etcd container can restart with the old one.
    if (forced !== undefined || id === 'k3s') return forced;
  }
  const forced = findForcedSetting(launch);
  if (launch.id !== 'process' || launch.server.sources?.configFile !== undefined) return forced;
  // A wrapper passes on the flags and variables of its unit, but a config file that etcd does not name is unused.
  const passedOn = configured && findForcedSetting(configured);
  return passedOn?.kind === 'config-key' ? undefined : passedOn;
}

function findForcedSetting(launch: Launch): ForcedStart | undefined {
  const use = listSettingUses(launch, 'force-new-cluster').find(({ value }) => isTrueSetting(value));
  if (use === undefined) return undefined;
  const { kind, file } = use;
  return { kind, file, ...(file !== undefined && launch.unit?.files.includes(file) && { isInUnit: true }) };
}

/** Whether the unit, or a file that each start reads again, has changed since the process started. */
function listChanges(host: HostFiles, { unit, path, variableSources }: Launch, { server }: Launch) {
  const startedAt = readProcessStart(host, server.pid);
  const isNew = (file: string) => (host.stat(file)?.ctimeMs ?? 0) > startedAt;
  const envFiles = variableSources.flatMap(({ file, isEnvFile }) => (isEnvFile ? file : []));
  return {
    hasNewUnit: unit !== undefined && listUnitPaths(unit).some(isNew),
    hasNewFile: [path, ...envFiles, ...(unit?.environmentFiles ?? [])].some(isNew),
  };
}

/** Deleting a drop-in changes only its directory. */
const listUnitPaths = ({ name, files }: SystemdUnit): readonly string[] => [
  ...files,
  ...files.slice(1).map((file) => dirname(file)),
  ...['/etc/systemd/system', '/run/systemd/system'].flatMap((directory) => [directory, `${directory}/${name}.d`]),
];

async function askSystemd(host: HostFiles, unit: string): Promise<boolean | undefined> {
  if (host.root !== '/') return undefined;
  const output = await readProgramOutput('systemctl', ['show', '--property=NeedDaemonReload', '--', unit]);
  const answer = /^NeedDaemonReload=(yes|no)$/m.exec(output ?? '')?.[1];
  return answer === undefined ? undefined : answer === 'yes';
}
