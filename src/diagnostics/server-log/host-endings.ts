import { type HostFiles, isThere, openHost } from '../../collector/discovery/host-files.ts';
import { matchingFiles } from '../../collector/discovery/matching-files.ts';
import { valueAt } from '../../collector/discovery/yaml-values.ts';
import type { LogPlace } from '../../model/commands/distribution.ts';
import type { Progress } from '../diagnostic.ts';
import { endKinds, kindOfCode, type Witness } from './ending.ts';
import { journalSource } from './journal.ts';
import { timeOf } from './line.ts';
import { logPlacesOf } from './places.ts';
import { type Reading, readOtherLog, sinceOnHost } from './read.ts';
import { newsIn, type OtherLine } from './witness.ts';

/** What the container runtime and the kernel of this host tell of the ends of etcd. Returns what could not be read, in sentences. */
export async function* readHostEndings(
  reading: Reading,
  take: (witness: Witness) => void,
): AsyncGenerator<Progress, readonly string[]> {
  const { place, log } = reading;
  const since = sinceOnHost(log);
  const host = openHost(place.root);
  const ids = logPlacesOf(place).flatMap((one) => containersOf(host, one));
  const ended = ids.map((id) => endOf(host, id));
  for (const one of ended) if (typeof one === 'object' && (one.at ?? since) >= since) take(one);
  const denied = ended.includes('denied') ? ['Only root can read the exit status of the etcd container.'] : [];
  const takeKill = (line: OtherLine) => {
    const news = newsIn(line);
    if (news?.is === 'end' && news.witness.by === 'the kernel') take(news.witness);
  };
  const journal = journals.some((path) => isThere(host, path))
    ? [journalSource(undefined, place.root, since, log.tail?.lines)]
    : [];
  const { notes } = yield* readOtherLog(kernelFiles, reading, takeKill, journal);
  return [...denied, ...notes];
}

const kernelFiles = ['/var/log/kern.log*', '/var/log/kernel.log*'];
const journals = ['/var/log/journal', '/run/log/journal'];

/** The ids of the containers whose logs lie at this place. Kubelet keeps a link with the id for each, also for the last one that has ended. */
function containersOf(host: HostFiles, place: LogPlace): readonly string[] {
  const [, namespace, pod, name] = ('files' in place && podLogs.exec(place.files)) || [];
  if (name === undefined) return [];
  const links = matchingFiles(host, `/var/log/containers/${pod}_${namespace}_${name}-${'?'.repeat(64)}.log`);
  return links.flatMap((link) => /([0-9a-f]{64})\.log$/.exec(link)?.[1] ?? []);
}

const podLogs = /^\/var\/log\/pods\/([^/_]+)_([^/_]+)\/([^/]+)\//;

type Status = { readonly at: unknown; readonly exitCode: unknown; readonly reason: unknown };

const containerd = (root: string) => ({
  file: (id: string) => `${root}/io.containerd.grpc.v1.cri/containers/${id}/status`,
  read: (status: unknown): Status => ({
    // Nanoseconds.
    at: Math.floor(Number(valueAt(status, 'FinishedAt')) / 1e6),
    exitCode: valueAt(status, 'ExitCode'),
    reason: valueAt(status, 'Reason'),
  }),
});

const named =
  (finished: string, exitCode: string, oomKilled: string) =>
  (status: unknown): Status => ({
    at: timeOf(String(valueAt(status, finished))),
    exitCode: valueAt(status, exitCode),
    reason: valueAt(status, oomKilled) === true && 'OOMKilled',
  });

/** ★ Where each runtime keeps the state of a container, as JSON. */
const runtimes = [
  ...['', '/rancher/rke2/agent', '/rancher/k3s/agent'].map((below) => containerd(`/var/lib${below}/containerd`)),
  {
    file: (id: string) => `/var/lib/containers/storage/overlay-containers/${id}/userdata/state.json`,
    read: named('finished', 'exitCode', 'oomKilled'),
  },
  {
    file: (id: string) => `/var/lib/docker/containers/${id}/config.v2.json`,
    read: (config: unknown) => named('FinishedAt', 'ExitCode', 'OOMKilled')(valueAt(config, 'State')),
  },
];

/** Undefined while it runs, and where no runtime tells. */
function endOf(host: HostFiles, id: string): Witness | 'denied' | undefined {
  const files = runtimes.map(({ file, read }) => ({ found: host.read(file(id)), read }));
  for (const { found, read } of files) if (found.state === 'text') return witnessBy(read(parsed(found.text)), id);
  return files.some(({ found }) => found.state === 'denied') ? 'denied' : undefined;
}

function witnessBy({ at, exitCode, reason }: Status, id: string): Witness | undefined {
  if (typeof at !== 'number' || !(at > 0 && at < lastDate) || typeof exitCode !== 'number') return undefined;
  // `Unknown`: containerd has not seen the end, as after a restart of the host.
  const { outOfMemory, stopped } = endKinds;
  const kind = reason === 'OOMKilled' ? outOfMemory : reason === 'Unknown' ? stopped : kindOfCode(exitCode);
  const why = typeof reason === 'string' && /^\w{1,40}$/.test(reason) ? ` (${reason})` : '';
  const text = `container ${id.slice(0, 13)} exited with code ${exitCode}${why}`;
  return { by: 'the container runtime', role: 'status', at, exitCode, kind, text };
}

/** The last moment that a `Date` can hold. */
const lastDate = 8.64e15;

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
