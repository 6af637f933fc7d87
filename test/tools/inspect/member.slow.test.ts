import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { inspectPath } from '../../../src/tools/inspect/inspect.ts';
import { assessInspection } from '../../../src/tools/inspect/model/assess.ts';
import { compareFiles } from '../../../src/tools/inspect/model/compare.ts';
import { type BoltBuckets, encodeBolt } from '../../etcd/files/write-bolt.ts';
import { toStepTexts } from '../../model/steps.ts';
import { defaultBuckets, makeKeyBucket } from './buckets.ts';
import { type DataDirectoryOptions, makeDataDirectory, makePutEntries } from './data-directory.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-member-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const makeMemberDirectory = (shape: DataDirectoryOptions = {}) =>
  makeDataDirectory(mkdtempSync(join(folder, 'etcd-')), shape);

const assessPath = async (path: string) => {
  const inspection = (await inspectPath(path)) ?? expect.fail(`${path} holds nothing`);
  return { inspection, assessment: assessInspection(inspection) };
};
const getVerdict = async (shape: DataDirectoryOptions) => {
  const { level, headline, notes } = (await assessPath(makeMemberDirectory(shape))).assessment;
  return [level, headline, ...notes.map(({ text }) => text)];
};

describe('a member that can start', () => {
  test('has all committed entries', async () => {
    expect(await getVerdict({ applied: 20 })).toEqual([
      'ok',
      'This member can start: its database has every committed WAL entry, up to revision 20.',
    ]);
  });

  test('has a database behind its WAL', async () => {
    expect((await getVerdict({ applied: 15 }))[1]).toBe(
      'This member can start: its database is at revision 15, and it will apply 5 more entries from its WAL.',
    );
  });

  test('has a snapshot from the leader that is ahead of its own entries', async () => {
    const files = [[...makePutEntries(1, 10), { snapshot: 50 }, { committed: 50 }]];
    expect((await getVerdict({ applied: 50, files, snapshots: [50] }))[0]).toBe('ok');
  });

  test('starts from a snapshot if the first WAL files are deleted', async () => {
    const files = [[{ snapshot: 10 }, ...makePutEntries(11, 20), { committed: 20 }]];
    expect((await getVerdict({ applied: 20, files, snapshots: [10] }))[0]).toBe('ok');
    expect(await getVerdict({ applied: 20, files })).toEqual([
      'critical',
      'This member cannot start from these files.',
      'The WAL continues at entry 11, and there is no usable raft snapshot for the earlier entries. etcd 3.6 and earlier need its file in snap/.',
    ]);
  });
});

describe('a WAL with a gap that a snapshot covers', () => {
  const files = [[...makePutEntries(1, 10), { snapshot: 50 }, ...makePutEntries(51, 60), { committed: 60 }]];
  const shape: DataDirectoryOptions = { applied: 60, files, storageVersion: '3.6.0' };

  test.each<[string, DataDirectoryOptions]>([
    ['needs the file of that snapshot up to 3.6', {}],
    ['needs it whole', { snapshots: [50], brokenSnapshots: [50] }],
    ['needs that of this snapshot and no other', { snapshots: [40] }],
  ])('%s', async (_, change) => {
    const [level, , ...notes] = await getVerdict({ ...shape, ...change });
    expect(level).toBe('critical');
    expect(notes.join('\n')).toContain('The WAL continues at entry 51, and there is no usable raft snapshot');
  });

  test.each<[string, DataDirectoryOptions]>([
    ['is whole with it', { snapshots: [50] }],
    ['needs no file since 3.7', { storageVersion: '3.7.0' }],
    ['may have a broken one since 3.7', { storageVersion: '3.7.0', snapshots: [50], brokenSnapshots: [50] }],
  ])('%s', async (_, change) => {
    expect((await getVerdict({ ...shape, ...change })).slice(2)).toEqual([]);
    expect((await getVerdict({ ...shape, ...change }))[0]).toBe('ok');
  });

  test('is inconsistent with a database older than that snapshot', async () => {
    const [level, , ...notes] = await getVerdict({ ...shape, applied: 9, storageVersion: '3.7.0' });
    expect(level).toBe('critical');
    expect(notes.join('\n')).toMatch(/too old: it ends at entry 9, and the WAL continues from 50/);
  });
});

describe('the only member, with a database older than its raft snapshot', () => {
  const tail = (term = 4) => [
    ...makePutEntries(11, 15, term),
    { snapshot: 15 },
    ...makePutEntries(16, 20, term),
    { committed: 20 },
  ];
  const head = [...makePutEntries(1, 5, 4), { snapshot: 5 }, ...makePutEntries(6, 10, 4)];
  const advise = async (change: DataDirectoryOptions) => {
    const shape = {
      isOnlyMember: true,
      snapshotTerm: 4,
      applied: 8,
      files: [head, tail()],
      snapshots: [5, 15],
      ...change,
    };
    return toStepTexts((await assessPath(makeMemberDirectory(shape))).assessment.notes[0]?.steps).join('\n');
  };

  test('replays its WAL after a copy', async () => {
    expect(await advise({})).toMatch(/cp -aL .* && mv \S+0f\.snap \S+\.bak\n.*entries 9 to 20/);
  });

  test.each<[string, DataDirectoryOptions]>([
    ['entries are missing', { files: [tail()] }],
    ['the WAL and the snapshot differ in term', { files: [head, tail(5)] }],
    ['etcd ignores the snapshot files', { storageVersion: '3.7.0' }],
  ])('restores a backup if %s', async (_, change) => {
    const advice = await advise(change);
    expect(advice).toContain('etcdoc rescue quorum');
    expect(advice).not.toMatch(/rescue member| mv /);
  });
});

describe('a member that cannot start', () => {
  test.each<[string, DataDirectoryOptions, RegExp]>([
    ['its database is missing', {}, /database is missing/],
    ['its database is ahead of its log', { applied: 25 }, /ahead of the WAL: .* up to 25, and the WAL ends at 20/],
    ['it would answer nobody', { applied: 25, storageVersion: '3.6.0' }, /would start, and serve no clients and skip/],
    [
      'a file of its log is missing',
      { applied: 20, files: [makePutEntries(1, 5), makePutEntries(11, 20)] },
      /missing: 6 to 10/,
    ],
    [
      'its database is older than its snapshot',
      { applied: 4, files: [[{ snapshot: 10 }, ...makePutEntries(11, 20), { committed: 20 }]], snapshots: [10] },
      /too old: it ends at entry 4, and the WAL continues from 10/,
    ],
  ])('%s', async (_, shape, reason) => {
    const [level, , ...notes] = await getVerdict(shape);
    expect(level).toBe('critical');
    expect(notes.join('\n')).toMatch(reason);
  });
});

describe('a WAL', () => {
  /** Inspects a new member after applying `change` to one of its WAL files. */
  const inspectChangedWal = async (file: number, change: (bytes: Buffer) => Buffer) => {
    const wal = join(makeMemberDirectory(), 'member/wal');
    const path = join(
      wal,
      ['0000000000000000-0000000000000000.wal', '0000000000000001-000000000000000b.wal'][file] ?? '',
    );
    writeFileSync(path, change(readFileSync(path)));
    const { inspection, assessment } = await assessPath(wal);
    if (inspection.kind !== 'log') throw new Error(`${inspection.kind} is not a log`);
    return { ...inspection.log, level: assessment.level };
  };
  const withoutEnd = (bytes: Buffer) => bytes.subarray(0, bytes.length - 2048);

  test('reports writes, their writers and term boundaries', async () => {
    const files = [
      [
        ...makePutEntries(1, 4),
        { entry: 5, term: 2 },
        ...makePutEntries(5, 6, 3),
        { entry: 7, term: 3, type: 1, data: Buffer.from('x') },
        { committed: 6, term: 3 },
      ],
    ];
    const { inspection } = await assessPath(join(makeMemberDirectory({ files }), 'member/wal'));
    expect(inspection).toMatchObject({
      kind: 'log',
      log: {
        memberId: 'abc',
        clusterId: '7',
        first: 1,
        last: 7,
        entries: 8,
        committed: 6,
        replaced: 1,
        elections: [
          { term: 1, index: 1 },
          { term: 2, index: 5 },
          { term: 3, index: 5 },
        ],
        uses: [{ resource: 'pods', writes: 6 }],
        broken: { count: 0 },
      },
    });
  });

  test('with a changed byte reports the position and is read to the end', async () => {
    const found = await inspectChangedWal(0, (bytes) => {
      const at = bytes.indexOf('web-3');
      bytes.writeUInt8(0x58, at);
      return bytes;
    });
    expect(found).toMatchObject({ level: 'critical', last: 20, entries: 19, broken: { count: 1 } });
    expect(found.broken.first[0]).toMatchObject({ file: '0000000000000000-0000000000000000.wal', kind: 'checksum' });
  });

  test('with a torn last record is repairable by etcd', async () => {
    const found = await inspectChangedWal(1, (bytes) => bytes.fill(0, withoutEnd(bytes).length - 16));
    expect(found).toMatchObject({ level: 'ok', last: 20, broken: { count: 1, first: [{ kind: 'torn' }] } });
  });

  test('whose corrupt length hides complete records is not repairable', async () => {
    const found = await inspectChangedWal(1, (bytes) => {
      let at = 0;
      for (let record = 0; record < 5; record += 1) at += 8 + Math.ceil(bytes.readUInt32LE(at) / 8) * 8;
      bytes.writeUInt8(0x40, at + 2);
      return bytes;
    });
    expect(found).toMatchObject({ level: 'critical', broken: { first: [{ kind: 'length' }] } });
  });

  test('has lost entries if an older file is truncated', async () => {
    const found = await inspectChangedWal(0, (bytes) => withoutEnd(bytes).subarray(0, -10));
    expect(found).toMatchObject({
      level: 'critical',
      broken: { first: [{ kind: 'end' }] },
      gaps: [{ from: 10, to: 10 }],
    });
  });
});

test('no WAL content crashes the process', async () => {
  const wal = join(makeMemberDirectory(), 'member/wal');
  const path = join(wal, '0000000000000000-0000000000000000.wal');
  const whole = readFileSync(path);
  const change = fc.record({ at: fc.nat(whole.length - 1), byte: fc.nat(255) });
  await fc.assert(
    fc.property(fc.array(change, { minLength: 1, maxLength: 20 }), async (changes) => {
      const broken = Buffer.from(whole);
      for (const { at, byte } of changes) broken[at] = byte;
      writeFileSync(path, broken);
      expect(await inspectPath(wal)).toMatchObject({ kind: 'log' });
    }),
    { numRuns: 300 },
  );
});

describe('several directories', () => {
  const compareMembers = async (...shapes: readonly DataDirectoryOptions[]) =>
    compareFiles(await Promise.all(shapes.map((shape) => assessPath(makeMemberDirectory(shape)))));
  const upTo = (last: number): DataDirectoryOptions => ({
    applied: 5,
    files: [[...makePutEntries(1, last), { committed: last }]],
  });

  test('the one with more committed entries is the newest', async () => {
    const { headline, positions } = await compareMembers(upTo(9), upTo(12), upTo(11));
    expect(headline).toBe(`${positions[0]?.path} has the newest data, up to entry 12 and revision 5: recover from it.`);
    expect(positions.map(({ committed }) => committed)).toEqual([12, 11, 9]);
  });

  test('a damaged one is not chosen for recovery', async () => {
    const { headline, positions } = await compareMembers(upTo(9), { ...upTo(12), applied: 30 });
    expect(headline).toContain(`${positions[1]?.path} has the newest data`);
    expect(headline).toContain(`${positions[0]?.path} is newer, but damaged.`);
  });

  test('with only WALs show which is ahead, and that this is not enough', async () => {
    const logs = [upTo(9), upTo(12)].map(async (shape) => assessPath(join(makeMemberDirectory(shape), 'member/wal')));
    const { headline, level, positions } = compareFiles(await Promise.all(logs));
    expect(level).toBe('warning');
    expect(headline).toContain(`The WAL in ${positions[0]?.path} is the newest, up to entry 12.`);
  });

  test('snapshots without a common member are not compared', async () => {
    const snapshots = ['a', 'b'].map((id) => {
      const path = join(makeMemberDirectory(), `${id}.db`);
      const members: BoltBuckets[string] = [[Buffer.from(id), Buffer.from(`{"name":"of-${id}"}`)]];
      writeFileSync(path, encodeBolt({ ...defaultBuckets, members, key: makeKeyBucket([{ key: '/a', value: 'v' }]) }));
      return assessPath(path);
    });
    const { headline, level } = compareFiles(await Promise.all(snapshots));
    expect({ level, headline }).toEqual({ level: 'warning', headline: expect.stringContaining('no member in common') });
  });

  test('from different clusters are not compared', async () => {
    const { headline } = await compareMembers(upTo(9), { ...upTo(12), cluster: 8 });
    expect(headline).toContain('different clusters');
  });
});

test('reads a single WAL file and identifies a raft snapshot', async () => {
  const member = join(makeMemberDirectory({ snapshots: [10] }), 'member');
  const file = join(member, 'wal/0000000000000001-000000000000000b.wal');
  expect(await inspectPath(file)).toMatchObject({ kind: 'log', log: { first: 11, last: 20, gaps: [] } });
  const snapshot = join(member, 'snap/0000000000000001-000000000000000a.snap');
  expect(await inspectPath(snapshot)).toMatchObject({
    kind: 'unread',
    why: { text: expect.stringContaining('raft snapshot') },
  });
});

test('reads a WAL from a separate directory', async () => {
  const path = makeMemberDirectory({ applied: 20 });
  const elsewhere = join(path, 'elsewhere');
  renameSync(join(path, 'member/wal'), elsewhere);
  const levels = [undefined, elsewhere].map(async (walDir) => {
    const inspected = (await inspectPath(path, { walDir })) ?? expect.fail('nothing was found');
    return assessInspection(inspected).level;
  });
  expect(await Promise.all(levels)).toEqual(['unknown', 'ok']);
});

test('a directory without etcd files is not a data directory', async () => {
  expect(await inspectPath(folder)).toBeUndefined();
});
