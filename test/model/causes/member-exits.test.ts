import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { toStepTexts } from '../steps.ts';
import { memberExits, refusingMember, withFreeDisk, withLostPeer } from './troubles/member-down.ts';
import { listSeriousCauses, makeView, simulateSamples, simulateView } from './views.ts';

/** Each change of the headline, prefixed with its second. */
function listHeadlineChanges(samples: readonly ClusterSample[]): string[] {
  const monitor = createMonitor({ windowSeconds: 60 });
  const headlines = samples.map((sample) => [
    (sample.at - startTimeMs) / 1000,
    getDiagnosis(monitor.push(sample)).headline,
  ]);
  return headlines.filter(([, headline], at) => headline !== headlines[at - 1]?.[1]).map((one) => one.join(' '));
}

/** c exits at each of these seconds, and every sample after the first exit finds it down. */
const planExits = (seconds: readonly number[]) => (at: number) => {
  const times = seconds.filter((end) => end <= at).length;
  return times === 0 ? {} : { a: withLostPeer(at, 'c', times), c: refusingMember };
};

const makeStartedMember = (start: number, at: number): MemberPlan => ({
  page: makePage(at, { process_start_time_seconds: startTimeMs / 1000 + start, process_cpu_seconds_total: at - start }),
});

describe('a member that is never up when sampled', () => {
  test("is crash-looping throughout kubelet's backoff", () => {
    const plans = planExits([20, 40, 80, 160, 320, 620]);
    const headlines = listHeadlineChanges(
      Array.from({ length: 33 }, (_, at) => sampleCluster(at * 20, plans(at * 20), { interval: 20 })),
    );
    expect(headlines.slice(2)).toEqual(['40 c is down and possibly crash-looping.', '80 c keeps restarting.']);
  });

  test('is no longer crash-looping once its supervisor gives up', () => {
    const headlines = listHeadlineChanges(simulateSamples(60, planExits([4, 6, 8, 10])));
    expect(headlines.slice(-2)).toEqual(['10 c keeps restarting.', '42 c is down and possibly crash-looping.']);
  });

  test.each([
    [1, 3, 'c keeps restarting.'],
    [7, 8, 'c keeps restarting.'],
    [1, 2, 'c is down and possibly crash-looping.'],
    [12, 12, 'c is down and possibly crash-looping.'],
    [1, 1, 'c is down.'],
    // Four disconnects in an hour of uptime are not necessarily recent.
    [4, 4, 'c is down.'],
  ])('in two samples, lost %i and then %i times: %s', (first, second, headline) => {
    const at = (seconds: number, times: number) => {
      const peer = withLostPeer(seconds, 'c', times);
      return sampleCluster(seconds, { a: peer, b: peer, c: refusingMember }, { interval: 5 });
    };
    expect(getDiagnosis(makeView([at(0, first), at(5, second)])).headline).toBe(headline);
  });

  test('is only down if nothing but alternating refused and reset connections is seen', () => {
    const view = simulateView(24, (at) => ({
      ...{ a: { page: false }, b: { page: false } },
      c: { ...refusingMember, error: at % 6 === 2 ? 'reset' : 'refused' },
    }));
    expect(view.causes[0]?.headline).toBe('c is down.');
  });

  test('is referred to rescue member only while the others have a quorum', () => {
    const looping = planExits([2, 4, 6, 8]);
    const steps = toStepTexts(simulateView(8, looping).causes[0]?.next).join('\n');
    expect(steps).toContain('only if its data is permanently lost: etcdoc rescue member c ');
    expect(steps).not.toContain('Start it again');
    const alone = simulateView(8, (at) => ({ ...looping(at), b: 'hung' }));
    expect(toStepTexts(alone.causes.flatMap(({ next }) => next)).join()).not.toContain('rescue member');
  });
});

test('a member that alternately responds, hangs and refuses keeps one diagnosis until it is stable', () => {
  const plan = (at: number) => {
    const start = Math.min(at - (at % 8), 40);
    return at < 40 && at % 8 >= 4 ? (at % 8 === 4 ? 'down' : 'hung') : makeStartedMember(start, at);
  };
  const headlines = listHeadlineChanges(simulateSamples(70, (at) => ({ c: plan(at) })));
  const last = headlines.indexOf('20 c keeps restarting.');
  expect(headlines[last + 1]).toMatch(/^56 3\/3 members up\. c restarted 5 times, last \d+s ago\.$/);
  expect(headlines.slice(last + 1).every((headline) => headline.includes('3/3 members up'))).toBe(true);
});

test.each<[string, (at: number) => MemberPlan | 'down' | 'hung']>([
  [
    'two restarts in a row',
    (at) => ([10, 20].includes(at) ? 'down' : makeStartedMember(at > 20 ? 21 : at > 10 ? 11 : -99, at)),
  ],
  [
    'a reboot',
    (at) =>
      at < 10 || at > 22 ? makeStartedMember(at < 10 ? -99 : 22, at) : [14, 16, 22].includes(at) ? 'hung' : 'down',
  ],
  ['a way to it that breaks often', (at) => (at % 6 === 4 ? 'down' : {})],
])('%s: no crash loop is reported', (_, plan) => {
  expect(listHeadlineChanges(simulateSamples(40, (at) => ({ c: plan(at) }))).join()).not.toMatch(
    /keeps restarting|at each start/,
  );
});

test.each([
  [3, 1, false],
  [6, 2, false],
  [3, 3, true],
  [7, 0, true],
])('after %i disconnects from the leader and %i from a follower, a start is a crash loop: %s', (a, b, isLoop) => {
  const young = { process_start_time_seconds: startTimeMs / 1000 - 90 };
  const view = simulateView(2, (at) => ({
    a: withLostPeer(at, 'c', a, young),
    b: withLostPeer(at, 'c', b, young),
    c: makeStartedMember(-1, at),
  }));
  expect(view.members.some(({ state }) => state.kind === 'crash-looping')).toBe(isLoop);
});

test('the exits in the local log are the evidence of a loop, and are not added to the same ones that were watched', () => {
  const runs = [-20, -10, 2].map((end) => ({ endedAt: startTimeMs + end * 1000, seconds: 5, kind: 'killed' }));
  const exit = { memberId: toMemberId('c'), at: startTimeMs + 2000, kind: 'killed', text: '', count: 3 };
  const diagnostics = { exits: [{ ...exit, hasRestarted: false, history: { runs } }] };
  const samples = simulateSamples(4, planExits([2]));
  const { causes, findings } = makeView(samples.map((sample, at) => (at < 2 ? sample : { ...sample, diagnostics })));
  expect(findings.find(({ check }) => check === 'repeated-failure')?.text).toBe('keeps restarting (3 restarts)');
  expect(JSON.stringify(causes[0]?.evidence)).toContain('its process exited 3 times in the last 26s');
});

test('an exit that the peers notice in different samples counts once', () => {
  const connected = { [`etcd_network_active_peers{Local="x",Remote="${toMemberId('c')}"}`]: 1 };
  const peer = (at: number, noticedAt: number) =>
    at < noticedAt ? withLostPeer(at, 'c', 0, connected) : withLostPeer(at, 'c', 1);
  const view = simulateView(12, (at) => ({ a: peer(at, 10), b: peer(at, 12), c: at < 10 ? {} : refusingMember }));
  expect(view.causes[0]).toMatchObject({ severity: 'info', headline: 'c is unreachable: restarting or failed.' });
});

describe('the last observed state', () => {
  test('is in the headline', () => {
    expect(memberExits.map((samples) => makeView(samples).causes[0]?.headline)).toEqual([
      'd keeps restarting.',
      'c is down: its disk is full.',
      'c went down with 87% of its file descriptors in use.',
      "c went down with 98% of its host's memory in use.",
    ]);
  });

  test.each([
    ['was over', { process_open_fds: 20, process_max_fds: 200 }],
    ['was long before', {}],
  ])('is omitted when it %s', (_, later) => {
    const files = (at: number) => (at < 4 ? { process_open_fds: 190, process_max_fds: 200 } : later);
    const view = simulateView(70, (at) => ({ c: at < 50 ? { page: makePage(at, files(at)) } : 'down' }));
    expect(view.causes[0]?.headline).toBe('c is down.');
  });

  test('of a disk applies while it is unobservable, but not once it has free space', () => {
    const simulateExit = (now: MemberPlan) =>
      simulateView(30, (at) => ({ c: at < 10 ? { host: withFreeDisk(2 ** 21) } : now }));
    expect(simulateExit(refusingMember).causes[0]?.headline).toBe('c went down with only 2.0M free on its disk.');
    expect(simulateExit({ ...refusingMember, host: withFreeDisk(1e10) }).causes[0]?.headline).toBe('c is down.');
  });
});

test.each([
  [withFreeDisk(9e9), undefined],
  [withFreeDisk(3e8), 'warning'],
  [withFreeDisk(1e8), 'critical'],
  [{ ...withFreeDisk(9e9), logDiskFreeBytes: 0 }, 'critical'],
  [{ upSeconds: 1, diskBytes: 0, diskUsedBytes: 0 }, undefined],
])('a disk %o is %s', (host, severity) => {
  const view = simulateView(2, () => ({ c: { host } }));
  expect(view.findings.find(({ check }) => check === 'disk-space')?.severity).toBe(severity);
  expect(listSeriousCauses(view)).toEqual([]);
});

test('file descriptors count as exhausted if they were high and can no longer be counted', () => {
  const headline = (open: number) => {
    const files = (at: number) => (at < 4 ? { process_open_fds: open, process_max_fds: 200 } : {});
    return getDiagnosis(simulateView(20, (at) => ({ c: { page: makePage(at, files(at)) } }))).headline;
  };
  expect(headline(174)).toBe('c: out of file descriptors (87% were in use at the last reading).');
  expect(headline(20)).toMatch(/^3\/3 members up/);
});

test.each([
  [60, -4, /^c keeps restarting/],
  [60, -40, /^All 3/],
  [4, -4, /^All 3/],
])(
  'a responding member that disconnected %i times in an hour and started at second %i: %s',
  (times, start, headline) => {
    const view = simulateView(4, (at) => ({ a: withLostPeer(at, 'c', times), c: makeStartedMember(start, at) }));
    expect(view.causes.find(({ cause }) => cause === 'member-down')?.headline ?? 'All 3').toMatch(headline);
  },
);
