import { findCheck } from '../checks/custom-thresholds.ts';
import type { CheckId } from '../core/check-id.ts';
import type { Cause } from '../view/cause.ts';
import type { Alert, Finding } from '../view/finding.ts';
import type { CauseDefinition } from './cause-definition.ts';
import { clusterMismatch } from './config/cluster-mismatch.ts';
import { duplicateName } from './config/duplicate-name.ts';
import { endpointsUnlisted } from './config/endpoints-unlisted.ts';
import { nodeWithoutMember } from './config/node-without-member.ts';
import { proxySet } from './config/proxy-set.ts';
import { timeoutsDiffer } from './config/timeouts-differ.ts';
import { busyHost } from './host/busy-host.ts';
import { clockDrift } from './host/clock-drift.ts';
import { localNodeFault } from './host/local-node.ts';
import { leaseLeak, resourceLeak } from './load/leaks.ts';
import { expensiveCalls, overload } from './load/overload.ts';
import { requestsRefused } from './load/requests-refused.ts';
import { clientsGone, readBurst, runawayWriter, writeBurst } from './load/unusual-load.ts';
import { memberFlapping } from './members/flapping.ts';
import { learnerNotPromoted, learnerStalled } from './members/learners.ts';
import { memberDown, memberHung } from './members/member-down.ts';
import { memberStarting } from './members/member-starting.ts';
import { neverStarted } from './members/never-started.ts';
import { nodesCordoned, plannedReboot } from './members/node-maintenance.ts';
import { restart, restartRisk } from './members/restart.ts';
import { downgradeInProgress, upgradeInProgress } from './members/upgrade-downgrade.ts';
import { addressTaken } from './network/address-taken.ts';
import { addressUnknown } from './network/address-unknown.ts';
import { clusterUnreachable } from './network/cluster-unreachable.ts';
import { partition } from './network/partition.ts';
import { peerNameUnresolved } from './network/peer-names.ts';
import { slowNetwork } from './network/slow-network.ts';
import { leaderFlapping } from './raft/leader-flapping.ts';
import { notCatchingUp, snapshotFailing } from './raft/not-catching-up.ts';
import { notServing } from './raft/not-serving.ts';
import { quorumLost } from './raft/quorum-lost.ts';
import { replicationStalled } from './raft/replication-stalled.ts';
import { certificate } from './security/certificate.ts';
import { peerCertificate } from './security/peer-certificate.ts';
import { dataDiffers } from './storage/data-differs.ts';
import { fragmentation, noCompaction, quotaDiffers, quotaExhausted, quotaNearlyFull } from './storage/database-size.ts';
import { defragmentation } from './storage/defragmentation.ts';
import { earlierStall, recentStall } from './storage/past-stall.ts';
import { dataRollback } from './storage/rollback.ts';
import { slowDisk } from './storage/slow-disk.ts';

/** The order matters only for the documentation. `compareRanks` decides between causes. */
export const causeDefinitions: readonly CauseDefinition[] = [
  addressTaken,
  certificate,
  peerCertificate,
  peerNameUnresolved,
  defragmentation,
  snapshotFailing,
  notCatchingUp,
  expensiveCalls,
  busyHost,
  memberFlapping,
  memberStarting,
  clusterUnreachable,
  addressUnknown,
  quorumLost,
  nodeWithoutMember,
  dataRollback,
  nodesCordoned,
  plannedReboot,
  timeoutsDiffer,
  partition,
  replicationStalled,
  memberHung,
  upgradeInProgress,
  downgradeInProgress,
  memberDown,
  dataDiffers,
  quotaExhausted,
  slowDisk,
  slowNetwork,
  learnerStalled,
  overload,
  notServing,
  leaderFlapping,
  leaseLeak,
  quotaNearlyFull,
  quotaDiffers,
  runawayWriter,
  noCompaction,
  fragmentation,
  clusterMismatch,
  endpointsUnlisted,
  neverStarted,
  learnerNotPromoted,
  requestsRefused,
  restartRisk,
  localNodeFault,
  resourceLeak,
  recentStall,
  duplicateName,
  proxySet,
  clockDrift,
  writeBurst,
  readBurst,
  clientsGone,
  restart,
  earlierStall,
];

const definitionsById = new Map(causeDefinitions.map((definition) => [definition.id, definition]));

export function findCause(alert: Pick<Alert, 'check' | 'subject'>, active: readonly Cause[]): Cause | undefined {
  const matches = ({ check, subject }: Finding) => check === alert.check && subject === alert.subject;
  return active.find(({ explains }) => explains.some(matches));
}

/**
 * The note printed after a finding: "slow disk", or "cp-3: slow disk" if another member is the cause. Empty for info
 * findings, and if the finding already names the cause.
 */
export function formatCauseNote({ check, subject, severity }: Finding, active: readonly Cause[]): string {
  const cause = findCause({ check, subject }, active);
  if (!cause || severity === 'info') return '';
  if (isRestatedBy(cause, check) && !findCauseDefinition(cause)?.isInferred) return '';
  const prefix = cause.subject === subject || cause.subject === 'cluster' ? '' : `${cause.subjectName}: `;
  return `${prefix}${formatCauseTitle(cause)}`;
}

/** A cause restates the findings that point to it, and those about the unreachable members. */
export const isRestatedBy = (cause: Cause, check: CheckId): boolean =>
  cause.because.includes(check) || [findCauseDefinition(cause), findCheck(check)].every((one) => one?.reportsDowntime);

export function formatCauseTitle(cause: Cause): string {
  const title = cause.title ?? findCauseDefinition(cause)?.title ?? cause.cause;
  return cause.confidence === 'low' ? `${title}?` : title;
}

export const findCauseDefinition = ({ cause }: Pick<Cause, 'cause'>): CauseDefinition | undefined =>
  definitionsById.get(cause);
