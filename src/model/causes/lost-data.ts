import type { Step } from '../basics/step.ts';
import type { Commands } from '../commands/commands.ts';
import { seesLeader } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { leaderOrVoter } from './evidence.ts';
import { initialClusterFlag } from './initial-cluster.ts';

/** How a member that has lost its data becomes one again: the others remember what it had, so that it needs a new id. */
export function rejoinSteps(view: Facts, commands: Commands, member: MemberView): readonly Step[] {
  const others = view.members.filter(({ id }) => id !== member.id);
  const voter = leaderOrVoter({ ...view, members: others });
  const well = others.filter(({ role, sample }) => role !== 'learner' && seesLeader(sample) === true);
  if (voter === undefined || well.length < view.quorum.needed)
    return ['Bring the other members back first: a member can rejoin only while they have quorum'];
  const { name, peerUrls, learner } = member.sample;
  const removal = [
    'Only if its data is permanently lost, replace the member. The others keep quorum. Read all steps first:',
    commands.stopEtcd(member),
    'Move what is left of its data directory aside',
    commands.etcdctl(voter, 'member remove', member.id),
  ];
  if (commands.addsMembers) return [...removal, ...commands.joinAnew(member.label, voter)];
  const flag = initialClusterFlag(view.members.map(({ sample }) => sample));
  return [
    ...removal,
    commands.etcdctl(voter, 'member add', name, ...(learner ? ['--learner'] : []), `--peer-urls=${peerUrls.join(',')}`),
    `Start it with --initial-cluster-state existing and ${flag ?? 'the --initial-cluster value that member add printed'}`,
  ];
}
