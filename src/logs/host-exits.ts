import { join, relative } from 'node:path';
import type { EtcdLocation } from '../etcd/discovery/etcd-location.ts';
import { globHostFiles, type HostFiles, openHost } from '../etcd/discovery/host-files.ts';
import type { ServerLogLocation } from '../model/commands/distribution-profile.ts';
import { runDeferredReads } from '../system/guarded-fs/deferred-fs.ts';
import type { Progress } from '../system/progress.ts';
import { getNested, tryParseJson } from '../util/json.ts';
import { maxDateMs } from '../util/time.ts';
import { classifyContainerExit, type ExitReport, type OtherLine, parseServiceEvent } from './exits.ts';
import { parseLogTime } from './parse/log-entry.ts';
import { type LogReadOptions, readOtherLog, resolveLocalSince } from './read.ts';
import { getLogLocations, kernelLogFiles } from './sources/find-logs.ts';
import { findJournal } from './sources/journal.ts';

type ContainerStatus = { readonly at: unknown; readonly exitCode: unknown; readonly reason: unknown };

const podLogs = /^\/var\/log\/pods\/([^/_]+)_([^/_]+)\/([^/]+)\//;

/** Reads etcd's exits from the local container runtime and kernel log. Returns notes on unreadable sources. */
export async function* readHostExits(
  options: LogReadOptions,
  onReport: (report: ExitReport) => void,
): AsyncGenerator<Progress, readonly string[]> {
  const { location, log } = options;
  const since = resolveLocalSince(log);
  const host = openHost(location.root);
  const reports = await runDeferredReads(() => {
    const ids = getLogLocations(location).flatMap((logLocation) => listContainerIds(host, logLocation));
    return ids.map((id) => readContainerExit(host, location, id));
  });
  for (const report of reports) if (typeof report === 'object' && (report.at ?? since) >= since) onReport(report);
  const denied = reports.includes('denied') ? ['Only root can read the exit status of the etcd container.'] : [];
  const onKernelLine = (line: OtherLine) => {
    const event = parseServiceEvent(line);
    if (event?.type === 'exit' && event.report.source === 'the kernel') onReport(event.report);
  };
  const journal = await findJournal(undefined, location, since, log.tail?.lines);
  const { notes } = yield* readOtherLog(kernelLogFiles, options, onKernelLine, journal);
  return [...denied, ...notes];
}

/** Kubelet keeps a log symlink with the ID of each container, including the last one that exited. */
function listContainerIds(host: HostFiles, location: ServerLogLocation): readonly string[] {
  const [, namespace, pod, name] = ('files' in location && podLogs.exec(location.files)) || [];
  if (name === undefined) return [];
  const links = globHostFiles(host, `/var/log/containers/${pod}_${namespace}_${name}-${'?'.repeat(64)}.log`);
  return links.flatMap((link) => /([0-9a-f]{64})\.log$/.exec(link)?.[1] ?? []);
}

const defineContainerd = (root: string) => ({
  file: (id: string) => `${root}/io.containerd.grpc.v1.cri/containers/${id}/status`,
  read: (status: unknown): ContainerStatus => ({
    // Nanoseconds.
    at: Math.floor(Number(getNested(status, 'FinishedAt')) / 1e6),
    exitCode: getNested(status, 'ExitCode'),
    reason: getNested(status, 'Reason'),
  }),
});

const createStatusReader =
  (finished: string, exitCode: string, oomKilled: string) =>
  (status: unknown): ContainerStatus => ({
    at: parseLogTime(String(getNested(status, finished))),
    exitCode: getNested(status, exitCode),
    reason: getNested(status, oomKilled) === true && 'OOMKilled',
  });

/** Where each runtime stores a container's state as JSON. */
const runtimes = [
  ...['', '/rancher/rke2/agent', '/rancher/k3s/agent'].map((dir) => defineContainerd(`/var/lib${dir}/containerd`)),
  {
    file: (id: string) => `/var/lib/containers/storage/overlay-containers/${id}/userdata/state.json`,
    read: createStatusReader('finished', 'exitCode', 'oomKilled'),
  },
  {
    file: (id: string) => `/var/lib/docker/containers/${id}/config.v2.json`,
    read: (config: unknown) => createStatusReader('FinishedAt', 'ExitCode', 'OOMKilled')(getNested(config, 'State')),
  },
];

/** RKE2 keeps the state of containerd and etcd under one `data-dir`, which can be moved. */
function listRuntimes({ root, dataDir = root }: EtcdLocation) {
  const [, base] = /^(.*)\/server\/db\/etcd$/.exec(join('/', relative(root, dataDir))) ?? [];
  return base === undefined ? runtimes : [defineContainerd(`${base}/agent/containerd`), ...runtimes];
}

/** Returns undefined if the container is still running or no runtime has its state. */
function readContainerExit(host: HostFiles, location: EtcdLocation, id: string): ExitReport | 'denied' | undefined {
  const files = listRuntimes(location).map(({ file, read }) => ({ found: host.read(file(id)), read }));
  for (const { found, read } of files)
    if (found.state === 'text') return statusToReport(read(tryParseJson(found.text)), id);
  return files.some(({ found }) => found.state === 'denied') ? 'denied' : undefined;
}

function statusToReport({ at, exitCode, reason }: ContainerStatus, id: string): ExitReport | undefined {
  if (typeof at !== 'number' || !(at > 0 && at < maxDateMs) || typeof exitCode !== 'number') return undefined;
  const kind = classifyContainerExit(exitCode, reason);
  const suffix = typeof reason === 'string' && /^\w{1,40}$/.test(reason) ? ` (${reason})` : '';
  const text = `container ${id.slice(0, 13)} exited with code ${exitCode}${suffix}`;
  return { source: 'the container runtime', role: 'status', at, exitCode, kind, text };
}
