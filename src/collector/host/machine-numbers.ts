import type { HostSample } from '../../model/sample/host-sample.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { countOf, divided, namedCount, sumOf, ticksPerSecond } from './kernel-files.ts';

/** Processors, memory and network of the host; undefined where `/proc` does not tell them. `last` is the previous result. */
export function machineNumbers(host: HostFiles, devices: readonly string[], last?: HostSample): HostSample | undefined {
  const upSeconds = readUptime(host);
  if (upSeconds === undefined) return undefined;
  return { upSeconds, ...processors(host), ...memory(host, last), ...network(host, devices) };
}

export const readUptime = (host: HostFiles): number | undefined => countOf(host.text('/proc/uptime')?.split(' ')[0]);

/** The network interfaces that are hardware. What passes a bridge, a bond or a tunnel passes one of them, too. */
export const networkDevicesOf = (host: HostFiles): readonly string[] =>
  host.list('/sys/class/net').filter((name) => host.link(`/sys/class/net/${name}/device`) !== undefined);

function processors(host: HostFiles) {
  const words = /^cpu +(.*)/.exec(host.text('/proc/stat') ?? '')?.[1]?.split(' ') ?? [];
  const [user, nice, system, idle, ioWait, irq, softIrq, stolen] = words.map(countOf);
  const busy = sumOf([user, nice, system, irq, softIrq]);
  return {
    cpuSeconds: divided(sumOf([busy, idle, ioWait, stolen]), ticksPerSecond),
    busySeconds: divided(busy, ticksPerSecond),
    stolenSeconds: divided(stolen, ticksPerSecond),
    ioWaitSeconds: divided(ioWait, ticksPerSecond),
  };
}

function memory(host: HostFiles, last: HostSample | undefined) {
  const info = host.text('/proc/meminfo');
  const used = (all: string, free: string): number | undefined => {
    const [whole, left] = [namedCount(info, all), namedCount(info, free)];
    return whole === undefined || left === undefined ? undefined : Math.max(0, whole - left);
  };
  return {
    memoryBytes: namedCount(info, 'MemTotal'),
    memoryUsedBytes: used('MemTotal', 'MemAvailable'),
    swapUsedBytes: used('SwapTotal', 'SwapFree'),
    // Without swap the counter cannot move, and /proc/vmstat is the most expensive of these files.
    swappedPages: (namedCount(info, 'SwapTotal') === 0 ? last?.swappedPages : undefined) ?? readSwappedPages(host),
  };
}

function readSwappedPages(host: HostFiles): number | undefined {
  const events = host.text('/proc/vmstat');
  return sumOf([namedCount(events, 'pswpin'), namedCount(events, 'pswpout')]);
}

function network(host: HostFiles, devices: readonly string[]) {
  // Under a host root our own process may have another network than the host.
  const table = host.text(`/proc/${host.root === '/' ? 'self' : 1}/net/dev`) ?? '';
  const all = [...table.matchAll(/^ *([^\s:]+): *(.*)$/gm)].map(([, name = '', counts = '']) => ({ name, counts }));
  const hardware = all.filter(({ name }) => devices.includes(name));
  const counted = hardware.length > 0 ? hardware : all.filter(({ name }) => name !== 'lo');
  const rows = counted.map(({ counts }) => counts.split(/ +/));
  const column = (at: number) => sumOf(rows.map((row) => countOf(row[at])));
  return { receivedBytes: column(0), sentBytes: column(8) };
}
