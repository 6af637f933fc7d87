import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createV1Migration } from '../../../src/collector/recording/v1/migrate-sample.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-migration-'));
afterAll(() => rmSync(directory, { recursive: true }));

const received = 'etcd_network_peer_received_bytes_total';

/** Reads samples that are two seconds apart. */
function load(samples: readonly object[], format = 'v1') {
  const lines = [
    { etcdoc: `etcdoc/recording/${format}`, startedAt: 1 },
    { shape: 0, keys: [`${received}{From="b"}`, `${received}{From="c"}`] },
    ...samples.map((fields, index) => ({
      sample: { at: index * 2000, mono: index * 2000, intervalSeconds: 2, members: [], endpoints: [], ...fields },
    })),
  ];
  const path = join(directory, 'recording.ndjson');
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return Array.fromAsync(readSamples(path));
}

const counters = { term: '2', raftIndex: '9', appliedIndex: '9', revision: '5' };
const status = {
  version: '3.5.0',
  leaderId: 'a',
  ...counters,
  dbSizeBytes: 1,
  learner: false,
  errors: [],
  rttSeconds: 0,
};
const makeMember = (id: string, fields = {}) => ({
  id,
  name: id,
  endpoint: '',
  peerUrls: [],
  clientUrls: [],
  learner: false,
  ...fields,
});

const wording = { text: '/pki/a.key is empty', remedy: 'Restore it' };
const worded = { kind: 'worded', ...wording, brief: 'a.key is empty' };
const fact = { kind: 'pem-empty', file: '/pki/a.key', role: '--key-file', config: '/etcd.yaml' };
const refused = { kind: 'refused', text: 'connection refused' };
const volatileData = { storage: 'memory', path: '/data' };

test.each<[string, object, object]>([
  [
    'an error without a code',
    { endpoints: [{ endpoint: '', error: refused }] },
    { endpoints: [{ error: { code: 'port-closed' } }] },
  ],
  [
    'the error of a member',
    { members: [makeMember('a', { statusError: refused })] },
    { members: [{ statusError: { code: 'port-closed' } }] },
  ],
  [
    'an error with advice',
    { localNode: { apiServer: { endpoint: '', error: { kind: 'tls', text: '/pki/a.crt is bad: pass --cert' } } } },
    { localNode: { apiServer: { error: { problem: { text: '/pki/a.crt is bad', brief: 'a.crt is bad' } } } } },
  ],
  [
    'a fault with facts',
    { localNode: { faults: [{ effect: 'tls', fact, ...wording }] } },
    { localNode: { faults: [{ answer: 'no', fact }] } },
  ],
  [
    'a fault with only its wording',
    {
      members: [
        makeMember('a', { host: { upSeconds: 1, startFaults: [{ effect: 'tls', doubt: 'possible', ...wording }] } }),
      ],
    },
    { members: [{ host: { startFaults: [{ answer: 'unknown', fact: worded }] } }] },
  ],
  [
    'a fault whose facts have changed',
    { localNode: { faults: [{ effect: 'tls', doubt: 'caveat', fact: { kind: 'pem-empty' }, ...wording }] } },
    { localNode: { faults: [{ answer: 'note', fact: worded }] } },
  ],
  [
    'a complaint without a summary',
    { diagnostics: { complaint: { text: 'RKE2 cannot join: timeout', lastAt: 1, isOwnError: false } } },
    { diagnostics: { complaint: { brief: 'RKE2 cannot join' } } },
  ],
  ['the local ID', { localNode: { memberId: 'a' } }, { localEtcd: { memberId: 'a' } }],
  [
    'one volatile path',
    { members: [makeMember('a', { host: { upSeconds: 1, startFiles: { volatileData } } })] },
    { members: [{ host: { startFiles: { volatileFiles: [volatileData] } } }] },
  ],
  [
    'entries that were only counted',
    {
      writes: {
        seconds: 2,
        writers: [],
        others: { puts: 1, deletes: 0, bytes: 5 },
        unread: { entries: 90, bytes: 900 },
      },
    },
    { writes: { others: { puts: 91, bytes: 905 } } },
  ],
  [
    'logged disk stalls',
    { diagnostics: { diskStalls: [{ memberId: 'a', at: -9000, seconds: 8 }] } },
    {
      diagnostics: {
        past: { memberId: 'a', log: { from: 0, events: [{ kind: 'slow-fsync', at: -9000, seconds: 8 }] } },
      },
    },
  ],
])('%s is migrated', async (_, stored, loaded) => {
  expect(await load([stored])).toMatchObject([loaded]);
});

test('format 2 is not migrated', async () => {
  const [sample] = await load([{ endpoints: [{ endpoint: '', error: refused }] }], 'v2');
  expect(sample?.endpoints[0]?.error).toEqual(refused);
});

describe('a member is heard', () => {
  async function listHeard(bytes: readonly (readonly number[])[], fields = {}) {
    const samples = bytes.map((values, index) => {
      const metrics = { from: '', seconds: 0, bytes: 0, mono: index * 2000, shape: 0, values };
      return {
        members: ['a', 'b', 'c'].map((id) => makeMember(id, { status, ...fields, ...(id === 'a' && { metrics }) })),
      };
    });
    return (await load(samples)).map(({ members }) =>
      members.flatMap(({ id, isHeard }) => (isHeard ? id : [])).join(''),
    );
  }

  test('while it leads, or the leader receives from it', async () =>
    expect(
      await listHeard([
        [1, 1],
        [2, 2],
        [3, 2],
        [4, 3],
      ]),
    ).toEqual(['a', 'abc', 'ab', 'abc']));

  test('only if the poll sent no reads', async () =>
    expect(
      await listHeard(
        [
          [1, 1],
          [2, 2],
        ],
        { ownReads: { total: 0, slow: 0 } },
      ),
    ).toEqual(['', '']));
});

test('the migration leaves JSON of any other form to the validation', () => {
  const names = [
    'members',
    'status',
    'metrics',
    'values',
    'host',
    'localNode',
    'faults',
    'diagnostics',
    'diskStalls',
    'writes',
    'others',
    'unread',
    'endpoints',
    'error',
    'leaderId',
    'id',
  ];
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 5 },
      fc.constantFrom(null, 1, 'a', true),
      fc.array(tie('value'), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom(...names), tie('value'), { noNullPrototype: true }),
    ),
  }));
  return fc.assert(
    fc.property(value, (sample) => {
      expect(() => createV1Migration(() => undefined)(sample)).not.toThrow();
    }),
  );
});
