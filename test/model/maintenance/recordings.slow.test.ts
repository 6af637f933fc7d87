import { describe, expect, test } from 'vitest';
import { withRead } from '../../../lab/samples/samples.ts';
import { formatUtcTime, watchSamples } from '../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { pickSuccessor } from '../../../src/model/maintenance/successor.ts';
import type { Thresholds } from '../../../src/model/metrics/thresholds.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { listDrainable } from './member-states.ts';

const replay = async (name: string, thresholds?: Thresholds) =>
  (await watchSamples(readSamples(`test/fixtures/recordings/${name}.ndjson.gz`), 'screen', thresholds)).views;

const replayToEnd = async (name: string, thresholds?: Thresholds) =>
  (await replay(`maintenance/${name}`, thresholds)).at(-1) ?? expect.fail('no samples');

describe('the drain gate', () => {
  test('refuses during a snapshot transfer even if that check is muted; the headline says why', async () => {
    const view = await replayToEnd('snapshot-in-flight', { checks: { 'snapshot-in-flight': false } });
    expect(assessDrains(view).map(({ answer }) => answer)).toEqual(['no', 'no', 'no']);
    expect(getDiagnosis(view).headline).toContain('snapshot');
  });

  test('approves once leadership is stable after a series of elections', async () => {
    // The recording has neither reads nor peer traffic.
    const samples = await Array.fromAsync(
      readSamples('test/fixtures/recordings/maintenance/elections-then-calm.ndjson.gz'),
      withRead,
    );
    const view = (await watchSamples(samples, 'screen')).views.at(-1) ?? expect.fail('no samples');
    expect(getDiagnosis(view).badge.label).toBe('HEALTHY');
    expect(listDrainable(view)).toHaveLength(3);
  });

  test('the advice for a slow leader skips a cordoned follower', async () => {
    const view = await replayToEnd('slow-leader-cordoned-follower');
    const advised = view.causes.flatMap(({ next }) =>
      next.flatMap((step) => (typeof step === 'object' && step.action?.member) || []),
    );
    expect(pickSuccessor(view)?.label).toBe('c');
    expect(advised).toEqual([pickSuccessor(view)?.id]);
  });
});

// etcdoc 0.8.0 recorded these on cp-3 of a kubeadm 1.34 cluster. They contain only the pods that appeared in the WAL.
describe('maintenance on Kubernetes', () => {
  const findViewAt = (views: readonly ClusterView[], time: string) =>
    views.findLast(({ at }) => formatUtcTime(at) <= time) ?? expect.fail(`no sample before ${time}`);

  test('a rebooting host that alternates between refusing and timing out is not flapping', async () => {
    const causes = (await replay('maintenance/long-reboot')).flatMap((view) => view.causes.map(({ cause }) => cause));
    expect(causes).toContain('planned-reboot');
    expect(causes).not.toContain('member-flapping');
  });

  test('a drain blocked by a disruption budget gets no GO', async () => {
    const views = await replay('maintenance/blocked-drain');
    const whileCordoned = views
      .filter(({ at }) => formatUtcTime(at) >= '13:52:34' && formatUtcTime(at) < '13:53:47')
      .map(getDiagnosis);
    expect(new Set(whileCordoned.map(({ goOn }) => goOn?.word))).toEqual(new Set(['WAIT']));
    expect(whileCordoned.filter(({ headline }) => headline.includes('is drained'))).toEqual([]);
    const diagnoseAt = (time: string) => getDiagnosis(findViewAt(views, time));
    expect(diagnoseAt('13:55:52').goOn).toMatchObject({
      word: 'GO',
      text: expect.stringMatching(/^Safe to take down cp-3/),
    });
    expect(diagnoseAt('13:56:00').headline).toContain('at least 3 pods');
    expect(diagnoseAt('13:58:33').goOn?.text).toContain('Move the leader before you take down cp-3');
  });

  test('a reboot of more than two minutes is not a crash loop', async () => {
    const views = await replay('maintenance/long-reboot');
    const badges = views
      .filter(({ at }) => formatUtcTime(at) >= '14:22:44')
      .map((view) => getDiagnosis(view).badge.label);
    expect(new Set(badges)).toEqual(new Set(['MAINTENANCE']));
    expect(getDiagnosis(findViewAt(views, '14:25:30')).headline).toBe(
      'etcd is back on cp-1, but its API server is not back yet.',
    );
  });
});
