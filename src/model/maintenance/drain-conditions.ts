import {
  type ConditionStatus,
  closesGate,
  type GateResult,
  gateResults,
  type Refusal,
  resultStatuses,
} from '../core/gate-result.ts';
import { type IgnorableReason, ignorableReasons } from '../core/option-values.ts';
import { isPresent } from '../core/step.ts';
import type { Facts } from '../view/facts.ts';
import { isVoter } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import type { ProblemId } from './cluster-problems.ts';
import { type ConditionRules, type DrainContext, markGap, markUnchecked } from './condition.ts';
import { listGateProblems } from './gates.ts';
import { checkPlannedReboot, nodeRules } from './node-conditions.ts';
import { listHealthyVoters, quorumRules } from './quorum-conditions.ts';
import { checkReportedRisks } from './reported-risks.ts';
import { startRules } from './start-conditions.ts';
import { isDownAlready } from './voter-problems.ts';

const { routineProof, no, pending } = gateResults;

const clusterRules = {
  cluster: {
    findObjections: (context) => listProblems(context).filter(({ id }) => !id.startsWith('lock')),
    prove: ({ facts: { leader, members }, member }) => {
      if (leader.id !== undefined && members.some(({ sample }) => sample.status))
        return routineProof('the cluster has a leader, and no alarm or operation blocks maintenance');
      const reason = 'the leader and the alarms are not checked';
      return isVoter(member) ? pending('unproven', reason) : markGap(reason, 'alarms');
    },
  },
  lock: {
    findObjections: (context) => [
      ...listProblems(context).filter(({ id }) => id.startsWith('lock')),
      checkPlannedReboot(context),
    ],
    // Each poll reads the lock through etcd's API, and reports a failure as a problem.
    prove: ({ facts: { members } }) =>
      members.some(({ sample }) => sample.status)
        ? routineProof('no other member holds the maintenance lock')
        : pending('unproven', 'the maintenance lock is not checked'),
  },
} as const satisfies Readonly<Record<string, ConditionRules>>;

const rules = { ...quorumRules, ...clusterRules, ...nodeRules, ...startRules };

export type ConditionId = keyof typeof rules;
export type ConditionGroup = 'etcd' | 'Kubernetes' | 'next start';

type Row = { readonly id: ConditionId; readonly group: ConditionGroup; readonly isForLearners?: boolean };

/** The drain gate. Among refusals of equal weight, the one of the earlier row is reported first. */
export const drainConditions: readonly Row[] = [
  { id: 'voters', group: 'etcd' },
  { id: 'peer-links', group: 'etcd' },
  { id: 'uptime', group: 'etcd' },
  { id: 'latency', group: 'etcd' },
  { id: 'cluster', group: 'etcd', isForLearners: true },
  { id: 'lock', group: 'etcd' },
  { id: 'api-servers', group: 'Kubernetes', isForLearners: true },
  { id: 'node-readiness', group: 'Kubernetes' },
  { id: 'cordons', group: 'Kubernetes' },
  { id: 'service', group: 'etcd' },
  { id: 'storage', group: 'next start', isForLearners: true },
  { id: 'volatile-storage', group: 'next start', isForLearners: true },
  { id: 'files', group: 'next start', isForLearners: true },
  { id: 'unit', group: 'next start', isForLearners: true },
  { id: 'peer-certificates', group: 'next start', isForLearners: true },
  { id: 'boot', group: 'next start', isForLearners: true },
];

/** One row of the gate, evaluated for one member. */
export type CheckedCondition = {
  readonly id: ConditionId;
  readonly group: ConditionGroup;
  readonly status: ConditionStatus;
  /** One proof, or else all objections. */
  readonly results: readonly GateResult[];
  /** The results that close the gate. */
  readonly blockers: readonly Refusal[];
  /** The refusals that the user has accepted with `--ignore`. */
  readonly ignored: readonly Refusal[];
};

export function createDrainContext(facts: Facts, member: MemberView): DrainContext {
  const others = facts.members.filter((other) => other.id !== member.id && isVoter(other));
  return { facts, member, others, healthy: listHealthyVoters(facts, others) };
}

/**
 * Evaluates the rows that apply to the member. Those about the remaining voters also apply to a member that seems down,
 * because it can be unreachable only from here.
 */
export function checkDrainConditions(context: DrainContext): readonly CheckedCondition[] {
  const { member } = context;
  const obstacle = findObstacle(context);
  if (member.state.kind === 'never-started' && obstacle?.id !== 'unreachable') return [];
  const rows = drainConditions.filter(({ isForLearners }) => isForLearners || isVoter(member));
  const objected = rows.map((row) => {
    const objections = listObjections(context, row, obstacle);
    return { row, condition: objections.length > 0 ? conclude(context, row, objections) : undefined };
  });
  const isRefused = objected.some(({ condition }) => condition !== undefined && condition.blockers.length > 0);
  return objected.map(({ row, condition }) => {
    if (condition) return condition;
    const result = rules[row.id].prove(context);
    // After a refusal, a missing proof is only a consequence, so it is not reported as another blocker.
    return conclude(context, row, [isRefused && closesGate(result) ? markUnchecked(result.reason) : result]);
  });
}

/** A pending result cannot be ignored, because it could hide a fault that the user has not seen. */
export const findIgnorableReason = (
  id: ConditionId,
  { answer, isTransient, ignoredAs }: Refusal,
): IgnorableReason | undefined =>
  answer === 'unknown' && isTransient ? undefined : (ignoredAs ?? ignorableReasons.find((reason) => reason === id));

function conclude({ facts }: DrainContext, { id, group }: Row, results: readonly GateResult[]): CheckedCondition {
  const statuses = results.map(({ answer }) => resultStatuses[answer]);
  const isProven = statuses.length > 0 && statuses.every((status) => status === 'proven');
  const isIgnored = (refusal: Refusal) =>
    facts.ignoredReasons?.some((reason) => reason === findIgnorableReason(id, refusal)) === true;
  const refusals = results.filter(closesGate);
  return {
    id,
    group,
    status: isProven ? 'proven' : (statuses.find((status) => status === 'refused') ?? 'not-checked'),
    results,
    blockers: refusals.filter((refusal) => !isIgnored(refusal)),
    ignored: refusals.filter(isIgnored),
  };
}

function listObjections(
  context: DrainContext,
  { id, group }: Row,
  obstacle: Refusal | undefined,
): readonly GateResult[] {
  const { member } = context;
  if (group !== 'next start' && obstacle !== undefined)
    return [id === (obstacle === onlyVoter ? 'voters' : 'cluster') ? obstacle : skipped];
  const objections = rules[id].findObjections(context).filter(isPresent);
  if (group !== 'next start') return objections;
  // A restart cannot harm a member that is down. If there is an obstacle, only faults in its files are added.
  const canRefuse = ({ isTransient }: Refusal) =>
    !isDownAlready(member) && (obstacle === undefined || (!isTransient && member.sample.host?.startFaults?.length));
  return [...objections, ...checkReportedRisks(member, id)].map((result) =>
    closesGate(result) && !canRefuse(result) ? markUnchecked(result.reason, 'next start') : result,
  );
}

const skipped = markUnchecked('the rest is not checked');

const listProblems = ({ facts, member }: DrainContext): readonly Refusal<ProblemId>[] => {
  if (!isVoter(member)) return listGateProblems(facts, 'drain-learner', member.id);
  return listGateProblems(facts, isDownAlready(member) ? 'drain-down' : 'drain', member.id);
};

/** With one of these problems, the remaining voters cannot be assessed. */
const prerequisiteIds = new Set<ProblemId>(['unreachable', 'member-list', 'no-quorum', 'alarms-hidden', 'no-leader']);

function findObstacle(context: DrainContext): Refusal | undefined {
  const prerequisite = listProblems(context).find(({ id }) => prerequisiteIds.has(id));
  return prerequisite ?? (isVoter(context.member) && context.facts.quorum.voters === 1 ? onlyVoter : undefined);
}

const onlyVoter: Refusal = {
  ...no(
    'only-voter',
    'it is the only voter, so etcd would stop',
    'add members, or take a snapshot and accept the outage',
  ),
  brief: 'etcd has only one voter',
};
