import { expect, test } from 'vitest';
import { labIgnoredReasons } from '../../../lab/cluster/ignored-reasons.ts';
import { formatUtcTime } from '../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { formatSignal } from '../../../src/model/maintenance/signal.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { createPeriod } from '../../../src/model/timeline/period/period.ts';
import { summarizePeriod } from '../../../src/report/period/summary.ts';

// `top` on a kubeadm node with real kubelets, RKE2's listen addresses, simulated production disks, and host names that
// differ from the node names.
// - after-power-loss: cp-1, two minutes after cp-2 and cp-3 were without power for 40 seconds.
// - database-blocked: cp-1, while each fdatasync of the database of cp-3 hangs for 70 seconds.
// - window-after-outage: cp-3, during the rolling reboot script, which began 13 minutes after such a power loss.

async function replay(name: string, edit = (sample: ClusterSample) => sample) {
  const monitor = createMonitor({ ...screenOptions, ignoredReasons: labIgnoredReasons });
  const period = createPeriod();
  const screens = [];
  for await (const sample of readSamples(`test/fixtures/recordings/after-outage/${name}.ndjson.gz`)) {
    const view = monitor.push(edit(sample));
    period.add(monitor);
    const { badge, headline, goOn } = getDiagnosis(view);
    const lines = `${badge.label} ${headline}${goOn ? ` | ${formatSignal(goOn)} ${goOn.text}` : ''}`;
    screens.push({ view, lines, color: badge.color, word: goOn?.word });
  }
  return { screens, summary: summarizePeriod(period.result() ?? expect.fail()) };
}

test.each(['after-power-loss', 'database-blocked', 'window-after-outage'])('%s is as reviewed', async (name) => {
  const { screens, summary } = await replay(name);
  const maskNumbers = (text = '') => text.replace(/\b\d[\dms]*/g, '#');
  const changes = screens
    .filter(({ lines }, index) => maskNumbers(lines) !== maskNumbers(screens[index - 1]?.lines))
    .map(({ view, lines }) => `${formatUtcTime(view.at)} ${lines}\n`);
  await expect(`${changes.join('')}\n${summary}\n`).toMatchFileSnapshot(`goldens/${name}.txt`);
});

test('hosts without power were down for longer than their reset connections show', async () => {
  const { screens, summary } = await replay('after-power-loss');
  const [outage] = screens.at(-1)?.view.timeline?.filter(({ severity }) => severity === 'critical') ?? [];
  const seconds = Array.from(outage?.text.matchAll(/down at least (\d+)s/g) ?? [], ([, value]) => Number(value));
  expect(seconds).not.toEqual([]);
  for (const value of seconds) expect(value).toSatisfy((one: number) => one > 10 && one < 50);
  expect(summary).toMatch(/^Before the first sample, quorum was lost for at least \d\ds/);
});

test('a member that answers only with its metrics is named, and its clients count as affected', async () => {
  const { screens, summary } = await replay('database-blocked');
  const hung = screens.filter(({ view }) => view.members[2]?.state.kind === 'hung').slice(2);
  expect(hung.length).toBeGreaterThan(25);
  expect(new Set(hung.map(({ color, lines }) => `${color} ${lines}`))).toEqual(
    new Set(['red AT RISK cp-3 has stopped applying entries, so its clients wait.']),
  );
  expect(summary).toContain('Clients were affected for 1m06s');
});

const withoutPast = (sample: ClusterSample) => ({ ...sample, diagnostics: { ...sample.diagnostics, past: undefined } });

/** The boot of cp-3 is five minutes later, so that only the missing cordons show that neither was planned. */
const withSeparateBoots = (sample: ClusterSample) => ({
  ...sample,
  members: sample.members.map((member) =>
    member.node?.rebootedAt && member.name === 'cp-3'
      ? { ...member, node: { ...member.node, rebootedAt: member.node.rebootedAt + 300_000 } }
      : member,
  ),
});

test.each([
  ['were simultaneous', withoutPast],
  ['had no cordon', withSeparateBoots],
])('reboots that %s are no steps of the next maintenance', async (_, edit) => {
  const { screens } = await replay('window-after-outage', edit);
  expect(screens.map(({ word }) => word)).not.toContain('DONE');
  expect(screens.map(({ lines }) => lines)).toContainEqual(expect.stringContaining('cp-1 is done'));
});
