import { describe, expect, test } from 'vitest';
import { makeClusterView, makeDownMember, makeMemberView } from '../../../lab/samples/views.ts';
import type { ActionPlan, PlanStep } from '../../../src/model/actions/plan.ts';
import { planRescue } from '../../../src/model/actions/rescue.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';

const leader = makeMemberView('m1', { role: 'leader' });
const [m2, m3, m4, m5] = ['m2', 'm3', 'm4', 'm5'].map((label) => makeMemberView(label)) as MemberView[] as [
  MemberView,
  MemberView,
  MemberView,
  MemberView,
];
const makeFullView = (members: readonly MemberView[]): ClusterView =>
  makeClusterView(members, { alarms: [{ memberId: leader.id, memberName: 'm1', type: 'NOSPACE' }] });
const listDefragmented = ({ steps }: ActionPlan) =>
  steps.flatMap((step: PlanStep) => (step.kind === 'defragment' ? [step.member.label] : []));

describe('a full database with a member down', () => {
  const away = makeDownMember('m3');
  const view = makeFullView([leader, m2, away]);

  test('is refused with an alternative command', () => {
    expect(planRescue(view, undefined, { flags: '--user root' })).toEqual({
      kind: 'refused',
      reason: 'm3 is unreachable',
      advice: {
        where: 'the other members have quorum, so you can run it without m3',
        command: 'etcdoc rescue nospace --user root --without m3',
      },
    });
  });

  test('is cleared on the other members on request, with a warning about the risk', () => {
    const plan = planRescue(view, undefined, { without: [away] }) as ActionPlan;
    expect(listDefragmented(plan)).toEqual(['m2', 'm1']);
    expect(plan.skipped).toEqual(['m3 is unreachable and is skipped']);
    expect(plan.cautions.slice(0, 2)).toEqual([
      'All remaining members are needed. If one more fails, quorum is lost and reads and writes stop.',
      'When m3 is back, the next write can raise the alarm again; if so, run etcdoc rescue nospace again.',
    ]);
    expect(plan.suggestNext?.(makeFullView([leader, m2]), true)).toMatch(/^when m3 is back, /);
  });

  test('tolerates one more failure with five members', () => {
    const plan = planRescue(makeFullView([leader, m2, away, m4, m5]), undefined, { without: [away] }) as ActionPlan;
    expect(plan.cautions[0]).toBe('The remaining members tolerate 1 failure.');
  });

  test('prints the command to run if the member dies midway', () => {
    const plan = planRescue(makeFullView([leader, m2, m3, m4, m5]), undefined, {}) as ActionPlan;
    expect(plan.suggestNext?.(makeFullView([leader, m2, away, m4, m5]), false)).toMatchObject({
      command: 'etcdoc rescue nospace --without m3',
    });
    const second = planRescue(makeFullView([leader, m2, away, m4, m5]), undefined, { without: [away] }) as ActionPlan;
    const seen = {
      ...makeFullView([leader, m2, m4, makeDownMember('m5')]),
      quorum: { ...view.quorum, voters: 5, needed: 3 },
    };
    expect(second.suggestNext?.(seen, false)).toMatchObject({ command: 'etcdoc rescue nospace --without m3,m5' });
  });

  test('is not rescued without a quorum, or by excluding a member that is up', () => {
    const lost = makeFullView([leader, makeDownMember('m2'), away]);
    expect(planRescue(lost)).toMatchObject({ reason: 'there is no quorum' });
    expect(planRescue(lost, undefined, { without: [m2, away] })).toMatchObject({ kind: 'refused' });
    expect(planRescue(makeFullView([leader, m2, m3]), undefined, { without: [m3] })).toMatchObject({
      kind: 'refused',
      reason: 'm3 is reachable',
    });
    const busy = { ...m3, state: { kind: 'degraded', issues: ['defragmenting'] } } as const;
    expect(planRescue(makeFullView([leader, m2, busy]))).toMatchObject({ advice: 'run etcdoc check' });
  });
});

test.each([
  ['was never compacted', undefined, /^nothing had ever compacted/],
  ['was compacted by an interrupted rescue', 5000, /^there is no sign of a regular compaction/],
  ['is compacted regularly', 3000, /^$/],
])('after the rescue of a database that %s, the advice matches', (_, compactRevision, advice) => {
  const members = [leader, m2, m3].map((member) => ({
    ...member,
    readings: { ...member.readings, keys: { value: 4000, level: 'ok' as const } },
  }));
  const view = { ...makeFullView(members), revision: 5000n, compactRevision };
  expect((planRescue(view) as ActionPlan).suggestNext?.(view, true) ?? '').toMatch(advice);
});
