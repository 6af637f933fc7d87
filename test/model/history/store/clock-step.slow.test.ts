import { expect, test } from 'vitest';
import { skewClock } from '../../../../lab/oracle/reduce-evidence.ts';
import { sampleCluster, startTimeMs } from '../../../../lab/samples/samples.ts';
import { createSeededRandom } from '../../../../lab/seeded-scenario.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { createHistory } from '../../../../src/model/history/history.ts';
import { createMonitor, screenOptions } from '../../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { createPeriod } from '../../../../src/model/timeline/period/period.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import { simulateReboots } from '../../maintenance/rolling-reboot.ts';

const seed = Number(process.env.ETCDOC_TEST_SEED || 1);

const listRows = (rows: readonly { at: number; endedAt?: number | undefined; text: string }[] = []) =>
  rows
    .filter(({ text }) => !text.includes('local clock'))
    .map(({ at, endedAt, text }) => [Math.round(at / 100), endedAt && Math.round((endedAt - at) / 100), text]);

function summarize(view: ClusterView = expect.fail()) {
  const { badge, headline, goOn } = getDiagnosis(view);
  const alerts = view.alerts.map(({ key, raisedAt, clearedAt }) => ({ text: key, at: raisedAt, endedAt: clearedAt }));
  return [badge.label, headline, goOn?.text, listRows(alerts), listRows(view.timeline)];
}

/** The screens from sample `from` on, the one before it as the history shows it at the end, and the report. */
function tellStory(samples: readonly ClusterSample[], from: number) {
  const [monitor, period] = [createMonitor(screenOptions), createPeriod()];
  const screens = samples.flatMap((sample, index) => {
    const view = monitor.push(sample);
    period.add(monitor);
    return index < from ? [] : [summarize(view)];
  });
  const { timeline, seconds, gaps } = period.result() ?? expect.fail();
  return {
    screens,
    earlier: summarize(monitor.viewAt(from - 1)).slice(0, 4),
    report: [listRows(timeline), seconds, gaps.count],
  };
}

/** Recorded wall times are rounded, and the host's uptime tells a step from a suspend. */
const withExactTimes = (sample: ClusterSample): ClusterSample => ({
  ...sample,
  members: sample.members.map((member) => ({ ...member, host: { ...member.host, upSeconds: sample.at / 1000 } })),
});

test.each(['reboots', 'crash', 'lost-quorum', 'partition-healed', 'flapping-leader'])(
  'a clock step changes neither the screen nor the report: %s',
  async (name) => {
    const source =
      name === 'reboots' ? simulateReboots(320) : readSamples(`test/fixtures/recordings/faults/${name}.ndjson.gz`);
    const samples = await Array.fromAsync(source, withExactTimes);
    const random = createSeededRandom(seed, name);
    for (const ms of [3_600_000, -600_000]) {
      const from = random.between(2, samples.length - 1);
      const stepped = samples.map((sample) => skewClock(sample, ms, samples[from]?.at ?? 0));
      expect(tellStory(stepped, from), `${ms} ms at sample ${from}`).toEqual(tellStory(samples, from));
    }
  },
);

test.each([
  ['a suspend', sampleCluster(2, {}, { wallOff: 600 })],
  ['a restart of etcdoc', sampleCluster(-500, {}, { wallOff: 1102 })],
])('%s counts as elapsed time and as a gap', (_, sample) => {
  const history = createHistory();
  const [first, second] = [history.push(sampleCluster(0)), history.push(sample)];
  expect([second.secondsSince(first), second.previous, history.at(0)?.at]).toEqual([602, undefined, startTimeMs]);
});

test('a clock that is set with every sample causes few rebuilds, and the history catches up afterwards', () => {
  const history = createHistory();
  const shifts = new Set<number>();
  for (let index = 0; index < 600; index += 1) {
    const moment = history.push(sampleCluster(2 * index, {}, { wallOff: -10 * Math.min(index, 500) }));
    shifts.add(moment.clockShiftMs);
    expect(moment.at - moment.oldest.at).toBe(2000 * index);
  }
  expect(shifts.size).toBeLessThan(60);
  expect(history.at(599)?.at).toBe(startTimeMs + (1198 - 5000) * 1000);
});
