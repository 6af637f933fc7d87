import { describe, expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import type { ClusterSample, MemberSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { assessCluster, needsMoreSamples } from '../../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import { type MemberPlans, makeView, simulateSamples } from '../../causes/views.ts';
import { getDrainAnswers } from '../../maintenance/member-states.ts';

/** The seconds that a read takes. `waiting` has had no response, and `none` was not sent. */
type Read = number | 'waiting' | 'timeout' | 'error' | 'none';
type Reads = Readonly<Record<string, readonly Read[]>>;

/** Each list has the reads of a member in the last samples. All earlier reads are fast. */
function watch(reads: Reads, plans: MemberPlans = () => ({}), seconds = 40): ClusterView {
  const lastResults = new Map<string, MemberSample['linearizable']>();
  const samples = simulateSamples(seconds, plans).map((sample, index, all): ClusterSample => {
    const members = sample.members.map((member) => {
      const read = reads[member.name]?.at(index - all.length) ?? 0.002;
      if (member.status === undefined || read === 'none') return { ...member, linearizable: undefined };
      if (read === 'waiting') return { ...member, linearizable: lastResults.get(member.name), isReadOverdue: true };
      const error = { kind: read === 'timeout' ? 'timeout' : 'rpc', text: read.toString() } as const;
      lastResults.set(member.name, { at: sample.at, ...(typeof read === 'number' ? { seconds: read } : { error }) });
      return { ...member, linearizable: lastResults.get(member.name) };
    });
    return { ...sample, members };
  });
  return makeView(samples, { waitsForAlerts: true });
}

const listHealth = ({ members }: ClusterView) => members.map(({ health }) => health);
const summarize = (view: ClusterView) => {
  const { badge, headline, effect } = getDiagnosis(view);
  return `${badge.label} ${headline} ${effect}`.trim();
};
const slowText = 'c does not serve reads in time, so its clients wait. Reads and writes work, but';

describe('the reads through one member', () => {
  test.each<[readonly Read[], string, string, string]>([
    [[0.002], 'ok', 'yes', 'HEALTHY'],
    [[0.3, 0.3, 0.3], 'ok', 'yes', 'HEALTHY'],
    [['none'], 'UNKNOWN', 'unknown', 'HEALTHY'],
    [[0.8], 'UNKNOWN', 'wait', 'HEALTHY'],
    [['waiting'], 'UNKNOWN', 'wait', 'HEALTHY'],
    [['error'], 'UNKNOWN', 'wait', 'HEALTHY'],
    [['waiting', 0.002], 'ok', 'yes', 'HEALTHY'],
    [[0.8, 0.8], 'SLOW', 'no', `DEGRADED ${slowText} are slow through c.`],
    [[0.8, 0.002, 0.8], 'SLOW', 'no', 'DEGRADED'],
    [[0.8, 0.8, 0.002], 'SLOW', 'no', 'DEGRADED'],
    [[0.8, 0.8, 0.002, 0.002], 'ok', 'yes', 'HEALTHY'],
    [[3, 3], 'STALLED', 'no', `UNHEALTHY ${slowText} are slow through c.`],
    [['waiting', 'waiting', 'waiting', 'waiting'], 'STALLED', 'no', `UNHEALTHY ${slowText} not through c.`],
    [['error', 'error'], 'STALLED', 'no', `UNHEALTHY ${slowText} not through c.`],
    [['timeout'], 'STALLED', 'no', 'UNHEALTHY'],
    [['timeout', 'timeout', 0.002], 'ok', 'yes', 'HEALTHY'],
  ])('%j make it %s, and the gate says %s for another', (c, health, answer, summary) => {
    const view = watch({ c });
    expect([listHealth(view), getDrainAnswers(view).b]).toEqual([['ok', 'ok', health], answer]);
    expect(summarize(view).slice(0, summary.length)).toBe(summary);
    expect(getDrainAnswers(view).c).toBe('yes');
  });

  test('that are not confirmed yet make a check take another sample', () => {
    const views = [watch({ c: ['waiting'] }), watch({ c: ['error'] }), watch({ c: ['error', 'error'] }), watch({})];
    expect(views.map(needsMoreSamples)).toEqual([true, true, false, false]);
  });

  test('need to be fast three times in a row before a new process says yes', () => {
    const getAnswer = (c: readonly Read[]) => getDrainAnswers(watch({ c }, undefined, 8)).b;
    expect([[0.8], [0.8, 0.002, 0.002], [0.8, 0.002, 0.002, 0.002]].map(getAnswer)).toEqual([
      'unknown',
      'unknown',
      'yes',
    ]);
  });
});

describe('reads that wait on every member', () => {
  const waiting: readonly Read[] = ['waiting', 'waiting', 'waiting', 'timeout'];
  const listBlamed = ({ findings }: ClusterView) =>
    findings.flatMap(({ check, subjectName }) => (check === 'linearizable-read' ? subjectName : []));

  test('are one finding about the cluster, and close the gate', () => {
    const view = watch({ a: waiting, b: waiting, c: waiting });
    expect([listBlamed(view), assessCluster(view).verdict]).toEqual([['cluster'], 'unhealthy']);
    expect(summarize(view)).toContain('Reads are slow');
    expect(getDrainAnswers(view)).toEqual({ a: 'wait', b: 'wait', c: 'wait' });
  });

  test('blame no follower if only the reads of the leader are fast', () => {
    const view = watch({ b: [0.6, 0.6], c: [0.6, 0.6] });
    expect(listBlamed(view)).toEqual(['cluster']);
    expect(summarize(view)).toContain('Reads are slow');
  });

  test('blame nobody else while the leader is frozen', () => {
    const view = watch({ b: waiting, c: waiting }, (at) => (at > 32 ? { a: 'hung' } : {}));
    expect(listBlamed(view)).toEqual([]);
    expect(getDiagnosis(view).headline).toMatch(/^a /);
  });

  test('do not count against a member after the election', () => {
    const elected = (at: number) => ({ page: makePage(at), status: { leaderId: toMemberId('b'), term: 3n } });
    const view = watch({ b: [...waiting, 0.002], c: [...waiting, 'error'] }, (at) => ({
      ...(at > 30 && { a: 'down' }),
      ...(at === 40 && { b: elected(at), c: elected(at) }),
    }));
    expect(listBlamed(view)).toEqual([]);
  });
});

test("the rates leave out etcdoc's own reads", () => {
  const samples = simulateSamples(80, (at) => ({
    c: { page: makePage(at, { etcd_mvcc_range_total: 3.5 * at, etcd_server_slow_apply_total: at / 2 }) },
  })).map((sample, index) => ({
    ...sample,
    members: sample.members.map((member) => ({ ...member, ownReads: { total: index, slow: index } })),
  }));
  const { members, findings } = makeView(samples);
  expect(members[2]?.readings).toMatchObject({ rangesPerSecond: { value: 3 }, slowApplyPerSecond: { value: 0 } });
  expect(findings).toEqual([]);
});
