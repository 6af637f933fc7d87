import { type HostFiles, isThere, openHost } from '../../collector/discovery/host-files.ts';
import { matchingFiles } from '../../collector/discovery/matching-files.ts';
import { valueAt } from '../../collector/discovery/yaml-values.ts';
import type { LogPlace } from '../../model/commands/distribution.ts';
import type { Progress } from '../diagnostic.ts';
import { endKinds, kindOfCode, newsIn, type OtherLine, type Witness } from './ending.ts';
import { parsed } from './parse/json-text.ts';
import { timeOf } from './parse/log-entry.ts';
import { journalSource, logPlacesOf } from './places.ts';
import { type Reading, readOtherLog, sinceOnHost } from './read.ts';

/** Reads etcd's exits from the local container runtime and kernel log. Returns notes on unreadable sources. */
export async function* readHostEndings(
  options: Reading,
  onReport: (report: Witness) => void,
): AsyncGenerator<Progress, readonly string[]> {
  const { place, log } = options;
  const since = sinceOnHost(log);
  const host = openHost(place.root);
  const ids = logPlacesOf(place).flatMap((logLocation) => listContainerIds(host, logLocation));
  const reports = ids.map((id) => readContainerExit(host, id));
  for (const report of reports) if (typeof report === 'object' && (report.at ?? since) >= since) onReport(report);
  const denied = reports.includes('denied') ? ['Only root can read the exit status of the etcd container.'] : [];
  const onKernelLine = (line: OtherLine) => {
    const event = newsIn(line);
    if (event?.is === 'end' && event.witness.by === 'the kernel') onReport(event.witness);
  };
  const journal = journalDirs.some((path) => isThere(host, path))
    ? [journalSource(undefined, place.root, since, log.tail?.lines)]
    : [];
  const { notes } = yield* readOtherLog(kernelFiles, options, onKernelLine, journal);
  return [...denied, ...notes];
}

const kernelFiles = ['/var/log/kern.log*', '/var/log/kernel.log*'];
const journalDirs = ['/var/log/journal', '/run/log/journal'];

/** Kubelet keeps a log symlink with the ID of each container, including the last one that exited. */
function listContainerIds(host: HostFiles, location: LogPlace): readonly string[] {
  const [, namespace, pod, name] = ('files' in location && podLogs.exec(location.files)) || [];
  if (name === undefined) return [];
  const links = matchingFiles(host, `/var/log/containers/${pod}_${namespace}_${name}-${'?'.repeat(64)}.log`);
  return links.flatMap((link) => /([0-9a-f]{64})\.log$/.exec(link)?.[1] ?? []);
}

const podLogs = /^\/var\/log\/pods\/([^/_]+)_([^/_]+)\/([^/]+)\//;

type ContainerStatus = { readonly at: unknown; readonly exitCode: unknown; readonly reason: unknown };

const defineContainerd = (root: string) => ({
  file: (id: string) => `${root}/io.containerd.grpc.v1.cri/containers/${id}/status`,
  read: (status: unknown): ContainerStatus => ({
    // Nanoseconds.
    at: Math.floor(Number(valueAt(status, 'FinishedAt')) / 1e6),
    exitCode: valueAt(status, 'ExitCode'),
    reason: valueAt(status, 'Reason'),
  }),
});

const createStatusReader =
  (finished: string, exitCode: string, oomKilled: string) =>
  (status: unknown): ContainerStatus => ({
    at: timeOf(String(valueAt(status, finished))),
    exitCode: valueAt(status, exitCode),
    reason: valueAt(status, oomKilled) === true && 'OOMKilled',
  });

/** Where each runtime stores a container's state as JSON. */
const runtimes = [
  ...['', '/rancher/rke2/agent', '/rancher/k3s/agent'].map((subdir) =>
    defineContainerd(`/var/lib${subdir}/containerd`),
  ),
  {
    file: (id: string) => `/var/lib/containers/storage/overlay-containers/${id}/userdata/state.json`,
    read: createStatusReader('finished', 'exitCode', 'oomKilled'),
  },
  {
    file: (id: string) => `/var/lib/docker/containers/${id}/config.v2.json`,
    read: (config: unknown) => createStatusReader('FinishedAt', 'ExitCode', 'OOMKilled')(valueAt(config, 'State')),
  },
];

/** Returns undefined if the container is still running or no runtime has its state. */
function readContainerExit(host: HostFiles, id: string): Witness | 'denied' | undefined {
  const files = runtimes.map(({ file, read }) => ({ found: host.read(file(id)), read }));
  for (const { found, read } of files) if (found.state === 'text') return statusToReport(read(parsed(found.text)), id);
  return files.some(({ found }) => found.state === 'denied') ? 'denied' : undefined;
}

function statusToReport({ at, exitCode, reason }: ContainerStatus, id: string): Witness | undefined {
  if (typeof at !== 'number' || !(at > 0 && at < maxDateMs) || typeof exitCode !== 'number') return undefined;
  // `Unknown` means that containerd did not see the exit, as after a reboot.
  const { outOfMemory, stopped } = endKinds;
  const kind = reason === 'OOMKilled' ? outOfMemory : reason === 'Unknown' ? stopped : kindOfCode(exitCode);
  const suffix = typeof reason === 'string' && /^\w{1,40}$/.test(reason) ? ` (${reason})` : '';
  const text = `container ${id.slice(0, 13)} exited with code ${exitCode}${suffix}`;
  return { by: 'the container runtime', role: 'status', at, exitCode, kind, text };
}

const maxDateMs = 8.64e15;
