import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import type { CheckId } from '../../src/model/basics/check-id.ts';
import { canDrain } from '../../src/model/maintenance/can-drain.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { judge, type Verdict } from '../../src/model/summary/verdict.ts';
import type { CauseId } from '../../src/model/view/cause.ts';
import { clock, type Seen, saidAboveInfo, watch } from './watch-recording.ts';

const file = join(import.meta.dirname, '../fixtures/kubernetes/maintenance-hour.ndjson.gz');

/** ★ What was done to a real Kubernetes, and what is true to say of its etcd then: verdict, first cause, checks above info. */
const moments: readonly (readonly [utc: string, what: string, Verdict, CauseId | undefined, readonly CheckId[]])[] = [
  ['06:28:30', 'idle', 'healthy', undefined, []],
  ['06:29:50', 'idle, a noisy disk', 'degraded', 'slow-disk', ['wal-fsync-p99', 'backend-commit-p99']],
  ['06:34:00', 'idle', 'healthy', undefined, []],
  ['06:36:00', 'the API server is gone', 'healthy', 'clients-gone', []],
  ['06:42:30', 'idle', 'healthy', undefined, []],
  ['06:43:40', 'three nodes are drained', 'healthy', 'write-burst', []],
  ['06:45:30', 'idle', 'healthy', undefined, []],
  ['06:46:08', 'cp-2 went a moment ago', 'degraded', 'planned-reboot', ['planned-reboot']],
  ['06:46:40', 'cp-2 is down while cordoned', 'degraded', 'planned-reboot', ['planned-reboot']],
  ['06:47:10', 'cp-2 is back', 'healthy', 'restart', []],
  ['06:49:30', 'one client writes the same 50 objects', 'degraded', 'runaway-writer', []],
  ['06:51:30', 'all pods are listed 8 times a second', 'healthy', 'read-burst', []],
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

/** ★ What was done then, and how it is told by what it writes. */
const doings: readonly (readonly [utc: string, said: RegExp])[] = [
  ['06:43:20', /^A drain of w-01: writes \d+\/s, /],
  ['06:43:40', /^A drain of w-01 and w-02: writes \d+\/s, /],
  ['06:49:30', /^label-sync writes configmaps in \w+ and \w+ 50\/s: \d\d% of all writes, \d+M a minute\.$/],
  ['06:54:50', /^label-sync writes configmaps in \w+ and \w+ \d+\/s: /],
  ['06:55:55', /^A drain of 5 nodes: writes /],
  ['06:56:30', /^A rollout of deployments in \d namespaces: writes /],
  ['07:27:45', /^A drain of w-01, w-02 and w-03: writes /],
];

/** From when to when nothing was wrong: nothing above info is said of it in any way. */
const quiet: readonly (readonly [from: string, to: string])[] = [
  ['06:31:30', '06:36:40'],
  ['06:37:10', '06:45:55'],
  ['06:47:05', '06:48:40'],
  ['06:57:00', '07:03:10'],
  ['07:17:00', '07:25:35'],
  ['07:26:30', '07:56:30'],
];

/** What etcdoc saw that was started shortly before or during a burst of writes, and went on when it was over. */
const bursts: readonly (readonly [from: string, to: string])[] = [
  ['06:46:54', '06:51:20'],
  ['06:49:00', '06:51:40'],
  ['06:51:00', '06:57:30'],
];

const never = (): never => {
  throw new Error('no view');
};
const isQuiet = (at: number) => quiet.some(([from, to]) => clock(at) >= from && clock(at) < to);

describe.each(['screen', 'check', 'daemon'] as const)(
  'an hour of maintenance on a real Kubernetes, for the %s',
  (who) => {
    let seen: Seen;
    beforeAll(async () => {
      seen = await watch(readSamples(file), who);
    });

    // Five seconds of an idle cluster hold too few writes to judge a disk by.
    const judged = who === 'daemon' ? [] : moments.filter(([, , , cause]) => who === 'screen' || cause !== 'slow-disk');
    test.each(judged)('%s %s: %s, %s', (utc, _what, verdict, cause, checks) => {
      const view = seen.views.findLast((one) => clock(one.at) <= utc);
      expect({ verdict: judge(view).verdict, cause: view?.causes[0]?.cause }).toEqual({ verdict, cause });
      const loud = new Set(view?.findings.filter(({ severity }) => severity !== 'info').map(({ check }) => check));
      if (verdict === 'healthy') expect([...loud]).toEqual([]);
      else expect([...loud]).toEqual(expect.arrayContaining([...checks]));
    });

    // The daemon keeps no view of each moment.
    test.each(who === 'screen' ? doings : [])('%s it says what is done: %s', (utc, said) => {
      const view = seen.views.findLast((one) => clock(one.at) <= utc);
      expect(view?.causes[0]?.headline).toMatch(said);
    });

    test('nothing above info while nothing is wrong: no finding, no cause, no event, no line', () => {
      expect(saidAboveInfo(seen, isQuiet)).toEqual([]);
    });

    test('no member may go while another has only just come back, also where it shows no uptime', () => {
      const at = (utc: string) => seen.views.findLast((one) => clock(one.at) <= utc);
      const answers = (utc: string) => canDrain(at(utc) ?? never()).map(({ answer }) => answer);
      expect(answers('07:06:08')).toEqual(['wait', 'wait', 'yes']);
      expect(answers('07:15:30').filter((answer) => answer === 'yes')).toHaveLength(2);
    });

    test('what was wrong is told', () => {
      const checks = new Set(seen.lines.map(({ check }) => check));
      expect([...checks]).toEqual(expect.arrayContaining(['quorum-lost', 'member-down']));
    });
  },
);

test.each(bursts)(
  'after a burst of writes nobody is said to be gone who goes on writing: %s to %s',
  async (from, to) => {
    const samples: ClusterSample[] = [];
    for await (const sample of readSamples(file)) {
      if (clock(sample.at) > to) break;
      if (clock(sample.at) >= from) samples.push(sample);
    }
    const { views } = await watch(samples, 'screen');
    const causes = new Set(views.flatMap((view) => view.causes.map(({ cause }) => cause)));
    expect([...causes]).not.toContain('clients-gone');
  },
);
