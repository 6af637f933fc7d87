import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isLikelySavedOutput } from '../../../src/logs/parse/detect-output.ts';
import { formatSavedDetails } from '../../../src/tools/inspect/report/saved-report.ts';
import { assessSavedOutput } from '../../../src/tools/inspect/saved/assess.ts';

const readFixture = (path: string) => readFileSync(new URL(`../../fixtures/${path}`, import.meta.url));
const readPage = (name: string) => gunzipSync(readFixture(`metrics/${name}.txt.gz`)).toString();
const slowPage = readFixture('saved-output/metrics-page.txt').toString();

/** stdout and stderr of real etcdctl on three members, by `version/state/format/command`. */
const outputs: Record<string, string> = JSON.parse(gunzipSync(readFixture('saved-output/etcdctl.json.gz')).toString());
const getOutput = (name: string) => outputs[name] ?? expect.fail(`no output ${name}`);
const selectOutputs = (prefix: string) =>
  Object.fromEntries(Object.entries(outputs).filter(([name]) => name.startsWith(prefix)));

function assess(files: Readonly<Record<string, string>>) {
  const texts = Object.entries(files).map(([name, text]) => ({ name, text }));
  const result = assessSavedOutput(texts.filter(({ name, text }) => isLikelySavedOutput(text, name)));
  const problems = result?.findings.filter(({ severity }) => severity !== 'info');
  return { ...result, checks: problems?.map(({ check }) => check), states: result?.members.map(({ state }) => state) };
}

const makeStatusRow = (id: string, { index = 10, term = 2, size = '20 kB', errors = '', host = id } = {}) =>
  `https://${host}:2379, ${id}, 3.5.30, ${size}, ${id === 'a'}, false, ${term}, ${index}, ${index}, ${errors}\n`;
const makeMemberList = (...ids: string[]) =>
  ids.map((id) => `${id}, started, ${id}, https://${id}:2380, https://${id}:2379, false\n`).join('');
const makeStatusJson = (id: bigint, revision = 5, cluster = 7) =>
  `[{"Endpoint":"m${id}:2379","Status":{"header":{"cluster_id":${cluster},"member_id":${id},"revision":${revision}},"version":"3.5.30","dbSize":9,"leader":1,"raftIndex":9,"raftTerm":2,"raftAppliedIndex":9}}]\n`;
const makeUnhealthyLine = (host: string, error: string) =>
  `https://${host}:2379 is unhealthy: failed to commit proposal: ${error}\n`;

describe.each(['3.4', '3.5', '3.6', '3.7'])('etcdctl %s', (version) => {
  test.each(['table', 'simple', 'json'])('in %s format gives the state of the cluster', (format) => {
    const read = (state: string) => selectOutputs(`${version}/${state}/${format}`);
    expect(assess(read('healthy'))).toMatchObject({ level: 'ok', states: ['up', 'up', 'up'] });
    expect(assess(read('down'))).toMatchObject({
      checks: ['member-down', 'quorum-margin'],
      states: ['up', 'up', 'down'],
      gaps: [],
    });
    expect(assess(read('no-quorum')).checks).toContain('no-leader');
    expect(assess(read('nospace')).headline).toMatch(/^Alarm NOSPACE raised by m\d/);
    const pasted = Object.values(read('down')).map((text) => `[root@m1 ~]# etcdctl\n\`\`\`\n${text}\`\`\`\n`);
    expect(assess({ ticket: pasted.join('Then:\n').replace(/^/gm, '> ') })).toMatchObject({
      headline: assess(read('down')).headline,
      gaps: [],
    });
  });

  test('shows NOSPACE in each output by itself', () => {
    for (const [name, text] of Object.entries(selectOutputs(`${version}/nospace`)))
      if (!name.endsWith('memberlist') && !/^3\.4.*health/.test(name))
        expect(assess({ text }).checks, name).toContain('alarm-nospace');
  });

  test.each(['hex', 'gateway', 'healthy/json/memberlist'])(
    'has exact ids in %s, which alone proves nothing',
    (name) => {
      const members = getOutput(`${version}/${name}`);
      expect(assess({ members })).toMatchObject({ level: 'unknown', states: ['unknown', 'unknown', 'unknown'] });
      for (const command of ['endpointstatus', 'endpointhealth'])
        expect(assess({ members, other: getOutput(`${version}/healthy/table/${command}`) }).states).toEqual([
          'up',
          'up',
          'up',
        ]);
    },
  );
});

test('indented JSON with rounded ids matches the member list', () => {
  const status = JSON.stringify(JSON.parse(getOutput('3.6/healthy/json/endpointstatus')), null, 2);
  expect(assess({ status, list: getOutput('3.6/hex') })).toMatchObject({ level: 'ok', states: ['up', 'up', 'up'] });
});

test.each<[string, Record<string, string>, string, string[]]>([
  ['a follower alone', { a: makeStatusRow('b') }, 'ok', []],
  ['members without output', { a: makeMemberList('a', 'b', 'c') + makeStatusRow('a') }, 'unknown', []],
  [
    'a member without a leader',
    { a: makeStatusRow('a') + makeStatusRow('b', { errors: 'etcdserver: no leader' }) },
    'critical',
    ['no-leader'],
  ],
  ['a member at an old term', { a: makeStatusRow('a') + makeStatusRow('b', { term: 1 }) }, 'warning', ['split-view']],
  [
    'lag within one command',
    { a: makeStatusRow('b') + makeStatusRow('a', { index: 9000 }) },
    'critical',
    ['follower-lag'],
  ],
  ['lag between files', { b: makeStatusRow('b'), a: makeStatusRow('a', { index: 9000 }) }, 'unknown', []],
  ['a database near the default quota', { a: makeStatusRow('a', { size: '2.1 GB' }) }, 'unknown', []],
  [
    'different revisions',
    { a: makeStatusJson(1n) + makeStatusJson(2n) + makeStatusJson(3n, 4) },
    'warning',
    ['revision-lag'],
  ],
  ['two clusters', { a: makeStatusJson(1n), b: makeStatusJson(2n, 90_000, 8) }, 'critical', ['cluster-mismatch']],
  [
    'different member lists',
    { a: makeMemberList('a') + makeStatusRow('a'), b: makeMemberList('b') },
    'warning',
    ['cluster-mismatch'],
  ],
  [
    'a member that never started',
    { a: `${makeMemberList('a')}b, unstarted, , https://b:2380, , true\n${makeStatusRow('a')}` },
    'warning',
    ['member-unstarted'],
  ],
  ['a rejected user', { a: makeUnhealthyLine('a', 'etcdserver: user name is empty') }, 'unknown', []],
  [
    "a learner's health",
    {
      a: makeStatusRow('a') + makeStatusRow('b') + makeUnhealthyLine('b', 'etcdserver: rpc not supported for learner'),
    },
    'ok',
    [],
  ],
  ['a failed alarm list', { a: makeStatusRow('a'), alarmlist: 'sh: etcdctl: not found\n' }, 'unknown', []],
  ['an alarm that only the list has', { a: makeStatusRow('a'), b: 'alarm:CORRUPT \n' }, 'critical', ['alarm-corrupt']],
  ['a truncated row', { a: makeStatusRow('a') + makeStatusRow('b').slice(0, -8) }, 'unknown', []],
  ['truncated JSON', { a: makeStatusJson(1n) + makeStatusJson(2n).slice(0, -8) }, 'unknown', []],
])('assesses %s', (_, files, level, checks) => expect(assess(files)).toMatchObject({ level, checks }));

test("a loopback endpoint is a different member in each node's bundle", () => {
  const host = '127.0.0.1';
  const files = {
    'a/s': makeStatusRow('a', { host }),
    'b/s': makeStatusRow('b', { host }),
    'b/h': makeUnhealthyLine(host, 'timeout'),
  };
  expect(assess({ list: makeMemberList('a', 'b', 'c'), ...files }).states).toEqual(['up', 'unhealthy', 'unknown']);
});

describe('a metrics page', () => {
  test.each(['3.4.23', '3.5.30', '3.6.14', '3.7.1'])('of etcd %s is separated from the next one', (version) => {
    const { members, gaps } = assess({ pages: readPage(`${version}-leader`) + readPage(`${version}-follower`) });
    expect(members?.map(({ role }) => role).toSorted()).toEqual(['follower', 'leader']);
    expect(members?.[0]?.readings.walFsyncP99.value).toBeGreaterThan(0);
    expect(members?.[0]?.readings.slowApplyPerSecond.value).toBeUndefined();
    expect(gaps).toEqual([]);
  });

  test('shows a lost peer that has no output', () =>
    expect(assess({ list: getOutput('3.6/gateway'), page: getOutput('3.6/down/pages/m1.txt') }).checks).toEqual([
      'peer-disconnected',
    ]));

  test.each([
    '# HELP etcd_requests_total\netcd_requests_total{operation="get"} 5\n',
    'etcd_mvcc_db_total_size_in_bytes 0\netcd_server_has_leader 0\n',
    'expr: |\n  etcd_server_has_leader{job="etcd"} == 0\n',
  ])('of another program is ignored: %j', (metrics) => expect(assess({ metrics }).level).toBeUndefined());

  test('gives neither OK nor a wrong figure, wherever it is cut', () =>
    fc.assert(
      fc.property(fc.nat(slowPage.length), (length) => {
        const { level, members } = assess({ page: slowPage.slice(0, length) });
        expect([undefined, 'unknown', 'warning']).toContain(level);
        expect(members?.[0]?.readings.walFsyncP99.value ?? 0.224).toBeCloseTo(0.224);
      }),
    ));
});

test('every 64-bit id is read exactly', () =>
  fc.assert(
    fc.property(fc.bigInt(1n, 2n ** 64n - 1n), (id) => {
      expect(assess({ status: makeStatusJson(id) }).members?.[0]?.id).toBe(id.toString(16));
    }),
  ));

test('damaged output never throws or hides an alarm in another file', async () => {
  const texts = fc.constantFrom(slowPage, ...Object.values(outputs));
  await fc.assert(
    fc.property(texts, fc.nat(), fc.nat(20), fc.string(), (text, position, removed, inserted) => {
      const at = position % (text.length + 1);
      const damaged = text.slice(0, at) + inserted + text.slice(at + removed);
      expect(assess({ damaged, alarms: 'memberID:1 alarm:NOSPACE' }).checks).toContain('alarm-nospace');
    }),
    { numRuns: 300 },
  );
});

test.each([
  [
    'a health check that lacks its failed endpoint',
    `a:2379 is healthy: successfully committed proposal: took = 9ms\nError: unhealthy cluster\n`,
    'unknown',
  ],
  ['an alarm after a host name', `${makeStatusRow('a')}cp-2: memberID:10 alarm:NOSPACE\n`, 'critical'],
  [
    'a whole cluster without a leader',
    makeMemberList('b', 'c', 'd') + makeStatusRow('b') + makeStatusRow('c') + makeStatusRow('d'),
    'unknown',
  ],
])('%s is not ok', (_, output, level) => expect(assess({ output }).level).toBe(level));

test('asks for the metrics page with curl if a K3s bundle has no etcd data', () => {
  const result = assessSavedOutput([{ name: 'etcd/memberlist.json', text: '' }]) ?? expect.fail('no result');
  const text = formatSavedDetails(result, false);
  expect(text).toContain('curl http://127.0.0.1:2381/metrics');
});

describe('millions of lines', () => {
  test.each(['\n', 'x\n', '> \n'])('of %j are skipped and counted', (filler) => {
    const text = `${makeMemberList('a')}${filler.repeat(2_000_000)}${makeStatusRow('a')}memberID:\n`;
    const result = assess({ 'paste.txt': text });
    expect(result.states).toEqual(['up']);
    expect(inspect(result, { depth: 4 })).toContain('line 2000003 is truncated');
  });

  test('that could be output are reported as a gap', () => {
    const result = assess({ 'paste.txt': `${makeMemberList('a')}${makeStatusRow('a')}${'a_b\n'.repeat(2_000_000)}` });
    expect(result.level).toBe('unknown');
    expect(inspect(result, { depth: 4 })).toContain('it has too many lines to read in full');
  });
});
