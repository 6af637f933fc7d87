import type { HostFiles } from '../discovery/host-files.ts';

/** The kernel's counters for a block device since boot. */
type DiskCounters = {
  readonly reads: number;
  readonly readSeconds: number;
  readonly writes: number;
  readonly bytes: number;
  readonly writeSeconds: number;
  readonly busySeconds: number;
  /** Total wait time of all requests. */
  readonly queueSeconds: number;
  /** Counted only for whole disks, since Linux 5.5. */
  readonly flushes: number;
  readonly flushSeconds: number;
};

export type DiskActivity = {
  readonly writesPerSecond: number;
  readonly bytesPerSecond: number;
  /** Mean write latency, or undefined if there were no writes. */
  readonly writeSeconds?: number | undefined;
  /** Mean flush latency, or undefined if unknown. */
  readonly flushSeconds?: number | undefined;
  /** Mean number of requests in flight. */
  readonly queue: number;
  /** Utilization, from 0 to 1. */
  readonly busy: number;
};

const sectorBytes = 512;

/** Reads the counters by device name. Pass `device` to parse only that one, because a node can have hundreds. */
export function readDiskCounters(host: HostFiles, device?: string): ReadonlyMap<string, DiskCounters> {
  const allLines = host.text('/proc/diskstats')?.trim().split('\n') ?? [];
  const lines = device === undefined ? allLines : allLines.filter((line) => line.includes(` ${device} `));
  return new Map(
    lines.map((line) => {
      const [, , name = '', ...rest] = line.trim().split(/\s+/);
      const field = (index: number) => Number(rest[index] ?? 0);
      const counters = {
        reads: field(0),
        readSeconds: field(3) / 1000,
        writes: field(4),
        bytes: field(6) * sectorBytes,
        writeSeconds: field(7) / 1000,
        busySeconds: field(9) / 1000,
        queueSeconds: field(10) / 1000,
        flushes: field(15),
        flushSeconds: field(16) / 1000,
      };
      return [name, counters];
    }),
  );
}

export function computeDiskActivity(before: DiskCounters, after: DiskCounters, seconds: number): DiskActivity {
  const delta = (name: keyof DiskCounters) => Math.max(0, after[name] - before[name]);
  const mean = (sum: number, count: number) => (count === 0 ? undefined : sum / count);
  return {
    writesPerSecond: delta('writes') / seconds,
    bytesPerSecond: delta('bytes') / seconds,
    writeSeconds: mean(delta('writeSeconds'), delta('writes')),
    flushSeconds: mean(delta('flushSeconds'), delta('flushes')),
    queue: delta('queueSeconds') / seconds,
    busy: Math.min(1, delta('busySeconds') / seconds),
  };
}

/** I/O pressure (PSI): the time in which some tasks, or all non-idle tasks, were stalled on I/O. */
export type IoPressure = { readonly some: number; readonly full: number };

/** Returns seconds since boot, or undefined if the kernel has no PSI. */
export function readIoPressure(host: HostFiles): IoPressure | undefined {
  const text = host.text('/proc/pressure/io');
  if (text === undefined) return undefined;
  const total = (kind: string) => Number(new RegExp(`^${kind} .*total=(\\d+)`, 'm').exec(text)?.[1] ?? 0) / 1e6;
  return { some: total('some'), full: total('full') };
}

/** Returns the stalled fraction of the `seconds` between two readings. */
export const computeIoPressure = (before: IoPressure, after: IoPressure, seconds: number): IoPressure => ({
  some: Math.min(1, (after.some - before.some) / seconds),
  full: Math.min(1, (after.full - before.full) / seconds),
});
