import { isAbsolute, join } from 'node:path';
import type { Distribution, Outcome, Place } from '../candidate.ts';
import { readFlags } from '../command-line.ts';
import { type EtcdSettings, effectiveSettings, evaluateSettings } from '../evaluate-settings.ts';
import type { HostFiles } from '../host-files.ts';
import { isUntrusted, ownerOf, withOwner } from '../process-owner.ts';
import { environmentOf, fileSystemOf, inSameNamespace, type Process, processesOf } from '../processes.ts';

/** Any running etcd: its command line and environment, with the paths of its container. */
export const runningProcess: Distribution = {
  id: 'process',
  look: (host) => lookAtProcesses(host),
};

/** The same for as many as are wanted. */
export function lookAtProcesses(host: HostFiles, most?: number): Place[] {
  // An etcd in a container is less likely to be the one of this host.
  const inContainer = (one: Process) => Number(fileSystemOf(host, one) !== host);
  const processes = processesOf(host, 'etcd', most).toSorted((a, b) => inContainer(a) - inContainer(b));
  if (processes.length === 0)
    return [{ path: '/proc/*/cmdline', outcome: { state: 'absent', reason: 'no etcd process is running' } }];
  const places = processes.map((one) => ({ path: `/proc/${one.pid}/cmdline`, outcome: evaluate(host, one) }));
  return places.toSorted((a, b) => Number(isUntrusted(a.outcome)) - Number(isUntrusted(b.outcome)));
}

function evaluate(host: HostFiles, process: Process): Outcome {
  const environment = environmentOf(host, process);
  const flags = readFlags(process.words.slice(1));
  // What the flags do not say may stand in the environment.
  if (environment === undefined && !isWholeByFlags(flags))
    return { state: 'denied', reason: `permission denied: /proc/${process.pid}/environ` };
  const files = fileSystemOf(host, process);
  const directory = host.link(`/proc/${process.pid}/cwd`);
  const absolute = (path: string) => (directory === undefined || isAbsolute(path) ? path : join(directory, path));
  const effective = effectiveSettings(files, flags, environment, absolute);
  if (effective.state === 'none') return effective.outcome;
  const sameNetwork = inSameNamespace(host, process.pid, 'net');
  const owner = ownerOf(host, process, effective.settings['data-dir']);
  const outcome = withOwner(owner, evaluateSettings(files, effective.settings, { sameNetwork }));
  return outcome.server === undefined ? outcome : { ...outcome, server: { ...outcome.server, pid: process.pid } };
}

/** Whether these flags alone say how to reach etcd. */
const isWholeByFlags = (flags: EtcdSettings): boolean =>
  flags['config-file'] !== undefined ||
  (flags['listen-client-urls'] !== undefined &&
    (!flags['listen-client-urls'].includes('https:') || flags['cert-file'] !== undefined));
