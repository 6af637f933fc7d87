import { describe, expect, test } from 'vitest';
import { makePage, makeSample, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { createAlertFilter } from '../../../src/daemon/peers/reporting-daemon.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { Alert } from '../../../src/model/view/finding.ts';

const buildAlert = (subject: string, subjectType?: Alert['finding']['subjectType']): Alert =>
  ({ subject, check: 'stale', finding: { subjectType } }) as Alert;
const buildView = (over: Parameters<typeof sampleCluster>[1] = {}) =>
  createMonitor({ windowSeconds: 60 }).push(sampleCluster(0, over));
const [a, b, c] = [toMemberId('a'), toMemberId('b'), toMemberId('c')];
const getUnknownLiveness = () => undefined;

/** The subjects whose alerts each daemon reports: `a: cluster a c`. */
function listReportedSubjects(
  over: Parameters<typeof sampleCluster>[1],
  answers: (id: string) => boolean | undefined = getUnknownLiveness,
) {
  return Object.fromEntries(
    Object.entries({ a, b, c }).map(([name, localId]) => {
      const isReported = createAlertFilter(buildView(over), { scope: 'local', localId, isDaemonAlive: answers });
      const subjects = Object.entries({ cluster: 'cluster', a, b, c }).filter(([, subject]) =>
        isReported(buildAlert(subject)),
      );
      return [name, subjects.map(([word]) => word).join(' ')];
    }),
  );
}

describe('with a daemon on each of three member hosts', () => {
  test('the lowest-id daemon reports cluster alerts, and each reports its own member', () => {
    const all = listReportedSubjects({}, () => true);
    expect(all).toEqual({ a: 'cluster a', b: 'b', c: 'c' });
  });

  test('the lowest-id daemon also covers members whose daemon cannot be queried', () => {
    expect(listReportedSubjects({})).toEqual({ a: 'cluster a b c', b: 'b', c: 'c' });
  });

  test('each reports a modest disk only if no other daemon can see it', () => {
    const alert = { subject: 'cluster', finding: { isUsual: true } } as Alert;
    const isReported = (over: Parameters<typeof buildView>[0]) =>
      createAlertFilter(buildView(over), { scope: 'local', localId: c, isDaemonAlive: () => true })(alert);
    expect([isReported({}), isReported({ a: { page: false }, b: { page: false } })]).toEqual([false, true]);
  });

  test('each reports the files of its own host', () => {
    const isReported = (localId: string) =>
      createAlertFilter(buildView(), { scope: 'local', localId, isDaemonAlive: () => true });
    for (const localId of [a, b, c])
      expect(isReported(localId)(buildAlert('client certificate /etc/etcd/client.crt', 'file'))).toBe(true);
  });

  test('only the lowest-id daemon reports a removed member', () => {
    const isReported = createAlertFilter(buildView({ b: 'gone' }), {
      scope: 'local',
      localId: c,
      isDaemonAlive: () => true,
    });
    expect(isReported(buildAlert(b))).toBe(false);
  });

  test('the next daemon takes over cluster alerts if the lowest-id member is unresponsive', () => {
    expect(listReportedSubjects({ a: 'down' }).b).toBe('cluster a b c');
    expect(listReportedSubjects({ a: 'down' }).c).toBe('c');
  });

  test('the next daemon takes over if the lowest-id daemon is unresponsive', () => {
    const silent = (id: string) => id !== a;
    expect(listReportedSubjects({}, silent).b).toBe('cluster a b');
    expect(listReportedSubjects({}, silent).c).toBe('c');
  });

  test('a daemon that reaches no other member reports all alerts', () => {
    expect(listReportedSubjects({ a: 'down', b: 'down', c: 'down' })).toEqual({
      a: 'cluster a b c',
      b: 'cluster a b c',
      c: 'cluster a b c',
    });
    expect(listReportedSubjects({ a: 'down', b: 'down' }).b).toBe('b');
  });

  test('a daemon with cluster scope or no known local member reports all alerts', () => {
    const one = { localId: undefined, isDaemonAlive: () => true };
    expect(createAlertFilter(buildView(), { ...one, scope: 'local' })(buildAlert('cluster'))).toBe(true);
    expect(createAlertFilter(buildView(), { ...one, localId: c, scope: 'cluster' })(buildAlert(b))).toBe(true);
  });
});

describe('a daemon that scrapes only one metrics page', () => {
  const isReported = (localId: string, peers: Readonly<Record<string, number>>, answering: readonly string[]) => {
    const active = Object.entries(peers).map(([id, up]) => [
      `etcd_network_active_peers{Local="${localId}",Remote="${id}"}`,
      up,
    ]);
    const page = makePage(0, Object.fromEntries(active));
    const sample = makeSample({ seconds: 0, members: { x: { id: localId, status: false, page } } });
    const alone = createMonitor({ windowSeconds: 60 }).push({ ...sample, clusterId: undefined });
    const isDaemonAlive = (id: string) => answering.includes(id);
    return createAlertFilter(alone, { scope: 'local', localId, isDaemonAlive })(buildAlert('cluster'));
  };

  test('leaves cluster alerts to a connected lower-id peer whose daemon responds', () => {
    expect(isReported(b, { [a]: 1, [c]: 1 }, [a, c])).toBe(false);
    expect(isReported(b, { [a]: 0, [c]: 1 }, [a, c])).toBe(true);
    expect(isReported(a, { [b]: 1, [c]: 1 }, [b, c])).toBe(true);
    // Ids are compared as hex numbers, so the shorter one is lower.
    expect(isReported('ff', { '100': 1 }, ['100'])).toBe(true);
  });

  test('reports cluster alerts if lower-id daemons are unresponsive or their hosts unknown', () => {
    expect(isReported(b, { [a]: 1, [c]: 1 }, [c])).toBe(true);
    expect(isReported(c, { [a]: 1, [b]: 1 }, [])).toBe(true);
  });
});
