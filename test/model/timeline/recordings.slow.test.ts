import { beforeAll, describe, expect, test } from 'vitest';
import type { Monitor } from '../../../src/model/monitor.ts';
import { formatTimelineLine, listTimeline, replayFixture } from './replay-timeline.ts';

describe('a maintenance of two nodes of a real Kubernetes', () => {
  let monitor: Monitor;
  beforeAll(async () => {
    monitor = await replayFixture('maintenance/node-maintenance');
  });
  const viewAt = (utc: string) => monitor.viewAt(monitor.numberAt(Date.parse(`2026-12-22T${utc}.999Z`)));

  test('has five timeline entries', () => {
    expect(monitor.latest?.timeline?.map(formatTimelineLine)).toEqual([
      '19:07:58 etcd restarted on cp-1: down 44s; leader moved to cp-3',
      '19:07:28 deployments rolled out in 4 namespaces: no alerts, 106 writes/s, 46x the usual rate',
      '19:06:04 etcd restarted on cp-2: down 50s, writes continued',
      '19:05:03 w-01 and w-02 drained: no alerts, 70 writes/s, 30x the usual rate',
      '19:03:45 etcdoc started: 3 members, interval 2s',
    ]);
    expect(listTimeline(monitor.latest).map(({ severity }) => severity)).toEqual(['info', 'info', 'info', 'info']);
  });

  test('shows no later events at a past moment', () => {
    const [, reboot, later] = listTimeline(viewAt('19:06:44'));
    expect(reboot).toMatchObject({
      text: 'cp-2 rebooting as planned: cordoned 19:05:55, down 19:06:04',
      endedAt: undefined,
    });
    expect(reboot?.events.flatMap(({ step }) => step ?? [])).toEqual(['cordoned', 'down']);
    expect(reboot?.id).toBe(listTimeline(monitor.latest)[1]?.id);
    expect(later).toBeUndefined();
  });

  test('shows when an ongoing drain started', () => {
    expect(viewAt('19:05:07')?.causes[0]?.headline).toContain('since 19:05');
  });

  test('shows write bursts without WAL access', async () => {
    const { latest } = await replayFixture('maintenance/node-maintenance', (sample) => ({
      ...sample,
      writes: undefined,
    }));
    const loads = listTimeline(latest).filter(({ kind }) => kind === 'load');
    expect(loads.map(({ short }) => short)).toEqual(['write burst', 'write burst']);
  });
});

test.each([
  ['faults/idle', []],
  ['faults/busy', []],
  ['faults/snapshot-taken', []],
  ['faults/crash', ['cp-1 restarted: down 19s, writes continued']],
  ['faults/hang', ['cp-1 was unresponsive: lasted 9s']],
  ['faults/rolling-restart', ['cp-2 restarted', 'cp-3 restarted: down 1s', 'cp-1 restarted: down 2s']],
  ['faults/rolling-upgrade', ['an upgrade is in progress', ...[1, 2, 3].map((n) => `cp-${n} restarted: now 3.5.16`)]],
  ['faults/lost-quorum', ['cp-1 restarted', 'cp-2 restarted', 'quorum lost for 6s; cp-1 and cp-2 down 7s']],
  ['faults/nospace', ['database full: no writes']],
  ['faults/partition-healed', ['cp-2: partition', 'cp-2 was cut off: lasted 51s']],
  ['faults/hung-disk', ['cp-1: replication stalled']],
  ['faults/expired-certificate', ['cp-2: certificate', 'cp-2 restarted: down 8s']],
  ['faults/leader-moved-often', ['leader changed 6 times']],
  ['faults/leader-moved', ['leader changed: cp-3 -> cp-1']],
  ['faults/furious-client', ['runaway writer: 760 writes/s']],
  ['basics/learner', ['cp-4 was added', 'cp-4 was promoted']],
])('%s yields the entries %j, with each event in one of them', async (name, texts) => {
  const { latest } = await replayFixture(name);
  expect(listTimeline(latest).map(({ text }) => text)).toEqual(texts.map((text) => expect.stringContaining(text)));
  const events = latest?.timeline?.flatMap((one) => one.events);
  expect(new Set(events)).toEqual(new Set(latest?.events));
  expect(events?.length).toBe(latest?.events.length);
});
