import { describe, expect, test } from 'vitest';
import {
  type MemberPlan,
  makePage,
  makeSample,
  sampleCluster,
  startTimeMs,
  toMemberId,
  withRead,
} from '../../lab/samples/samples.ts';
import { readServeSettings } from '../../src/cli/options/daemon-configuration.ts';
import { createDaemon, type DaemonSettings } from '../../src/daemon/daemon.ts';
import { collectDaemonMetrics } from '../../src/daemon/http/metrics-page.ts';
import { getHealthStatus } from '../../src/daemon/state/daemon-state.ts';
import type { Notification } from '../../src/model/alerts/notification.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';

const settings: DaemonSettings = { ...readServeSettings({}, {}, undefined), commandTimeoutMs: 5000 };

/** Creates a daemon on member c's host that uses the samples' clock, and captures its notifications. */
function createTestDaemon(change: Partial<DaemonSettings> = {}, uptimeAtStart = 86_400) {
  let mono = 1_000_000;
  let reported: string[] = [];
  const daemon = createDaemon({
    settings: { ...settings, ...change },
    node: 'cp-3',
    findLocalId: ({ members }) => members.find(({ name, status }) => name === 'c' && status)?.id,
    report: (notices: readonly Notification[]) => {
      reported.push(
        ...notices.map((notice) =>
          notice.kind === 'heartbeat'
            ? `heartbeat ${notice.status}`
            : `${notice.kind === 'quiet' ? 'quiet' : notice.occasion} ${notice.alert.check} ${notice.alert.subjectName}`,
        ),
      );
    },
    clock: () => ({ at: startTimeMs + mono - 1_000_000, mono }),
    hostUptimeSeconds: () => uptimeAtStart + mono / 1000 - 1000,
    lines: { dropped: () => 0, stuckSeconds: () => 0 },
    getOutputCounts: () => new Map(),
  });
  const news = () => {
    const lines = reported;
    reported = [];
    return lines;
  };
  return {
    ...daemon,
    news,
    wait: (seconds: number, timerDelaySeconds = 0) => {
      mono += seconds * 1000;
      daemon.checkStalled(timerDelaySeconds * 1000);
      return news();
    },
    addSample: (sample: ClusterSample) => {
      mono = sample.mono;
      daemon.addSample(sample);
      return news();
    },
  };
}

const full = { c: { status: { errors: ['memberID:1 alarm:NOSPACE'] } } } as const;

describe('the planned reboot of a leader, at an interval of 15 seconds', () => {
  /**
   * Member a stops at second 60, and b becomes leader. The reads through b fail for 30 seconds from `failedReadAt`.
   */
  function listNotificationsUntil(last: number, failedReadAt: number): string[] {
    const { addSample } = createTestDaemon({ scope: 'cluster' });
    return Array.from({ length: last / 15 + 1 }, (_, index) => 15 * index).flatMap((seconds) => {
      const status = seconds > 60 ? { leaderId: toMemberId('b'), term: 3n } : {};
      const well = { status, page: makePage(seconds), node: {} };
      const node = { cordoned: seconds >= 45 };
      const error = { kind: 'other', text: 'etcdserver: leader changed' } as const;
      const hasFailed = seconds >= failedReadAt && seconds < failedReadAt + 30;
      const read = { at: startTimeMs + seconds * 1000, ...(hasFailed ? { error } : { seconds: 0.002 }) };
      const a: MemberPlan = seconds >= 60 ? { status: false, node } : { ...well, node };
      return addSample(
        withRead(makeSample({ seconds, interval: 15, members: { a, b: { ...well, linearizable: read }, c: well } })),
      );
    });
  }

  test('does not alert on a read that failed during the election', () => {
    expect(listNotificationsUntil(180, 60)).toEqual(['heartbeat healthy', 'quiet planned-reboot a']);
  });

  test('does not hide a read that fails later', () => {
    expect(listNotificationsUntil(180, 90)).toContain('raised linearizable-read b');
  });
});

describe('a daemon that starts 20 seconds after its host, before etcd', () => {
  const refused = {
    endpoint: 'https://127.0.0.1:2379',
    error: { kind: 'refused', text: 'connection refused' },
  } as const;
  const nobodyAt = (seconds: number): ClusterSample => ({
    ...makeSample({ seconds, interval: 15, members: {}, endpoints: [refused] }),
    clusterId: undefined,
  });
  const alarm = expect.stringMatching(/^raised endpoint-down/);

  test('waits for it, and is not healthy meanwhile', () => {
    const { addSample, state } = createTestDaemon({}, 20);
    expect([0, 15, 30, 45, 60].flatMap((seconds) => addSample(nobodyAt(seconds)))).toEqual(['heartbeat initializing']);
    expect(getHealthStatus(state)).toBe('initializing');
    expect(addSample(sampleCluster(75))).toEqual([]);
    expect(getHealthStatus(state)).toBe('healthy');
  });

  test('raises the alert once host uptime reaches three minutes', () => {
    const { addSample } = createTestDaemon({}, 20);
    expect(addSample(nobodyAt(0))).not.toContainEqual(alarm);
    expect(addSample(nobodyAt(150))).not.toContainEqual(alarm);
    expect(addSample(nobodyAt(165))).toContainEqual(alarm);
  });

  test('stops waiting once etcd has responded', () => {
    const { addSample } = createTestDaemon({}, 20);
    addSample(sampleCluster(0));
    expect(addSample(sampleCluster(30, { c: 'down' }))).toContain('raised member-down c');
  });

  test.each([{ scope: 'cluster' }, { bootWaitSeconds: 0 }] as const)('does not wait with %o', (change) => {
    expect(createTestDaemon(change, 20).addSample(nobodyAt(0))).toContainEqual(alarm);
  });
});

describe('a daemon', () => {
  test('reports on its first sample and identifies its local member', () => {
    const { addSample, state } = createTestDaemon();
    expect(getHealthStatus(state)).toBe('initializing');
    expect(addSample(sampleCluster(0))).toEqual(['heartbeat healthy']);
    expect(state.localId).toBe(toMemberId('c'));
    expect(addSample(sampleCluster(30, { c: 'down' }))).toContain('raised member-down c');
    expect(state.localId).toBe(toMemberId('c'));
    expect(getHealthStatus(state)).toBe('unhealthy');
  });

  test('that is denied Status reports no member down and cluster health as unknown', () => {
    const { addSample, state } = createTestDaemon({ scope: 'cluster' });
    const denied = { status: false, page: false, error: 'auth' } as const;
    const all = { a: denied, b: denied, c: denied };
    addSample(sampleCluster(0, all));
    expect(addSample(sampleCluster(15, all))).toEqual(['raised access-denied cluster']);
    expect(getHealthStatus(state)).toBe('unknown');
    expect(addSample(sampleCluster(30))).toEqual(['cleared access-denied cluster']);
    expect(getHealthStatus(state)).toBe('healthy');
  });

  test('raises and repeats an alert while its loop hangs, and resolves it on the next sample', () => {
    const { addSample, wait, state } = createTestDaemon();
    addSample(sampleCluster(0));
    expect(wait(45)).toEqual([]);
    expect(wait(1)).toEqual(['raised stale etcdoc']);
    expect(getHealthStatus(state)).toBe('stale');
    expect(state.firing).toHaveLength(1);
    expect(wait(100)).toEqual([]);
    expect(wait(200)).toEqual(['repeated stale etcdoc']);
    expect(addSample(sampleCluster(360))).toEqual(['cleared stale etcdoc']);
    expect(getHealthStatus(state)).toBe('healthy');
  });

  test.each([0.5, 1, 2, 15, 60])('at an interval of %d s gives a poll the time for all its deadlines', (interval) => {
    const { addSample, wait, state } = createTestDaemon({ intervalSeconds: interval });
    addSample(sampleCluster(0));
    expect(wait(interval + 4 * Math.min(5, Math.max(1.5, 0.9 * interval)))).toEqual([]);
    expect(getHealthStatus(state)).toBe('healthy');
    expect(wait(2 * interval + 11)).toEqual(['raised stale etcdoc']);
  });

  test('does not blame its loop for the time in which the process did not run', () => {
    const { addSample, wait, state } = createTestDaemon();
    addSample(sampleCluster(0));
    expect(wait(600, 595)).toEqual([]);
    expect(getHealthStatus(state)).toBe('stale');
    expect(wait(41)).toEqual(['raised stale etcdoc']);
  });

  test('keeps an ended outage for the rules, but does not report it as current', () => {
    const { addSample, state } = createTestDaemon();
    for (const sample of [sampleCluster(0), sampleCluster(15), sampleCluster(30, full), sampleCluster(50)])
      addSample(sample);
    expect(getHealthStatus(state)).toBe('healthy');
    const traffic = { responses: new Map(), rejections: new Map(), openConnections: 0 };
    const page = collectDaemonMetrics(state, { version: '0', traffic, process: [] });
    const listing = page.filter((family) => JSON.stringify(family).includes('"member":"cluster"'));
    expect(listing.map(({ name }) => name)).toEqual(['etcdoc_notification']);
    expect(JSON.stringify(listing)).toMatch(/Ended at \S+, observed for 20s\./);
  });

  test('reports a missing first sample too', () => {
    const { wait, state } = createTestDaemon();
    expect(wait(46)).toEqual(['raised stale etcdoc']);
    expect(getHealthStatus(state)).toBe('stale');
  });

  test.each(['local', 'cluster'] as const)('reports and counts every alert with scope %s', (scope) => {
    const { addSample, state } = createTestDaemon({ scope });
    addSample(sampleCluster(0));
    expect(addSample(sampleCluster(15, full))).toContain('raised alarm-nospace cluster');
    expect(state.totals.alerts.get('alarm-nospace critical')).toBe(1);
  });

  test('resolves only the alerts that new thresholds no longer raise', async () => {
    const { addSample, reconfigure, news } = createTestDaemon({ scope: 'cluster' });
    const slow: MemberPlan = {
      status: { rttSeconds: 0.002, errors: ['memberID:1 alarm:NOSPACE'], dbSizeBytes: 1.8e9, dbInUseBytes: 1.8e9 },
    };
    let seconds = 0;
    const next = () => {
      const sample = sampleCluster(seconds, { a: { ...slow, page: makePage(seconds) } }, { interval: 15 });
      seconds += 15;
      return addSample(sample);
    };
    const lines = [...next(), ...next(), ...next(), ...next(), ...next(), ...next()];
    expect(lines).toEqual(expect.arrayContaining(['raised alarm-nospace cluster', 'raised quota-used a']));
    const reloading = reconfigure({
      ...settings,
      scope: 'cluster',
      thresholds: { metrics: { quotaUsedRatio: { warning: 0.99 } } },
    });
    // The old thresholds judge a sample that arrives while the history is copied.
    expect(next()).not.toContain('cleared quota-used a');
    await reloading;
    expect(news()).toEqual([]);
    const after = [...next(), ...next()];
    expect(after).toContain('cleared quota-used a');
    expect(after.filter((line) => line.includes('alarm-nospace'))).toEqual([]);
  });

  test('warns about unreadable metrics only for its local member', () => {
    const { addSample } = createTestDaemon({ scope: 'cluster' });
    const lines: string[] = [];
    for (let seconds = 0; seconds <= 60; seconds += 15)
      lines.push(...addSample(sampleCluster(seconds, { b: { page: false }, c: { page: false } }, { interval: 15 })));
    expect(lines).toEqual(['heartbeat healthy', 'raised metrics-unavailable c']);
    expect(addSample(sampleCluster(75, { b: { page: false } }, { interval: 15 }))).toEqual([
      'cleared metrics-unavailable c',
    ]);
  });

  test('counts failed polls, except for metrics that a distribution serves only locally', () => {
    const { addSample, state } = createTestDaemon();
    addSample(sampleCluster(0, { a: { page: false }, b: 'down' }));
    expect([...state.totals.scrapeErrors]).toEqual([['refused', 1]]);
    addSample(sampleCluster(15, { a: { page: false }, b: 'hung', c: { page: false } }));
    expect([...state.totals.scrapeErrors]).toEqual([
      ['refused', 2],
      ['timeout', 1],
    ]);
    const sample = sampleCluster(20);
    const never = { kind: 'unstarted', text: 'added to the cluster, but never started' } as const;
    const row = { id: '9', name: '', peerUrls: ['http://10.0.0.9:2380'], clientUrls: [], endpoint: '', learner: false };
    addSample({ ...sample, members: [...sample.members, { ...row, statusError: never, metricsError: never }] });
    expect(state.totals.scrapeErrors.has('unstarted')).toBe(false);
    const error = { kind: 'tls', text: 'unknown authority' } as const;
    addSample(makeSample({ seconds: 30, members: {}, endpoints: [{ endpoint: 'https://a', error }] }));
    expect(state.totals.scrapeErrors.get('tls')).toBe(1);
  });
});
