import type { Refusal } from '../core/gate-result.ts';
import type { Facts } from '../view/facts.ts';
import { listClusterProblems, type ProblemId } from './cluster-problems.ts';

/**
 * Each gate protects one kind of maintenance. `drain-down` is the drain of a voter that is already unreachable,
 * `action` is a change such as a defragmentation, and `membership` is every stage of a member's replacement.
 */
export type Gate = (typeof everyGate)[number];

const everyGate = ['drain', 'drain-down', 'drain-learner', 'upgrade', 'action', 'membership', 'removal'] as const;

/** The gates that each problem blocks. */
const blockedGates: Readonly<Record<ProblemId, readonly Gate[]>> = {
  unreachable: everyGate,
  'member-list': everyGate,
  'no-quorum': everyGate,
  'no-leader': ['drain', 'drain-down', 'upgrade', 'action', 'membership', 'removal'],
  'no-commits': ['drain', 'drain-down', 'upgrade', 'action', 'removal'],
  'alarms-hidden': ['drain', 'drain-down', 'upgrade', 'action'],
  // An action with --no-expand is limited to the given members on purpose.
  'unqueried-voter': ['drain', 'drain-down', 'upgrade', 'membership', 'removal'],
  'unqueried-learner': ['upgrade'],
  // An action takes the lock itself, and waits for it.
  lock: ['drain', 'drain-down', 'removal'],
  'lock-unknown': ['drain', 'drain-down', 'removal'],
  // Compaction, defragmentation and a leader transfer are the cure for NOSPACE, and a removal is the cure for CORRUPT.
  nospace: ['drain', 'upgrade'],
  alarm: ['drain', 'upgrade', 'action'],
  // A drain and a removal count the healthy voters that would remain instead. An upgrade restarts every member.
  'failed-voter': ['upgrade', 'action'],
  'degraded-member': ['upgrade'],
  'no-status': ['upgrade'],
  'peer-links': ['upgrade'],
  // For the other gates, these two are also a `failed-voter`.
  'no-address': ['drain', 'drain-down'],
  defrag: ['drain'],
  divergence: ['drain', 'drain-down', 'upgrade'],
  snapshot: ['drain'],
  // A leader transfer can be the cure.
  'leader-changes': ['drain', 'upgrade'],
  // A recovery has its own step that removes the setting.
  'force-new-cluster': ['drain', 'drain-down', 'drain-learner', 'upgrade'],
};

/** Returns the problems that block a gate, most fundamental first. `subjectId` is the member under maintenance. */
export const listGateProblems = (facts: Facts, gate: Gate, subjectId?: string): readonly Refusal<ProblemId>[] =>
  listClusterProblems(facts).filter(
    ({ id, exemptId }) => blockedGates[id].includes(gate) && (exemptId === undefined || exemptId !== subjectId),
  );
