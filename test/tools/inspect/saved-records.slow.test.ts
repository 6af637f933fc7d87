import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isLikelySavedOutput } from '../../../src/logs/parse/detect-output.ts';
import { parseAlarms } from '../../../src/model/sample/alarms.ts';
import { parseSavedFiles } from '../../../src/tools/inspect/saved/parse-file.ts';
import { selectRecords } from '../../../src/tools/inspect/saved/records.ts';

const readFixture = (path: string) => readFileSync(new URL(`../../fixtures/${path}`, import.meta.url));
const readFile = (name: string) => readFixture(`files/${name}`).toString();
const readOutputs = (name: string): Record<string, string> =>
  JSON.parse(gunzipSync(readFixture(`saved-output/${name}.json.gz`)).toString());

/** stdout and stderr of real etcdctl and curl. */
const outputs = { ...readOutputs('etcdctl'), ...readOutputs('etcdctl-fields-hashkv') };
const getOutput = (name: string) => outputs[name] ?? expect.fail(`no output ${name}`);

const parse = (text: string, name = 'paste.txt') =>
  isLikelySavedOutput(text, name) ? parseSavedFiles([{ name, text }]) : [];
const listKinds = (text: string) => parse(text).flatMap(({ kind }) => (kind === 'cluster' ? [] : kind));

function listAlarms(text: string): string[] {
  const types = parse(text).flatMap((record): readonly string[] => {
    if (record.kind === 'alarms') return record.alarms.map(({ type }) => type);
    if (record.kind === 'health') return /^Active Alarm\(s\): (\w+)/.exec(record.error)?.slice(1) ?? [];
    const errors = record.kind === 'status' || record.kind === 'partial-status' ? record.status.errors : [];
    return (errors ?? []).flatMap(parseAlarms).map(({ type }) => type);
  });
  return [...new Set(types)];
}

const wrap = (text: string, width: number, isTrimmed = false) =>
  text
    .split('\n')
    .flatMap((line) => line.match(new RegExp(`.{1,${width}}`, 'g')) ?? '')
    .map((row) => (isTrimmed ? row.trimEnd() : row))
    .join('\n');
const prefix = (text: string, start: string) => text.replace(/^(?=.*\n|.)/gm, start);

const talosStatus = `NODE         MEMBER             DB SIZE   IN USE            LEADER             RAFT INDEX   RAFT TERM   RAFT APPLIED INDEX   LEARNER   ERRORS
192.0.2.11   2ba6e48b8cf1a0c1   2.1 GB    2.0 GB (95.24%)   0ba6e48b8cf1a0c2   6122         2           6122                 false     memberID:7 alarm:NOSPACE 
192.0.2.12   0ba6e48b8cf1a0c2   2.1 GB    2.0 GB (95.24%)   0ba6e48b8cf1a0c2   6122         2           6122                 false     memberID:7 alarm:NOSPACE 
`;
const talosMembers = `NODE         ID                 HOSTNAME   PEER URLS                 CLIENT URLS               LEARNER
192.0.2.11   2ba6e48b8cf1a0c1   cp-1       https://192.0.2.11:2380   https://192.0.2.11:2379   false
192.0.2.11   0ba6e48b8cf1a0c2              https://192.0.2.12:2380                             true
`;
const talosAlarms = 'NODE         MEMBER             ALARM\n192.0.2.11   2ba6e48b8cf1a0c1   NOSPACE\n';

describe.each(['3.4.23', '3.5.16', '3.5.30', '3.6.17', '3.7.4'])('etcdctl %s', (version) => {
  test.each(['simple', 'table', 'json', 'fields'])('prints hashes as %s', (format) => {
    const text = getOutput(`${version}/healthy/endpoint hashkv/${format}`);
    expect(listKinds(text)).toEqual(['hash', 'hash', 'hash']);
    expect(selectRecords(parse(text), 'hash').map(({ hash }) => hash)).toEqual(Array(3).fill('3628877040'));
  });

  test('prints fields', () => {
    const read = (name: string) => getOutput(`${version}/${name}`);
    const listIds = (name: string) => parse(read(name)).flatMap((record) => ('id' in record ? record.id : []));
    const all = ['endpoint status', 'endpoint health', 'member list'].map((name) => read(`healthy/${name}/fields`));
    expect(listKinds(all.join(''))).toEqual(['status', 'health', 'member'].flatMap((kind) => [kind, kind, kind]));
    for (const name of ['member list/fields', 'member list/fields-hex', 'endpoint status/fields-hex'])
      expect(listIds(`healthy/${name}`).toSorted()).toEqual(listIds('healthy/endpoint status/fields').toSorted());
    expect(listAlarms(read('nospace/endpoint status/fields'))).toEqual(['NOSPACE']);
    expect(parse(read('no-leader/endpoint status/fields'))[0]).toMatchObject({
      status: { leaderId: undefined, errors: ['etcdserver: no leader'] },
      isExact: true,
    });
    // 3.4 crashes instead.
    if (version !== '3.4.23') expect(listAlarms(read('nospace/alarm list/fields'))).toEqual(['NOSPACE']);
  });

  test('shows an alarm by a failed write, but not by disarming it', () => {
    expect(listAlarms(getOutput(`${version}/nospace/put`))).toEqual(['NOSPACE']);
    const disarmed = getOutput(`${version}/nospace/alarm disarm`);
    for (const command of [
      '$ etcdctl alarm disarm',
      'etcdctl --cacert=a \\\n  alarm disarm',
      '`etcdctl alarm disarm`\n```',
    ])
      expect(parse(`${command}\n${disarmed}`)).toEqual([]);
    expect(listKinds(`$ etcdctl alarm disarm\n${disarmed}\n${disarmed}`)).toEqual(['gap']);
    expect(parse(`${'word\n'.repeat(9)}$ etcdctl alarm disarm\n${disarmed}`)).toEqual([]);
    expect(parse(disarmed, 'etcd/alarm-disarm.txt')).toEqual([]);
    expect(listAlarms(`$ etcdctl alarm disarm\n${disarmed}$ etcdctl alarm list\n${disarmed}`)).toEqual(['NOSPACE']);
    expect(listKinds(`$ etcdctl alarm disarm; etcdctl alarm list\n${disarmed}`)).toEqual(['gap']);
  });
});

test.each(['alarm-inline-code.txt', 'alarm-prompt-after-json.txt', 'alarm-wrapped.txt'])('reads %s', (name) => {
  expect(listKinds(readFile(name))).toEqual(['status', 'status', 'status']);
  expect(listAlarms(readFile(name))).toEqual(['NOSPACE']);
});

test('reads the tables of talosctl', () => {
  expect(parse(readFile('talos-status.txt'))).toMatchObject([
    { kind: 'status', status: { version: '3.6.12', dbInUseBytes: 2e6, term: 2n, raftIndex: 6122n, errors: [] } },
  ]);
  expect(parse(talosStatus + talosMembers + talosAlarms)).toMatchObject([
    { id: '2ba6e48b8cf1a0c1', status: { leaderId: 'ba6e48b8cf1a0c2', errors: ['memberID:7 alarm:NOSPACE'] } },
    { id: 'ba6e48b8cf1a0c2' },
    { name: 'cp-1', learner: false },
    { name: '', clientUrls: [], learner: true },
    { alarms: [{ memberId: '2ba6e48b8cf1a0c1', type: 'NOSPACE' }] },
  ]);
});

test.each<[string, object[]]>([
  [getOutput('3.4.23/healthy/health'), [{ kind: 'health', error: '' }]],
  [getOutput('3.4.23/nospace/health'), [{ kind: 'health', error: 'unhealthy' }]],
  [getOutput('3.6.17/nospace/health'), [{ alarms: [{ type: 'NOSPACE' }] }]],
  [
    `$ curl https://a:2379/health\n${getOutput('3.6.17/no-leader/health')}`,
    [{ endpoint: 'https://a:2379', error: 'RAFT NO LEADER' }],
  ],
  ['$ curl http://a:2381/health?serializable=true\n{"health":"true","reason":""}', []],
  [getOutput('3.6.17/healthy/readyz?verbose'), [{ kind: 'health', error: '' }]],
  [getOutput('3.6.17/healthy/livez?verbose'), []],
  ['[-]data_corruption failed: alarm activated: CORRUPT\n', [{ alarms: [{ type: 'CORRUPT' }] }]],
  [readFile('fsync-buckets-excerpt.txt'), [{ kind: 'page', set: { values: { length: 8 } } }, { kind: 'gap' }]],
  [readFile('health-without-tls.txt'), [{ kind: 'client-error', error: 'connection closed' }, { kind: 'health' }]],
])('reads %j', (text, records) => expect(parse(text)).toMatchObject(records));

describe('a table', () => {
  const table = readFile('one-database-nearly-empty.txt');
  const rows = table.split('\n').filter((line) => line.startsWith('|'));
  const mapCells = (change: (cells: string[]) => string[]) =>
    rows.map((row) => `|${change(row.split('|').slice(1, -1)).join('|')}|\n`).join('');
  const listStatuses = (text: string) => selectRecords(parse(text), 'status').map(({ id, status }) => [id, status]);

  test.each([
    ['reordered columns', mapCells((cells) => cells.toReversed())],
    ['an unknown column', mapCells((cells) => cells.toSpliced(6, 0, cells[0]?.includes(':') ? ' 5 ' : ' NEW THING '))],
    ['no header', rows.slice(1).join('\n')],
    ['no outer bars', rows.map((row) => row.slice(1, -1).trim()).join('\n')],
    ['tabs', rows.map((row) => row.replace(/ *\| */g, '\t')).join('\n')],
    ['only spaces', rows.map((row) => row.replace(/[ |]+/g, ' ')).join('\n')],
    ['collapsed spaces and blank lines', table.replace(/ +/g, ' ').replaceAll('\n', '\n\n')],
    ['masked endpoints', table.replace(/https\S+/g, '<redacted>')],
    ['the wrapping of email', table.replace(/^(\|.{60,72}) /gm, '$1\n')],
  ])('with %s is the same', (_, text) => {
    expect(listKinds(text)).toEqual(['status', 'status', 'status']);
    expect(listStatuses(text)).toEqual(listStatuses(table));
  });

  test('with masked ids keeps its other cells', () =>
    expect(parse(readFile('alarm-masked-ids.txt'))).toMatchObject(
      [true, false, false].map((isLeader) => ({ id: undefined, isLeader, status: { errors: ['alarm:NOSPACE'] } })),
    ));

  test('that is cut off has unknown cells and a gap', () => {
    const records = parse(table.replace(/^(.{105}).*/gm, '$1'));
    const status = { dbSizeBytes: 1.4e9, raftIndex: undefined, errors: undefined };
    expect(records.slice(0, 2)).toMatchObject([{ kind: 'partial-status', status }, { kind: 'gap' }]);
  });

  test('is read under each host of Ansible, and an omission is a gap', () => {
    expect(listKinds(`a | CHANGED | rc=0 >>\n${table}b | CHANGED | rc=0 >>\n${table}`)).toEqual(
      Array(6).fill('status'),
    );
    expect(listKinds(`${rows[0]}\n${rows[1]}\n...\n`)).toEqual(['status', 'gap']);
  });

  test('of members with masked ids keeps their names', () =>
    expect(parse('xxxx, started, cp-1, https://a:2380, https://a:2379, false\n')).toMatchObject([
      { kind: 'masked-member', name: 'cp-1' },
    ]));
});

test.each([
  'etcdctl alarm list shows `memberID:12 alarm:NOSPACE`. What should I do?',
  'memberID:xxxx alarm:NOSPACE',
  '| ... | alarm:NOSPACE |',
  '    "stdout": "memberID:1 alarm:NOSPACE ",',
  '{{memberID:1 alarm:NOSPACE}}',
  getOutput('3.6/nospace/json/endpointstatus').slice(0, -30),
  getOutput('3.6/nospace/json/endpointstatus').replace(/\d{16,}/g, 'xxx'),
  getOutput('3.5/nospace/table/endpointstatus').replaceAll('\n', ' '),
  `${'Some words, and more.\n'.repeat(5000)}memberID:1 alarm:NOSPACE`,
])('finds the alarm in case %#', (text) => expect(listAlarms(text)).toEqual(['NOSPACE']));

test.each([
  'Error: etcdserver: no leader',
  'It says https://a:2379 is unhealthy, again',
  'we got {"health":"false"} twice',
])('finds the failure in %j', (text) =>
  expect(parse(text)).toMatchObject([{ kind: 'health', error: expect.stringMatching(/./) }]),
);

test.each([
  'etcdctl alarm list | grep alarm:NOSPACE',
  'if etcdctl alarm list | grep -q "alarm:NOSPACE"; then',
  '  *"alarm:NOSPACE"*) page ;;',
  '#!/bin/sh\nnotify "error: etcdserver: no leader"',
  '- alert: Full\n  annotations:\n    description: |\n      We see alarm:NOSPACE\n      etcdserver: no leader',
  'summary: "etcdserver: mvcc: database space exceeded"',
  'etcd raises alarm:NOSPACE at its quota.',
  'We no longer see alarm:NOSPACE.',
  'Jan 02 10:00:00 cp-1 etcd[7]: etcdserver: no leader',
  'Jan 02 10:00:00 cp-1 k3s[7]: Error: etcdserver: mvcc: database space exceeded',
  '2024-01-02 10:00:00,123 ERROR: failed: etcdserver: no leader',
  'E0102 10:00:00.000000 1 status.go:71] error: etcdserver: mvcc: database space exceeded',
  '2024-01-02 10:00:00.000000 W | etcdserver: alarm:NOSPACE raised',
  '| NAME | ID | VERSION |\n| web | 12 | 1.2.3 |',
])('finds nothing in %j', (text) => expect(parseSavedFiles([{ name: 'a', text }])).toEqual([]));

test('log lines around output change nothing, wrapped or not', () => {
  const log = `${readFile('nospace-3.6-silent.log')}${readFile('quorum-lost.log')}${'2024-01-02 10:00:00.000000 W | etcdserver: failed to apply the request of a client with the error: etcdserver: no leader\n'.repeat(2)}`;
  expect(isLikelySavedOutput(log, 'etcd.log')).toBe(false);
  const ticket = `${log}${getOutput('3.6/healthy/table/endpointstatus')}${log}`;
  for (const width of [61, 80, 97, 120, 9999])
    expect(listKinds(wrap(ticket, width)), String(width)).toEqual(['status', 'status', 'status']);
});

test('a metrics page is the same with a prefix or wrapped', () => {
  const page = getOutput('3.6/down/pages/m1.txt');
  const read = (text: string) =>
    parse(text).map((record) => (record.kind === 'page' ? [...record.set.values] : record));
  for (const text of [prefix(page, 'cp-1: '), wrap(page, 80), wrap(page, 63, true)])
    expect(read(text)).toEqual(read(page));
});

test('an alarm counts after more rows than are kept', () => {
  const text = `${'a:2379, 12345\n'.repeat(21_000)}memberID:1 alarm:NOSPACE\n`;
  expect(parse(text).slice(19_999)).toMatchObject([{ kind: 'hash' }, { kind: 'alarms' }, { kind: 'gap' }]);
});

test.each(['a', '| ', '+-', '[', '{"a":', 'a@', 'a_b{', 'a:1 is unhealthy '])(
  'a huge line of %j hides no alarm',
  (part) => expect(listAlarms(`${part.repeat(300_000)}\nmemberID:1 alarm:NOSPACE\n`)).toEqual(['NOSPACE']),
);

describe('pasted output', () => {
  const texts = Object.entries(outputs).flatMap(([name, text]) => (/pages|disarm/.test(name) ? [] : text));
  const anyText = fc.constantFrom(...texts, talosStatus, talosMembers, talosAlarms);
  const anyPrefix = fc.constantFrom(
    ...['', '> ', '>> ', '    ', 'cp-1: ', 'etcd-1  | ', '[pod/etcd-cp-1/etcd] ', 'out/status.txt:', '[cp-1] '],
    ...['2026-01-02T10:00:00.1234567Z ', '2026-01-02T10:00:00.123456789Z stdout F ', 'Jan 02 10:00:00 cp-1 sh[12]: '],
  );
  const anyFrame = fc.constantFrom(
    (text: string) => text,
    (text: string) => `root@cp-1:~# etcdctl\n${text.trimEnd()}[root@cp-1 ~]# `,
    (text: string) => `It looks like this:\n\`\`\`console\n${text}\n\`\`\`\nAny ideas?\n`,
    (text: string) => `{code:bash}${text.trimEnd()}{code}`,
    (text: string) => text.replace(/^.+/gm, '\x1b[32m$&\x1b[0m'),
  );
  const summarize = (text: string) =>
    parse(text).flatMap(({ run, ...record }) =>
      record.kind === 'client-error' || record.kind === 'gap'
        ? []
        : JSON.stringify(record, (_, value) => (typeof value === 'bigint' ? String(value) : value)).replaceAll(' ', ''),
    );
  const numRuns = 300;

  test('is the same with any prefix and frame', () =>
    fc.assert(
      fc.property(anyText, anyPrefix, anyFrame, (text, start, frame) => {
        expect(summarize(frame(prefix(text, start)))).toEqual(summarize(text));
      }),
      { numRuns },
    ));

  test('is the same or has a gap at any width, and keeps its alarm', () =>
    fc.assert(
      fc.property(
        anyText,
        anyPrefix,
        fc.integer({ min: 60, max: 260 }),
        fc.boolean(),
        (text, start, width, isTrimmed) => {
          const isQuote = /^[> ]/.test(start);
          const pasted = isQuote
            ? prefix(wrap(text, width, isTrimmed), start)
            : wrap(prefix(text, start), width, isTrimmed);
          expect(listAlarms(pasted)).toEqual(expect.arrayContaining(listAlarms(text)));
          if (!listKinds(pasted).includes('gap')) expect(summarize(pasted)).toEqual(summarize(text));
        },
      ),
      { numRuns },
    ));
});
