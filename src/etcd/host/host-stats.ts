import type { HostSample } from '../../model/sample/host-sample.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { findProcCount, parseProcCount, sumProcCounts, ticksToSeconds } from './kernel-files.ts';

/** Reads the host's CPU, memory and network counters. Returns undefined if `/proc` is unreadable. */
export function readHostStats(host: HostFiles, devices: readonly string[], last?: HostSample): HostSample | undefined {
  const upSeconds = readUptime(host);
  if (upSeconds === undefined) return undefined;
  return { upSeconds, ...readCpu(host), ...readMemory(host, last), ...readNetwork(host, devices) };
}

export const readUptime = (host: HostFiles): number | undefined =>
  parseProcCount(host.text('/proc/uptime')?.split(' ')[0]);

/** Lists hardware interfaces. Traffic on a bridge, bond or tunnel also passes through one of these. */
export const listNetworkDevices = (host: HostFiles): readonly string[] =>
  host.list('/sys/class/net').filter((name) => host.readLink(`/sys/class/net/${name}/device`) !== undefined);

function readCpu(host: HostFiles) {
  const fields = /^cpu +(.*)/.exec(host.text('/proc/stat') ?? '')?.[1]?.split(' ') ?? [];
  const [user, nice, system, idle, ioWait, irq, softIrq, stolen] = fields.map(parseProcCount);
  const busy = sumProcCounts([user, nice, system, irq, softIrq]);
  return {
    cpuSeconds: ticksToSeconds(sumProcCounts([busy, idle, ioWait, stolen])),
    busySeconds: ticksToSeconds(busy),
    stolenSeconds: ticksToSeconds(stolen),
    ioWaitSeconds: ticksToSeconds(ioWait),
  };
}

function readMemory(host: HostFiles, last: HostSample | undefined) {
  const info = host.text('/proc/meminfo');
  const usedBytes = (totalName: string, freeName: string): number | undefined => {
    const [total, available] = [findProcCount(info, totalName), findProcCount(info, freeName)];
    return total === undefined || available === undefined ? undefined : Math.max(0, total - available);
  };
  return {
    memoryBytes: findProcCount(info, 'MemTotal'),
    memoryUsedBytes: usedBytes('MemTotal', 'MemAvailable'),
    swapUsedBytes: usedBytes('SwapTotal', 'SwapFree'),
    // Without swap the counter cannot move, and /proc/vmstat is the most expensive of these files.
    swappedPages: (findProcCount(info, 'SwapTotal') === 0 ? last?.swappedPages : undefined) ?? readSwappedPages(host),
  };
}

function readSwappedPages(host: HostFiles): number | undefined {
  const events = host.text('/proc/vmstat');
  return sumProcCounts([findProcCount(events, 'pswpin'), findProcCount(events, 'pswpout')]);
}

function readNetwork(host: HostFiles, devices: readonly string[]) {
  // With a host root, etcdoc can be in a different network namespace than the host.
  const table = host.text(`/proc/${host.root === '/' ? 'self' : 1}/net/dev`) ?? '';
  const links = [...table.matchAll(/^ *([^\s:]+): *(.*)$/gm)].map(([, name = '', counts = '']) => ({ name, counts }));
  const hardware = links.filter(({ name }) => devices.includes(name));
  const counted = hardware.length > 0 ? hardware : links.filter(({ name }) => name !== 'lo');
  const rows = counted.map(({ counts }) => counts.split(/ +/));
  const sumColumn = (index: number) => sumProcCounts(rows.map((row) => parseProcCount(row[index])));
  return { receivedBytes: sumColumn(0), sentBytes: sumColumn(8) };
}
