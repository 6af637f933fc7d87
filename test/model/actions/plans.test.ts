import { describe, expect, test } from 'vitest';
import { makeClusterView, makeDownMember, makeMemberView, makeReadings } from '../../../lab/samples/views.ts';
import { screenActions } from '../../../src/model/actions/actions.ts';
import { adviseDefragCleanup, type DefragRequest, planDefragmentation } from '../../../src/model/actions/defrag.ts';
import { type DefragRule, parseDefragRule } from '../../../src/model/actions/defrag-rule.ts';
import { planDisarm } from '../../../src/model/actions/disarm.ts';
import { planDrainReady } from '../../../src/model/actions/drain-ready.ts';
import { concludeAction } from '../../../src/model/actions/outcome.ts';
import { isPlan } from '../../../src/model/actions/plan.ts';
import { planRescue } from '../../../src/model/actions/rescue.ts';
import { planCompaction, planMoveLeader } from '../../../src/model/actions/single-step.ts';
import { checkStep, describePlanStep } from '../../../src/model/actions/steps.ts';
import type { Alarm, ClusterView, MemberView } from '../../../src/model/view/view.ts';

const MiB = 2 ** 20;
const makeSizeReadings = (size: number, inUse: number, quota = 2048) =>
  makeReadings({ dbSizeBytes: size * MiB, dbInUseBytes: inUse * MiB, quotaBytes: quota * MiB });
const leader = makeMemberView('m1', { role: 'leader', readings: makeSizeReadings(900, 300) });
const follower = makeMemberView('m2', { readings: makeSizeReadings(800, 300) });
const other = makeMemberView('m3', { readings: makeSizeReadings(400, 300) });
const learner = makeMemberView('m4', {
  role: 'learner',
  sample: { ...makeMemberView('m4').sample, learner: true, status: undefined },
});
const healthy = makeClusterView([leader, follower, other]);
const parseRule = (text: string) => parseDefragRule(text) as DefragRule;

const defaultRequest: DefragRequest = { compaction: true, moveLeader: true, isWholeCluster: true };
const buildDefragPlan = (view: ClusterView, request: Partial<DefragRequest> = {}) => {
  const plan = planDefragmentation(view, { ...defaultRequest, ...request });
  if (!isPlan(plan)) throw new Error(`no plan: ${plan.reason}`);
  return plan;
};
const listStepOrder = (steps: readonly Parameters<typeof describePlanStep>[0][]) =>
  steps.map((step) => (step.kind === 'defragment' ? step.member.label : step.kind));
const withAlarm = (member: MemberView, type: 'NOSPACE' | 'CORRUPT') => ({
  ...member,
  alarms: [{ memberId: member.id, memberName: member.label, type }],
});

describe('a defragmentation', () => {
  test('compacts, does followers first and the leader last, and disarms the alarm', () => {
    expect(listStepOrder(buildDefragPlan(healthy, { disarm: { maxUsedRatio: 0.9 } }).steps)).toEqual([
      'compact',
      'm2',
      'm3',
      'm1',
      'disarm',
      'try-write',
    ]);
  });

  test('with a rule includes a full member that does not yet report the space freed by compaction', () => {
    const due = { rule: parseRule('dbSizeFree > 100*1024*1024') };
    const full = { ...other, readings: makeSizeReadings(2048, 2047) };
    const getVerdict = (member: MemberView, rules = due) => {
      const view = makeClusterView([leader, follower, member]);
      const step = buildDefragPlan(view, { condition: rules }).steps.find(
        (one) => 'member' in one && one.member?.id === member.id,
      );
      return step && checkStep(step, view).kind;
    };
    expect(getVerdict(full)).toBe('skip');
    expect(getVerdict(withAlarm(full, 'NOSPACE'))).toBe('passed');
    expect(getVerdict(withAlarm(full, 'NOSPACE'), { rule: parseRule('dbSize > 3000*1024*1024') })).toBe('skip');
  });

  test('keeps the current leader last when leadership changes', () => {
    const { steps, reorder } = buildDefragPlan(healthy, { disarm: { maxUsedRatio: 0.9 } });
    const now = makeClusterView([{ ...leader, role: 'follower' }, { ...follower, role: 'leader' }, other]);
    expect(listStepOrder(reorder?.(steps.slice(1), now) ?? [])).toEqual(['m3', 'm1', 'm2', 'disarm', 'try-write']);
    expect(listStepOrder(reorder?.(steps.slice(-2), now) ?? [])).toEqual(['disarm', 'try-write']);
  });

  test("transfers leadership once, just before the leader's turn, and only if needed", () => {
    const { steps, reorder } = buildDefragPlan(healthy, { compaction: false });
    const last = steps.slice(-1);
    const turn = reorder?.(last, healthy) ?? [];
    expect(listStepOrder(turn)).toEqual(['move-leader', 'm1']);
    expect(listStepOrder(reorder?.(turn.slice(1), healthy) ?? [])).toEqual(['m1']);
    const never = buildDefragPlan(healthy, {
      compaction: false,
      condition: { rule: parseRule('dbSize > 999*1024*1024') },
    });
    expect(listStepOrder(never.reorder?.(never.steps.slice(-1), healthy) ?? [])).toEqual(['m1']);
  });

  test('estimates downtime from the size in use, and says whether writes block', () => {
    const { steps, cautions } = buildDefragPlan(healthy);
    expect(describePlanStep(steps[3] ?? { kind: 'compact' })).toBe(
      'defragment m1: 900M, 300M in use; its clients are blocked for about 4.4s; the leader is moved first',
    );
    expect(cautions.join()).not.toContain('lease');
    expect(buildDefragPlan(healthy, { moveLeader: false }).cautions).toContain(
      'Leases cannot be renewed while the leader m1 is defragmented, for about 4.4s.',
    );
    expect(buildDefragPlan(makeClusterView([leader])).cautions).toContain(
      'All clients are blocked meanwhile, for about 4.4s, because there is no other member.',
    );
    const old = makeClusterView([leader, { ...follower, version: '3.5.4' }, other]);
    expect(buildDefragPlan(old).cautions).toContainEqual(
      expect.stringMatching(/^m2 runs 3\.5\.4: a crash during online defragmentation /),
    );
  });

  test('lists known bugs of the releases and advises checking remote disks', () => {
    const old = makeClusterView([leader, follower, other].map((member) => ({ ...member, version: '3.5.16' })));
    expect(buildDefragPlan(old).cautions.slice(0, 3)).toEqual([
      'm1, m2 and m3 run 3.5.16: a snapshot received during defragmentation can corrupt the member (rare).',
      'm1, m2 and m3 run 3.5.16: a member that runs out of disk space during defragmentation crashes on the next write.',
      'm1, m2 and m3 need disk space for a copy of the data, 300M at most. No disk is visible from here, so check df first.',
    ]);
    const patched = makeClusterView([leader, follower, other].map((member) => ({ ...member, version: '3.6.17' })));
    expect(buildDefragPlan(patched).cautions[0]).toMatch(/^m1, m2 and m3 need disk space /);
  });

  test('from the menu of the screen does not compact', () => {
    const plan = screenActions.find(({ id }) => id === 'defrag')?.plan(healthy, undefined);
    expect(listStepOrder(plan && isPlan(plan) ? plan.steps : [])).toEqual(['m2', 'm3', 'm1']);
  });

  test('ends as unknown only if it could not reach a voter that was asked for', () => {
    const privatePort = {
      witness: { reason: 'private-port', isRunning: true, traffic: 'heard' },
      statusError: { kind: 'address', text: 'it serves clients only on its own host' },
    } as const;
    const view = makeClusterView([leader, follower, { ...other, sample: { ...other.sample, ...privatePort } }]);
    const conclude = (members?: DefragRequest['members']) =>
      concludeAction(buildDefragPlan(view, { members }), { outcomes: [], remaining: [], cancelled: false });
    expect(conclude()).toMatchObject({ status: 'unknown', summary: expect.stringContaining('m3 cannot be') });
    expect(conclude({ ids: [follower.id], problems: [] }).status).toBe('done');
  });

  test('the local disk stands for those of all members', () => {
    const owner = { memberId: follower.id, clusterId: healthy.clusterId ?? '' };
    const plan = (freeMebi: number, request: Partial<DefragRequest> = {}, diskOwner = owner) =>
      planDefragmentation(
        healthy,
        { ...defaultRequest, compaction: false, ...request },
        { freeBytes: freeMebi * MiB, reserveBytes: 256 * MiB, owner: diskOwner },
      );
    const reason =
      'a defragmentation needs 556M of disk space (a copy of 300M and a reserve), but m2 has only 100M free: add at least 479M, and check the other members with df';
    expect(plan(100)).toEqual({ kind: 'refused', reason });
    expect(plan(100, { members: { ids: [other.id], problems: [] } })).toEqual({ kind: 'refused', reason });
    expect(plan(100, { compaction: true })).toMatchObject({
      cautions: expect.arrayContaining([expect.stringContaining(reason)]),
    });
    expect(JSON.stringify(plan(100 + 479))).not.toContain('disk space');
    expect(plan(100, { condition: { rule: parseRule('dbSize > 999*1024*1024') } })).toHaveProperty('steps');
    expect(plan(100, {}, { ...owner, clusterId: 'another' })).toMatchObject({
      cautions: expect.arrayContaining([expect.stringContaining('No disk is visible from here')]),
    });
  });

  test('explains after a failure what to do before the next write', () => {
    const full = 'write /var/lib/etcd/member/snap/db.tmp.1: no space left on device';
    expect(adviseDefragCleanup('m2', '3.5.16', full)).toBe(
      'm2 runs 3.5.16 and will crash on the next write: free disk space, remove member/snap/db.tmp.* in its data directory and restart it',
    );
    expect(adviseDefragCleanup('m2', '3.5.30', full)).toBe(
      'free disk space and remove member/snap/db.tmp.* in its data directory',
    );
    expect(adviseDefragCleanup('m2', '3.5.16', 'the connection was closed')).toMatch(/^check that m2 is running /);
  });

  test('skips learners and, on request, members that other hosts cannot reach', () => {
    const local = { ...other, sample: { ...other.sample, clientUrls: ['https://127.0.0.1:2379'] } };
    const plan = buildDefragPlan(makeClusterView([leader, follower, local, learner]), { excludeLocalhost: true });
    expect(listStepOrder(plan.steps)).toEqual(['compact', 'm2', 'm1']);
    expect(plan.skipped).toEqual([
      'm3 is skipped: it advertises only a loopback address',
      'm4 is skipped: learners reject defragmentation',
    ]);
  });

  test('is confirmed by name for one member, and by cluster id prefix for several', () => {
    const one = buildDefragPlan(healthy, { members: { ids: [follower.id], problems: [] } });
    expect(listStepOrder(one.steps)).toEqual(['compact', 'm2']);
    expect(one.confirm?.word).toBe('m2');
    expect(buildDefragPlan(healthy).confirm?.word).toBe('9c1f');
  });

  test('re-evaluates its rule before each member', () => {
    const [step] = buildDefragPlan(healthy, {
      compaction: false,
      condition: { rule: parseRule('dbSizeFree > 300*1024*1024') },
    }).steps;
    if (step?.kind !== 'defragment') throw new Error('the first step is defragmentation');
    expect(describePlanStep(step)).toContain('m2 if the rule is true at that point (now true)');
    expect(checkStep(step, healthy)).toEqual({ kind: 'passed' });
    const smaller = makeClusterView([leader, { ...follower, readings: makeSizeReadings(400, 300) }, other]);
    expect(checkStep(step, smaller)).toEqual({ kind: 'skip', reason: 'the rule is false for m2 (400M, 300M in use)' });
  });

  test("evaluates its rule with the member's quota or an explicit one", () => {
    const condition = { rule: parseRule('dbQuotaUsage > 0.8') };
    const listDue = (request: Partial<DefragRequest>) =>
      buildDefragPlan(healthy, { compaction: false, ...request }).steps.map(
        (step) => step.kind === 'defragment' && step.condition?.isMet,
      );
    expect(listDue({ condition })).toEqual([false, false, false]);
    expect(listDue({ condition: { ...condition, quotaBytes: 900 * MiB } })).toEqual([true, false, true]);
  });
});

describe('nothing is changed', () => {
  const plans: readonly [string, (view: ClusterView) => unknown][] = [
    ['defrag', (view) => planDefragmentation(view, defaultRequest)],
    ['move-leader', (view) => planMoveLeader(view, undefined)],
    ['compact', (view) => planCompaction(view, undefined)],
    ['disarm', planDisarm],
  ];
  const states: readonly [string, ClusterView, string, string][] = [
    [
      'while there is no quorum',
      makeClusterView([leader, makeDownMember('m2'), makeDownMember('m3')]),
      'refused',
      'there is no quorum',
    ],
    [
      'while a voter is down',
      makeClusterView([leader, follower, makeDownMember('m3')]),
      'refused',
      'm3 is unreachable',
    ],
    [
      'while a voter hangs',
      makeClusterView([leader, follower, { ...other, state: { kind: 'hung' } }]),
      'refused',
      'm3 is hung',
    ],
    [
      'while data is damaged',
      makeClusterView([leader, follower, withAlarm(other, 'CORRUPT')]),
      'refused',
      'CORRUPT alarm is active',
    ],
    [
      'when the cluster is unreachable',
      makeClusterView([makeDownMember('m1'), makeDownMember('m2')]),
      'unknown',
      'all members are unreachable',
    ],
  ];
  for (const [when, view, kind, reason] of states)
    test.each(plans)(`${when}: %s`, (_, plan) => {
      expect(plan(view)).toMatchObject({ kind, reason: expect.stringContaining(reason) });
    });

  test('and an already planned step is stopped', () => {
    const view = makeClusterView([leader, follower, makeDownMember('m3')]);
    for (const step of buildDefragPlan(healthy, { disarm: { maxUsedRatio: 0.9 } }).steps)
      expect(checkStep(step, view)).toMatchObject({ kind: 'blocked', reason: 'm3 is unreachable' });
  });

  test('but a full database does not block the action', () => {
    expect(
      listStepOrder(buildDefragPlan(makeClusterView([withAlarm(leader, 'NOSPACE'), follower, other])).steps),
    ).toHaveLength(4);
  });
});

describe('the leader', () => {
  test('is moved to the voter with the least unused space, and not to one with a slow disk', () => {
    expect(planMoveLeader(healthy, undefined)).toMatchObject({ title: 'move the leader from m1 to m3' });
    const slow = makeClusterView([leader, follower, { ...other, state: { kind: 'degraded', issues: ['slow'] } }]);
    expect(planMoveLeader(slow, undefined)).toMatchObject({ title: 'move the leader from m1 to m2' });
  });

  test.each([
    ['a learner', learner, 'm4 is a learner'],
    [
      'a member that is behind',
      { ...other, readings: makeReadings({ raftIndexLag: 5000 }) },
      'm3 lags by more than 1,000 entries',
    ],
    ['a member that is down', makeDownMember('m3'), 'm3 is unreachable'],
  ])('is not moved to %s', (_, target, reason) => {
    const others = [leader, follower, ...(target === learner ? [other] : []), target];
    expect(planMoveLeader(makeClusterView(others), target)).toMatchObject({
      kind: 'refused',
      reason: expect.stringContaining(reason),
    });
  });

  test('is moved to a voter that all others would follow, unless another is specified', () => {
    const five = [
      leader,
      follower,
      other,
      makeMemberView('m4'),
      makeMemberView('m5', { readings: makeSizeReadings(900, 300) }),
    ];
    const cutLinks = (...pairs: readonly (readonly [MemberView, MemberView])[]): ClusterView => {
      return { ...makeClusterView(five), silentPairs: pairs.map(([from, to]) => ({ from: from.id, to: to.id })) };
    };
    const [, m2, m3, m4, m5] = five as [MemberView, MemberView, MemberView, MemberView, MemberView];
    const view = cutLinks([m2, m3], [m4, m3]);
    expect(planMoveLeader(view, undefined)).toMatchObject({ title: 'move the leader from m1 to m5' });
    expect(planMoveLeader(view, m2)).toMatchObject({
      title: 'move the leader from m1 to m2',
      cautions: [expect.anything(), 'm3 and m2 cannot reach each other, so m3 would have no leader.'],
    });
    expect(planMoveLeader(cutLinks([m2, m3], [m4, m3], [m5, m3]), m3)).toMatchObject({
      kind: 'refused',
      reason: 'm3 reaches only 2 of 5 voters, including itself, but a leader needs 3',
    });
  });

  test('stays if it is already the target or no other member can lead', () => {
    expect(planMoveLeader(healthy, leader)).toMatchObject({ kind: 'nothing' });
    expect(planMoveLeader(makeClusterView([leader, learner]), undefined)).toMatchObject({ kind: 'refused' });
  });
});

test('a compaction is rejected beyond the latest revision, and is a no-op if already done', () => {
  expect(planCompaction(healthy, 8_412_772n)).toMatchObject({ kind: 'refused' });
  expect(planCompaction(healthy, 8_401_200n)).toMatchObject({ kind: 'nothing' });
  expect(planCompaction(healthy, 8_412_771n)).toMatchObject({ steps: [{ kind: 'compact', revision: 8_412_771n }] });
});

describe('while another alarm is active', () => {
  const makeAlarmView = (...types: Alarm['type'][]) =>
    makeClusterView([leader, follower, other], {
      alarms: types.map((type) => ({ memberId: '0', memberName: '', type })),
    });
  const everyPlan = (view: ClusterView) => [
    planDefragmentation(view, defaultRequest),
    planMoveLeader(view, undefined),
    planCompaction(view, undefined),
    planRescue(view),
    planDrainReady(view, follower, 60),
    planDisarm(view),
  ];

  test.each(['CORRUPT', 'UNKNOWN'] as const)('%s without a member id: nothing is changed', (type) => {
    for (const plan of everyPlan(makeAlarmView(type)))
      expect(plan).toMatchObject({ kind: 'refused', reason: expect.stringMatching(/alarm.* is active/) });
    for (const step of buildDefragPlan(healthy).steps)
      expect(checkStep(step, makeAlarmView(type))).toMatchObject({ kind: 'blocked' });
  });

  const makeVersionsView = (...versions: readonly (string | undefined)[]): ClusterView => {
    const view = makeAlarmView('CORRUPT', 'NOSPACE');
    return { ...view, members: view.members.map((member, at) => ({ ...member, version: versions[at] })) };
  };

  test.each(['3.5.37', undefined])('one of two alarms is not disarmed alone with a member on release %s', (version) => {
    const both = makeVersionsView('3.6.0', version, '3.6.0');
    for (const type of ['NOSPACE', 'CORRUPT'] as const) {
      expect(planDisarm(both, [type])).toMatchObject({
        kind: 'refused',
        advice: { command: 'etcdoc disarm corrupt nospace' },
      });
      expect(checkStep({ kind: 'disarm', alarms: [type], maxUsedRatio: 0.9 }, both)).toMatchObject({ kind: 'blocked' });
    }
    expect(planDisarm(both, ['NOSPACE', 'CORRUPT'])).toMatchObject({
      steps: [{ kind: 'compare' }, { kind: 'disarm', alarms: ['CORRUPT', 'NOSPACE'] }, { kind: 'try-write' }],
      cautions: [expect.stringMatching(/^Stop the clients first/)],
    });
  });

  test('NOSPACE: the leader is moved only as part of clearing it', () => {
    const full = makeAlarmView('NOSPACE');
    expect(planMoveLeader(full, undefined)).toMatchObject({
      kind: 'refused',
      advice: { command: 'etcdoc rescue nospace' },
    });
    expect(checkStep({ kind: 'move-leader', from: leader }, full)).toEqual({ kind: 'passed' });
  });

  test('naming an inactive alarm does not succeed', () => {
    expect(planDisarm(makeAlarmView('NOSPACE'), ['CORRUPT'])).toMatchObject({ kind: 'refused' });
  });

  test('from 3.6 only NOSPACE is disarmed, and the other is reported as remaining', () => {
    const both = makeVersionsView('3.6.0', '3.6.17', '3.7.4');
    const plan = planDisarm(both);
    expect(plan).toMatchObject({
      steps: [{ kind: 'disarm' }],
      cautions: ['Alarm CORRUPT stays active, so etcd keeps rejecting writes.'],
    });
    expect(isPlan(plan) && plan.steps.map((step) => checkStep(step, both))).toEqual([{ kind: 'passed' }]);
    expect(planRescue(both)).toMatchObject({ kind: 'refused' });
  });

  test('CORRUPT is not disarmed unless named', () => {
    expect(planDisarm(makeAlarmView('CORRUPT'))).toMatchObject({
      reason: expect.stringContaining('the members hold different data'),
      advice: { where: expect.stringContaining('only if all members agree') },
    });
  });
});

test('without a quota no member is full, and any alarm can be disarmed', () => {
  const free = (member: MemberView): MemberView => {
    const none = { level: 'ok', unknown: { reason: 'no-quota' } } as const;
    return { ...member, readings: { ...member.readings, quotaBytes: none, quotaUsedRatio: none } };
  };
  const view = makeClusterView([free(leader), free(withAlarm(follower, 'NOSPACE')), free(other)]);
  expect(planDisarm(view)).toMatchObject({ steps: [{ kind: 'disarm' }, { kind: 'try-write' }], cautions: [] });
  expect(isPlan(planRescue(view))).toBe(true);
  const condition = { rule: parseRule('dbQuotaUsage > 0.1') };
  expect(buildDefragPlan(view, { condition }).steps).toContainEqual(
    expect.objectContaining({ condition: { ...condition, isMet: false } }),
  );
});

test('disarms an alarm only once there is free space', () => {
  expect(planDisarm(healthy)).toMatchObject({ kind: 'nothing' });
  const full = { ...withAlarm(follower, 'NOSPACE'), readings: makeSizeReadings(2040, 300) };
  expect(planDisarm(makeClusterView([leader, full, other]))).toMatchObject({
    kind: 'refused',
    reason: expect.stringContaining('m2 uses >99% of its quota'),
  });
  expect(planDisarm(makeClusterView([leader, withAlarm(follower, 'NOSPACE'), other]))).toMatchObject({
    steps: [{ kind: 'disarm' }, { kind: 'try-write' }],
  });
});
