import { expect, test } from 'vitest';
import { startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { checkChange } from '../../../src/model/actions/preconditions.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { assessUpgrade } from '../../../src/model/maintenance/upgrade/gate.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';
import { buildView, fiveMembers, makeAlarmErrors } from './member-states.ts';

const healthy = buildView({});
const withMember = (view: ClusterView, name: string, changes: Partial<MemberView>): ClusterView => ({
  ...view,
  members: view.members.map((member) => (member.label === name ? { ...member, ...changes } : member)),
});
const withAlarm = (type: 'NOSPACE' | 'CORRUPT') =>
  buildView({ c: () => ({ status: { errors: makeAlarmErrors('c', type) } }) });
const canDrainB = (view: ClusterView) => assessDrains(view).find(({ label }) => label === 'b')?.answer === 'yes';

function listClosedGates(view: ClusterView): string {
  const upgrade = assessUpgrade(view, '3.5.30', { evidence: undefined }).reasons.filter(
    ({ answer }) => answer !== 'note',
  );
  const closed = { drain: !canDrainB(view), upgrade: upgrade.length > 0, action: checkChange(view).kind !== 'passed' };
  return Object.entries(closed)
    .flatMap(([gate, isClosed]) => (isClosed ? gate : []))
    .join(' ');
}

test.each<[string, string, ClusterView]>([
  ['no problem', '', healthy],
  ['stalled commits', 'drain upgrade action', { ...healthy, commitsStalledSince: startTimeMs }],
  ['a suspected divergence', 'drain upgrade', withMember(healthy, 'c', { mayHaveDiverged: true })],
  ['unstable leadership', 'drain upgrade', { ...healthy, isLeaderUnstable: true }],
  ['no leader', 'drain upgrade action', { ...healthy, leader: { ...healthy.leader, id: undefined } }],
  ['no member list', 'drain upgrade action', { ...healthy, clusterId: undefined }],
  ['an unreadable lock', 'drain', { ...healthy, lockProblem: 'unreadable' }],
  [
    'a voter that was not queried',
    'drain upgrade',
    { ...healthy, unpolled: [{ id: toMemberId('d'), name: 'd', learner: false }] },
  ],
  ['NOSPACE', 'drain upgrade', withAlarm('NOSPACE')],
  ['CORRUPT', 'drain upgrade action', withAlarm('CORRUPT')],
  ['one of five voters down', 'upgrade action', buildView({ ...fiveMembers, c: 'down' })],
  ['one of five voters slow', 'upgrade', buildView({ ...fiveMembers, c: 'slow' })],
])('with %s, the closed gates are: %s', (_, expected, view) => {
  expect(listClosedGates(view)).toBe(expected);
});
