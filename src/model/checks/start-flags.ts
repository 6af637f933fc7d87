import { namesOf } from '../basics/format.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, unmeasuredMembers } from './check.ts';

const ofCommandLine: Pick<Check, 'unmeasured' | 'notApplicable' | 'unknown'> = {
  unmeasured: (facts) => unmeasuredMembers(facts, ({ sample }) => (sample.flags ? undefined : notKnown)),
  notApplicable: (members) => (members.some(({ sample }) => sample.flags) ? undefined : notKnown),
  unknown: (_, member) => member?.access === 'down',
};

const notKnown = 'the command line is not known';

/** What etcd takes where nothing is set. */
const usual = { heartbeatMs: 100, electionMs: 1000 };
/** With fewer heartbeats within an election timeout, one that comes late costs the leader. */
const leastHeartbeats = 2;

const heartbeatOf = ({ sample }: MemberView): number => sample.flags?.heartbeatMs ?? usual.heartbeatMs;
const electionOf = ({ sample }: MemberView): number => sample.flags?.electionMs ?? usual.electionMs;

/** The voters whose heartbeats come too seldom for this member, when they lead. */
function tooSlowFor(member: MemberView, { members }: Facts): readonly MemberView[] {
  if (member.sample.flags === undefined) return [];
  return members.filter(
    (other) =>
      other !== member &&
      other.role !== 'learner' &&
      other.sample.flags?.heartbeatMs !== undefined &&
      heartbeatOf(other) * leastHeartbeats > electionOf(member),
  );
}

export const electionTimeoutCheck: Check = {
  id: 'election-timeout',
  title: 'election timeout too short for the others',
  reads: '--heartbeat-interval and --election-timeout in the command line of each member, by /debug/vars',
  ...ofCommandLine,
  ofMember: (member, _, facts) => {
    const slow = tooSlowFor(member, facts);
    if (slow.length === 0) return undefined;
    const own = `${electionOf(member)} ms${member.sample.flags?.electionMs === undefined ? ' (no flag)' : ''}`;
    const theirs = `${Math.max(...slow.map(heartbeatOf))} ms`;
    return {
      severity: 'warning',
      text: `has the election timeout ${own}, ${namesOf(slow)} the heartbeat interval ${theirs}`,
      remedy: 'Give all members the same --heartbeat-interval and --election-timeout, and restart one at a time.',
      source: 'etcd tuning guide: both values are the same for all members',
    };
  },
};

export const forceNewClusterCheck: Check = {
  id: 'force-new-cluster',
  title: 'started with --force-new-cluster',
  reads: 'the command line of each member, by /debug/vars',
  ...ofCommandLine,
  ofMember: ({ sample }) =>
    sample.flags?.forcesNewCluster
      ? {
          severity: 'warning',
          text: 'was started with --force-new-cluster: with that flag each start makes it forget all other members',
          remedy: 'Take the flag out of its unit or manifest. This ends when it has been started without it.',
          source: 'etcd configuration: an unsafe flag, for one start',
        }
      : undefined,
};
