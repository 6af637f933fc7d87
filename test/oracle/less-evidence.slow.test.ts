import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { labIgnoredReasons } from '../../lab/cluster/ignored-reasons.ts';
import { removeMemberList, removeMetrics, removeNodes, skewClock } from '../../lab/oracle/reduce-evidence.ts';
import { formatUtcTime } from '../../lab/samples/watch-recording.ts';
import { createSeededRandom } from '../../lab/seeded-scenario.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { findCheck } from '../../src/model/checks/custom-thresholds.ts';
import { isPresent } from '../../src/model/core/step.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import type { Finding } from '../../src/model/view/finding.ts';
import { getCurrentState } from '../../src/model/view/members/member-state.ts';
import { assessService, type ServiceState } from '../../src/model/view/service.ts';
import type { ClusterView, MemberView } from '../../src/model/view/view.ts';

const fixtures = join(import.meta.dirname, '../fixtures');
const seed = Number(process.env.ETCDOC_TEST_SEED || 1);
/** Each recording is tested on one seeded stretch of this many samples. */
const stretch = 16;

type Reduction = (sample: ClusterSample, index: number, from: number, fromAt: number) => ClusterSample | undefined;

const reductions: Record<string, Reduction> = {
  'a later start': (sample, index, from) => (index < from ? undefined : sample),
  'a later start without a first member list': (sample, index, from) => {
    if (index === from) return { ...removeMemberList(sample), members: [] };
    return index < from ? undefined : sample;
  },
  'no metrics': (sample) => removeMetrics(sample, () => false),
  'no member list': removeMemberList,
  'no nodes': removeNodes,
  'a gap': (sample, index, from) => (index > 0 && index < from && index >= from - 4 * stretch ? undefined : sample),
  'a clock that is set back': (sample, _index, _from, fromAt) => skewClock(sample, 3_600_000, fromAt),
  'a clock that is set forward': (sample, _index, _from, fromAt) => skewClock(sample, -7_200_000, fromAt),
};

/** Returns the views of the stretch, by sample index. The samples before it only fill the history. */
function replay(samples: readonly (ClusterSample | undefined)[], from: number) {
  const monitor = createMonitor({ windowSeconds: 60, ignoredReasons: labIgnoredReasons });
  const views = new Map<number, ClusterView>();
  for (const [index, sample] of samples.entries()) {
    if (sample && index < from) monitor.append(sample);
    else if (sample) views.set(index, monitor.push(sample));
  }
  return views;
}

/** No monitor can know a latency, a rate or an election from before its start. */
function restsOnEarlierSamples(full: ClusterView, reduced: ClusterView): boolean {
  const isOverTime = ({ check }: Finding) =>
    findCheck(check)?.tags?.some((tag) => ['latency', 'request', 'slow-leader'].includes(tag));
  return (
    reduced.historySeconds < full.historySeconds &&
    full.findings.some((finding) => finding.severity !== 'info' && isOverTime(finding))
  );
}

/** Only its own metrics show that a member is slow. Like `drain-ready`, the screen then names that gap. */
const admitsUnknownLatency = (full: ClusterView, text: string): boolean =>
  /disk latency.* not checked/i.test(text) &&
  full.findings.some(({ check, severity }) => severity !== 'info' && findCheck(check)?.tags?.includes('latency'));

function listStrongerClaims(full: ClusterView, reduced: ClusterView): string[] {
  const [before, after] = [getDiagnosis(full), getDiagnosis(reduced)];
  const isStarting = (member?: MemberView) => member !== undefined && getCurrentState(member).kind === 'starting';
  const started = reduced.members.filter(
    (member) => isStarting(member) && !isStarting(full.members.find(({ id }) => id === member.id)),
  );
  const strengths: Partial<Record<ServiceState, number>> = { writes: 1, works: 2 };
  const [service, reducedService] = [assessService(full), assessService(reduced)];
  return [
    before.goOn &&
      before.goOn.word !== 'GO' &&
      after.goOn?.word === 'GO' &&
      !restsOnEarlierSamples(full, reduced) &&
      !admitsUnknownLatency(full, after.goOn.text) &&
      `GO ${after.goOn.text} instead of ${before.goOn.text}`,
    (strengths[reducedService] ?? 0) > (strengths[service] ?? 0) && `"${reducedService}" instead of "${service}"`,
    ...started.map(({ label, problem }) => `${label} ${problem}`),
  ].filter(isPresent);
}

test.each(globSync('**/*.ndjson.gz', { cwd: fixtures }).sort())(
  'less evidence makes no claim stronger in %s',
  async (file) => {
    const recorded = await Array.fromAsync(readSamples(join(fixtures, file)));
    const from = createSeededRandom(seed, file).between(0, Math.max(0, recorded.length - stretch));
    const samples = recorded.slice(0, from + stretch);
    const full = replay(samples, from);
    const claims = Object.entries(reductions).flatMap(([name, reduce]) =>
      [
        ...replay(
          samples.map((sample, index) => reduce(sample, index, from, samples[from]?.at ?? 0)),
          from,
        ),
      ].flatMap(([index, view]) =>
        listStrongerClaims(full.get(index) ?? expect.fail(), view).map(
          (claim) => `${name}, ${formatUtcTime(view.at)}: ${claim}`,
        ),
      ),
    );
    expect(claims).toEqual([]);
  },
);
