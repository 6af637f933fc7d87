import { describe, expect, test } from 'vitest';
import { makeClusterView, makeMemberView, viewTimeMs } from '../../lab/samples/views.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import type { FrameFacts } from '../../src/ui/header/freshness.ts';
import { drawHeader, selectHeader } from '../../src/ui/header/header.tsx';
import type { Line } from '../../src/ui/pane.ts';
import { makeFrame, renderPlainScreen } from './render.ts';
import { scenarios } from './scenarios.ts';

const getScenario = (name: string): ClusterView => {
  const view = scenarios[name];
  if (view === undefined) throw new Error(`no scenario ${name}`);
  return view;
};
const healthy = getScenario('healthy-3');
const toText = (line: Line | undefined) => (line ?? []).map(({ text }) => text).join('');

function drawTestHeader(view: ClusterView, columns = 80, facts: Partial<FrameFacts> = {}): readonly Line[] {
  const frame = makeFrame(view, { columns });
  return drawHeader(selectHeader({ ...frame.context, rows: 3 }, { ...frame.facts, ...facts }));
}

describe('the right end of line 1', () => {
  const silent = { ...healthy, freshness: { state: 'stale', completeAt: viewTimeMs - 20_000 } } as const;
  test.each([
    ['live  14:02:11', healthy, {}],
    ['live  14:02:11', healthy, { now: viewTimeMs + 6000 }],
    ['no response for 6s  14:02:11', healthy, { now: viewTimeMs + 6001 }],
    ['live  14:02:11', healthy, { now: viewTimeMs + 6001, intervalSeconds: 10 }],
    ['no response for 20s  14:02:11', silent, {}],
    ['replay  14:02:11', healthy, { mode: 'replay', now: viewTimeMs + 900_000 }],
    ['replay x5  14:02:11', healthy, { mode: 'replay', replay: { speed: 5, ended: false } }],
    ['replay paused  14:02:11', healthy, { mode: 'replay', replay: { speed: 0, ended: false } }],
    ['replay ended  14:02:11', healthy, { mode: 'replay', replay: { speed: 0, ended: true } }],
    ['recording 41M  live  14:02:11', healthy, { recordingBytes: 41 * 2 ** 20 }],
  ] as const)('%s', (expected, view, facts) => {
    expect(toText(drawTestHeader(view, 120, facts)[0]).endsWith(` ${expected}`)).toBe(true);
  });

  test.each([60, 80, 120])('names the cluster at %i columns', (columns) => {
    expect(toText(drawTestHeader(healthy, columns)[0])).toContain(healthy.clusterId?.slice(0, 8));
  });

  test('names every version of a cluster that is being upgraded', () => {
    const mixed = makeClusterView([makeMemberView('a', { version: '3.5.9' }), makeMemberView('b', { role: 'leader' })]);
    expect(toText(drawTestHeader(mixed, 120)[0])).toContain('etcd 3.5.9, 3.6.4');
  });

  test('gives way to the headline, but always says that the screen is not live', () => {
    const sick = getScenario('slow-disk');
    expect(toText(drawTestHeader(sick, 60)[0])).toMatch(/cp-3 has a slow disk\. .* 14:02:11$/);
    expect(toText(drawTestHeader(sick, 32)[0])).toBe(' DEGRADED  cp-3 has a slow disk.');
    expect(toText(drawTestHeader(sick, 48, { now: viewTimeMs + 60_000 })[0])).toMatch(/no response for 1m00s$/);
    expect(toText(drawTestHeader(sick, 48, { mode: 'replay' })[0])).toMatch(/replay$/);
  });
});

describe('the past', () => {
  test.each([40, 60, 80, 200])('fills line 1 from edge to edge, at %d columns', (columns) => {
    const [line = []] = drawTestHeader(healthy, columns, { paused: true, newestAt: viewTimeMs + 92_000 });
    expect(line.map(({ tone }) => tone)).toEqual(['past']);
    expect(toText(line)).toMatch(/^ 1m32s AGO {2}HEALTHY {2}3\/3 members up/);
  });

  test('is PAUSED at the newest sample', () => {
    expect(toText(drawTestHeader(healthy, 80, { paused: true })[0])).toMatch(/^ PAUSED {2}HEALTHY /);
  });
});

describe.each([40, 60, 80, 120, 200])('at %d columns', (columns) => {
  test.each([
    ['healthy-3', ' HEALTHY ', 'badge-ok', /3\/3 members up/],
    ['slow-disk', ' DEGRADED ', 'badge-warning', /cp-3 has a slow disk/],
    ['down', ' AT RISK ', 'badge-warning', /cp-3|Member down/],
    ['quorum-lost', ' NO WRITES ', 'badge-critical', /\w/],
    ['nospace', ' NO WRITES ', 'badge-critical', /NOSPACE/],
  ] as const)('%s has its badge and a whole sentence', (name, text, tone, sentence) => {
    const [first = []] = drawTestHeader(getScenario(name), columns);
    expect(first[0]).toEqual({ text, tone });
    expect(toText(first)).toMatch(sentence);
    expect(toText(first)).not.toContain('~');
  });
});

describe('line 2', () => {
  test('names the members that are safe to take down, and counts leader changes', () => {
    expect(toText(drawTestHeader(healthy, 120)[1])).toMatch(
      /^Safe to take down: cp-1 or cp-3\. For cp-2, move the leader first\. Next start not checked\. +leader changes \(1h\): 0$/,
    );
    expect(toText(drawTestHeader(healthy, 80)[1])).toMatch(
      /^Safe to take down cp-1 or cp-3\. Next start not checked\. +leader changes/,
    );
  });

  test.each([
    [{ coveredSeconds: 20 }, '(20s): 0'],
    [{ coveredSeconds: 0 }, '(0s): -'],
    [{ coveredSeconds: 750, changes: 2 }, '(12m): 2'],
    [{ spans: [] }, '(1h): -'],
  ])('claims no more than etcdoc has seen: %j', (leader, expected) => {
    expect(toText(drawTestHeader({ ...healthy, leader: { ...healthy.leader, ...leader } })[1])).toContain(expected);
  });

  test('continues on the blank line rather than lose the impact', () => {
    const [, second, third] = drawTestHeader(getScenario('slow-disk')).map(toText);
    expect(second).toMatch(/^Reads and writes work\. +leader changes/);
    expect(third?.trim()).toBe('If another member fails, writes become slow.');
  });
});

describe('before any member is known', () => {
  test('the screen lists the endpoints, and any failure of the loop', () => {
    const text = renderPlainScreen(undefined, { host: { problem: 'the recording ends in the middle' } });
    expect(text).toMatch(/^etcdoc top {2}connecting\.\.\.\n\n {2}https:\/\/10\.0\.0\.11:2379\nthe recording ends/);
  });

  test('the table lists what failed and what to try', () => {
    const failed = makeClusterView([], {
      endpoints: [{ endpoint: 'https://10.0.0.11:2379', error: { kind: 'tls', text: 'unknown authority' } }],
    });
    expect(renderPlainScreen(failed)).toMatch(
      /MEMBER.*\nX https:\/\/10\.0\.0\.11:2379 {2}unknown authority\n[\s\S]*--cacert/,
    );
  });
});

test('a replay shows one progress line while seeking to --at', () => {
  const replay = { speed: 1, ended: false, seek: { targetAt: viewTimeMs + 60_000, fraction: 0.5, hasPreview: false } };
  const text = renderPlainScreen(healthy, { host: { mode: 'replay', replay } });
  expect(text).toMatch(/^etcdoc top {2}seeking to 14:03:11, now at 14:02:11\n/);
  expect(text).not.toContain('MEMBER');
});

test('a replay says that it is still loading history behind the preview', () => {
  const replay = { speed: 1, ended: false, seek: { targetAt: viewTimeMs, fraction: 0.4, hasPreview: true } };
  expect(renderPlainScreen(healthy, { host: { mode: 'replay', replay } })).toMatch(/^ HEALTHY .* loading history 40%/);
});

test('a healthy cluster becomes UNKNOWN when samples stop', () => {
  const late = (name: string) => renderPlainScreen(getScenario(name), { host: { now: () => viewTimeMs + 300_000 } });
  expect(late('healthy-3')).toMatch(/^ UNKNOWN {2}The current state is unknown.* no response for 5m00s/);
  expect(late('healthy-3')).toContain('Alerts: unknown');
  expect(late('slow-disk')).toMatch(/^ DEGRADED /);
});
