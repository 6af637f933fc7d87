import { describe, expect, test } from 'vitest';
import { toMemberId } from '../../../../lab/samples/samples.ts';
import { assessDrains } from '../../../../src/model/maintenance/can-drain.ts';
import type { StatusSample } from '../../../../src/model/sample/sample.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import { makeView } from '../../causes/views.ts';
import { buildSample, buildSamples, buildView, type Cluster, listDrainable } from '../../maintenance/member-states.ts';

const findState = (view: ClusterView) => view.members.find(({ id }) => id === toMemberId('c'))?.state;
const matchDegraded = (issue: string) => ({ kind: 'degraded', issues: expect.arrayContaining([issue]) });
const gone = { status: false, page: false } as const;

test.each<[Cluster[string], object]>([
  ['healthy', { kind: 'up' }],
  ['slow', matchDegraded('slow')],
  ['lagging', matchDegraded('lagging')],
  ['defragmenting', matchDegraded('defragmenting')],
  ['leaderless', matchDegraded('no-leader')],
  ['receivingSnapshot', matchDegraded('snapshot-transfer')],
  ['stopping', { kind: 'stopping' }],
  ['crashed', { kind: 'down' }],
  ['poweredOff', { kind: 'down' }],
  ['hung', { kind: 'hung' }],
  ['neverStarted', { kind: 'never-started' }],
  ['noAddress', { kind: 'unknown', reason: 'no-address' }],
  ['accessDenied', { kind: 'unknown', reason: 'denied' }],
])('the state of a member that is %s', (c, state) => expect(findState(buildView({ c }))).toEqual(state));

test('a member whose metrics return before its API is starting', () => {
  const view = buildView({ c: (seconds) => (seconds < 8 ? gone : { status: false }) });
  expect(findState(view)?.kind).toBe('starting');
});

test('a graceful shutdown is not blamed on the network or a certificate', () => {
  const { causes } = buildView({ c: 'stopping' });
  expect(causes).not.toEqual([]);
  expect(JSON.stringify(causes)).not.toMatch(/firewall|certificate/);
});

describe('divergence', () => {
  const withStatus = (status: (seconds: number) => Partial<StatusSample>): Cluster => ({
    c: (seconds) => ({ status: status(seconds) }),
  });

  test.each([899n, 901n, 600n])('revision %i against 900 at the same index is critical', (revision) => {
    const view = buildView(withStatus(() => ({ revision })));
    expect(findState(view)).toEqual(matchDegraded('diverged'));
    expect([assessCluster(view).exitCode, view.quorum.healthy, listDrainable(view)]).toEqual([1, 2, ['c']]);
    expect(view.causes[0]).toMatchObject({ cause: 'data-differs', subjectName: 'c', severity: 'critical' });
  });

  test('a single mismatch raises no alarm, but blocks drain approval', () => {
    const view = buildView(withStatus((seconds) => (seconds === 8 ? { revision: 899n } : {})));
    expect([findState(view), listDrainable(view)]).toEqual([{ kind: 'up' }, []]);
  });

  test('a member that has entries left to apply has not diverged', () => {
    const view = buildView(withStatus((seconds) => ({ revision: 897n, appliedIndex: BigInt(997 + seconds) })));
    expect(findState(view)).toEqual({ kind: 'up' });
  });

  test('it ends when the revisions agree again', () => {
    const view = makeView([...buildSamples({ c: 'diverged' }), buildSample(12, {})]);
    expect(findState(view)).toEqual({ kind: 'up' });
  });
});

test('unqueried voters count toward the quorum and make the verdict unknown', () => {
  const unasked = ['d', 'e'].map((name) => ({ id: toMemberId(name), name, learner: false }));
  const view = makeView(buildSamples({}).map((sample) => ({ ...sample, unasked })));
  expect(view.quorum).toMatchObject({ voters: 5, needed: 3, healthy: 3 });
  expect(assessDrains(view).map(({ answer }) => answer)).toEqual(['unknown', 'unknown', 'unknown']);
  expect(assessCluster(view).exitCode).toBe(3);
});
