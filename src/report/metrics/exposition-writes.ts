import type { WriteRates, WritesView } from '../../model/view/writes-view.ts';
import { type Family, gaugeFamily } from './exposition-family.ts';

/** Each resource is a series for as long as Prometheus keeps it, so only those written most have one of their own. */
const mostResources = 20;
const rest = 'others';

/** Who writes, by resource: names of writers and namespaces would be too many series. */
export function writesFamilies(writes: WritesView | undefined): readonly Family[] {
  if (writes === undefined || writes.seconds === 0) return [];
  const resources = new Map<string, { writes: number; bytes: number }>();
  const add = (resource: string, { writesPerSecond, bytesPerSecond }: WriteRates) => {
    const name = resources.has(resource) || resources.size < mostResources ? resource : rest;
    const sum = resources.get(name) ?? { writes: 0, bytes: 0 };
    resources.set(name, { writes: sum.writes + writesPerSecond, bytes: sum.bytes + bytesPerSecond });
  };
  for (const writer of writes.writers) add(keepFirstSegment(writer.resource), writer);
  add(rest, writes.others);
  const series = (value: (sum: { writes: number; bytes: number }) => number) =>
    [...resources].map(([resource, sum]) => [{ resource }, value(sum)] as const);
  return [
    gaugeFamily(
      'etcdoc_resource_writes_per_second',
      'Puts and deletes of the whole cluster by resource, from the WAL of one member.',
      series((sum) => sum.writes),
    ),
    gaugeFamily(
      'etcdoc_resource_written_bytes_per_second',
      'Bytes that these writes take in the log, by resource.',
      series((sum) => sum.bytes),
    ),
  ];
}

/** /metrics is usually open, and the second segment of a key is often a session id or a user name. */
const keepFirstSegment = (resource: string): string => /^\/?[^/]+\//.exec(resource)?.[0] ?? resource;
