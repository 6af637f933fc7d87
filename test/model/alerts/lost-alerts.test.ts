import { describe, expect, test } from 'vitest';
import { createNotices } from '../../../src/model/alerts/notices.ts';
import { createMonitor, type MonitorOptions } from '../../../src/model/monitor.ts';
import { type MemberPlan, type SamplePlan, threeAt } from '../samples.ts';

type Members = Readonly<Record<string, MemberPlan | 'down' | 'hung' | 'gone'>>;

/** A monitor and its notices, as the daemon connects them. */
function startDaemon(options: Partial<MonitorOptions> = {}) {
  const monitor = createMonitor({ windowSeconds: 60, ...options });
  const notices = createNotices(300);
  /** Adds a sample. Active alerts are listed as "check subject", and reported notices as "occasion check subject". */
  const poll = (seconds: number, members: Members = {}, plan: Partial<SamplePlan> & { isOurs?: boolean } = {}) => {
    const sample = threeAt(seconds, members, plan);
    const view = monitor.push(sample);
    const { reported } = notices.update(view, sample.mono, () => plan.isOurs ?? true);
    return {
      view,
      active: view.alerts.flatMap((alert) => (alert.clearedAt ? [] : `${alert.check} ${alert.subjectName}`)),
      reported: reported.map(({ occasion, alert }) => `${occasion} ${alert.check} ${alert.subjectName}`),
    };
  };
  return { poll, notices };
}

const leaderless = { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } };

describe('an alert does not end', () => {
  test('while no member is reachable', () => {
    const { poll } = startDaemon();
    expect(poll(0, { a: leaderless, b: 'down', c: 'down' }).reported).toContain('raised quorum-lost cluster');
    for (const seconds of [15, 30, 45]) {
      const { active, reported } = poll(seconds, { a: 'down', b: 'down', c: 'down' });
      expect(active).toContain('quorum-lost cluster');
      expect(reported.filter((notice) => notice.startsWith('cleared'))).toEqual([]);
    }
    expect(poll(60).reported).toContain('cleared quorum-lost cluster');
  });
});

describe('members that may only be restarting', () => {
  test('are not reported while a quorum is healthy', () => {
    const { poll } = startDaemon();
    poll(0);
    expect(poll(2, { c: 'down' })).toMatchObject({ active: expect.arrayContaining(['member-down c']), reported: [] });
  });

  test('are reported at once when too few voters are healthy', () => {
    const { poll } = startDaemon();
    poll(0);
    expect(poll(2, { b: 'down', c: 'down' }).reported).toEqual(
      expect.arrayContaining(['raised member-down b', 'raised member-down c', 'raised quorum-margin cluster']),
    );
  });
});
