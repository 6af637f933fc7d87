import { isAbsolute, join } from 'node:path';
import type { DiscoveryOutcome, DistributionProbe, ProbedLocation } from '../candidate.ts';
import { readFlags } from '../command-line.ts';
import { type EtcdServer, toEtcdServer } from '../etcd-server.ts';
import { type EtcdSettings, evaluateRead, resolveEtcdSettings, type SettingsRead } from '../evaluate-settings.ts';
import { existsOnHost, type HostFiles } from '../host-files.ts';
import { isUntrusted, readProcessOwner, withOwner } from '../process-owner.ts';
import { findProcesses, isInSameNamespace, openProcessRoot, type Process, readEtcdEnvironment } from '../processes.ts';

/** Any running etcd: its command line and environment, with the paths of its container. */
export const runningProcess: DistributionProbe = { id: 'process', probe: probeProcesses };

export function probeProcesses(host: HostFiles, limit?: number): ProbedLocation[] {
  const processes = rankProcesses(host, limit);
  if (processes.length === 0)
    return [{ path: '/proc/*/cmdline', outcome: { state: 'absent', reason: 'no etcd process is running' } }];
  const locations = processes.map((etcd) => ({
    path: `/proc/${etcd.pid}/cmdline`,
    outcome: evaluateProcess(host, etcd),
  }));
  return locations.toSorted((a, b) => Number(isUntrusted(a.outcome)) - Number(isUntrusted(b.outcome)));
}

/** Lists the running servers whose owner is trusted, in the order of `probeProcesses`. */
export const listTrustedServers = (host: HostFiles): readonly EtcdServer[] =>
  rankProcesses(host).flatMap((etcd) => {
    const server = readProcessServer(host, etcd);
    return server && readProcessOwner(host, etcd, server.settings['data-dir']).trusted ? server : [];
  });

function rankProcesses(host: HostFiles, limit?: number): readonly Process[] {
  // An etcd in a container is less likely to be this host's member.
  const inContainer = (etcd: Process) => Number(openProcessRoot(host, etcd) !== host);
  return findProcesses(host, 'etcd', limit).toSorted((a, b) => inContainer(a) - inContainer(b));
}

function evaluateProcess(host: HostFiles, process: Process): DiscoveryOutcome {
  const read = readProcessSettings(host, process);
  if (read.state !== 'settings') return read;
  const sameNetwork = isInSameNamespace(host, process.pid, 'net');
  const owner = readProcessOwner(host, process, read.settings['data-dir']);
  const outcome = withOwner(owner, evaluateRead(read.files, read, { sameNetwork }));
  return outcome.server === undefined ? outcome : { ...outcome, server: { ...outcome.server, pid: process.pid } };
}

/** Reads only the settings, which costs much less than finding a client certificate. */
export function readProcessServer(host: HostFiles, process: Process): EtcdServer | undefined {
  const read = readProcessSettings(host, process);
  if (read.state !== 'settings') return undefined;
  const sameNetwork = isInSameNamespace(host, process.pid, 'net');
  const server = toEtcdServer(read.files, read.settings, { sameNetwork, sources: read.sources });
  return server && { ...server, pid: process.pid };
}

/** `files` is the file system as the process sees it. */
type ProcessSettings = Extract<SettingsRead, { state: 'settings' }> & { readonly files: HostFiles };

function readProcessSettings(host: HostFiles, process: Process): ProcessSettings | DiscoveryOutcome {
  const environment = readEtcdEnvironment(host, process);
  const flags = readFlags(process.args.slice(1));
  // Settings that the flags lack could be in the environment.
  if (environment === undefined && !hasConnectionFlags(flags)) {
    const isDescribedByUnit = /\/system\.slice\/etcd\.service$/m.test(host.text(`/proc/${process.pid}/cgroup`) ?? '');
    return { state: 'denied', reason: `permission denied: /proc/${process.pid}/environ`, isDescribedByUnit };
  }
  const files = openProcessRoot(host, process);
  const directory = host.readLink(`/proc/${process.pid}/cwd`);
  const toAbsolute = (path: string) => (directory === undefined || isAbsolute(path) ? path : join(directory, path));
  const effective = resolveEtcdSettings(files, flags, environment, toAbsolute);
  if (effective.state === 'none') {
    // Without access to the process, its file could be in a container or relative to an unknown directory.
    if (environment === undefined && !existsOnHost(files, flags['config-file'] ?? ''))
      return { state: 'denied', reason: `permission denied: /proc/${process.pid}/root` };
    return { ...effective.outcome, unreadEtcd: canBlockDiscovery(host, process) ? 'running' : undefined };
  }
  return { ...effective, files };
}

const firstLoginUid = 1000;

/** A login user must not be able to block discovery. System accounts count, because the data directory is unknown. */
function canBlockDiscovery(host: HostFiles, process: Process): boolean {
  const { trusted, uid } = readProcessOwner(host, process);
  return trusted || (uid > 0 && uid < firstLoginUid);
}

const hasConnectionFlags = (flags: EtcdSettings): boolean =>
  flags['config-file'] !== undefined ||
  (flags['listen-client-urls'] !== undefined &&
    (!flags['listen-client-urls'].includes('https:') || flags['cert-file'] !== undefined));
