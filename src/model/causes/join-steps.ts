import { isLoopback } from '../basics/loopback.ts';
import type { Optional, Step } from '../basics/step.ts';
import { shellWord } from '../commands/command-line.ts';
import type { Commands } from '../commands/commands.ts';
import { hostIn } from '../commands/endpoint.ts';
import { seesLeader } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext } from './cause-row.ts';
import { leaderOrVoter } from './evidence.ts';

/** Quotes etcd's error, which is usually why the user is investigating. */
export const noOtherLearner = 'it blocks other learners ("too many learner members in cluster")';

export const joinAnew = ({ commands, view }: CauseContext): readonly Step[] =>
  commands.joinAnew('its host', leaderOrVoter(view));

/** The flags that start an etcd called `name` as the `listed` member. */
export function joinFlags({ view }: CauseContext, listed: MemberView, name: string): string {
  // etcd identifies peers by URL, so an unnamed member can be given any name.
  const members = view.members.map(({ id, label, sample }) => ({ ...sample, name: id === listed.id ? name : label }));
  const flag = initialClusterFlag(members) ?? 'the --initial-cluster value that member add printed';
  return `--initial-cluster-state existing and ${flag}`;
}

/** Steps to add an empty etcd. It joins as a learner, so that it cannot break quorum before it starts. */
export function addSteps(context: CauseContext, name: string, peerUrls: readonly string[]): readonly Optional<Step>[] {
  if (context.commands.addsMembers) return joinAnew(context);
  const voter = leaderOrVoter(context.view);
  // Remote peers would resolve a loopback URL to their own host.
  const isLocal = peerUrls.some((url) => isLoopback(hostIn(url) ?? '')) && !isLoopbackCluster(context);
  const isTaken = context.view.members.some(({ sample, access }) => sample.name === name && access !== 'down');
  const urls = peerUrls.length === 0 || isLocal ? 'PEER_URL' : peerUrls.join(',');
  return [
    voter &&
      context.commands.etcdctl(
        voter,
        'member add',
        isTaken ? 'OTHER_NAME' : name || 'NAME',
        '--learner',
        `--peer-urls=${urls}`,
      ),
    'Start it with the settings that member add printed, and promote it once it has caught up',
  ];
}

const isLoopbackCluster = ({ view }: CauseContext): boolean =>
  view.members.every(({ sample }) => sample.peerUrls.every((url) => isLoopback(hostIn(url) ?? '')));

export type InitialMember = { readonly name: string; readonly peerUrls: readonly string[] };

/** Returns undefined unless every member has a unique name and a peer URL. */
export function initialClusterFlag(members: readonly InitialMember[]): string | undefined {
  const names = new Set(members.map(({ name }) => name));
  if (names.size < members.length || names.has('') || members.some(({ peerUrls }) => peerUrls.length === 0))
    return undefined;
  const pairs = members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
  return `--initial-cluster ${shellWord(pairs.join(','))}`;
}

/** A member that lost its data needs a new id, because the other members remember its raft progress. */
export function rejoinSteps(view: Facts, commands: Commands, member: MemberView): readonly Step[] {
  const others = view.members.filter(({ id }) => id !== member.id);
  const voter = leaderOrVoter({ ...view, members: others });
  const healthy = others.filter(({ role, sample }) => role !== 'learner' && seesLeader(sample) === true);
  if (voter === undefined || healthy.length < view.quorum.needed)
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
