import type { Cause } from '../view/cause.ts';
import type { Alert, Finding } from '../view/finding.ts';
import { addressUnknown } from './address-unknown.ts';
import { busyHost } from './busy-host.ts';
import type { CauseRow } from './cause-row.ts';
import { certificate } from './certificate.ts';
import { clockDrift } from './clock-drift.ts';
import { clusterMismatch } from './cluster-mismatch.ts';
import { dataDiffers } from './data-differs.ts';
import { fragmentation, noCompaction, quotaExhausted, quotaSoon } from './database-size.ts';
import { defragmentation } from './defragmentation.ts';
import { endpointsUnlisted } from './endpoints-unlisted.ts';
import { entriesNotStored } from './entries-not-stored.ts';
import { expensiveCalls } from './expensive-calls.ts';
import { leaderFlapping } from './leader-flapping.ts';
import { learnerNotPromoted } from './learner-not-promoted.ts';
import { learnerStalled } from './learner-stalled.ts';
import { leaseLeak } from './lease-leak.ts';
import { memberDown, memberHung } from './member-down.ts';
import { memberStarting } from './member-starting.ts';
import { neverStarted } from './never-started.ts';
import { noAnswer } from './no-answer.ts';
import { nodesCordoned, plannedReboot } from './node-maintenance.ts';
import { notCatchingUp } from './not-catching-up.ts';
import { overload } from './overload.ts';
import { partition } from './partition.ts';
import { earlierStall, recentStall } from './past-stall.ts';
import { peerCertificate } from './peer-certificate.ts';
import { proxySet } from './proxy-set.ts';
import { quorumLost } from './quorum-lost.ts';
import { quotaDiffers } from './quota-differs.ts';
import { requestsRefused } from './requests-refused.ts';
import { resourceLeak } from './resource-leak.ts';
import { restart } from './restart.ts';
import { restartRisk } from './restart-risk.ts';
import { runawayWriter } from './runaway-writer.ts';
import { sameName } from './same-name.ts';
import { slowDisk } from './slow-disk.ts';
import { slowNetwork } from './slow-network.ts';
import { snapshotFailing } from './snapshot-failing.ts';
import { timeoutsDiffer } from './timeouts-differ.ts';
import { clientsGone, readBurst, writeBurst } from './unusual-load.ts';
import { downgradeInProgress, upgradeInProgress } from './upgrade-downgrade.ts';
import { wentBack } from './went-back.ts';

/** At equal severity, the earlier cause claims findings first. List each cause before those it can trigger. */
export const causes: readonly CauseRow[] = [
  certificate,
  peerCertificate,
  defragmentation,
  snapshotFailing,
  notCatchingUp,
  expensiveCalls,
  busyHost,
  memberStarting,
  noAnswer,
  addressUnknown,
  quorumLost,
  wentBack,
  nodesCordoned,
  plannedReboot,
  timeoutsDiffer,
  partition,
  entriesNotStored,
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
  leaderFlapping,
  leaseLeak,
  quotaSoon,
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
  resourceLeak,
  recentStall,
  sameName,
  proxySet,
  clockDrift,
  writeBurst,
  readBurst,
  clientsGone,
  restart,
  earlierStall,
];

export function causeOf(
  { check, subject }: Pick<Alert, 'check' | 'subject'>,
  active: readonly Cause[],
): Cause | undefined {
  return active.find(({ explains }) =>
    explains.some((finding) => finding.check === check && finding.subject === subject),
  );
}

/**
 * The note printed after a finding: "slow disk", or "cp-3: slow disk" if another member is the cause. Empty for info
 * findings, and if the finding already names the cause.
 */
export function causeNote({ check, subject, severity }: Finding, active: readonly Cause[]): string {
  const cause = causeOf({ check, subject }, active);
  if (!cause || severity === 'info' || findCauseRow(cause)?.namedBy?.includes(check)) return '';
  const prefix = cause.subject === subject || cause.subject === 'cluster' ? '' : `${cause.subjectName}: `;
  return `${prefix}${causeTitle(cause)}`;
}

export function causeTitle(cause: Cause): string {
  const title = findCauseRow(cause)?.title ?? cause.cause;
  return cause.confidence === 'low' ? `${title}?` : title;
}

export const findCauseRow = ({ cause }: Pick<Cause, 'cause'>): CauseRow | undefined =>
  causes.find(({ id }) => id === cause);
