import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { replayOpening } from '../../../lab/oracle/late-opening.ts';
import { makePage, makeWrites, type Page } from '../../../lab/samples/samples.ts';
import { createNotifier } from '../../../src/model/alerts/notifier.ts';
import { assessDrain } from '../../../src/model/maintenance/can-drain.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import type { PastSample } from '../../../src/model/sample/past-sample.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { describeLastIncident } from '../../../src/model/summary/recent-past.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { createPeriod } from '../../../src/model/timeline/period/period.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { buildBrief } from '../../../src/report/check/brief.ts';
import { summarizePeriod } from '../../../src/report/period/summary.ts';
import { renderPlainScreen } from '../../ui/render.ts';
import { type MemberPlans, makeView, simulateSamples } from '../causes/views.ts';
import { a, ago, b, c, logged, term, written } from './past-facts.ts';

/** The facts arrive with the second sample. */
const addPast = (samples: readonly ClusterSample[], past: PastSample) =>
  samples.map((sample, index) => ({
    ...sample,
    members: sample.members.map((one) => ({ ...one, status: one.status && { ...one.status, term: BigInt(term) } })),
    writes: makeWrites([], { seconds: index === 0 ? 0 : 2 }),
    ...(index === 1 && { diagnostics: { past } }),
  }));

function open(past: PastSample, plans: MemberPlans = () => ({}), seconds = 4) {
  const monitor = createMonitor(screenOptions);
  const views = addPast(simulateSamples(seconds, plans), past).map((sample) => monitor.push(sample));
  const view = views.at(-1);
  if (view === undefined) throw new Error('no sample');
  const entries = (view.timeline ?? []).filter(({ source }) => source !== undefined).map(({ text }) => text);
  const { badge, headline } = getDiagnosis(view);
  return { monitor, views, view, entries, line: `${badge.label} ${headline}` };
}

const listPastTroubles = ({ findings }: ClusterView) =>
  findings.filter(({ check }) => check === 'past-trouble').map(({ subjectName, text }) => `${subjectName}: ${text}`);

const startedAgo =
  (age: number, page: Page = {}) =>
  (seconds: number) => ({
    page: makePage(seconds, { process_start_time_seconds: ago(age) / 1000, ...page }),
  });

const quorumLoss = logged(
  [160, 'peer-closed', a],
  [160, 'peer-closed', b],
  [155, 'leader-lost', b, term - 1],
  [124, 'peer-back', a],
  [124, 'peer-back', b],
  [122, 'vote', undefined, term],
  [122, 'leader', a, term],
);
const restarted: MemberPlans = (seconds) => ({ a: startedAgo(125)(seconds), b: startedAgo(125)(seconds) });

describe('an outage that is over', () => {
  test('is on line 1, in the events and in the counter, and the cluster is healthy', () => {
    const { line, entries, view } = open(quorumLoss, restarted);
    expect(line).toBe('HEALTHY 3/3 members up. Quorum was lost for 38s, until 2m ago.');
    expect(entries).toEqual([
      'b restarted: down 36s, no writes for 36s (log of c)',
      'a restarted: down 36s, no writes for 36s (log of c)',
      'quorum lost for 38s; a and b down 36s; writes stopped (log of c)',
    ]);
    expect(view.leader).toMatchObject({ changes: 1, coveredSeconds: 904 });
    expect(assessCluster(view, 'warning').exitCode).toBe(0);
  });

  test('is not shortened to the election that a restarted member saw', () => {
    const past = logged(
      [125, 'start'],
      [125, 'restart'],
      [124, 'vote', undefined, term - 1],
      [124, 'leader', c, term - 1],
      [124, 'leader-lost', c, term - 1],
      [122, 'vote', undefined, term],
      [122, 'leader', a, term],
    );
    expect(open(past).entries).toEqual(['c restarted; leader moved to a (log of c)']);
  });

  test('does not count a start before the stop as a restart', () => {
    const past = logged([126, 'start'], [125, 'stop'], [120, 'start'], [120, 'restart']);
    expect(open(past).entries).toEqual(['c restarted: down 5s (log of c)', 'c started (log of c)']);
  });

  test('dates the note about its sources at the start of the log', () => {
    const { timeline = [] } = open({ memberId: c, log: { from: ago(130), events: [] } }).view;
    expect(timeline.find(({ short }) => short === 'looked back 2m')?.at).toBe(ago(130));
  });

  test('is reported by past-trouble, as it is after it was watched', () => {
    const planOutage: MemberPlans = (seconds) => {
      if (seconds < 10) return {};
      if (seconds >= 46) return { a: startedAgo(-45)(seconds), b: startedAgo(-45)(seconds) };
      const page = makePage(seconds, { etcd_server_has_leader: 0 });
      return { a: 'down', b: 'down', c: { page, status: { leaderId: undefined } } };
    };
    const watched = open({}, planOutage, 60);
    for (const { view } of [open(quorumLoss, restarted), watched])
      expect(listPastTroubles(view)).toEqual([
        expect.stringMatching(/^a: was down for 36s, until /),
        expect.stringMatching(/^b: was down for 36s, until /),
        expect.stringMatching(/^cluster: writes failed for 3[68]s in the last 15 min$/),
      ]);
  });

  test('sends no notification', () => {
    const notifier = createNotifier(3600);
    const { views } = open(quorumLoss, restarted, 120);
    expect(views.flatMap((view) => notifier.update(view, view.at))).toEqual([]);
  });

  test('is not part of the view of an earlier sample', () => {
    const { monitor, views } = open(quorumLoss, restarted);
    expect(monitor.viewAt(0)).toEqual(views[0]);
    expect(views[0]?.leader).toMatchObject({ changes: 0, coveredSeconds: 0 });
  });

  test('is in a report', () => {
    const { monitor, views } = open(quorumLoss, restarted);
    const period = createPeriod();
    for (const number of views.keys()) period.add(monitor, number);
    const result = period.result();
    expect(result && summarizePeriod(result)).toMatch(
      /^Before the first sample, quorum was lost for 38s from 13:57:20\. .* during the recording\./,
    );
  });

  test('leaves line 1 and the findings after 15 minutes', () => {
    const { line, view } = open(quorumLoss, restarted, 780);
    expect(line).toBe('HEALTHY 3/3 members up. Tolerates 1 failure.');
    expect(listPastTroubles(view)).toEqual([]);
  });

  test('is found in the WAL alone', () => {
    const events = [
      { kind: 'election', term },
      ...[a, b].map((memberId) => ({ kind: 'restart', memberId }) as const),
    ] as const;
    const { entries } = open(written([160, 122], ...events.map((event) => ({ ...event, age: 160 }))), () => ({
      a: { page: false },
      b: { page: false },
    }));
    expect(entries).toEqual([
      'b restarted (WAL of c)',
      'a restarted (WAL of c)',
      'quorum lost for at least 37s; a and b restarted; writes stopped (WAL of c)',
    ]);
  });

  const withoutLeader = logged(
    [155, 'leader-lost', b, term - 1],
    [122, 'vote', undefined, term],
    [122, 'leader', a, term],
  );

  test('names the voters that did not respond, although the log has no line about them', () => {
    const { entries } = open({ ...written([156, 122], { kind: 'election', term, age: 156 }), ...withoutLeader });
    expect(entries).toContain('quorum lost for at least 33s; no response from a and b; writes stopped (log of c)');
  });

  test('is not claimed from a vote alone, because the request can have been delayed', () => {
    expect(open(withoutLeader).entries).toEqual([
      'b lost leadership: a became leader (log of c)',
      'c was without a leader: lasted at least 33s (log of c)',
    ]);
  });

  test('is not lost if the first poll is followed by a long pause', () => {
    const samples = addPast(simulateSamples(24, restarted).toSpliced(1, 9), quorumLoss);
    expect(getDiagnosis(makeView(samples)).headline).toContain('Quorum was lost for 38s');
  });

  test('has its row, and its line in check, beside a warning', () => {
    const full = { status: { dbSizeBytes: 1.8e9, dbInUseBytes: 1.8e9 } };
    const plans: MemberPlans = (seconds) => ({ ...restarted(seconds), c: full });
    const view = makeView(addPast(simulateSamples(4, plans), quorumLoss));
    const row = '13:57:20 Quorum was lost for 38s, until 2m ago: a and b down 36s';
    expect(getDiagnosis(view).badge.label).not.toBe('HEALTHY');
    expect(renderPlainScreen(view, { columns: 80, rows: 12 }).split('\n')[2]).toContain('Quorum was lost for 38s');
    expect(buildBrief(view, { failOn: 'critical' }).text.split('\n\n')[0]).toContain(`Last incident: ${row}`);
  });

  test('is marked on the time axis', () => {
    const { view } = open(quorumLoss, restarted);
    expect(renderPlainScreen(view, { columns: 120, rows: 40 })).toMatch(/no writes =+|=+ no writes/);
  });

  test('moves with the clock if that is set', () => {
    const monitor = createMonitor(screenOptions);
    const samples = simulateSamples(10, restarted, (seconds) => ({ wallOff: seconds > 5 ? -3600 : 0 }));
    const view = addPast(samples, quorumLoss)
      .map((sample) => monitor.push(sample))
      .at(-1);
    expect(view?.leader).toMatchObject({ changes: 1, firstChangeAt: ago(122 + 3600) });
    expect(view && getDiagnosis(view).headline).toMatch(/ 2m ago\.$/);
  });
});

describe('without a log or a WAL', () => {
  const totals = (puts: number) => ({ etcd_debugging_mvcc_current_revision: 5001, etcd_mvcc_put_total: puts });
  const start =
    (page: Page): MemberPlans =>
    (seconds) => ({ b: startedAgo(70, page)(seconds), c: startedAgo(72, page)(seconds) });

  test('members that started with data have restarted', () => {
    const { line, view } = open({}, start(totals(300)));
    expect(line).toBe('HEALTHY 3/3 members up. b restarted 1m ago.');
    expect(describeLastIncident(view)?.text).toMatch(/ b restarted 1m ago\. c restarted 1m ago$/);
    expect(view.findings.filter(({ check }) => check === 'member-restarted')).toHaveLength(2);
  });

  test.each([
    ['that have applied every write', totals(5000)],
    ['that got a snapshot', { ...totals(300), 'etcd_network_snapshot_receive_inflights_total{From="1"}': 0 }],
  ])('members %s can be new', (_, page) => {
    const { line, entries } = open({}, start(page));
    expect(line).toBe('HEALTHY 3/3 members up. Tolerates 1 failure.');
    expect(entries).toEqual(['b and c started (uptime)']);
  });

  test.each([
    [1, 904],
    [2, 4],
  ])('members that have counted %i leader changes prove a counter of 0 for %i s', (count, coveredSeconds) => {
    const member = startedAgo(86_400, { etcd_server_leader_changes_seen_total: count });
    const { view } = open({}, (seconds) => ({ a: member(seconds), b: member(seconds), c: member(seconds) }));
    expect(view.leader).toMatchObject({ changes: 0, coveredSeconds });
  });
});

describe('nothing is invented', () => {
  test('for an election that no source dates', () => {
    const { view } = open(written([0, 0], { kind: 'election', term: term - 1, age: 300 }));
    expect(view.leader).toMatchObject({ changes: 1, since: ago(0) });
  });

  test('for a pause of the writers', () => {
    expect(open(written([400, 100])).entries).toEqual([]);
  });

  test.each([
    ['known', (seconds: number) => ({ b: startedAgo(91)(seconds) })],
    ['unknown', () => ({ b: { page: false as const } })],
  ])('for a learner that repeats its announcement, and whose start time is %s', (_, plans) => {
    const past = written([0, 0], { kind: 'join', memberId: b, age: 90 }, { kind: 'restart', memberId: b, age: 83 });
    expect(open(past, plans).entries).toEqual([expect.stringMatching(/^b started /)]);
  });

  test('for a leadership transfer during such a pause', () => {
    const transfer = logged([300, 'vote', undefined, term], [300, 'leader-lost', b, term], [300, 'leader', a, term]);
    const wal = written([400, 100], { kind: 'election', term, age: 400 });
    for (const past of [wal, { ...wal, ...transfer }]) {
      const { line, view } = open(past);
      expect(line).toBe('HEALTHY 3/3 members up. Tolerates 1 failure.');
      expect(view.leader.changes).toBe(1);
    }
  });

  test('about the peers of a member that was cut off', () => {
    const { entries } = open(
      logged(
        [500, 'vote', undefined, term],
        [500, 'leader', a, term],
        [160, 'peer-timeout', a],
        [160, 'peer-timeout', b],
        [158, 'leader-lost', a, term],
        [130, 'peer-back', a],
        [130, 'peer-back', b],
        [130, 'leader', a, term],
      ),
    );
    expect(entries).toEqual(['c was cut off: lasted 35s (log of c)', 'leader changed: a elected (log of c)']);
  });

  test('about the peers of a member that was paused', () => {
    const timeouts = [a, b].map((id) => [100, 'peer-timeout', id] as const);
    expect(open(logged(...timeouts, [99.9, 'peer-back', a], [99.9, 'peer-back', b])).entries).toEqual([]);
  });

  test('about the elections that the log of a member that is down cannot have', () => {
    expect(open(logged(), () => ({ a: { page: false }, c: 'down' })).view.leader.coveredSeconds).toBe(4);
  });
});

describe('a peer whose connection is reset when it restarts', () => {
  const openWithProbes = (...ages: number[]) => {
    const probes = ages.map((age) => [age, 'probe-failed', a] as const);
    return open(logged(...probes, [122, 'peer-closed', a], [120, 'peer-back', a]), () => ({ a: startedAgo(121)(0) }))
      .entries;
  };

  test('was down since its probes began to fail', () =>
    expect(openWithProbes(160, 155, 150, 145, 140, 135, 130, 125)).toEqual([expect.stringMatching(/at least 40s/)]));

  test('is not dated by the probes of an earlier fault', () =>
    expect(openWithProbes(160, 155)).toEqual([expect.stringMatching(/down 2s/)]));
});

test('a stalled fsync is dated by the log', () => {
  const past: PastSample = {
    memberId: c,
    log: { from: ago(900), events: [{ kind: 'slow-fsync', at: ago(60), seconds: 3 }] },
  };
  const stalled = { etcd_disk_wal_fsync_duration_seconds: { 0.002: 9000, 2.048: 0, 4.096: 1, Infinity: 0 } };
  const { line } = open(past, (seconds) => ({ c: { page: makePage(seconds, stalled) } }));
  expect(line).toBe('NOTICE c works now, but its fsync stalled once, 1m04s ago.');
});

test('a planned reboot is only an event', () => {
  const cordons = written([0, 0], { kind: 'cordon', node: 'b', age: 300 }, { kind: 'uncordon', node: 'b', age: 90 });
  const past = { ...cordons, ...logged([200, 'peer-closed', b], [150, 'peer-back', b]) };
  const { line, entries, view } = open(past, (seconds) => ({ b: startedAgo(151)(seconds) }));
  expect(listPastTroubles(view)).toEqual([]);
  expect(line).toBe('HEALTHY 3/3 members up. Tolerates 1 failure.');
  expect(entries).toEqual(['b restarted during its maintenance: down 50s (log of c)']);
});

test('a crash loop warns as if it had been watched', () => {
  const exits = [65, 45, 25, 5].map((age) => ({ kind: 'restart', memberId: b, age }) as const);
  expect(open(written([0, 0], ...exits), (seconds) => ({ b: startedAgo(5)(seconds) })).line).toBe(
    'AT RISK b keeps restarting.',
  );
});

test('frequent elections warn as if they had been watched', () => {
  const elections = [70, 50, 30, 10].map((age, index) => ({ kind: 'election', term: term - 3 + index, age }) as const);
  const { view } = open(written([0, 0], ...elections));
  expect(view.findings).toContainEqual(expect.objectContaining({ check: 'leader-changes', severity: 'warning' }));
});

test.each([
  ['transfers', ['transfer'], [], []],
  ['of an unknown kind', [], ['leader-changes'], []],
  ['failovers', ['pre-vote'], ['leader-changes'], ['leader-changes']],
] as const)('four elections that were %s', (_, signs, refusals, unignored) => {
  const events = [70, 50, 30, 10].flatMap(
    (age, index): Parameters<typeof logged> => [
      ...signs.map((sign) => [age, sign, undefined, term - 4 + index] as const),
      [age, 'leader-lost', index % 2 ? b : a, term - 3 + index],
      [age, 'leader', index % 2 ? a : b, term - 3 + index],
    ],
  );
  const { view } = open(logged(...events));
  const listRefusals = (ignoredReasons: 'leader-changes'[]) =>
    assessDrain({ ...view, ignoredReasons }, view.members[2] ?? expect.fail()).blockers.flatMap(({ id }) =>
      id === 'leader-changes' ? id : [],
    );
  expect(view.leader.changes).toBe(4);
  expect(view.findings.flatMap(({ check }) => (check === 'leader-changes' ? check : []))).toEqual(refusals);
  expect([listRefusals([]), listRefusals(['leader-changes'])]).toEqual([refusals, unignored]);
});

test('an alarm in a WAL without timestamps is dated by a bound', () => {
  expect(open({ memberId: c, fullAfter: ago(130) }).line).toBe(
    'HEALTHY 3/3 members up. The database was full less than 3m ago.',
  );
});

test('the WAL fills the write chart and the writers, and no latency', () => {
  const { monitor, view } = open(written([40, 19]));
  const chart = (metric: 'writesPerSecond' | 'walFsyncP99') =>
    monitor.trend({ metric, memberId: a ?? '', columns: 7, secondsPerColumn: 10 }).values.slice(0, -1);
  expect(chart('writesPerSecond')).toEqual([5, 5, 0.5, 0, 4.5, 5]);
  expect(chart('walFsyncP99')).toEqual(Array(6).fill(undefined));
  expect(view.writes).toMatchObject({ seconds: 14, writers: [{ writer: 'kubelet' }] });
});

// Under real kubelets, cp-2 and cp-3 joined as learners at 17:51, and lost power from 17:55:17 for 40 seconds.
test.each(
  ['survivor', 'rebooted'].flatMap((node) => ['log and WAL', 'only the WAL'].map((variant) => [node, variant])),
)('the %s node knows of a real loss of quorum from %s', async (node, variant = '') => {
  const view = await replayOpening(
    join(import.meta.dirname, `../../fixtures/recordings/after-outage/kubelets-${node}.ndjson.gz`),
    variant,
  );
  expect(getDiagnosis(view).headline).toMatch(
    /^3\/3 members up\. Quorum was lost for at least (3[5-9]|4[0-2])s, until 2m ago\.$/,
  );
  expect(view.timeline?.filter(({ severity }) => severity !== 'info').map(({ text }) => text)).toEqual([
    expect.stringMatching(/^cp-3 rebooted/),
    expect.stringMatching(/^cp-2 rebooted/),
    expect.stringContaining('; cp-2 and cp-3 rebooted; writes stopped'),
  ]);
});
