import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  compareHistories,
  isHistoryConflict,
  type KeyRevision,
  type LiveHistory,
  type StoredHistory,
} from '../../../src/model/stored/data-history.ts';

/** A put, or a delete if it has no value. Few keys and values make equal writes in unrelated histories likely. */
type Write = { readonly key: number; readonly value: number | null };

const write = fc.record({ key: fc.nat(4), value: fc.option(fc.nat(2)) });
const writes = fc.array(write, { maxLength: 25 });

/** Applies the writes as etcd does. `states[revision]` has the keys at that revision, and the first write is 2. */
function applyWrites(history: readonly Write[]) {
  const states = [new Map<number, KeyRevision>(), new Map<number, KeyRevision>()];
  const puts: StoredHistory['writes'][number][] = [];
  for (const { key, value } of history) {
    const state = new Map(states.at(-1));
    const modified = states.length;
    if (value === null && !state.delete(key)) continue;
    if (value !== null) {
      const revision = { created: state.get(key)?.created ?? modified, modified, checksum: value };
      state.set(key, revision);
      puts.unshift({ key: Uint8Array.of(key), ...revision });
    }
    states.push(state);
  }
  return { states, puts, revision: states.length - 1 };
}

function compare(copied: readonly Write[], running: readonly Write[], compactedShare: number, isCurrent = true) {
  const copy = applyWrites(copied);
  const { states, revision } = applyWrites(running);
  const keys = copy.puts.map(({ key: [key = 0], modified }) => {
    if (modified > revision) return undefined;
    const isExact = modified >= compactedShare * revision;
    return { isExact, found: states[isExact ? modified : revision]?.get(key) };
  });
  return compareHistories({ revision: copy.revision, writes: copy.puts }, { ...live, revision, isCurrent, keys });
}

const live: LiveHistory = {
  clusterId: 'c1',
  index: 900,
  term: 5,
  revision: 500,
  isCurrent: true,
  members: [],
  keys: [],
};
const share = fc.double({ min: 0, max: 1, noNaN: true });

test('a cluster that has continued from a copy never contradicts it, however far it is compacted', () =>
  fc.assert(
    fc.property(writes, writes, share, (copied, later, compacted) => {
      expect(isHistoryConflict(compare(copied, [...copied, ...later], compacted))).toBe(false);
      expect(compare(copied, [...copied, ...later], 0)).toBe('shared');
    }),
    { numRuns: 500 },
  ));

test('a member that lags behind a copy does not contradict it', () =>
  fc.assert(
    fc.property(writes, writes, share, (applied, later, compacted) => {
      expect(isHistoryConflict(compare([...applied, ...later], applied, compacted, false))).toBe(false);
    }),
  ));

test('a cluster that has missed a put of a copy contradicts it, even if it has overtaken the copy', () =>
  fc.assert(
    fc.property(writes, writes, writes, (common, copied, running) => {
      const lostPut = { key: 0, value: 99 };
      expect(isHistoryConflict(compare([...common, ...copied, lostPut], [...common, ...running], 0))).toBe(true);
    }),
    { numRuns: 500 },
  ));

test('after a compaction, a cluster with other keys is not taken for the same', () => {
  const running = Array.from({ length: 5 }, () => ({ key: 1, value: 1 }));
  expect(compare([{ key: 0, value: 1 }], running, 1)).toBe('no-common-key');
});

const member = { id: 'a1', name: 'a', learner: false, peerUrls: ['http://a:2380'], clientUrls: ['http://a:2379'] };
const raft = { clusterId: 'c1', index: 200, term: 3, member };

test.each<[string, string, Partial<StoredHistory>, Partial<LiveHistory>]>([
  ['nothing could be read', 'unknown', {}, { members: [member] }],
  ['the member is listed only from the settings', 'never-joined', {}, { members: [{ ...member, clientUrls: [] }] }],
  ['that entry has another ID', 'never-joined', {}, { members: [{ ...member, id: 'f6', clientUrls: [] }] }],
  [
    'the database has no client URLs, but a key that the cluster lacks',
    'never-joined',
    {
      writes: [{ key: Uint8Array.of(0), created: 2, modified: 2, checksum: 0 }],
      raft: { ...raft, member: { ...member, clientUrls: [] } },
    },
    { members: [{ ...member, clientUrls: [] }], keys: [{ isExact: false, found: undefined }] },
  ],
  ['a replacement was added', 'unknown', {}, { members: [{ ...member, id: 'f6', name: '', clientUrls: [] }] }],
  [
    'the data is of a first start that failed',
    'shared',
    { revision: 1, raft: { ...raft, member: { ...member, clientUrls: [] } } },
    { members: [{ ...member, clientUrls: [] }] },
  ],
  ['the cluster has a lower term', 'raft-log', {}, { term: 2 }],
  ['the cluster has a shorter log', 'raft-log', {}, { index: 199 }],
  ['a member with a shorter log has no quorum', 'unknown', {}, { index: 199, isCurrent: false }],
  ['the shorter log is of a restored cluster', 'unknown', {}, { index: 199, clusterId: 'e2' }],
])('without a common key, if %s: %s', (_, expected, stored, changes) =>
  expect(compareHistories({ revision: 188, writes: [], raft, ...stored }, { ...live, ...changes })).toBe(expected),
);
