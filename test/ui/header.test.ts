import { describe, expect, test } from 'vitest';
import type { ClusterView } from '../../src/model/view/view.ts';
import { askedLines } from '../../src/ui/header/asked.ts';
import type { FrameFacts } from '../../src/ui/header/freshness.ts';
import { headerLines } from '../../src/ui/header/header.ts';
import type { Line } from '../../src/ui/pane.ts';
import { at, clusterView, memberView } from '../model/views.ts';
import { frameAt, linesOf, plainLook as look } from './drawn.ts';
import { scenarios } from './scenarios.ts';

const scenario = (name: string): ClusterView => {
  const view = scenarios[name];
  if (view === undefined) throw new Error(`no scenario ${name}`);
  return view;
};
const healthy = scenario('healthy-3');
const textOf = (line: Line | undefined) => (line ?? []).map(({ text }) => text).join('');

/** The two lines of the header. */
function header(view: ClusterView, columns = 80, facts: Partial<FrameFacts> = {}): readonly Line[] {
  const frame = frameAt(view, { columns });
  return headerLines({ ...frame, facts: { ...frame.facts, ...facts } }, view, 2);
}

describe('the right end of line 1', () => {
  const silent = { ...healthy, freshness: { state: 'stale', completeAt: at - 20_000 } } as const;
  test.each([
    ['live  14:02:11', healthy, {}],
    ['live  14:02:11', healthy, { now: at + 6000 }],
    ['no response for 6s  14:02:11', healthy, { now: at + 6001 }],
    ['live  14:02:11', healthy, { now: at + 6001, intervalSeconds: 10 }],
    ['no response for 20s  14:02:11', silent, {}],
    ['replay  14:02:11', healthy, { mode: 'replay', now: at + 900_000 }],
    ['replay x5  14:02:11', healthy, { mode: 'replay', replay: { speed: 5, ended: false } }],
    ['replay paused  14:02:11', healthy, { mode: 'replay', replay: { speed: 0, ended: false } }],
    ['replay ended  14:02:11', healthy, { mode: 'replay', replay: { speed: 0, ended: true } }],
    ['recording 41M  live  14:02:11', healthy, { recordingBytes: 41 * 2 ** 20 }],
  ] as const)('%s', (expected, view, facts) => {
    expect(textOf(header(view, 120, facts)[0]).endsWith(` ${expected}`)).toBe(true);
  });
});

describe('the past', () => {
  test.each([40, 60, 80, 200])('fills line 1 from edge to edge, at %d columns', (columns) => {
    const [line = []] = header(healthy, columns, { paused: true, newestAt: at + 92_000 });
    expect(line.map(({ tone }) => tone)).toEqual(['past']);
    expect(textOf(line)).toMatch(/^ 1m32s AGO {2}HEALTHY .*14:02:11 $/);
  });

  test('is named also where the newest moment is held', () => {
    expect(textOf(header(healthy, 80, { paused: true })[0])).toMatch(/^ STOPPED {2}HEALTHY /);
  });
});

describe.each([40, 60, 80, 120, 200])('at %d columns', (columns) => {
  test.each([
    ['healthy-3', ' HEALTHY ', /3\/3 members up/],
    ['slow-disk', ' DEGRADED ', /cp-3 has a slow disk/],
    ['down', ' AT RISK ', /cp-3|Member down/],
    ['quorum-lost', ' NO WRITES ', /\w/],
    ['nospace', ' NO WRITES ', /NOSPACE/],
  ] as const)('%s has the state first and the sentence behind it', (name, badge, sentence) => {
    const [first = []] = header(scenario(name), columns);
    expect(first[0]?.text).toBe(badge);
    expect(first[0]?.tone).toMatch(/^badge-/);
    expect(textOf(first)).toMatch(sentence);
  });
});

test('the clock gives way to a sentence that needs its room, and that this is no live cluster does not', () => {
  const sick = scenario('slow-disk');
  expect(textOf(header(sick, 60)[0])).toMatch(/ 14:02:11$/);
  expect(textOf(header(sick, 40)[0]).trimEnd()).toBe(' DEGRADED  cp-3 has a slow disk.');
  expect(textOf(header(sick, 48, { now: at + 60_000 })[0])).toMatch(/no response for 1m00s$/);
  expect(textOf(header(sick, 48, { mode: 'replay' })[0])).toMatch(/replay$/);
});

describe('line 2', () => {
  test('says what still works where something is wrong', () => {
    expect(textOf(header(scenario('slow-disk'))[1])).toContain('Reads and writes work.');
  });

  test('tells of a healthy cluster who may go down, its version and how often the leader changed', () => {
    expect(textOf(header(healthy, 100)[1]).trim()).toBe(
      'Safe to take down one member. Move the leader off cp-2 first.   etcd 3.6.4   0 leader changes',
    );
  });

  test('names every version of a cluster that is being upgraded', () => {
    const mixed = clusterView([memberView('a', { version: '3.5.9' }), memberView('b', { role: 'leader' })]);
    expect(textOf(header(mixed, 120)[1])).toContain('3.5.9, 3.6.4');
  });
});

describe('before any member is known', () => {
  const start = { endpoints: ['https://10.0.0.11:2379'], mode: 'live' } as const;

  test('says whom it asks', () => {
    const lines = askedLines(start, undefined, look, 60, 8).map(textOf);
    expect(lines).toHaveLength(8);
    expect(lines[0]).toContain('connecting...');
    expect(lines[2]).toContain('https://10.0.0.11:2379');
  });

  test('says what failed and what to try', () => {
    const failed = clusterView([], {
      endpoints: [{ endpoint: 'https://10.0.0.11:2379', error: { kind: 'tls', text: 'unknown authority' } }],
    });
    const text = askedLines(start, failed, look, 100, 10).map(textOf).join('\n');
    expect(text).toContain('! https://10.0.0.11:2379  unknown authority');
    expect(text).toContain('--cacert');
  });

  test('says what broke the loop itself', () => {
    const text = askedLines({ ...start, problem: 'the recording ends in the middle' }, undefined, look, 60, 10);
    expect(text.map(textOf).join('\n')).toContain('the recording ends in the middle');
  });
});

test('a cluster that was well is not called well when no samples come any more', () => {
  const late = frameAt(scenario('healthy-3'), { host: { now: () => at + 300_000 } });
  expect(textOf(linesOf(late)[0])).toMatch(/^ UNKNOWN {2}The current state is unknown.* no response for 5m00s/);
  const sick = frameAt(scenario('slow-disk'), { host: { now: () => at + 300_000 } });
  expect(textOf(linesOf(sick)[0])).toMatch(/^ DEGRADED /);
});
