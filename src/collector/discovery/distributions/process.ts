import { isAbsolute, join } from 'node:path';
import type { DiscoveryOutcome, DistributionProbe, ProbedLocation } from '../candidate.ts';
import { readFlags } from '../command-line.ts';
import { type EtcdSettings, evaluateRead, resolveEtcdSettings } from '../evaluate-settings.ts';
import { existsOnHost, type HostFiles } from '../host-files.ts';
import { isUntrusted, readProcessOwner, withOwner } from '../process-owner.ts';
import { findProcesses, isInSameNamespace, openProcessRoot, type Process, readEtcdEnvironment } from '../processes.ts';

/** Any running etcd: its command line and environment, with the paths of its container. */
export const runningProcess: DistributionProbe = { id: 'process', probe: probeProcesses };

export function probeProcesses(host: HostFiles, limit?: number): ProbedLocation[] {
  // An etcd in a container is less likely to be this host's member.
  const inContainer = (etcd: Process) => Number(openProcessRoot(host, etcd) !== host);
  const processes = findProcesses(host, 'etcd', limit).toSorted((a, b) => inContainer(a) - inContainer(b));
  if (processes.length === 0)
    return [{ path: '/proc/*/cmdline', outcome: { state: 'absent', reason: 'no etcd process is running' } }];
  const locations = processes.map((etcd) => ({
    path: `/proc/${etcd.pid}/cmdline`,
    outcome: evaluateProcess(host, etcd),
  }));
  return locations.toSorted((a, b) => Number(isUntrusted(a.outcome)) - Number(isUntrusted(b.outcome)));
}

export function evaluateProcess(host: HostFiles, process: Process): DiscoveryOutcome {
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
  const sameNetwork = isInSameNamespace(host, process.pid, 'net');
  const owner = readProcessOwner(host, process, effective.settings['data-dir']);
  const outcome = withOwner(owner, evaluateRead(files, effective, { sameNetwork }));
  return outcome.server === undefined ? outcome : { ...outcome, server: { ...outcome.server, pid: process.pid } };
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
