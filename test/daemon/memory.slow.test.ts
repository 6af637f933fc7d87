import { expect, test } from 'vitest';
import { measureRetainedBytes } from '../../lab/program/retained-bytes.ts';
import { sampleCluster } from '../../lab/samples/samples.ts';
import { readServeSettings } from '../../src/cli/options/daemon-configuration.ts';
import { createDaemon } from '../../src/daemon/daemon.ts';
import { formatLogLine, toDaemonLogEntry } from '../../src/daemon/log/daemon-log.ts';
import { createLineQueue } from '../../src/daemon/log/line-queue.ts';
import { parseMetrics } from '../../src/etcd/metrics/parse-metrics.ts';
import type { Notification } from '../../src/model/alerts/notification.ts';
import { collectedFamilies } from '../../src/model/metrics/registry.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { fixturePages } from '../etcd/metrics/fixture-pages.ts';

const intervalSeconds = 15;
const day = (24 * 3600) / intervalSeconds;
const megabyte = 1024 * 1024;

const page = parseMetrics(Buffer.from([...fixturePages.values()].at(-1) ?? ''), collectedFamilies);

/** Gives each responding member its own metrics page of realistic size. */
function addPages(sample: ClusterSample): ClusterSample {
  const metrics = { from: 'http://a/metrics', seconds: 0.004, bytes: 150_000, mono: sample.mono };
  const members = sample.members.map((member) =>
    member.status === undefined
      ? member
      : { ...member, metrics: { ...metrics, set: { ...page, values: page.values.slice() } } },
  );
  return { ...sample, members };
}

test('the daemon grows by less than 2 MB between its third and its twelfth hour', () => {
  let mono = 0;
  let reportCount = 0;
  // The log reader is stalled for the whole day.
  const lines = createLineQueue({ write: () => false, once: () => {} }, String, 50);
  const daemon = createDaemon({
    settings: { ...readServeSettings({}, {}, undefined), intervalSeconds, commandTimeoutMs: 5000 },
    ...{ node: 'cp-1', findLocalId: ({ members }) => members[0]?.id, lines },
    report: (notices: readonly Notification[]) => {
      reportCount += notices.length;
      for (const notice of notices) lines.write(formatLogLine(toDaemonLogEntry(notice, 'cp-1'), 'json'));
    },
    hostUptimeSeconds: () => 86_400,
    clock: () => ({ at: mono, mono }),
    getOutputCounts: () => new Map(),
  });
  const take = (number: number) => {
    const seconds = number * intervalSeconds;
    // A fault occurs every ten minutes: a member is down for a minute, an alarm is raised, or a disk is slow.
    const turn = number % 40 < 4 ? (Math.floor(number / 40) % 3) + 1 : 0;
    const sample = addPages(
      sampleCluster(
        seconds,
        {
          ...(turn === 1 && { c: 'down' as const }),
          ...(turn === 2 && { b: { status: { errors: ['memberID:1 alarm:NOSPACE'] } } }),
          ...(turn === 3 && { a: 'hung' as const }),
        },
        { interval: intervalSeconds },
      ),
    );
    mono = sample.mono;
    daemon.addSample(sample);
  };
  let number = 0;
  while (number < day / 8) take(number++);
  const early = measureRetainedBytes();
  while (number < day / 2) take(number++);
  const late = measureRetainedBytes();
  expect(daemon.state.totals.samples).toBe(day / 2);
  expect(reportCount).toBeGreaterThan(100);
  expect(lines.dropped()).toBeGreaterThan(0);
  // The bounded history is still filling, which takes 1.6 MB.
  expect(late - early).toBeLessThan(2 * megabyte);
});
