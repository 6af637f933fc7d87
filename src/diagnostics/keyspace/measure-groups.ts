import { textOf } from '../../collector/etcd-files/fields.ts';
import { after, below, everything } from '../../collector/wire/grpc/key-ranges.ts';
import type { KeyRange } from '../../collector/wire/grpc/rpcs.ts';
import { shorten } from '../../text/shorten.ts';
import { estimate, type Sampled } from './estimate.ts';
import type { AskKeys, KeyGroup } from './find-groups.ts';

/** A part of a group: the objects of one namespace. */
export type NamespaceCount = { readonly namespace: string; readonly count: number };

/** What the objects of a group take, keys and values as they are now: an estimate from some of them, exact when all were read. */
export type GroupSize = {
  readonly bytes: number;
  /** By how much `bytes` may be off: in 19 of 20 cases, fewer where a small part of the objects differs much and has names of its own. */
  readonly error: number;
  readonly read: number;
  readonly largest: LargeObject | undefined;
};

const mostPlaces = 12;
/** The member sends the values of as many objects at each point: few, but from many points. */
const objectsPerPoint = 2;
/** Points in each place at least. */
const fewestPoints = 4;

/** Measures some objects of a group at about so many points, in several of its namespaces, and concludes for all. */
export async function measureGroup(
  ask: AskKeys,
  group: KeyGroup,
  namespaces: readonly NamespaceCount[],
  points: number,
): Promise<GroupSize> {
  const places = placesOf(group, namespaces);
  const jumps = Math.max(fewestPoints, Math.floor(points / places.length)) - 1;
  const read: (Sampled & ReadSizes)[] = [];
  for (const [turn, range] of places.entries())
    read.push({
      ...(await readSizes(ask, range, { limit: objectsPerPoint, jumps, turn })),
      isLarge: turn < mostPlaces / 2,
    });
  const largest = read.flatMap((one) => one.largest ?? []).toSorted((a, b) => b.bytes - a.bytes)[0];
  return { ...estimate(read, group.count), read: read.flatMap(({ parts }) => parts.flat()).length, largest };
}

/** The namespaces that hold most, then some that stand for the others; of other keys the places where they are. */
function placesOf({ prefix, ranges }: KeyGroup, namespaces: readonly NamespaceCount[]): KeyGroup['ranges'] {
  if (prefix === undefined || namespaces.length < 2) return ranges.slice(0, mostPlaces);
  const sorted = namespaces.toSorted((a, b) => b.count - a.count);
  const step = Math.max(1, Math.ceil((sorted.length - mostPlaces / 2) / (mostPlaces / 2)));
  const chosen = sorted.filter((_, at) => at < mostPlaces / 2 || (at - mostPlaces / 2) % step === 0);
  return chosen.slice(0, mostPlaces).map(({ namespace }) => below(`${prefix}${namespace}/`));
}

export type LargeObject = { readonly key: string; readonly bytes: number };

/** What names are made of: a jump goes behind one of these. */
const digits = '0123456789';
const characters = `${digits}abcdefghijklmnopqrstuvwxyz`;
const behindDigits = Buffer.from(':');

type ReadSizes = Pick<Sampled, 'count' | 'parts'> & { readonly largest: LargeObject | undefined };

/**
 * Reads the sizes of `limit` objects at the beginning of a range and at `jumps` other points of it: names that stand together are often of objects
 * that are alike. Another `turn` takes other points.
 */
async function readSizes(
  ask: AskKeys,
  { key, end }: KeyRange,
  { limit, jumps, turn }: { readonly limit: number; readonly jumps: number; readonly turn: number },
): Promise<ReadSizes> {
  const parts: number[][] = [];
  let largest: LargeObject | undefined;
  let next = key;
  const read = async (from: Uint8Array) => {
    const found = await ask({ key: from, end, limit, want: 'sizes' });
    const last = found.keys.at(-1);
    if (last !== undefined) next = Buffer.concat([last.key, Buffer.of(0)]);
    if (found.keys.length > 0) parts.push(found.keys.map((one) => one.key.length + one.valueBytes));
    for (const one of found.keys) {
      const bytes = one.key.length + one.valueBytes;
      if (bytes > (largest?.bytes ?? 0)) largest = { key: shorten(textOf(one.key)), bytes };
    }
    return found;
  };

  const { count, keys } = await read(key);
  const [first, last] = [keys[0]?.key, keys.at(-1)?.key];
  if (first === undefined || last === undefined || count <= keys.length || end === everything)
    return { count, parts, largest };
  const near = commonBeginning(first, last);
  const namespace = first.subarray(0, first.lastIndexOf(slash) + 1);
  const beginning = (await sharedByMost(ask, count, [near, namespace])) ?? beginningOf(end);
  const others = await ask({ key: Buffer.concat([beginning, behindDigits]), end, limit: 0, want: 'count' });
  for (const point of pointsBehind(beginning, others.count > count / 10 ? characters : digits, jumps, turn))
    if (Buffer.compare(point, next) > 0 && Buffer.compare(point, end) < 0) await read(point);
  // The first objects are often the oldest ones, and of another size: among few parts they would weigh too much.
  return { count, parts: parts.length > 2 && parts.length < 6 ? parts.slice(1) : parts, largest };
}

const slash = '/'.charCodeAt(0);

/** The first of these with which most keys begin: a jump has to go behind that, as behind `web-` for `web-1` and `web-2`. */
async function sharedByMost(ask: AskKeys, count: number, beginnings: readonly Uint8Array[]) {
  for (const beginning of beginnings.filter(({ length }) => length > 0)) {
    const found = await ask({ key: beginning, end: after(beginning), limit: 0, want: 'count' });
    if (found.count > count / 2) return beginning;
  }
  return undefined;
}

/** Points spread over the characters that may follow. */
function pointsBehind(beginning: Uint8Array, among: string, count: number, turn: number): Uint8Array[] {
  const shift = (turn * 0.382) % 1;
  return Array.from({ length: count }, (_, at) => {
    const place = ((at + shift) / count) * among.length;
    // Two digits more: else of numbers only the short ones would be met, `3` and `30`.
    const more = String(Math.floor((place % 1) * 100)).padStart(2, '0');
    return Buffer.concat([beginning, Buffer.from(among.charAt(Math.floor(place)) + more)]);
  });
}

function commonBeginning(one: Uint8Array, other: Uint8Array): Uint8Array {
  const differs = one.findIndex((byte, at) => byte !== other[at]);
  return differs < 0 ? one : one.subarray(0, differs);
}

/** With what all keys begin that stand before this end; see `after`. */
function beginningOf(end: Uint8Array): Uint8Array {
  const beginning = Buffer.from(end);
  beginning.writeUInt8(Math.max(0, (end.at(-1) ?? 0) - 1), end.length - 1);
  return beginning;
}
