import type { HostFiles } from '../discovery/host-files.ts';

/** What the kernel has counted of a block device since the start; times in seconds. */
type Counters = {
  readonly reads: number;
  readonly readSeconds: number;
  readonly writes: number;
  readonly bytes: number;
  readonly writeSeconds: number;
  readonly busySeconds: number;
  /** The time that requests have waited, all added up. */
  readonly queueSeconds: number;
  /** Of whole disks only, since Linux 5.5. */
  readonly flushes: number;
  readonly flushSeconds: number;
};

/** What a block device did in a time. */
export type DiskActivity = {
  readonly writesPerSecond: number;
  readonly bytesPerSecond: number;
  /** How long a write took; undefined when there was none. */
  readonly writeSeconds?: number | undefined;
  /** How long it took to make what was written durable; undefined when that is not known. */
  readonly flushSeconds?: number | undefined;
  /** Requests at a time. */
  readonly queue: number;
  /** The part of the time in which it had something to do. */
  readonly busy: number;
};

const sectorBytes = 512;

/** The counters of all block devices, by name; or of one: a node with many volumes has hundreds. */
export function readDisks(host: HostFiles, only?: string): ReadonlyMap<string, Counters> {
  const all = host.text('/proc/diskstats')?.trim().split('\n') ?? [];
  const lines = only === undefined ? all : all.filter((line) => line.includes(` ${only} `));
  return new Map(
    lines.map((line) => {
      const [, , name = '', ...rest] = line.trim().split(/\s+/);
      const at = (index: number) => Number(rest[index] ?? 0);
      return [
        name,
        {
          reads: at(0),
          readSeconds: at(3) / 1000,
          writes: at(4),
          bytes: at(6) * sectorBytes,
          writeSeconds: at(7) / 1000,
          busySeconds: at(9) / 1000,
          queueSeconds: at(10) / 1000,
          flushes: at(15),
          flushSeconds: at(16) / 1000,
        },
      ];
    }),
  );
}

/** What happened between two readings that are so many seconds apart. */
export function activityOf(before: Counters, after: Counters, seconds: number): DiskActivity {
  const grown = (name: keyof Counters) => Math.max(0, after[name] - before[name]);
  const each = (sum: number, count: number) => (count === 0 ? undefined : sum / count);
  return {
    writesPerSecond: grown('writes') / seconds,
    bytesPerSecond: grown('bytes') / seconds,
    writeSeconds: each(grown('writeSeconds'), grown('writes')),
    flushSeconds: each(grown('flushSeconds'), grown('flushes')),
    queue: grown('queueSeconds') / seconds,
    busy: Math.min(1, grown('busySeconds') / seconds),
  };
}

/** How long some process, and how long all that had work, have waited for disks. */
export type Waited = { readonly some: number; readonly full: number };

/** The seconds since the start; undefined where the kernel does not count them. */
export function readPressure(host: HostFiles): Waited | undefined {
  const text = host.text('/proc/pressure/io');
  if (text === undefined) return undefined;
  const total = (kind: string) => Number(new RegExp(`^${kind} .*total=(\\d+)`, 'm').exec(text)?.[1] ?? 0) / 1e6;
  return { some: total('some'), full: total('full') };
}

/** The part of the time between two readings that are so many seconds apart. */
export const waitedBetween = (before: Waited, after: Waited, seconds: number): Waited => ({
  some: Math.min(1, (after.some - before.some) / seconds),
  full: Math.min(1, (after.full - before.full) / seconds),
});
