import { startedAt } from '../../model/history/process-start.ts';
import type { MemberSample, MetricsSample } from '../../model/sample/sample.ts';
import { readFlags } from '../discovery/command-line.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { ownAddressesOf } from '../discovery/own-addresses.ts';
import { processIds } from '../discovery/processes.ts';
import { type LocalAddress, listeningSockets } from '../discovery/tcp-table.ts';
import { namedCount, ticksPerSecond } from './kernel-files.ts';
import { type ProcessStat, processStat } from './process-numbers.ts';

/** That a member runs on this host, and as which process where that can be seen. */
export type RunsHere = { readonly process: ProcessStat | undefined };

/** K3s has etcd in its own process. */
const isEtcd = ({ name }: ProcessStat): boolean => /^(etcd(?!oc|ctl|utl)|k3s)/.test(name);

/** The processes of this host that may be members. */
export const etcdProcesses = (host: HostFiles): readonly ProcessStat[] =>
  processIds(host)
    .flatMap((pid) => processStat(host, pid) ?? [])
    .filter(isEtcd);

/**
 * Whether a member runs on this host. That it answers at an address of this host is not enough: a tunnel does that, too. So one of `processes` must have
 * started when its metrics page says, to the hundredth of a second, and have its name or be asked at such an address.
 */
export async function runsHere(
  host: HostFiles,
  processes: readonly ProcessStat[],
  member: MemberSample,
  page: MetricsSample,
): Promise<RunsHere | undefined> {
  const started = processes.filter(startedWith(host, page));
  const nameOf = ({ pid }: ProcessStat) => readFlags((host.text(`/proc/${pid}/cmdline`) ?? '').split('\0')).name;
  const named = started.filter((one) => nameOf(one) === member.name);
  if (named.length === 1) return { process: named[0] };
  const possible = started.filter((one) => member.name === '' || (nameOf(one) ?? member.name) === member.name);
  if (possible.length === 0) return (await listensUnseen(host, member, page)) ? { process: undefined } : undefined;
  if ((await ownAddressesAt([page.from, member.endpoint])).length === 0) return undefined;
  return { process: possible.length === 1 ? possible[0] : undefined };
}

/** The same of a member whose metrics page does not come in time: one of `processes` listens at its endpoint. */
export async function listensHere(
  host: HostFiles,
  processes: readonly ProcessStat[],
  { endpoint }: Pick<MemberSample, 'endpoint'>,
): Promise<RunsHere | undefined> {
  const sockets = processes.length === 0 ? [] : socketsAt(await ownAddressesAt([endpoint]));
  const process = sockets.length === 0 ? undefined : processes.find(({ pid }) => hasOpen(host, pid, sockets));
  return process && { process };
}

function startedWith(host: HostFiles, { set }: MetricsSample): (one: ProcessStat) => boolean {
  const [bootSeconds, at] = [namedCount(host.text('/proc/stat'), 'btime'), startedAt(set)];
  if (bootSeconds === undefined || at === undefined) return () => false;
  const ticks = Math.round((at / 1000 - bootSeconds) * ticksPerSecond);
  // The kernel gives its own start in whole seconds, and not always the same.
  return ({ startTicks }) => [0, ticksPerSecond].includes(Math.abs(startTicks - ticks));
}

/**
 * In a container or a confined service the processes of the host are hidden. There a member counts as here when its peers reach it at this host, and
 * its page is served here by a process that we cannot see. A tunnel that was started beside us can be seen.
 */
async function listensUnseen(host: HostFiles, { peerUrls }: MemberSample, page: MetricsSample): Promise<boolean> {
  if (processStat(host, 2)?.name === 'kthreadd') return false;
  const addresses = await ownAddressesAt([page.from]);
  if (addresses.length === 0 || (peerUrls.length > 0 && (await ownAddressesAt(peerUrls)).length === 0)) return false;
  const sockets = socketsAt(addresses);
  return sockets.length > 0 && !processIds(host).some((pid) => hasOpen(host, pid, sockets));
}

/** The sockets that listen at these addresses, by the names that open files have. */
const socketsAt = (addresses: readonly LocalAddress[]): readonly string[] =>
  ['tcp', 'tcp6']
    .flatMap((table) => [...listeningSockets(`/proc/self/net/${table}`)])
    .filter(({ local }) =>
      addresses.some(({ address, port }) => port === local.port && [address, '0.0.0.0', '::'].includes(local.address)),
    )
    .map(({ inode }) => `socket:[${inode}]`);

const hasOpen = (host: HostFiles, pid: number, sockets: readonly string[]): boolean =>
  openFilesOf(host, pid).some((file) => sockets.includes(file));

const lookUpMs = 300;

async function ownAddressesAt(urls: readonly string[]) {
  const parsed = urls.flatMap((url) => URL.parse(url) ?? []);
  return (await Promise.all(parsed.map((url) => ownAddressesOf(url, lookUpMs)))).flat();
}

/** A process opens its own files early: the many that follow are connections. */
const mostFiles = 2000;

/** What a process has open, by the paths that it sees itself; nothing when we may not look. */
export function openFilesOf(host: HostFiles, pid: number): readonly string[] {
  const numbers = host.list(`/proc/${pid}/fd`).toSorted((a, b) => Number(a) - Number(b));
  return numbers.slice(0, mostFiles).flatMap((number) => host.link(`/proc/${pid}/fd/${number}`) ?? []);
}
