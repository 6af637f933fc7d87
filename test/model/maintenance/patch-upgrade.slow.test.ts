import { beforeAll, describe, expect, test } from 'vitest';
import { labIgnoredReasons } from '../../../lab/cluster/ignored-reasons.ts';
import { removeMemberList, startLater } from '../../../lab/oracle/reduce-evidence.ts';
import { formatUtcTime, watchSamples } from '../../../lab/samples/watch-recording.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { formatSignal } from '../../../src/model/maintenance/signal.ts';
import type { Thresholds } from '../../../src/model/metrics/thresholds.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { createPeriod } from '../../../src/model/timeline/period/period.ts';
import { summarizePeriod } from '../../../src/report/period/summary.ts';
import { getOnlyObject, parseObjects, readText } from '../../manifests/objects.ts';

// Two maintenance windows on kubeadm with real kubelets, RKE2's listen addresses, simulated production disks and
// manifests/etcdoc.yaml. The first upgrades etcd 3.5.16 to 3.5.30 and reboots cp-2, cp-3 and cp-1. In the second, cp-2
// boots with a broken API server, and after that repair cp-3 boots with a broken etcd. `node` is the top on cp-1.

const at = (time: string) => Date.parse(`2027-01-04T${time}Z`);
const secondWindow = at('04:24:44');
const brokenApiServer = { node: 'cp-2', from: at('04:25:14'), to: at('04:28:22') };
const brokenEtcd = { node: 'cp-3', from: at('04:29:02'), to: at('04:32:22') };

const names = ['node', 'node-after-reboot', 'laptop'] as const;
const recordings = {} as Record<(typeof names)[number], readonly ClusterSample[]>;
const replays = {} as Record<(typeof names)[number], ReturnType<typeof replay>>;

beforeAll(async () => {
  for (const name of names) {
    recordings[name] = await Array.fromAsync(
      readSamples(`test/fixtures/recordings/maintenance/patch-upgrade-${name}.ndjson.gz`),
    );
    replays[name] = replay(recordings[name]);
  }
});

function replay(samples: readonly ClusterSample[]) {
  const monitor = createMonitor({ ...screenOptions, ignoredReasons: labIgnoredReasons });
  const period = createPeriod();
  const screens = samples.map((sample) => {
    const view = monitor.push(sample);
    period.add(monitor);
    const { badge, headline, goOn } = getDiagnosis(view);
    return {
      at: view.at,
      badge: badge.label,
      word: goOn?.word,
      lines: `${badge.label} ${headline}${goOn ? ` | ${formatSignal(goOn)} ${goOn.text}` : ''}`,
      critical: view.findings.filter(({ severity }) => severity === 'critical').map(({ text }) => text),
      approved: assessDrains(view).flatMap(({ label, blockers }) => (blockers.length === 0 ? label : [])),
    };
  });
  return { screens, period: period.result() ?? expect.fail() };
}

const between = <T extends { at: number }>(items: readonly T[], from: number, to: number) =>
  items.filter((item) => item.at >= from && item.at < to);

test.each(names)('%s shows the reviewed first two lines', async (name) => {
  const maskNumbers = (text = '') => text.replace(/\b\d[\dms]*/g, '#');
  const changes = replays[name].screens
    .filter(({ lines }, index, all) => maskNumbers(lines) !== maskNumbers(all[index - 1]?.lines))
    .map((screen) => `${formatUtcTime(screen.at)} ${screen.lines}\n`);
  await expect(changes.join('')).toMatchFileSnapshot(`goldens/patch-upgrade-${name}.txt`);
});

describe('the patch upgrade', () => {
  test.each(names)('is calm on %s', (name) => {
    const screens = between(replays[name].screens, 0, secondWindow);
    expect(new Set(screens.map(({ badge }) => badge)).add('HEALTHY')).toEqual(new Set(['HEALTHY', 'MAINTENANCE']));
    expect(screens.flatMap(({ critical }) => critical)).toEqual([]);
    expect(screens.map(({ word }) => word)).not.toContain('STOP');
    expect(screens.at(-1)?.word).toBe(name === 'laptop' ? 'DONE' : 'WAIT');
  });
});

describe.each(['node-after-reboot', 'laptop'] as const)('the broken change, on %s', (name) => {
  test.each([
    [brokenApiServer, name === 'laptop' ? 'the node of cp-2 is not ready' : 'API server of cp-2 are not back'],
    [brokenEtcd, name === 'laptop' ? 'cp-3 has been down' : 'but its host is up'],
  ])('stops the window at %j', ({ node, from, to }, reason) => {
    const screens = between(replays[name].screens, from, to);
    expect(new Set(screens.map(({ word }) => word))).toEqual(new Set(['WAIT', 'STOP']));
    expect(screens.flatMap(({ approved }) => approved).filter((label) => label !== node)).toEqual([]);
    expect(screens.at(-1)).toMatchObject({ word: 'STOP', lines: expect.stringContaining(reason) });
  });

  test('is named by a top that starts after the boot', () => {
    // Without the lock of drain-ready, nothing shows that etcd has restarted.
    const samples = between(startLater(recordings[name], at('04:27:40')), 0, brokenApiServer.to).map((sample) => ({
      ...sample,
      reservation: undefined,
    }));
    expect(replay(samples).screens.at(-1)?.lines).toMatch(/etcd is running on cp-2, but its .* \| (WAIT|NO) Keep/);
  });

  test('is not forgotten if the broken node is uncordoned', () => {
    const samples = editNodes(recordings[name], 'cp-2', { cordoned: false });
    expect(replay(samples).screens.at(-1)?.lines).toMatch(/\| NO Keep cp-1 and cp-3 up: .* of cp-2/);
  });
});

test('a drain of the next node is refused while its pods are still being evicted', () => {
  const uncordoned = editNodes(recordings['node-after-reboot'], 'cp-2', { cordoned: false });
  const samples = editNodes(uncordoned, 'cp-3', { cordoned: true, podsLeft: 3 });
  expect(replay(samples).screens.at(-1)?.lines).toMatch(/\| NO Keep .* API server of cp-2 are not back/);
});

/** Changes a node from a minute after the boot of cp-2, and drops the samples from its repair on. */
function editNodes(samples: readonly ClusterSample[], name: string, changes: object): readonly ClusterSample[] {
  return between(samples, 0, brokenApiServer.to).map((sample) => ({
    ...sample,
    members: sample.members.map((member) =>
      member.node?.name === name && sample.at >= at('04:27:00')
        ? { ...member, node: { ...member.node, ...changes } }
        : member,
    ),
  }));
}

describe('the report', () => {
  test('does not call the failed reboot planned', () => {
    expect(summarizePeriod(replays['node-after-reboot'].period)).toMatch(/; cp-2 rebooted as planned\. The worst/);
  });

  test('has no drain time for a node that was already back', () => {
    const [ownNode] = replays['node-after-reboot'].period.nodeSteps;
    expect(ownNode).toMatchObject({ node: 'cp-1', backAt: expect.any(Number), drainedAt: undefined });
  });

  test('from the laptop lists a reboot once, and claims only that no outage was seen', () => {
    const { period } = replays.laptop;
    const rows = period.timeline.filter(({ short }) => short.startsWith('cp-1'));
    expect(rows.map(({ short }) => short)).toEqual(['cp-1 rebooted as planned']);
    expect(summarizePeriod(period)).toMatch(/^No write outage was seen/);
  });
});

describe('the daemon on cp-3, which reads only its own metrics,', () => {
  const { data } = getOnlyObject(parseObjects(readText('manifests/etcdoc.yaml')), 'ConfigMap') as {
    data?: Record<string, string>;
  };
  const shipped = readThresholds({}, parseConfig(data?.['config.yaml'] ?? '', 'config.yaml'));

  async function watchDaemon(thresholds: Thresholds | undefined) {
    const metricsError = { kind: 'refused', text: 'connection refused' } as const;
    const samples = recordings.laptop.map((sample) => {
      const members = sample.members
        .filter(({ name }) => name === 'cp-3')
        .map((member) => (member.metrics ? member : { ...member, metricsError }));
      return removeMemberList({ ...sample, members });
    });
    const { lines, views } = await watchSamples(samples, 'daemon', thresholds);
    return { views, outages: lines.filter(({ check }) => check === 'member-down' || check === 'stale') };
  }

  test('needs the shipped delay to stay quiet during the upgrade', async () => {
    expect(between((await watchDaemon(shipped)).outages, 0, secondWindow)).toEqual([]);
    expect(between((await watchDaemon(undefined)).outages, 0, secondWindow)).not.toEqual([]);
  });

  test('alerts on the broken etcd, and does not take it for the only member', async () => {
    const { views, outages } = await watchDaemon(shipped);
    expect(between(outages, brokenEtcd.from, brokenEtcd.to)[0]?.check).toBe('member-down');
    const view = between(views, brokenEtcd.from, brokenEtcd.to).at(-1) ?? expect.fail();
    expect(getDiagnosis(view).headline).toMatch(/^etcd on \S+ is unreachable, and other members are unknown/);
  });
});
