import { isLoopback, parseUrlHost } from '../../../util/address.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import type { Commands } from '../../commands/commands.ts';
import type { Optional, Step } from '../../core/step.ts';
import { seesLeader } from '../../sample/access.ts';
import type { Facts } from '../../view/facts.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';
import { pickLeaderOrVoter } from '../evidence.ts';

export type InitialMember = { readonly name: string; readonly peerUrls: readonly string[] };

/** Quotes etcd's error, which is usually why the user is investigating. */
export const blocksLearnersText = 'it blocks other learners ("too many learner members in cluster")';

export const listNodeJoinSteps = ({ commands, view }: CauseContext): readonly Step[] =>
  commands.rejoin('its host', pickLeaderOrVoter(view));

/** The flags that start an etcd called `name` as the `listed` member. */
export function formatJoinFlags({ view }: CauseContext, listed: MemberView, name: string): string {
  // etcd identifies peers by URL, so an unnamed member can be given any name.
  const members = view.members.map(({ id, label, sample }) => ({ ...sample, name: id === listed.id ? name : label }));
  return formatExistingClusterFlags(members);
}

function formatExistingClusterFlags(members: readonly InitialMember[]): string {
  const flag = formatInitialCluster(members) ?? 'the --initial-cluster value that member add printed';
  return `--initial-cluster-state existing and ${flag}`;
}

/** Steps to add an empty etcd. It joins as a learner, so that it cannot break quorum before it starts. */
export function listMemberAddSteps(
  context: CauseContext,
  name: string,
  peerUrls: readonly string[],
): readonly Optional<Step>[] {
  if (context.commands.addsMembers) return listNodeJoinSteps(context);
  const voter = pickLeaderOrVoter(context.view);
  // Remote peers would resolve a loopback URL to their own host.
  const isLocal = peerUrls.some((url) => isLoopback(parseUrlHost(url) ?? '')) && !isLoopbackCluster(context);
  const isTaken = context.view.members.some(({ sample, access }) => sample.name === name && access !== 'down');
  const urls = peerUrls.length === 0 || isLocal ? 'PEER_URL' : peerUrls.join(',');
  const newName = isTaken ? 'OTHER_NAME' : name || 'NAME';
  return [
    voter && context.commands.etcdctl(voter, 'member add', newName, '--learner', `--peer-urls=${urls}`),
    'Start it with the settings that member add printed, and promote it once it has caught up',
  ];
}

const isLoopbackCluster = ({ view }: CauseContext): boolean =>
  view.members.every(({ sample }) => sample.peerUrls.every((url) => isLoopback(parseUrlHost(url) ?? '')));

/** Returns undefined unless every member has a unique name and a peer URL. */
export function formatInitialCluster(members: readonly InitialMember[]): string | undefined {
  const names = new Set(members.map(({ name }) => name));
  if (names.size < members.length || names.has('') || members.some(({ peerUrls }) => peerUrls.length === 0))
    return undefined;
  const pairs = members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
  return `--initial-cluster ${quoteShellArg(pairs.join(','))}`;
}

/** A member that lost its data needs a new id, because the other members remember its raft progress. */
export function listRejoinSteps(view: Facts, commands: Commands, member: MemberView): readonly Step[] {
  const others = view.members.filter(({ id }) => id !== member.id);
  const voter = pickLeaderOrVoter({ ...view, members: others });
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
  if (commands.addsMembers) return [...removal, ...commands.rejoin(member.label, voter)];
  return [
    ...removal,
    commands.etcdctl(voter, 'member add', name, ...(learner ? ['--learner'] : []), `--peer-urls=${peerUrls.join(',')}`),
    `Start it with ${formatExistingClusterFlags(view.members.map(({ sample }) => sample))}`,
  ];
}
