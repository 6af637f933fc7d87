import { isLoopback } from '../basics/loopback.ts';
import type { Optional, Step } from '../basics/step.ts';
import { hostIn } from '../commands/endpoint.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext } from './cause-row.ts';
import { leaderOrVoter } from './evidence.ts';
import { initialClusterFlag } from './initial-cluster.ts';

/** With the words of etcd, which are why people look. */
export const noOtherLearner = 'it blocks other learners ("too many learner members in cluster")';

export const joinAnew = ({ commands, view }: CauseContext): readonly Step[] =>
  commands.joinAnew('its host', leaderOrVoter(view));

/** The flags with which an etcd of this name takes its seat in the member list. */
export function joinFlags({ view }: CauseContext, seat: MemberView, name: string): string {
  // etcd knows the others by their peer URLs: one without a name may be given any.
  const members = view.members.map(({ id, label, sample }) => ({ ...sample, name: id === seat.id ? name : label }));
  const flag = initialClusterFlag(members) ?? 'the --initial-cluster value that member add printed';
  return `--initial-cluster-state existing and ${flag}`;
}

/** How an etcd without data becomes a member. As a learner it cannot take the quorum away while it is not there yet. */
export function addSteps(context: CauseContext, name: string, peerUrls: readonly string[]): readonly Optional<Step>[] {
  if (context.commands.addsMembers) return joinAnew(context);
  const voter = leaderOrVoter(context.view);
  // Others would look for it on their own hosts.
  const isLocal = peerUrls.some((url) => isLoopback(hostIn(url) ?? '')) && !isOnThisHost(context);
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

/** Whether the peers of this cluster talk on one host, as on a host for tests. */
const isOnThisHost = ({ view }: CauseContext): boolean =>
  view.members.every(({ sample }) => sample.peerUrls.every((url) => isLoopback(hostIn(url) ?? '')));
