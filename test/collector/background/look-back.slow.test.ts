import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encodeHeldLease, encodeNode, type NodeState } from '../../../lab/clients/kubernetes-nodes.ts';
import { encodeProtobufObject } from '../../../lab/clients/kubernetes-object.ts';
import { encodeMessage } from '../../../lab/clients/protobuf.ts';
import { encodeWal, type WalRecordSpec } from '../../../lab/files/write-wal.ts';
import { parseLogEvents, readLogPast } from '../../../src/collector/background/read-log-past.ts';
import { readWalPast } from '../../../src/collector/background/read-wal-past.ts';
import { ownServerName } from '../../../src/etcd/transport/server-name.ts';
import { derivePast } from '../../../src/model/history/past/past.ts';
import { sumBy } from '../../../src/util/math.ts';
import { simulateSamples } from '../../model/causes/views.ts';
import { diagnoseLogs, makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const signal = new AbortController().signal;

describe('the log', () => {
  const now = Date.now();
  const toLine = (secondsAgo: number, msg: string, fields = {}) => {
    const ts = new Date(now - secondsAgo * 1000).toISOString();
    return `${JSON.stringify({ level: 'info', ts, caller: 'raft/node.go:1', msg, ...fields })}\n`;
  };
  const toElection = (secondsAgo: number, author = 'abc') =>
    toLine(secondsAgo, `raft.node: ${author} elected leader def at term ${1000 - secondsAgo}`);
  function read(text: string, budgetMs = Number.POSITIVE_INFINITY) {
    const logs = [{ files: join(makeTempDirectory({ 'etcd.log': text }), 'etcd.log') }];
    return readLogPast({ location: { root: '/', clientPorts: [], logs }, memberId: 'abc' }, now, { budgetMs, signal });
  }

  test('has every election of the window, wherever its line is', async () => {
    const seconds = fc.uniqueArray(fc.integer({ min: 1, max: 999 }), { minLength: 1, maxLength: 20 });
    const property = fc.property(seconds, fc.integer({ min: 0, max: 3000 }), async (ages, padding) => {
      const lines = Array.from({ length: 1000 }, (_, index) => {
        const age = 1000 - index;
        return ages.includes(age) ? toElection(age) : toLine(age, 'apply request', { key: 'x'.repeat(padding) });
      });
      const { from, events } = await read(lines.join(''));
      expect(from).toBe(now - 900_000);
      const expected = ages.filter((age) => age <= 900).sort((a, b) => b - a);
      expect(events.map(({ at }) => (now - at) / 1000)).toEqual(expected);
    });
    await fc.assert(property, { numRuns: 10 });
  });

  describe('of a kubelet', () => {
    /** The files are given oldest first, and the compressed ones were written last. */
    function readPod(files: Readonly<Record<string, string>>) {
      const directory = makeTempDirectory({});
      for (const [index, [name, text]] of Object.entries(files).entries()) {
        const isPacked = name.endsWith('.gz');
        writeFileSync(join(directory, name), isPacked && text !== '' ? gzipSync(text) : text || 'damaged');
        utimesSync(join(directory, name), now / 1000, now / 1000 - (isPacked ? 5 : 100 - index * 10));
      }
      const location = { root: '/', clientPorts: [], logs: [{ files: join(directory, '*.log*') }] };
      return readLogPast({ location, memberId: 'abc' }, now, { budgetMs: Infinity, signal });
    }
    const first = toLine(400, 'starting an etcd server') + toElection(399);

    test.each([
      ['is read through its compressed files', first, [600, 400, 399, 200, 100]],
      ['ends at a damaged file', '', [200, 100]],
      ['ends at the oldest file of a container whose start is gone', toElection(399), [399, 200, 100]],
    ])('%s', async (_, packed, ages) => {
      const { from, events } = await readPod({
        '0.log': toElection(600),
        '1.log.20270101-100000.gz': packed,
        '1.log.20270101-100500': toElection(200),
        '1.log': toElection(100),
      });
      expect(events.map(({ at }) => (now - at) / 1000)).toEqual(ages);
      expect((now - from) / 1000).toBe(ages[0]);
    });
  });

  test('has the time of its last info line', async () => {
    const warning = toLine(20, 'slow fdatasync', { level: 'warn', took: '2s' });
    expect((await read(toElection(50) + warning)).infoAt).toBe(now - 50_000);
    expect((await read(warning)).infoAt).toBe(0);
  });

  test.each([
    ['etcdoc caused it', toLine(30, 'rejected connection', { 'server-name': ownServerName })],
    ['a later warning has the word', toLine(30, 'compacted') + toLine(20, 'slow', { level: 'warn', key: 'info' })],
  ])('counts its last info line although %s', async (_, lines) => {
    expect(await read(lines)).toEqual({ from: now - 30_000, infoAt: now - 30_000, events: [] });
  });

  test('reaches back only to a hole', async () => {
    const { from, events } = await read(`${toElection(500)}${'\0'.repeat(4096)}${toElection(100)}`);
    expect([from, events.length]).toEqual([now - 100_000, 1]);
  });

  test('gives an outage the length that diagnose logs gives it', async () => {
    const peers = ['def', 'fed'];
    const campaign = (age: number) => [
      toLine(age, 'abc is starting a new election at term 4'),
      ...peers.map((id) => toLine(age, `abc [logterm: 4, index: 9] sent MsgPreVote request to ${id} at term 4`)),
    ];
    const text = [
      toLine(300, 'raft.node: abc elected leader def at term 4'),
      ...peers.map((id) => toLine(100, 'peer became inactive', { level: 'warn', 'peer-id': id, error: 'EOF' })),
      toLine(92, 'raft.node: abc lost leader def at term 4'),
      ...[92, 84, 76, 68].flatMap(campaign),
      ...peers.map((id) => toLine(63, 'peer became active', { 'peer-id': id })),
      toLine(60, 'abc became leader at term 5'),
      toLine(60, 'raft.node: abc elected leader abc at term 5'),
    ].join('');
    const [sample = expect.fail()] = simulateSamples(0, () => ({}));
    const members = sample.members.map((member, index) => ({ ...member, id: ['abc', ...peers][index] ?? '' }));
    const { outages } = derivePast(
      { memberId: 'abc', log: await read(text) },
      { ...sample, members },
      { sampleNumber: 0, at: now, mono: 0 },
    );
    expect(outages).toMatchObject([{ reason: 'quorum-lost', from: now - 100_000, to: now - 60_000, isPartial: false }]);
    expect((await diagnoseLogs(text)).summary).toMatch(/no quorum for 40s from/);
  });

  test('reaches only as far as its budget allows', async () => {
    const lines = Array.from({ length: 800 }, (_, index) => toLine(800 - index, 'apply', { key: 'x'.repeat(3000) }));
    const { from, events } = await read(toElection(850) + lines.join('') + toElection(0), 0);
    expect(from).toBeGreaterThan(now - 800_000);
    expect(events).toHaveLength(1);
  });

  test('has a full database only for the alarm NOSPACE', async () => {
    const lines = ['CORRUPT', 'NOSPACE'].flatMap((alarm, index) =>
      ['raised', 'disarmed'].map((change) => toLine(40 - index, `alarm ${change}`, { alarm })),
    );
    expect((await read(toElection(50) + lines.join(''))).events.slice(1)).toEqual([
      { kind: 'nospace-raised', at: now - 39_000 },
      { kind: 'nospace-disarmed', at: now - 39_000 },
    ]);
  });

  const peer = { 'peer-id': 'def' };
  test.each([
    [
      'abc became candidate at term 7',
      {},
      [
        { kind: 'pre-vote', term: 6 },
        { kind: 'vote', term: 7 },
      ],
    ],
    ['abc [term 6] received MsgTimeoutNow from def and starts an election', {}, [{ kind: 'transfer', term: 6 }]],
    ['abc became follower at term 7', {}, []],
    [
      'raft.node: abc changed leader from def to fed at term 7',
      {},
      [
        { kind: 'leader-lost', memberId: 'def', term: 7 },
        { kind: 'leader', memberId: 'fed', term: 7 },
      ],
    ],
    ['peer became active', peer, [{ kind: 'peer-back', memberId: 'def' }]],
    ['peer became inactive', { ...peer, error: 'EOF' }, [{ kind: 'peer-closed', memberId: 'def' }]],
    ['peer became inactive', { ...peer, error: 'i/o timeout' }, [{ kind: 'peer-timeout', memberId: 'def' }]],
    ['slow fdatasync', { took: '2s' }, [{ kind: 'slow-fsync', seconds: 2 }]],
    ['slow fdatasync', { took: '900ms' }, []],
    [
      'leader failed to send out heartbeat on time',
      { 'exceeded-duration': '3s' },
      [{ kind: 'late-heartbeat', seconds: 3 }],
    ],
    ['apply request took too long', { took: '3s', request: 'key:"alarm " NOSPACE' }, []],
  ])('turns "%s" %j into its events', async (message, fields, expected) => {
    const { events } = await read(toElection(50) + toLine(40, message, fields));
    expect(events.slice(1)).toEqual(expected.map((event) => ({ ...event, at: now - 40_000 })));
  });

  test('has a pre-vote beside the events before and after it', async () => {
    const lines = [toElection(50), toLine(40, 'abc became pre-candidate at term 2'), toElection(30)];
    expect((await read(lines.join(''))).events.map(({ kind }) => kind)).toEqual(['leader', 'pre-vote', 'leader']);
  });

  test.each([
    ['that is newer than the first sample', toElection(-5)],
    ['that is still being written', toElection(10).trimEnd()],
    [
      'that quotes an election in a long request',
      toLine(10, 'raft.node: abc lost leader def at term 9', { key: 'x'.repeat(5000) }),
    ],
  ])('ignores a line %s', async (_, line) => {
    expect((await read(toElection(50) + line)).events).toMatchObject([{ at: now - 50_000 }]);
  });

  test('reaches only as far as the events that it keeps', async () => {
    const lines = Array.from({ length: 2100 }, (_, index) => toLine(600 - index / 4, 'peer became active', peer));
    const { from, events } = await read(lines.join(''));
    expect([events.length, events[0]?.at, from]).toEqual([2000, now - 575_000, now - 575_249]);
  });

  test('in a default place is not used without a line that names its member', async () => {
    const root = makeTempDirectory({});
    const directory = join(root, 'var/log/pods/kube-system_etcd-cp-1_1/etcd');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, '0.log'), toLine(50, 'peer became active', peer));
    const owner = { location: { root, clientPorts: [] }, memberId: 'abc' };
    await expect(readLogPast(owner, now, { budgetMs: Infinity, signal })).rejects.toThrow("another server's");
  });

  test('is not used if it has no timestamps', async () => {
    await expect(read('starting\n')).rejects.toThrow('no log was found');
  });

  test('reaches only as far as its first line', async () => {
    expect((await read(toLine(100, 'compacted') + toElection(50))).from).toBe(now - 100_000);
  });

  test("is not used if it is another member's, and only in part after a restore", async () => {
    await expect(read(toElection(50, 'fff'))).rejects.toThrow("another server's");
    expect((await read(toElection(80, 'fff') + toElection(50))).events).toHaveLength(1);
  });

  test.each(['3.4-text', '3.4', '3.5', '3.6', '3.7'])('of etcd %s has events', (release) => {
    const text = readFileSync(join(import.meta.dirname, `../../fixtures/server-logs/${release}.txt`), 'utf8');
    const kinds = parseLogEvents(text.split('\n')).events.map(({ kind }) => kind);
    expect(kinds).toEqual(expect.arrayContaining(['start', 'leader', 'leader-lost', 'peer-closed', 'slow-fsync']));
  });

  test('has the probes that could not connect, and one of the repeated pre-votes between them', async () => {
    const toProbe = (age: number, error: string) =>
      toLine(age, 'prober detected unhealthy status', { 'remote-peer-id': 'def', error });
    const toPreVote = (age: number) => toLine(age, 'abc became pre-candidate at term 2');
    const lines = [
      toElection(50),
      toPreVote(40),
      toProbe(38, 'dial tcp 10.0.0.12:2380: i/o timeout'),
      toPreVote(35),
      toProbe(33, 'remote error: tls: bad certificate'),
    ];
    expect((await read(lines.join(''))).events.slice(1)).toEqual([
      { kind: 'probe-failed', memberId: 'def', at: now - 38_000 },
      { kind: 'pre-vote', term: 2, at: now - 35_000 },
    ]);
  });

  test('is parsed without an error, whatever its lines say', async () => {
    const word = fc.constantFrom(
      'raft.node:',
      'lost leader',
      'at term',
      'peer',
      'became',
      'inactive',
      'alarm',
      '9'.repeat(30),
    );
    const messages = fc.array(fc.array(fc.oneof(word, fc.string())).map((words) => words.join(' ')));
    await fc.assert(
      fc.property(messages, (texts) => {
        const { events } = parseLogEvents(texts.map((text) => toLine(1, text).trimEnd()));
        expect(events.every(({ term = 0, at }) => Number.isSafeInteger(term) && at === now - 1000)).toBe(true);
      }),
    );
  });
});

describe('the WAL', () => {
  const until = Math.floor(Date.now() / 1000) * 1000;
  function put(secondsAgo: number | undefined, writer = 'kubelet'): Buffer {
    const managers = secondsAgo === undefined ? [] : [{ name: writer, seconds: until / 1000 - secondsAgo }];
    const pod = encodeProtobufObject({ kind: 'Pod', name: 'web', managers, data: { password: 'hunter2' } });
    const request = encodeMessage([
      [1, '/registry/pods/shop/web'],
      [2, pod],
    ]);
    return Buffer.from(encodeMessage([[4, request]]));
  }
  const announce = (id: string) =>
    Buffer.from(
      encodeMessage([
        [1, 7],
        [3, `/0/members/${id}/attributes`],
      ]),
    );
  const putValue = (key: string, value: Uint8Array) =>
    Buffer.from(
      encodeMessage([
        [
          4,
          encodeMessage([
            [1, `/registry/${key}`],
            [2, value],
          ]),
        ],
      ]),
    );
  const putNode = (state: NodeState) => putValue('minions/cp-2', encodeNode('cp-2', state));
  const addMember = {
    type: 1,
    data: Buffer.from(
      encodeMessage([
        [2, 0],
        [3, 0xabc],
      ]),
    ),
  };

  /** At a `hole`, a snapshot has replaced ten entries. */
  type Entry = Buffer | typeof addMember | 'election' | 'hole';
  async function read(
    entries: readonly Entry[],
    { lastIndex = Infinity, skipNodes = false, term = 2, writtenAt = until, damage = (_: Buffer) => {} } = {},
  ) {
    const walDir = join(makeTempDirectory({}), 'wal');
    mkdirSync(walDir);
    let index = 0;
    const records = entries.map((entry): WalRecordSpec => {
      index += entry === 'hole' ? 11 : 1;
      if (entry === 'election') term += 1;
      return { entry: index, term, ...(Buffer.isBuffer(entry) ? { data: entry } : typeof entry === 'object' && entry) };
    });
    const file = join(walDir, '0000000000000000-0000000000000001.wal');
    const bytes = Buffer.from(encodeWal([...records, { committed: index, term: term + 1 }]).bytes);
    damage(bytes);
    writeFileSync(file, bytes);
    utimesSync(file, writtenAt / 1000, writtenAt / 1000);
    const { wal, ...problem } = await readWalPast({ dataDir: '', walDir }, { until, lastIndex, skipNodes, signal });
    if (wal === undefined) throw Object.assign(new Error(problem.walProblem), problem);
    return wal;
  }
  const listEvents = async (...args: Parameters<typeof read>) =>
    (await read(...args)).events.map(({ kind, at }) => `${kind} ${(until - at) / 1000}`);
  const listPuts = (fromAge: number, toAge: number, perSecond = 1) =>
    Array.from({ length: fromAge - toAge }, (_, index) => Array<Buffer>(perSecond).fill(put(fromAge - index))).flat();

  test('has elections and starts with the time before them, and no value', async () => {
    const past = await read([...listPuts(2000, 100), 'election', announce('abc'), ...listPuts(60, 0)]);
    expect(past.events).toEqual([
      { kind: 'election', at: until - 101_000, term: 3 },
      { kind: 'restart', at: until - 101_000, memberId: 'abc' },
    ]);
    expect(past.ticks[0]?.[0]).toBeGreaterThanOrEqual(until - 900_000);
    expect(past.ticks[0]?.[0]).toBeLessThan(until - 860_000);
    expect(JSON.stringify(past)).not.toContain('hunter2');
  });

  test('has no election or start that a flipped bit could fake', async () => {
    const entries = [...listPuts(20, 10), 'election', announce('abc'), ...listPuts(10, 0)] as const;
    const property = fc.asyncProperty(fc.nat(), fc.nat(7), async (position, bit) => {
      const damage = (bytes: Buffer) => {
        const offset = position % bytes.length;
        bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << bit), offset);
      };
      const { events } = await read(entries, { damage }).catch(() => ({ events: [] }));
      const claims = events.flatMap(({ kind, term, memberId }) =>
        kind === 'hole' ? [] : `${kind} ${term ?? memberId}`,
      );
      expect(['election 3', 'restart abc']).toEqual(expect.arrayContaining(claims));
    });
    await fc.assert(property, { numRuns: 150 });
  });

  const alarm = (action: 1 | 2, member: number) =>
    Buffer.from(
      encodeMessage([
        [
          10,
          encodeMessage([
            [1, action],
            [2, member],
            [3, 1],
          ]),
        ],
      ]),
    );
  const alarms = [alarm(1, 7), alarm(1, 8), alarm(1, 7)];

  test('has a full database from the first alarm until the last is disarmed', async () => {
    const entries = [
      ...listPuts(120, 40),
      ...alarms,
      ...listPuts(40, 30),
      alarm(2, 7),
      ...listPuts(30, 20),
      alarm(2, 8),
      ...listPuts(20, 0),
    ];
    expect(await listEvents(entries)).toEqual(['nospace-raised 41', 'nospace-disarmed 21']);
  });

  test('has a bound for an alarm if it has no timestamps', async () => {
    await expect(read([alarm(1, 7), alarm(2, 7)])).rejects.toMatchObject({ fullAfter: expect.closeTo(Date.now(), -5) });
    await expect(read(alarms)).rejects.toMatchObject({ fullAfter: undefined });
  });

  test('has a reboot for a new boot ID', async () => {
    const boot = (bootId: string) => putValue('minions/cp-2', encodeNode('cp-2', 'ready', { bootId }));
    expect(await listEvents([...listPuts(60, 40), boot('1'), boot('1'), ...listPuts(40, 0), boot('2')])).toEqual([
      'reboot 1',
    ]);
  });

  const renew = (name: string, age: number) => {
    const managers = [{ name, seconds: until / 1000 - age }];
    return putValue(`leases/kube-system/${name}`, encodeProtobufObject({ kind: 'Lease', name, managers, data: {} }));
  };

  test.each([
    ['ahead', (age: number) => (age === 100 ? [20] : []), ['undated 100', 'undated 20']],
    ['ahead just before the window', (age: number) => (age === 920 ? [840] : []), ['undated 840']],
    ['behind', (age: number) => [age + 30], []],
  ])('takes no pause from a host whose clock is %s', async (_, listAges, expected) => {
    const ages = Array.from({ length: 1000 }, (_, index) => 1000 - index);
    const entries = ages.flatMap((age) => [
      renew('right', age),
      ...listAges(age).map((other) => renew('wrong', other)),
    ]);
    expect(await listEvents(entries)).toEqual(expected);
  });

  test('keeps its dates if a frozen member proposes old renewals', async () => {
    const renewAll = (from: number, to: number) =>
      Array.from({ length: from - to }, (_, index) => renew('one', from - index));
    const entries = [
      ...renewAll(120, 60),
      'election',
      ...renewAll(50, 30),
      ...renewAll(59, 50),
      ...renewAll(30, 0),
    ] as const;
    expect(await listEvents(entries)).toEqual(['election 61']);
  });

  test('ends with the entry of the first sample', async () => {
    const before = [...listPuts(60, 0), 'election'] as const;
    const { events } = await read([...before, announce('abc'), 'election'], { lastIndex: before.length });
    expect(events).toMatchObject([{ kind: 'election', term: 3 }]);
  });

  test('tells a first start from a restart, and shows missing entries', async () => {
    const entries = [
      ...listPuts(100, 29),
      addMember,
      announce('abc'),
      put(20),
      announce('abc'),
      put(10),
      'hole',
      put(0),
    ] as const;
    expect(await listEvents(entries)).toEqual(['join 30', 'restart 20', 'hole 10']);
  });

  test('has no election for the first leader, and no event from before the window', async () => {
    expect(await listEvents([...listPuts(100, 20), 'election', put(0)], { term: 1 })).toEqual([]);
    expect(await listEvents([...listPuts(2000, 1500), 'election', ...listPuts(1500, 0)])).toEqual([]);
  });

  test('has each change of a cordon, also under load and from before the window', async () => {
    const cordon = [...listPuts(1200, 1000), putNode('cordoned'), ...listPuts(1000, 100), putNode('cordoned')];
    const entries = [...cordon, ...listPuts(100, 99, 500), putNode('ready'), ...listPuts(99, 0), putNode('ready')];
    expect((await read(entries)).events).toEqual([
      { kind: 'cordon', node: 'cp-2', at: expect.toSatisfy((at) => at < until - 1_000_000) },
      { kind: 'uncordon', node: 'cp-2', at: until - 100_000 },
    ]);
    expect(await listEvents(entries, { skipNodes: true })).toEqual([]);
  });

  test('keeps its clock by a lease that is too rare to be sampled', async () => {
    const renew = (age: number) =>
      putValue(
        'leases/kube-system/kube-scheduler',
        encodeHeldLease('kube-scheduler', { holder: 'cp-1', renewedAt: until - age * 1000, seconds: 15 }),
      );
    const entries = [200, 100, 0].flatMap((age) => [renew(age), ...Array<Buffer>(1000).fill(put(undefined))]);
    expect((await read(entries)).ticks.map(([at]) => (until - at) / 1000)).toEqual([200, 100, 0]);
  });

  test('counts puts, deletes and transactions, and dates those that waited for an election after it', async () => {
    const others = [5, 6].map((field) => Buffer.from(encodeMessage([[field, encodeMessage([])]])));
    const waiting = [put(undefined), put(undefined), put(undefined)];
    const entries = [put(100), put(20), ...others, announce('abc'), 'election', ...waiting, put(10), put(0)] as const;
    const { ticks } = await read([...listPuts(200, 100), ...entries]);
    const size = put(0).length;
    expect(ticks.slice(-3)).toEqual([
      [until - 20_000, 3, size + 4],
      [until - 10_000, 4, size + sumBy(waiting, ({ length }) => length)],
      [until, 1, size],
    ]);
  });

  test('ignores the timestamp of one object that is in the future', async () => {
    expect(await listEvents([...listPuts(100, 20), put(-3600), 'election', put(0)])).toEqual(['election 21']);
  });

  test('gives the writers of a light load exactly, up to the first sample', async () => {
    const { writers } = await read(listPuts(200, 1, 4));
    expect(writers.slice(-2)).toMatchObject([10, 0].map((age) => ({ at: until - age * 1000, seconds: 10 })));
    expect(writers.filter(({ isEstimate, seconds }) => isEstimate || seconds <= 0)).toEqual([]);
  });

  test('is not used if its last write was before the window', async () => {
    await expect(read(listPuts(100, 0), { writtenAt: until - 901_000 })).rejects.toThrow('no recent timestamps');
    expect(await listEvents([...listPuts(200, 100), 'election'], { writtenAt: until - 100_000 })).toHaveLength(1);
  });

  test('counts every write, and estimates the writers of a heavy load', async () => {
    const { ticks, writers } = await read([...listPuts(40, 20), ...listPuts(20, 0, 500)]);
    expect(sumBy(ticks, ([, writes]) => writes)).toBeGreaterThan(10_000 - 32);
    const last = writers.at(-1);
    expect(last).toMatchObject({ seconds: 10, isEstimate: true, writers: [{ writer: 'kubelet' }] });
    expect(Math.abs((last?.writers[0]?.puts ?? 0) / 5000 - 1)).toBeLessThan(0.15);
  });

  test.each([
    ['has no timestamps', Array<Buffer>(100).fill(put(undefined)), 'no recent timestamps'],
    ['has only old timestamps', [...listPuts(500, 400), put(undefined)], 'no recent timestamps'],
    ['is ahead of the clock', listPuts(100, -200), 'ahead'],
  ])('is not used if it %s', async (_, entries, reason) => {
    await expect(read(entries)).rejects.toThrow(reason);
  });
});
