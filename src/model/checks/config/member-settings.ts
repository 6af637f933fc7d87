import { formatBytes, joinLabels } from '../../../util/format.ts';
import { capitalize, joinFirstFew } from '../../../util/strings.ts';
import { inEtcdArg } from '../../core/step.ts';
import { describeForcedStart, findForcedStart } from '../../maintenance/forced-start.ts';
import type { Facts } from '../../view/facts.ts';
import { findDifferences } from '../../view/members/member-differences.ts';
import { findQuotaMismatch } from '../../view/quota.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, isSubjectDown, listMissingMetrics, listUnmeasured } from '../check.ts';

const flagCheckDefaults: Pick<Check, 'unmeasured' | 'notApplicable' | 'isInconclusive'> = {
  unmeasured: (facts) => listUnmeasured(facts, ({ sample }) => (sample.flags ? undefined : noFlagsReason)),
  notApplicable: (members) => (members.some(({ sample }) => sample.flags) ? undefined : noFlagsReason),
  isInconclusive: isSubjectDown,
};

const noFlagsReason = 'the command line is unknown';

const etcdDefaults = { heartbeatMs: 100, electionMs: 1000 };
/** With fewer heartbeats per election timeout, a single late heartbeat triggers an election. */
const minHeartbeats = 2;

const getHeartbeatMs = ({ sample }: MemberView): number => sample.flags?.heartbeatMs ?? etcdDefaults.heartbeatMs;
const getElectionMs = ({ sample }: MemberView): number => sample.flags?.electionMs ?? etcdDefaults.electionMs;

/** Finds the voters that, as leader, would send heartbeats too rarely for this member. */
function findSlowHeartbeatPeers(member: MemberView, { members }: Facts): readonly MemberView[] {
  if (member.sample.flags === undefined) return [];
  return members.filter(
    (other) =>
      other !== member &&
      other.role !== 'learner' &&
      other.sample.flags?.heartbeatMs !== undefined &&
      getHeartbeatMs(other) * minHeartbeats > getElectionMs(member),
  );
}

export const electionTimeoutCheck: Check = {
  id: 'election-timeout',
  title: 'election timeout too short',
  alertText: 'the election timeout is too short for the heartbeat interval',
  alertRemedy: 'Use the same --heartbeat-interval and --election-timeout on all members.',
  runbook: 'configuration-risks',
  standingUpTo: 'warning',
  inputs: '--heartbeat-interval and --election-timeout of each member, from /debug/vars or its process',
  ...flagCheckDefaults,
  evaluateMember: (member, _, facts) => {
    const slow = findSlowHeartbeatPeers(member, facts);
    if (slow.length === 0) return undefined;
    const timeout = `${getElectionMs(member)} ms${member.sample.flags?.electionMs === undefined ? ' (default)' : ''}`;
    const interval = `${Math.max(...slow.map(getHeartbeatMs))} ms`;
    return {
      severity: 'warning',
      text: `has an election timeout of ${timeout}, but the heartbeat interval of ${joinLabels(slow)} is ${interval}`,
      remedy: `Set the same --heartbeat-interval and --election-timeout on all members ${inEtcdArg}, and restart them one at a time.`,
      source: 'etcd tuning guide: use the same values on all members',
    };
  },
};

/** A command line alone is not enough, because a variable can set it too. */
const hasReadSettings = ({ sample }: MemberView): boolean =>
  sample.host?.nextStart !== undefined || findForcedStart(sample) !== undefined;

function explainUnreadSettings(member: MemberView): string | undefined {
  if (hasReadSettings(member)) return undefined;
  return member.sample.flags
    ? "only the command line is known; the environment needs etcdoc on the member's host"
    : noFlagsReason;
}

export const forceNewClusterCheck: Check = {
  id: 'force-new-cluster',
  title: 'started with --force-new-cluster',
  alertText: 'force-new-cluster is set, so the next start drops the other members',
  alertRemedy: "Take the setting out of the member's configuration before etcd restarts.",
  runbook: 'configuration-risks',
  inputs: 'the flags, environment and config file of a local member; the command line of the others, from /debug/vars',
  unmeasured: (facts) => listUnmeasured(facts, explainUnreadSettings),
  notApplicable: (members) =>
    members.some((member) => member.sample.flags || hasReadSettings(member)) ? undefined : noFlagsReason,
  isInconclusive: isSubjectDown,
  evaluateMember: ({ sample }) => {
    const forced = findForcedStart(sample);
    if (forced === undefined) return undefined;
    const { text, remedy } = describeForcedStart(forced);
    const source = 'etcd configuration: an unsafe flag, meant for a single start';
    return { severity: 'warning', text: `it ${text}`, remedy: `${capitalize(remedy)}.`, source };
  },
};

/** Reports settings and sizes in which a member differs from the others. Only a smaller quota is known to do harm. */
export const memberDiffersCheck: Check = {
  id: 'member-differs',
  title: 'member differs',
  alertText: "the member's settings or sizes differ from the others",
  alertRemedy: 'Run etcdoc check -v to see the difference.',
  runbook: 'configuration-risks',
  standingUpTo: 'warning',
  inputs: 'the quota, the tuning flags and all sizes and counts of each member',
  // A rolling change of the configuration passes through this state.
  forSeconds: 900,
  clearSeconds: 60,
  evaluateMember: (member, _, facts) => {
    const source = 'comparison with the other members';
    const quota = findQuotaMismatch(facts);
    if (quota?.members.includes(member)) {
      const { value = 0 } = member.readings.quotaBytes;
      const text = `its quota of ${formatBytes(value)} is smaller than that of another member`;
      return { severity: 'warning', value, unit: 'bytes', text, remedy: `${capitalize(quota.remedy)}.`, source };
    }
    const differences = findDifferences(member, facts.members, { withLoad: false }).filter(
      ({ kind }) => kind !== 'version',
    );
    if (differences.length === 0) return undefined;
    const texts = differences.map(({ text }) => text);
    const text = joinFirstFew(texts, 3, '; ');
    return { severity: 'info', text, remedy: 'Check whether the difference is intended.', source };
  },
  unmeasured: listMissingMetrics,
  notApplicable: (members) => (members.length === 1 ? 'the cluster has one member' : undefined),
  isInconclusive: ({ members }) => members.some(({ access }) => access === 'down'),
};
