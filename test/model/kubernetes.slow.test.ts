import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  formatUtcTime,
  listAboveInfo,
  type WatchMode,
  type WatchResult,
  watchSamples,
} from '../../lab/samples/watch-recording.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import type { CheckId } from '../../src/model/core/check-id.ts';
import { assessDrains } from '../../src/model/maintenance/can-drain.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { assessCluster, type ClusterVerdict } from '../../src/model/summary/verdict.ts';
import type { CauseId } from '../../src/model/view/cause.ts';
import { listTimeline } from './timeline/replay-timeline.ts';

const file = join(import.meta.dirname, '../fixtures/recordings/maintenance/maintenance-hour.ndjson.gz');

/** Operations on a real Kubernetes cluster, with the expected verdict, first cause and checks above info. */
const moments: readonly (readonly [
  utc: string,
  what: string,
  ClusterVerdict,
  CauseId | undefined,
  readonly CheckId[],
])[] = [
  ['06:28:30', 'idle', 'healthy', undefined, []],
  ['06:29:50', 'idle, the disk is as noisy as it was earlier', 'healthy', undefined, []],
  ['06:34:00', 'idle', 'healthy', undefined, []],
  ['06:36:00', 'the API server is gone', 'healthy', 'clients-gone', []],
  ['06:42:30', 'idle', 'healthy', undefined, []],
  ['06:43:40', 'three nodes are drained', 'healthy', 'write-burst', []],
  ['06:45:30', 'idle', 'healthy', undefined, []],
  ['06:46:08', 'cp-2 went a moment ago', 'degraded', 'planned-reboot', ['planned-reboot']],
  ['06:46:40', 'cp-2 is down while cordoned', 'degraded', 'planned-reboot', ['planned-reboot']],
  ['06:47:10', 'cp-2 is back', 'healthy', 'restart', []],
  ['06:49:30', 'one client writes the same 50 objects', 'degraded', 'runaway-writer', []],
  ['06:51:30', 'all pods are listed 8 times per second', 'healthy', 'read-burst', []],
  ['06:54:50', 'the writer again', 'degraded', 'runaway-writer', []],
  ['06:55:55', 'five drains at once', 'healthy', 'write-burst', []],
  ['06:56:30', 'twelve rollouts', 'healthy', 'write-burst', []],
  ['06:57:30', 'idle, a third of the file is free', 'healthy', undefined, []],
  ['07:02:30', 'idle, the file has 93 % free space', 'healthy', undefined, []],
  ['07:04:50', 'members show gRPC alone', 'healthy', 'restart', []],
  ['07:13:20', 'two members are killed', 'unhealthy', 'quorum-lost', []],
  ['07:14:10', 'they are back', 'healthy', 'restart', []],
  ['07:16:20', 'two members are killed', 'unhealthy', 'quorum-lost', []],
  ['07:16:53', 'they are back for 15 seconds', 'healthy', 'restart', []],
  ['07:20:00', 'idle', 'healthy', 'restart', []],
  ['07:25:55', 'all members are restarted', 'unknown', 'no-answer', []],
  ['07:27:00', 'they are back', 'healthy', 'restart', []],
  ['07:27:45', 'three drains', 'healthy', 'write-burst', []],
  ['07:30:56', 'idle, five minutes after the restart', 'healthy', 'restart', []],
  ['07:35:00', 'idle', 'healthy', undefined, []],
  ['07:46:30', 'idle', 'healthy', undefined, []],
  ['07:55:00', 'idle', 'healthy', undefined, []],
];

/** The headline expected for each operation, which etcdoc identifies from its writes. */
const operations: readonly (readonly [utc: string, said: RegExp])[] = [
  ['06:43:20', /^Drain of w-01: no alerts\. Writes at \d+\/s /],
  ['06:43:40', /^Drain of w-01 and w-02: no alerts\. Writes at \d+\/s /],
  ['06:49:30', /^label-sync writes configmaps in \w+ and \w+ at 50\/s: \d\d% of all writes, \d+M\/min\.$/],
  ['06:54:50', /^label-sync writes configmaps in \w+ and \w+ at \d+\/s: /],
  ['06:55:55', /^Drain of 5 nodes: no alerts\. Writes /],
  ['06:56:30', /^Rollout of deployments in \d namespaces: no alerts\. Writes /],
  ['07:27:45', /^Drain of w-01, w-02 and w-03: no alerts\. Writes /],
];

/** Time ranges without a fault, in which nothing above info must be reported. */
const quiet: readonly (readonly [from: string, to: string])[] = [
  ['06:31:30', '06:36:40'],
  ['06:37:10', '06:45:55'],
  ['06:47:05', '06:48:40'],
  ['06:57:00', '07:03:10'],
  ['07:17:00', '07:25:35'],
  ['07:26:30', '07:56:30'],
];

/** Time ranges in which etcdoc starts shortly before or during a write burst and keeps running after it. */
const bursts: readonly (readonly [from: string, to: string])[] = [
  ['06:46:54', '06:51:20'],
  ['06:49:00', '06:51:40'],
  ['06:51:00', '06:57:30'],
];

const throwNoView = (): never => {
  throw new Error('no view');
};
let allSamples: Promise<readonly ClusterSample[]> | undefined;
function readAll(): Promise<readonly ClusterSample[]> {
  allSamples ??= Array.fromAsync(readSamples(file));
  return allSamples;
}

const replays = new Map<WatchMode, Promise<WatchResult>>();
/** Replays the whole recording once for each kind of viewer. */
function watchHour(who: WatchMode): Promise<WatchResult> {
  const replay = replays.get(who) ?? readAll().then((samples) => watchSamples(samples, who));
  replays.set(who, replay);
  return replay;
}
afterAll(() => {
  replays.clear();
  allSamples = undefined;
});

async function readBetween(from: string, to: string): Promise<readonly ClusterSample[]> {
  return (await readAll()).filter(({ at }) => formatUtcTime(at) >= from && formatUtcTime(at) <= to);
}

const isQuiet = (at: number) => quiet.some(([from, to]) => formatUtcTime(at) >= from && formatUtcTime(at) < to);

describe.each(['screen', 'check', 'daemon'] as const)(
  'an hour of maintenance on a real Kubernetes cluster, for the %s',
  (who) => {
    let seen: WatchResult;
    beforeAll(async () => {
      seen = await watchHour(who);
    });

    test.each(who === 'daemon' ? [] : moments)('%s %s: %s, %s', (utc, _what, verdict, cause, checks) => {
      const view = seen.views.findLast((one) => formatUtcTime(one.at) <= utc);
      expect({ verdict: assessCluster(view).verdict, cause: view?.causes[0]?.cause }).toEqual({ verdict, cause });
      const loud = new Set(
        view?.findings.filter(({ severity, isUsual }) => severity !== 'info' && !isUsual).map(({ check }) => check),
      );
      if (verdict === 'healthy') expect([...loud]).toEqual([]);
      else expect([...loud]).toEqual(expect.arrayContaining([...checks]));
    });

    // The daemon does not keep a view for each sample.
    test.each(who === 'screen' ? operations : [])('%s it reports the operation: %s', (utc, headline) => {
      const view = seen.views.findLast((one) => formatUtcTime(one.at) <= utc);
      expect(view?.causes[0]?.headline).toMatch(headline);
    });

    test('only the notice about the disks exceeds info while the cluster is healthy', () => {
      const isNotice = (text: string) => /etcd's guideline|line wal-fsync-p99/.test(text);
      expect(listAboveInfo(seen, isQuiet).filter((text) => !isNotice(text))).toEqual([]);
    });

    test('no member is safe to stop just after another returns, even without its uptime', () => {
      const at = (utc: string) => seen.views.findLast((one) => formatUtcTime(one.at) <= utc);
      const answers = (utc: string) => assessDrains(at(utc) ?? throwNoView()).map(({ answer }) => answer);
      expect(answers('07:06:08').slice(0, 2)).toEqual(['wait', 'wait']);
      expect(answers('07:15:30').filter((answer) => answer === 'yes')).toHaveLength(2);
    });

    test('reports the real problems', () => {
      const checks = new Set(seen.lines.map(({ check }) => check));
      expect([...checks]).toEqual(expect.arrayContaining(['quorum-lost', 'member-down']));
    });
  },
);

test.each(bursts)('an active writer is not reported as gone after a write burst: %s to %s', async (from, to) => {
  const { views } = await watchSamples(await readBetween(from, to), 'screen');
  const causes = new Set(views.flatMap((view) => view.causes.map(({ cause }) => cause)));
  expect([...causes]).not.toContain('clients-gone');
});

describe('the timeline', () => {
  let seen: WatchResult;
  beforeAll(async () => {
    seen = await watchHour('screen');
  });

  test.each([
    ['06:26', '06:35', []],
    ['06:35', '06:36', ['clients gone: no watchers, no writes']],
    ['06:39', '06:43', []],
    ['06:43', '06:45', ['w-01, w-02 and w-03 drained: no alerts, 98 writes/s, 44x the usual rate']],
    ['06:45', '06:48', ['etcd restarted on cp-2: down 52s, writes continued']],
    ['06:48', '06:51', ['runaway writer label-sync: 53 writes/s']],
    ['06:51', '06:52', ['read burst: no alerts, 7.8MB/s']],
    ['06:54:10', '06:55', ['runaway writer label-sync: 185 writes/s']],
    ['06:55:40', '06:57', ['5 nodes drained: no alerts, 134 writes/s', 'deployments rolled out in 4 namespaces']],
    ['06:57', '07:03', []],
    ['07:13', '07:15', ['cp-3 restarted: down 32s', 'quorum lost for 24s; cp-2 down 26s, cp-3 down 32s']],
    ['07:15', '07:25', ['cp-3 restarted: down 56s', 'quorum lost for 52s; cp-2 down 54s, cp-3 down 56s']],
    [
      '07:25',
      '07:27',
      [
        'cp-1 restarted',
        'cp-2 restarted',
        'quorum lost for 20s; cp-1 down 24s, cp-2 down 22s, cp-3 down 18s',
        'cp-3 restarted',
      ],
    ],
    ['07:27:30', '07:28', ['w-01, w-02 and w-03 drained']],
    ['07:28', '07:56', ['w-06 drained']],
  ])('of a real Kubernetes recording from %s to %s has the entries %j', (from, to, texts) => {
    const then = listTimeline(seen.monitor.latest).filter(
      ({ at }) => formatUtcTime(at) >= from && formatUtcTime(at) < to,
    );
    expect(then.map(({ text }) => text)).toEqual(texts.map((text) => expect.stringContaining(text)));
  });

  test('points to the API server when there are no watchers or writes', () => {
    const view = seen.monitor.viewAt(seen.monitor.numberAt(Date.parse('2026-12-17T06:36:22Z')));
    expect(view?.causes[0]?.headline).toBe('etcd is healthy, but has no watchers and no writes.');
  });

  test('without the WAL a drain is one write burst, with no second entry for its reads', async () => {
    const replayTimeline = async (start: string, from: string, to: string) => {
      const samples = (await readBetween(start, to)).map((sample) => ({ ...sample, writes: undefined }));
      const { latest } = (await watchSamples(samples, 'screen')).monitor;
      return listTimeline(latest).flatMap(({ at, short }) => (formatUtcTime(at) >= from ? [short] : []));
    };
    expect(await replayTimeline('07:17', '07:27:30', '07:29')).toEqual(['write burst']);
    expect(await replayTimeline('06:39', '06:51', '06:52')).toEqual(['read burst']);
  });
});
