import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { diagnoseLogs, makeLogLine, makeRoutineLine, makeStartupLines } from '../tools/diagnostics/log-files.ts';

const quorumLost = readFileSync(new URL('../fixtures/files/quorum-lost.log', import.meta.url), 'utf8').split(/(?<=\n)/);

const shift = (line: string, minutes: number): string =>
  line.replace(/(?<="ts":")[^"]+/, (time) => new Date(Date.parse(time) + minutes * 60_000).toISOString());

async function judge(lines: readonly string[], since?: { readonly seconds: number }) {
  const { verdict, summary, notes } = await diagnoseLogs(lines.join(''), { since });
  return { verdict, summary, hasStep: JSON.stringify(notes).includes('clock step') };
}

test('a lost quorum stays critical wherever the clock is stepped, in either order of the lines', async () => {
  const minutes = fc.oneof(fc.integer({ min: 10, max: 3000 }), fc.integer({ min: -3000, max: -11 }));
  await fc.assert(
    fc.property(
      fc.integer({ min: 3, max: quorumLost.length - 1 }),
      minutes,
      fc.boolean(),
      async (at, step, isReversed) => {
        const lines = quorumLost.map((line, index) => (index < at ? shift(line, step) : line));
        const result = await judge(isReversed ? lines.toReversed() : lines);
        expect(result).toMatchObject({
          verdict: 'critical',
          summary: expect.stringMatching(/^no quorum since/),
          hasStep: true,
        });
      },
    ),
    { numRuns: 25, examples: [[15, 120, false]] },
  );
});

const makeOwnLine = (seconds: number, id = 'a1'): string =>
  makeLogLine(seconds, 'compact tree index', { 'local-member-id': id });
const makeRun = (from: number, to: number, id = 'a1'): string[] => [
  makeStartupLines(from, `cp-${id}`),
  ...Array.from({ length: 4 }, (_, at) => makeOwnLine(from + 1 + ((to - from - 1) * at) / 3, id)),
];
const makeCrash = (seconds: number): string => makeLogLine(seconds, 'out of luck', {}, 'fatal');

describe('after the clock was stepped back', () => {
  const crashed = [...makeRun(7200, 7260), makeOwnLine(61), makeOwnLine(90), makeCrash(100)];

  test('a crash ends the log, also with --since', async () => {
    const down = { verdict: 'critical', summary: expect.stringContaining('ends with etcd down'), hasStep: true };
    expect(await judge(crashed)).toEqual(down);
    expect(await judge(crashed, { seconds: 600 })).toEqual(down);
  });

  test('a crash before the step is over', async () => {
    const lines = [...makeRun(7200, 7260), makeCrash(7261), ...makeRun(70, 2000)];
    expect(await judge(lines)).toMatchObject({ verdict: 'warning', hasStep: true });
  });

  test('a healthy log is ok', async () => {
    expect(await judge(crashed.slice(0, -1))).toMatchObject({ verdict: 'ok', hasStep: true });
  });

  test('the end counts even if no line names the member', async () => {
    const lines = [...[7200, 7260, 61, 90].map(makeRoutineLine), makeCrash(100)];
    expect(await judge(lines)).toMatchObject({ verdict: 'critical', hasStep: true });
  });
});

describe('the clock was not stepped', () => {
  const [previous, current] = [[...makeRun(0, 100), makeCrash(101)], makeRun(120, 9000)];

  test.each<[string, readonly string[], string]>([
    ['if the newest line comes first', [...previous, ...current].toReversed(), 'warning'],
    ['if the previous container follows the current one', [...current, ...previous], 'warning'],
    ['if a log was pasted twice', [...previous, ...current, ...previous, ...current], 'warning'],
    ['if several members follow each other', [...current, ...makeRun(0, 8000, 'b2'), ...makeRun(0, 10, 'c3')], 'ok'],
    ['if another command follows', [...current, '$ tail etcd.log\n', makeOwnLine(5000)], 'ok'],
  ])('%s', async (_, lines, verdict) => expect(await judge(lines)).toMatchObject({ verdict, hasStep: false }));
});

const makeTextStart = (hour: string, name: string, id: string): string[] =>
  [
    'etcdmain: etcd Version: 3.4.23',
    `embed: name = ${name}`,
    `etcdserver: restarting member ${id} in cluster 7`,
    'embed: ready to serve client requests',
  ].map((message) => `2025-03-04 ${hour}:00:01.000000 I | ${message}\n`);

describe('an exit', () => {
  const crashed = [...makeRun(0, 100), makeCrash(101)];
  const unnamed = [makeLogLine(0, 'starting an etcd server', { name: 'cp-1' }), makeCrash(1)];
  const probe = makeLogLine(4000, 'prober detected unhealthy status', { 'remote-peer-id': 'a1' }, 'warn');

  test.each<[string, readonly string[]]>([
    ["another member's warnings", [...unnamed, probe]],
    ["another member's requests", [...crashed, makeRoutineLine(4000)]],
    ['the requests of a member with an ID, if the crashed one had none', [...unnamed, makeOwnLine(4000, 'c3')]],
    [
      "another member's start in the text format",
      [
        ...makeTextStart('10', 'cp-1', 'a1'),
        '2025-03-04 10:00:02.000000 C | etcdserver: out of luck\n',
        ...makeTextStart('11', 'cp-3', 'c3'),
      ],
    ],
    ["another member's start", [...crashed, ...makeRun(4000, 4100, 'c3')]],
    ['a start that has not finished', [...crashed, makeLogLine(4000, 'starting an etcd server', { name: 'cp-a1' })]],
  ])('is not over after %s', async (_, lines) => expect((await judge(lines)).verdict).toBe('critical'));

  test.each<[string, readonly string[]]>([
    ['a finished start', [...crashed, ...makeRun(4000, 4100)]],
    ['requests with the same member ID', [...crashed, makeOwnLine(4000)]],
    [
      'requests in a log without info lines',
      [makeCrash(1), makeLogLine(4000, 'apply request took too long', {}, 'warn')],
    ],
  ])('is over after %s', async (_, lines) => expect((await judge(lines)).verdict).toBe('warning'));
});
