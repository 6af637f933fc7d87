import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import type { DistributionId } from '../../../../src/model/commands/distributions.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { toStepTexts } from '../../steps.ts';
import { refusingMember, withLostPeer } from '../cases/member-down.ts';
import {
  expectOnlyCause,
  makePeersPage,
  makeView,
  type OnlyCauseCase,
  simulateSamples,
  simulateView,
  summarizeCauses,
} from '../views.ts';

test.each<OnlyCauseCase>([
  ['a crash', 40, (at) => (at < 10 ? {} : { c: 'down' }), 'member-down c medium'],
  [
    'a crash that its peers notice',
    40,
    (at) =>
      at < 10
        ? {}
        : {
            a: { page: makePeersPage(at, { b: 1, c: 0 }) },
            b: { page: makePeersPage(at, { a: 1, c: 0 }) },
            c: 'down',
          },
    'member-down c high',
  ],
  ['a member never seen alive', 4, () => ({ c: 'down' }), 'member-down c medium'],
  ['a hang', 30, (at) => (at < 10 ? {} : { c: 'hung' }), 'member-hung c medium'],
  [
    'a hang while its peers stay connected',
    30,
    (at) =>
      at < 10
        ? {}
        : {
            a: { page: makePeersPage(at, { b: 1, c: 1 }) },
            b: { page: makePeersPage(at, { a: 1, c: 1 }) },
            c: 'hung',
          },
    'member-hung c high',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

describe('the causes in member-down.ts', () => {
  test('are delayed for a member that may be restarting, but not for one that never responded', () => {
    const young = simulateView(14, (at) => (at < 10 ? {} : { c: 'down' })).causes[0];
    expect(young).toMatchObject({ cause: 'member-down', severity: 'info', confidence: 'low' });
    expect(simulateView(2, () => ({ c: 'down' })).causes[0]).toMatchObject({ severity: 'critical' });
  });

  test('treat a newly added member as joining, not hung', () => {
    const simulateAddedMember = (seconds: number) =>
      simulateView(seconds, (at) =>
        at < 10 ? {} : { d: { learner: true, status: false, page: false, error: 'timeout' } },
      );
    expect(simulateAddedMember(40).causes).toMatchObject([
      {
        cause: 'member-hung',
        severity: 'info',
        confidence: 'low',
        headline: 'd was just added and does not serve clients yet.',
      },
    ]);
    expect(simulateAddedMember(40).findings.filter(({ severity }) => severity !== 'info')).toEqual([]);
    expect(simulateAddedMember(90).causes[0]).toMatchObject({ cause: 'member-hung', severity: 'warning' });
  });

  test('take their start time from the alert', () => {
    expect(simulateView(40, (at) => (at < 10 ? {} : { c: 'down' })).causes[0]?.since).toBe(startTimeMs + 10_000);
  });

  test('count only exits shortly after startup as crashes', () => {
    const simulateRestarts = (life: number) =>
      simulateView(3.5 * life, (at) => ({
        c: {
          page: makePage(at, {
            process_start_time_seconds: startTimeMs / 1000 + Math.floor(at / life) * life,
            process_cpu_seconds_total: at % life,
          }),
        },
      })).causes;
    expect(summarizeCauses(simulateRestarts(20))).toEqual(['member-down c high']);
    expect(simulateRestarts(20)[0]?.why[0]).toBe('its process exited 3 times in the last 52s');
    expect(simulateRestarts(120)).toMatchObject([
      { cause: 'restart', severity: 'info', headline: 'c restarted and is back.' },
    ]);
  });

  test("use the distribution's commands", () => {
    const next = (distribution?: DistributionId) =>
      toStepTexts(
        simulateView(40, (at) => (at < 10 ? {} : { c: 'down' }), undefined, { distribution }).causes[0]?.next,
      ).join();
    expect(next()).toContain('journalctl _COMM=etcd');
    expect(next('k3s')).toContain('journalctl -u k3s');
    expect(next('rke2')).toContain('rke2-server');
  });
});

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
    expect(headlines.slice(2)).toEqual(['40 c is down.', '80 c keeps restarting.']);
  });

  test('is no longer crash-looping once its supervisor gives up', () => {
    const headlines = listHeadlineChanges(simulateSamples(60, planExits([4, 6, 8, 10])));
    expect(headlines.slice(-2)).toEqual(['10 c keeps restarting.', '42 c is down.']);
  });

  test.each([
    [1, 3, 'c keeps restarting.'],
    [7, 8, 'c keeps restarting.'],
    [1, 2, 'c is down.'],
    [12, 12, 'c is down.'],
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
  expect(view.causes[0]).toMatchObject({ severity: 'info', headline: 'c is unreachable.' });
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

test('the start of a masked unit unmasks it, also for a process that discovery found', () => {
  const connection = { unit: { name: 'etcd', isMasked: true } };
  const view = makeView(
    simulateSamples(30, () => ({ c: 'down' })),
    { distribution: 'process', connection },
  );
  expect(view.causes[0]?.do.slice(0, 2).map(formatStep)).toEqual([
    'on c: systemctl unmask etcd && systemctl start etcd',
    expect.stringMatching(/^on c: etcdoc diagnose logs/),
  ]);
});

test.each([
  ['its peers have lost it too', 0, 'if its host is gone for good: etcdoc rescue member c'],
  ['only etcdoc misses it', undefined, 'if it cannot come back: etcdoc help member-down  # shows the runbook'],
])('the last step for a member that stays down, if %s', (_, links, step) => {
  const samples = simulateSamples(90, (at) =>
    at < 10 ? {} : { a: { page: makePeersPage(at, links === undefined ? {} : { c: links }) }, c: 'down' },
  );
  const [cause = expect.fail()] = makeView(samples, { distribution: 'kubeadm' }).causes;
  for (const steps of [cause.do, cause.next]) expect(steps.map(formatStep).at(-1)).toBe(step);
});
