import type { Unit } from '../../util/format.ts';
import type { CheckId } from '../core/check-id.ts';
import type { CheckTag } from '../core/traits.ts';
import { type MetricId, metricIds, metricRegistry } from '../metrics/registry.ts';
import type { Check } from './check.ts';
import { largeQuotaCheck, manyWatchersCheck } from './config/known-limits.ts';
import { electionTimeoutCheck, forceNewClusterCheck, memberDiffersCheck } from './config/member-settings.ts';
import { restartRiskCheck } from './config/restart-risk.ts';
import { settingsDriftCheck } from './config/settings-drift.ts';
import { downgradeEnabledCheck, versionAdvisoryCheck, versionSkewCheck } from './config/versions.ts';
import { clockSkewCheck } from './host/clock-skew.ts';
import { localNodeCheck } from './host/local-node.ts';
import { nodeRolesCheck, nodesCordonedCheck, plannedRebootCheck } from './host/nodes.ts';
import { failuresRisingCheck } from './load/failures-rising.ts';
import { leaseLeakCheck } from './load/lease-leak.ts';
import { leasesStaleCheck } from './load/leases-stale.ts';
import { requestsRefusedCheck } from './load/requests-refused.ts';
import { steadyGrowthCheck } from './load/steady-growth.ts';
import { unusualCpuCheck } from './load/unusual-cpu.ts';
import { unusualWritesCheck, writeLoadCheck } from './load/write-rate.ts';
import { memberDownCheck, memberRestartedCheck, metricsUnavailableCheck } from './members/availability.ts';
import { logWarningCheck } from './members/log-warning.ts';
import {
  evenMembersCheck,
  learnerCheck,
  learnerStuckCheck,
  memberUnstartedCheck,
  sameNameCheck,
  tooManyMembersCheck,
} from './members/membership.ts';
import { pastFailuresCheck } from './members/past-failures.ts';
import { repeatedFailureCheck } from './members/repeated-failure.ts';
import { levelChecks } from './metric-levels.ts';
import { addressUnknownCheck } from './network/address-unknown.ts';
import { clusterMismatchCheck, endpointDownCheck, staleCheck, unlistedEndpointCheck } from './network/endpoints.ts';
import { peerDisconnectedCheck } from './network/peer-disconnected.ts';
import { splitViewCheck } from './network/split-view.ts';
import {
  applyLagCheck,
  followerLagCheck,
  noNewEntryCheck,
  nothingCommittedCheck,
  revisionLagCheck,
} from './raft/lag.ts';
import { leaderChangesCheck, leaderLostCheck } from './raft/leader-changes.ts';
import { linearizableReadCheck } from './raft/linearizable-read.ts';
import { noLeaderCheck, quorumLostCheck, quorumMarginCheck } from './raft/quorum.ts';
import { accessDeniedCheck } from './security/access-denied.ts';
import { peerCertificateCheck } from './security/peer-certificate.ts';
import { certExpiryCheck, clientUrlCheck } from './security/tls.ts';
import { alarmCorruptCheck, alarmNospaceCheck, alarmUnknownCheck } from './storage/alarms.ts';
import { backupAgeCheck } from './storage/backup-age.ts';
import { compactionCheck, fragmentationCheck, growthForecastCheck } from './storage/database-size.ts';
import { diskSpaceCheck, fileSystemHungCheck } from './storage/file-system.ts';
import { defragInFlightCheck, snapshotInFlightCheck } from './storage/in-flight.ts';
import { rollbackCheck } from './storage/rollback.ts';

/** Findings of equal severity are listed in this order. */
export const checks: readonly Check[] = [
  endpointDownCheck,
  accessDeniedCheck,
  staleCheck,
  quorumLostCheck,
  quorumMarginCheck,
  noLeaderCheck,
  rollbackCheck,
  nothingCommittedCheck,
  noNewEntryCheck,
  applyLagCheck,
  leaderChangesCheck,
  leaderLostCheck,
  electionTimeoutCheck,
  forceNewClusterCheck,
  splitViewCheck,
  nodesCordonedCheck,
  plannedRebootCheck,
  memberDownCheck,
  fileSystemHungCheck,
  addressUnknownCheck,
  memberUnstartedCheck,
  repeatedFailureCheck,
  memberRestartedCheck,
  metricsUnavailableCheck,
  logWarningCheck,
  defragInFlightCheck,
  evenMembersCheck,
  tooManyMembersCheck,
  sameNameCheck,
  clientUrlCheck,
  alarmNospaceCheck,
  alarmCorruptCheck,
  alarmUnknownCheck,
  fragmentationCheck,
  growthForecastCheck,
  diskSpaceCheck,
  compactionCheck,
  ...levelChecks,
  peerDisconnectedCheck,
  snapshotInFlightCheck,
  linearizableReadCheck,
  followerLagCheck,
  revisionLagCheck,
  learnerCheck,
  learnerStuckCheck,
  writeLoadCheck,
  unusualWritesCheck,
  leaseLeakCheck,
  leasesStaleCheck,
  requestsRefusedCheck,
  versionSkewCheck,
  downgradeEnabledCheck,
  versionAdvisoryCheck,
  clusterMismatchCheck,
  unlistedEndpointCheck,
  certExpiryCheck,
  peerCertificateCheck,
  restartRiskCheck,
  settingsDriftCheck,
  localNodeCheck,
  backupAgeCheck,
  clockSkewCheck,
  nodeRolesCheck,
  largeQuotaCheck,
  manyWatchersCheck,
  unusualCpuCheck,
  failuresRisingCheck,
  steadyGrowthCheck,
  memberDiffersCheck,
  pastFailuresCheck,
];

const metricCheckIds = metricIds.flatMap((id) => metricRegistry[id].check?.id ?? metricRegistry[id].checkedBy ?? []);

/** The checks with configurable thresholds. The others can only be disabled. */
export const thresholdChecks: readonly CheckId[] = checks
  .filter(({ id, levels }) => levels !== undefined || metricCheckIds.includes(id))
  .map(({ id }) => id);

/** The checks that fire when a value falls below the threshold. */
export const lowerThresholdChecks: readonly CheckId[] = checks
  .filter(({ levels }) => levels?.below)
  .map(({ id }) => id);

export const nonAlertingChecks: readonly CheckId[] = checks
  .filter(({ neverAlerts }) => neverAlerts)
  .map(({ id }) => id);

export const listChecksTagged = (...requested: readonly CheckTag[]): readonly CheckId[] =>
  checks.filter(({ tags }) => tags?.some((tag) => requested.includes(tag))).map(({ id }) => id);

/** Returns the metric whose thresholds a check uses. */
export const findSharedMetric = (check: CheckId): MetricId | undefined =>
  metricIds.find((id) => (metricRegistry[id].check?.id ?? metricRegistry[id].checkedBy) === check);

/** Returns undefined for a check without thresholds. */
export function findCheckUnit(check: CheckId): Unit | undefined {
  const metric = findSharedMetric(check);
  return metric === undefined ? checks.find(({ id }) => id === check)?.unit : metricRegistry[metric].unit;
}
