import { getStartTime } from '../../model/history/episodes/process-start.ts';
import type { MemberSample, MetricsSample } from '../../model/sample/sample.ts';
import { readFlags } from '../discovery/command-line.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { resolveToLocalAddresses } from '../discovery/local-addresses.ts';
import { listPids } from '../discovery/processes.ts';
import { readListeningSockets, type TcpAddress } from '../discovery/tcp-table.ts';
import { findProcCount, ticksPerSecond } from './kernel-files.ts';
import { type ProcessStat, readProcessStat, readProcessState } from './process-stats.ts';

/** A member that runs on this host. `process` is undefined if it is hidden or ambiguous. */
export type LocalProcessMatch = { readonly process: ProcessStat | undefined };

/** K3s embeds etcd. */
const isEtcd = ({ name }: ProcessStat): boolean => /^(etcd(?!oc|ctl|utl)|k3s)/.test(name);

export const listEtcdProcessStats = (host: HostFiles): readonly ProcessStat[] =>
  listPids(host)
    .flatMap((pid) => readProcessStat(host, pid) ?? [])
    .filter(isEtcd);

/**
 * Detects whether a member is local. A local address is no proof, because it can be a tunnel. A process must match the
 * start time on the metrics page to 10 ms, and either have the member's name or be polled at a local address.
 */
export async function matchByStartTime(
  host: HostFiles,
  processes: readonly ProcessStat[],
  member: MemberSample,
  page: MetricsSample,
): Promise<LocalProcessMatch | undefined> {
  const started = processes.filter(createStartMatcher(host, page));
  const readName = ({ pid }: ProcessStat) => readFlags((host.text(`/proc/${pid}/cmdline`) ?? '').split('\0')).name;
  const named = started.filter((stat) => readName(stat) === member.name);
  if (named.length === 1) return { process: named[0] };
  const candidates = started.filter((stat) => member.name === '' || (readName(stat) ?? member.name) === member.name);
  if (candidates.length === 0)
    return (await hasHiddenListener(host, member, page)) ? { process: undefined } : undefined;
  if ((await resolveLocalUrls([page.from, member.endpoint])).length === 0) return undefined;
  if (candidates.length === 1) return { process: candidates[0] };
  return (await matchByListener(host, candidates, member)) ?? { process: undefined };
}

/** Detects a local member without its metrics page, by the process that listens on its endpoint. */
export async function matchByListener(
  host: HostFiles,
  processes: readonly ProcessStat[],
  { endpoint }: Pick<MemberSample, 'endpoint'>,
): Promise<LocalProcessMatch | undefined> {
  if (processes.length === 0) return undefined;
  for (const socket of findSockets(await resolveLocalUrls([endpoint]))) {
    const process = processes.find(({ pid }) => ownsSocket(host, pid, [socket]));
    if (process !== undefined) return { process };
  }
  return undefined;
}

/** Returns the PID of a stopped etcd that listens on this endpoint. */
export async function findStoppedListener(host: HostFiles, endpoint: string): Promise<number | undefined> {
  if ((await resolveLocalUrls([endpoint])).length === 0) return undefined;
  const stopped = listEtcdProcessStats(host).filter(({ pid }) => readProcessState(host, pid).state === 'stopped');
  return (await matchByListener(host, stopped, { endpoint }))?.process?.pid;
}

function createStartMatcher(host: HostFiles, { set }: MetricsSample): (stat: ProcessStat) => boolean {
  const [bootSeconds, startMs] = [findProcCount(host.text('/proc/stat'), 'btime'), getStartTime(set)];
  if (bootSeconds === undefined || startMs === undefined) return () => false;
  const ticks = Math.round((startMs / 1000 - bootSeconds) * ticksPerSecond);
  // The kernel reports the boot time in whole seconds, and the value can vary by one.
  return ({ startTicks }) => [0, ticksPerSecond].includes(Math.abs(startTicks - ticks));
}

/**
 * A container or confined service cannot see the host's processes. There, a member is local if its peer URL is local
 * and a hidden process serves its metrics page on this host. A tunnel started alongside etcdoc would be visible.
 */
async function hasHiddenListener(host: HostFiles, { peerUrls }: MemberSample, page: MetricsSample): Promise<boolean> {
  if (readProcessStat(host, 2)?.name === 'kthreadd') return false;
  const addresses = await resolveLocalUrls([page.from]);
  if (addresses.length === 0 || (peerUrls.length > 0 && (await resolveLocalUrls(peerUrls)).length === 0)) return false;
  const sockets = [...findSockets(addresses)];
  return sockets.length > 0 && !listPids(host).some((pid) => ownsSocket(host, pid, sockets));
}

/** Yields the sockets that listen on these addresses, as they are named in `/proc/PID/fd`. */
function* findSockets(addresses: readonly TcpAddress[]): Generator<string> {
  // Reading a table takes the kernel several milliseconds, and a remote member has no local address.
  if (addresses.length === 0) return;
  for (const table of ['tcp', 'tcp6'])
    for (const { local, inode } of readListeningSockets(`/proc/self/net/${table}`))
      if (
        addresses.some(({ address, port }) => port === local.port && [address, '0.0.0.0', '::'].includes(local.address))
      )
        yield `socket:[${inode}]`;
}

const ownsSocket = (host: HostFiles, pid: number, sockets: readonly string[]): boolean =>
  readDescriptors(host, pid).some(({ path }) => sockets.includes(path));

const dnsTimeoutMs = 300;

async function resolveLocalUrls(urls: readonly string[]) {
  const parsed = urls.flatMap((url) => URL.parse(url) ?? []);
  return (await Promise.all(parsed.map((url) => resolveToLocalAddresses(url, dnsTimeoutMs)))).flat();
}

/** etcd opens its files early, so higher descriptors are connections. */
const maxDescriptors = 2000;

/** Returns paths in the mount namespace of the process, or none if permission is denied. */
export const listOpenFiles = (host: HostFiles, pid: number): readonly string[] =>
  listDescriptors(host, pid).map(({ path }) => path);

export type Descriptor = { readonly fd: string; readonly path: string };

export const listDescriptors = (host: HostFiles, pid: number): readonly Descriptor[] => [...readDescriptors(host, pid)];

function* readDescriptors(host: HostFiles, pid: number): Generator<Descriptor> {
  const descriptors = host.list(`/proc/${pid}/fd`).toSorted((a, b) => Number(a) - Number(b));
  for (const fd of descriptors.slice(0, maxDescriptors)) {
    const path = host.readLink(`/proc/${pid}/fd/${fd}`);
    if (path !== undefined) yield { fd, path };
  }
}

/** The addresses that a process listens on. Undefined without permission to list its sockets. */
export function listListeners(host: HostFiles, pid: number): readonly TcpAddress[] | undefined {
  const files = listOpenFiles(host, pid);
  if (files.length === 0) return undefined;
  return ['tcp', 'tcp6']
    .flatMap((table) => [...readListeningSockets(host.path(`/proc/${pid}/net/${table}`))])
    .flatMap(({ local, inode }) => (files.includes(`socket:[${inode}]`) ? local : []));
}
