import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, makeWrites, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { listTimeline } from './replay-timeline.ts';

function simulateUntil(seconds: number, sampleAt: (second: number) => ClusterSample): ClusterView | undefined {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let second = 0; second <= seconds; second += 2) monitor.push(sampleAt(second));
  return monitor.latest;
}

const formatTimeline = (view: ClusterView | undefined) =>
  listTimeline(view).map(
    ({ severity, text, endedAt }) => `${severity}${endedAt === undefined ? ', still' : ''}: ${text}`,
  );

type Span = readonly [from: number, to: number];
const isWithin = (second: number, [from, to]: Span = [0, 0]) => second >= from && second < to;

describe('node maintenance', () => {
  type Plan = {
    readonly cordoned: Span;
    readonly down?: Span;
    readonly otherDown?: Span;
    readonly otherCordoned?: Span;
    /** `unknown` is a reboot of a member without metrics. */
    readonly outcome?: 'reboot' | 'restart' | 'pause' | 'unknown';
    /** When the kubelet reports the new boot id, if that is later than the member's return. */
    readonly reportedAt?: number;
  };
  const simulateLines = (
    seconds: number,
    { cordoned, down, otherDown, otherCordoned, outcome = 'reboot', reportedAt = 0 }: Plan,
  ) =>
    formatTimeline(
      simulateUntil(seconds, (second) => {
        const a = isWithin(second, otherDown)
          ? { status: { leaderId: undefined }, page: makePage(second, { etcd_server_has_leader: 0 }) }
          : {};
        const start = down?.[1] ?? Number.POSITIVE_INFINITY;
        const hasReturned = second >= start;
        const hasRestarted = hasReturned && (outcome === 'reboot' || outcome === 'restart');
        const b = hasRestarted
          ? { page: makePage(second - start, { process_start_time_seconds: startTimeMs / 1000 + start }) }
          : { ...(outcome === 'unknown' && { page: false as const }) };
        const sample = sampleCluster(second, {
          a,
          b: isWithin(second, down) ? 'down' : b,
          c: isWithin(second, otherDown) ? 'down' : {},
        });
        const makeNode = (name: string) => ({
          name,
          cordoned: isWithin(second, { b: cordoned, c: otherCordoned }[name]),
          cordonedAt: startTimeMs - 1000,
          bootId:
            name === 'b' && hasReturned && second >= reportedAt && ['reboot', 'unknown'].includes(outcome) ? '2' : '1',
        });
        return { ...sample, members: sample.members.map((member) => ({ ...member, node: makeNode(member.name) })) };
      }),
    );

  test('notes when there was no reboot', () => {
    expect(simulateLines(30, { cordoned: [10, 20] })).toEqual(['info: b cordoned: uncordoned without a reboot']);
  });

  test('lasts until the uncordon', () => {
    expect(simulateLines(50, { cordoned: [10, 60], down: [20, 40] })).toEqual([
      'info, still: b still cordoned after its reboot: down 20s, writes continued',
    ]);
  });

  test.each<[string, Partial<Plan>, string]>([
    ['a pause', { outcome: 'pause' }, 'b cordoned: unreachable for 20s without a restart, uncordoned without a reboot'],
    ['a restart of etcd', { outcome: 'restart' }, 'etcd restarted on b: down 20s, writes continued'],
    [
      'a reboot that is reported after the uncordon',
      { reportedAt: 66 },
      'b rebooted as planned: down 20s, writes continued',
    ],
    [
      'a gap without evidence',
      { outcome: 'unknown', reportedAt: 999 },
      'b cordoned: unreachable for 20s, no restart confirmed, uncordoned',
    ],
    [
      'a reboot that only the boot id shows',
      { outcome: 'unknown', reportedAt: 56 },
      'b rebooted as planned: down 20s, writes continued',
    ],
  ])('describes %s', (_, plan, expected) => {
    const lines = simulateLines(70, { cordoned: [10, 60], down: [20, 40], ...plan });
    expect(lines.filter((line) => !line.includes('metrics'))).toEqual([`info: ${expected}`]);
  });

  test('is one entry even if the cordon is seen a sample late', () => {
    expect(simulateLines(70, { cordoned: [22, 60], down: [20, 40] })).toEqual([
      'info: b rebooted as planned: down 20s, writes continued',
    ]);
  });

  test('that takes too long is an alarm, and stays one', () => {
    const plan: Plan = { cordoned: [10, 720], down: [20, 700] };
    expect(simulateLines(680, plan)).toEqual(['critical, still: b down: the reboot is not going as planned']);
    expect(simulateLines(730, plan)).toEqual(['critical: b rebooted with an alert: down 11m20s, writes continued']);
  });

  test('counts as planned again when a second cordon is reverted', () => {
    const plan: Plan = { cordoned: [10, 90], down: [20, 80], otherCordoned: [30, 38] };
    expect(simulateLines(34, plan)).toContain('critical, still: b down: the reboot is not going as planned');
    expect(simulateLines(50, plan).join('\n')).toMatch(
      /^info, still: b rebooting as planned: cordoned [\d:]+, down [\d:]+$/m,
    );
  });

  test('that loses quorum does not claim that writes continued', () => {
    expect(simulateLines(90, { cordoned: [10, 80], down: [20, 70], otherDown: [30, 50] })).toEqual([
      'critical: b rebooted with an alert: down 50s, no writes for 20s',
      'critical: quorum lost for 20s; b rebooted (down 50s), c down 20s; writes stopped',
      'critical: c was down: lasted 20s, no writes for 20s',
    ]);
  });

  test('of an already failed member is not a planned reboot', () => {
    expect(simulateLines(90, { cordoned: [40, 80], down: [10, 70] })).toEqual([
      'critical: b rebooted: down 1m00s, writes continued',
      'info: b cordoned: it had already failed, uncordoned',
    ]);
  });

  test('of a member that was down in the first sample gives no duration', () => {
    expect(simulateLines(40, { cordoned: [0, 30], down: [0, 20] })).toEqual(['info: b rebooted as planned']);
  });
});

test('downtime is a lower bound for a member that was down in the first sample', () => {
  const view = simulateUntil(30, (second) => sampleCluster(second, { b: second < 20 ? 'down' : {} }));
  expect(formatTimeline(view)).toEqual(['critical: b was down: lasted at least 20s']);
});

const makeUniformSample = (second: number, plan: MemberPlan) => sampleCluster(second, { a: plan, b: plan, c: plan });

test('an uncordon followed by pod starts reports the write rate', () => {
  const view = simulateUntil(120, (second) => {
    const revision = BigInt(900 + 2 * second + 48 * Math.min(20, Math.max(0, second - 60)));
    const writers = isWithin(second, [62, 82]) ? [{ resource: 'pods', puts: 100 }] : [];
    const nodes = [{ name: 'w-01', state: second < 60 ? 'cordoned' : 'open' } as const];
    return { ...makeUniformSample(second, { status: { revision } }), writes: makeWrites(writers, { nodes }) };
  });
  expect(formatTimeline(view)).toEqual(['info: w-01 uncordoned: no alerts, 50 writes/s, 25x the usual rate']);
  expect(listTimeline(view)).toMatchObject([{ at: startTimeMs + 60_000, endedAt: startTimeMs + 80_000 }]);
});

test('an idle etcd does not become the baseline', () => {
  const view = simulateUntil(400, (second) => {
    const page = makePage(second, { etcd_debugging_mvcc_watcher_total: second < 60 ? 20 : 0 });
    return makeUniformSample(second, { page, status: { revision: BigInt(900 + 2 * Math.min(60, second)) } });
  });
  expect(formatTimeline(view)).toEqual(['info, still: clients gone: no watchers, no writes']);
  expect(view?.causes[0]?.headline).toBe('etcd is healthy, but has no watchers and no writes.');
});

test('a cleared notice adds no second entry', () => {
  const view = simulateUntil(20, (second) => ({
    ...sampleCluster(second),
    notices: isWithin(second, [4, 10]) ? ['no room'] : [],
  }));
  expect(formatTimeline(view)).toEqual(['warning: no room']);
});

test('caps the number of entries and of events per entry', () => {
  const marks = Array.from({ length: 600 }, () => ({ at: startTimeMs, text: 'mark' }));
  expect(simulateUntil(0, () => sampleCluster(0, {}, { marks }))?.timeline).toHaveLength(500);
  const flapping = simulateUntil(300, (second) => ({
    ...sampleCluster(second),
    notices: second % 4 === 0 ? ['no room'] : [],
  }));
  expect(listTimeline(flapping).map(({ events }) => events.length)).toEqual([100]);
  expect(listTimeline(flapping)[0]?.omittedEvents).toBe(51);
});
