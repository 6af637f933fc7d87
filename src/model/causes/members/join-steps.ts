import { quoteShellArg } from '../../../util/strings.ts';
import type { Commands } from '../../commands/commands.ts';
import { type CommandStep, type DisruptiveStep, disruptive } from '../../core/step.ts';
import { isLoopbackUrl } from '../../sample/client-urls.ts';
import type { Facts } from '../../view/facts.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';

type InitialMember = { readonly name: string; readonly peerUrls: readonly string[] };

/** Quotes etcd's error, which is usually why the user is investigating. */
export const blocksLearnersText = 'it blocks other learners ("too many learner members in cluster")';

/** The flags that start an etcd called `name` as the `listed` member. */
export function formatJoinFlags({ view }: CauseContext, listed: MemberView, name: string): string {
  // etcd identifies peers by URL, so an unnamed member can be given any name.
  const members = view.members.map(({ id, label, sample }) => ({ ...sample, name: id === listed.id ? name : label }));
  const flag = formatInitialCluster(members) ?? 'the --initial-cluster value that member add printed';
  return `--initial-cluster-state existing and ${flag}`;
}

/** Points to the steps that add an etcd without breaking quorum. */
export function adviseMemberAdd(
  context: CauseContext,
  condition: string,
  name: string,
  peerUrls: readonly string[],
): DisruptiveStep {
  // Remote peers would resolve a loopback URL to their own host.
  const isLocal = peerUrls.some(isLoopbackUrl) && !isLoopbackCluster(context);
  const isTaken = context.view.members.some(({ sample, access }) => sample.name === name && access !== 'down');
  const urls = peerUrls.length === 0 || isLocal ? 'PEER_URL' : peerUrls.join(',');
  const newName = isTaken ? 'OTHER_NAME' : name || 'NAME';
  return context.commands.rescueMember(condition, newName, urls);
}

const isLoopbackCluster = ({ view }: CauseContext): boolean =>
  view.members.every(({ sample }) => sample.peerUrls.every(isLoopbackUrl));

/** Returns undefined unless every member has a unique name and a peer URL. */
function formatInitialCluster(members: readonly InitialMember[]): string | undefined {
  const names = new Set(members.map(({ name }) => name));
  if (names.size < members.length || names.has('') || members.some(({ peerUrls }) => peerUrls.length === 0))
    return undefined;
  const pairs = members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
  return `--initial-cluster ${quoteShellArg(pairs.join(','))}`;
}

/** A member can be replaced only while the others have quorum. */
export function adviseReplacement(
  { quorum }: Facts,
  commands: Commands,
  { label }: MemberView,
  condition: string,
): DisruptiveStep<CommandStep> {
  return quorum.voters > 1 && quorum.healthy >= quorum.needed
    ? commands.rescueMember(condition, label)
    : disruptive(commands.rescueQuorum(condition));
}
