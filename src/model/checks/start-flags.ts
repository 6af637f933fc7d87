import { namesOf } from '../basics/format.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, unmeasuredMembers } from './check.ts';
import { warnOfRisks } from './restart-risk-check.ts';

const ofCommandLine: Pick<Check, 'unmeasured' | 'notApplicable' | 'unknown'> = {
  unmeasured: (facts) => unmeasuredMembers(facts, ({ sample }) => (sample.flags ? undefined : notKnown)),
  notApplicable: (members) => (members.some(({ sample }) => sample.flags) ? undefined : notKnown),
  unknown: (_, member) => member?.access === 'down',
};

const notKnown = 'the command line is unknown';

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
  title: 'election timeout too short',
  reads: '--heartbeat-interval and --election-timeout of each member, from /debug/vars',
  ...ofCommandLine,
  ofMember: (member, _, facts) => {
    const slow = tooSlowFor(member, facts);
    if (slow.length === 0) return undefined;
    const own = `${electionOf(member)} ms${member.sample.flags?.electionMs === undefined ? ' (default)' : ''}`;
    const theirs = `${Math.max(...slow.map(heartbeatOf))} ms`;
    return {
      severity: 'warning',
      text: `has an election timeout of ${own}, but the heartbeat interval of ${namesOf(slow)} is ${theirs}`,
      remedy:
        'Set the same --heartbeat-interval and --election-timeout on all members, and restart them one at a time.',
      source: 'etcd tuning guide: use the same values on all members',
    };
  },
};

export const forceNewClusterCheck: Check = {
  id: 'force-new-cluster',
  title: 'started with --force-new-cluster',
  reads: 'the command line of each member, from /debug/vars',
  ...ofCommandLine,
  ofMember: (member, _, facts) =>
    member.sample.flags?.forcesNewCluster
      ? warnOfRisks('force-new-cluster', member, facts, 'etcd configuration: an unsafe flag, meant for a single start')
      : undefined,
};
