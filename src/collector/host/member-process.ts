import { startedAt } from '../../model/history/process-start.ts';
import type { MemberSample, MetricsSample } from '../../model/sample/sample.ts';
import { readFlags } from '../discovery/command-line.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { ownAddressesOf } from '../discovery/own-addresses.ts';
import { processIds } from '../discovery/processes.ts';
import { type LocalAddress, listeningSockets } from '../discovery/tcp-table.ts';
import { namedCount, ticksPerSecond } from './kernel-files.ts';
import { type ProcessStat, processStat } from './process-numbers.ts';

/** A member that runs on this host. `process` is undefined if it is hidden or ambiguous. */
export type RunsHere = { readonly process: ProcessStat | undefined };

/** K3s embeds etcd. */
const isEtcd = ({ name }: ProcessStat): boolean => /^(etcd(?!oc|ctl|utl)|k3s)/.test(name);

export const etcdProcesses = (host: HostFiles): readonly ProcessStat[] =>
  processIds(host)
    .flatMap((pid) => processStat(host, pid) ?? [])
    .filter(isEtcd);

/**
 * Detects whether a member is local. A local address is no proof, because it can be a tunnel. A process must match the
 * start time on the metrics page to 10 ms, and either have the member's name or be polled at a local address.
 */
export async function runsHere(
  host: HostFiles,
  processes: readonly ProcessStat[],
  member: MemberSample,
  page: MetricsSample,
): Promise<RunsHere | undefined> {
  const started = processes.filter(createStartMatcher(host, page));
  const readName = ({ pid }: ProcessStat) => readFlags((host.text(`/proc/${pid}/cmdline`) ?? '').split('\0')).name;
  const named = started.filter((stat) => readName(stat) === member.name);
  if (named.length === 1) return { process: named[0] };
  const candidates = started.filter((stat) => member.name === '' || (readName(stat) ?? member.name) === member.name);
  if (candidates.length === 0)
    return (await hasHiddenListener(host, member, page)) ? { process: undefined } : undefined;
  if ((await resolveLocalUrls([page.from, member.endpoint])).length === 0) return undefined;
  return { process: candidates.length === 1 ? candidates[0] : undefined };
}

/** Detects a local member without its metrics page, by the process that listens on its endpoint. */
export async function listensHere(
  host: HostFiles,
  processes: readonly ProcessStat[],
  { endpoint }: Pick<MemberSample, 'endpoint'>,
): Promise<RunsHere | undefined> {
  const sockets = processes.length === 0 ? [] : listSockets(await resolveLocalUrls([endpoint]));
  const process = sockets.length === 0 ? undefined : processes.find(({ pid }) => ownsSocket(host, pid, sockets));
  return process && { process };
}

function createStartMatcher(host: HostFiles, { set }: MetricsSample): (stat: ProcessStat) => boolean {
  const [bootSeconds, startMs] = [namedCount(host.text('/proc/stat'), 'btime'), startedAt(set)];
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
  if (processStat(host, 2)?.name === 'kthreadd') return false;
  const addresses = await resolveLocalUrls([page.from]);
  if (addresses.length === 0 || (peerUrls.length > 0 && (await resolveLocalUrls(peerUrls)).length === 0)) return false;
  const sockets = listSockets(addresses);
  return sockets.length > 0 && !processIds(host).some((pid) => ownsSocket(host, pid, sockets));
}

/** Lists the sockets that listen on these addresses, as they are named in `/proc/PID/fd`. */
const listSockets = (addresses: readonly LocalAddress[]): readonly string[] =>
  ['tcp', 'tcp6']
    .flatMap((table) => [...listeningSockets(`/proc/self/net/${table}`)])
    .filter(({ local }) =>
      addresses.some(({ address, port }) => port === local.port && [address, '0.0.0.0', '::'].includes(local.address)),
    )
    .map(({ inode }) => `socket:[${inode}]`);

const ownsSocket = (host: HostFiles, pid: number, sockets: readonly string[]): boolean =>
  openFilesOf(host, pid).some((file) => sockets.includes(file));

const dnsTimeoutMs = 300;

async function resolveLocalUrls(urls: readonly string[]) {
  const parsed = urls.flatMap((url) => URL.parse(url) ?? []);
  return (await Promise.all(parsed.map((url) => ownAddressesOf(url, dnsTimeoutMs)))).flat();
}

/** etcd opens its files early, so higher descriptors are connections. */
const maxDescriptors = 2000;

/** Returns paths in the mount namespace of the process, or none if permission is denied. */
export function openFilesOf(host: HostFiles, pid: number): readonly string[] {
  const descriptors = host.list(`/proc/${pid}/fd`).toSorted((a, b) => Number(a) - Number(b));
  return descriptors.slice(0, maxDescriptors).flatMap((fd) => host.link(`/proc/${pid}/fd/${fd}`) ?? []);
}
