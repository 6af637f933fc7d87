import { isAbsolute, join } from 'node:path';
import type { Distribution, Outcome, Place } from '../candidate.ts';
import { readFlags } from '../command-line.ts';
import { type EtcdSettings, effectiveSettings, evaluateSettings } from '../evaluate-settings.ts';
import type { HostFiles } from '../host-files.ts';
import { isUntrusted, ownerOf, withOwner } from '../process-owner.ts';
import { environmentOf, fileSystemOf, inSameNamespace, type Process, processesOf } from '../processes.ts';

/** Any running etcd: its command line and environment, with the paths of its container. */
export const runningProcess: Distribution = { id: 'process', look: lookAtProcesses };

export function lookAtProcesses(host: HostFiles, limit?: number): Place[] {
  // An etcd in a container is less likely to be this host's member.
  const inContainer = (etcd: Process) => Number(fileSystemOf(host, etcd) !== host);
  const processes = processesOf(host, 'etcd', limit).toSorted((a, b) => inContainer(a) - inContainer(b));
  if (processes.length === 0)
    return [{ path: '/proc/*/cmdline', outcome: { state: 'absent', reason: 'no etcd process is running' } }];
  const locations = processes.map((etcd) => ({
    path: `/proc/${etcd.pid}/cmdline`,
    outcome: evaluateProcess(host, etcd),
  }));
  return locations.toSorted((a, b) => Number(isUntrusted(a.outcome)) - Number(isUntrusted(b.outcome)));
}

function evaluateProcess(host: HostFiles, process: Process): Outcome {
  const environment = environmentOf(host, process);
  const flags = readFlags(process.words.slice(1));
  // Settings that the flags lack could be in the environment.
  if (environment === undefined && !hasConnectionFlags(flags))
    return { state: 'denied', reason: `permission denied: /proc/${process.pid}/environ` };
  const files = fileSystemOf(host, process);
  const directory = host.link(`/proc/${process.pid}/cwd`);
  const toAbsolute = (path: string) => (directory === undefined || isAbsolute(path) ? path : join(directory, path));
  const effective = effectiveSettings(files, flags, environment, toAbsolute);
  if (effective.state === 'none') return effective.outcome;
  const sameNetwork = inSameNamespace(host, process.pid, 'net');
  const owner = ownerOf(host, process, effective.settings['data-dir']);
  const outcome = withOwner(owner, evaluateSettings(files, effective.settings, { sameNetwork }));
  return outcome.server === undefined ? outcome : { ...outcome, server: { ...outcome.server, pid: process.pid } };
}

const hasConnectionFlags = (flags: EtcdSettings): boolean =>
  flags['config-file'] !== undefined ||
  (flags['listen-client-urls'] !== undefined &&
    (!flags['listen-client-urls'].includes('https:') || flags['cert-file'] !== undefined));
