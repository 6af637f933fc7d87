import type { CheckId } from '../basics/check-id.ts';
import type { CheckTag } from '../basics/traits.ts';
import { metricIds, registry } from '../metrics/registry.ts';
import { accessDeniedCheck } from './access-denied.ts';
import { addressUnknownCheck } from './address-unknown.ts';
import { alarmCorruptCheck, alarmNospaceCheck, alarmUnknownCheck } from './alarms.ts';
import type { Check } from './check.ts';
import { clockSkewCheck } from './clock-skew.ts';
import { compactionCheck, fragmentationCheck, growthCheck } from './database-size.ts';
import { diskSpaceCheck } from './disk-space.ts';
import { clusterMismatchCheck, endpointDownCheck, staleCheck } from './endpoints.ts';
import { failuresRisingCheck } from './failures-rising.ts';
import { fileSystemHungCheck } from './file-system-hung.ts';
import { defragInFlightCheck, snapshotInFlightCheck } from './in-flight.ts';
import { largeQuotaCheck, manyWatchersCheck } from './known-limits.ts';
import { followerLagCheck, noNewEntryCheck, nothingCommittedCheck, revisionLagCheck } from './lag.ts';
import { leaderLostCheck } from './leader-lost.ts';
import { leaseLeakCheck } from './lease-leak.ts';
import { linearizableReadCheck } from './linearizable-read.ts';
import { memberDiffersCheck } from './member-differs.ts';
import { memberUnstartedCheck } from './member-unstarted.ts';
import { memberDownCheck, memberRestartedCheck, metricsUnavailableCheck } from './members.ts';
import { levelChecks } from './metric-levels.ts';
import { nodeRolesCheck } from './node-roles.ts';
import { nodesCordonedCheck } from './nodes-cordoned.ts';
import { pastTroubleCheck } from './past-trouble.ts';
import { peerCertificateCheck } from './peer-certificate.ts';
import { peerDisconnectedCheck, splitViewCheck } from './peer-disconnected.ts';
import { plannedRebootCheck } from './planned-reboot.ts';
import { leaderChangesCheck, noLeaderCheck, quorumLostCheck, quorumMarginCheck } from './quorum.ts';
import { requestsRefusedCheck } from './requests-refused.ts';
import { restartRiskCheck } from './restart-risk-check.ts';
import { sameNameCheck } from './same-name.ts';
import { electionTimeoutCheck, forceNewClusterCheck } from './start-flags.ts';
import { steadyGrowthCheck } from './steady-growth.ts';
import { certExpiryCheck, clientUrlCheck } from './tls.ts';
import { unlistedEndpointCheck } from './unlisted-endpoints.ts';
import { unusualCpuCheck } from './unusual-cpu.ts';
import { unusualWritesCheck, writeLoadCheck } from './unusual-writes.ts';
import { downgradeEnabledCheck, versionAdvisoryCheck, versionSkewCheck } from './versions.ts';
import { evenMembersCheck, learnerCheck, learnerStuckCheck, tooManyMembersCheck } from './voters.ts';
import { wentBackCheck } from './went-back.ts';

/** Findings of equal severity are listed in this order. */
export const checks: readonly Check[] = [
  endpointDownCheck,
  accessDeniedCheck,
  staleCheck,
  quorumLostCheck,
  quorumMarginCheck,
  noLeaderCheck,
  wentBackCheck,
  nothingCommittedCheck,
  noNewEntryCheck,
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
  memberRestartedCheck,
  metricsUnavailableCheck,
  defragInFlightCheck,
  evenMembersCheck,
  tooManyMembersCheck,
  sameNameCheck,
  clientUrlCheck,
  alarmNospaceCheck,
  alarmCorruptCheck,
  alarmUnknownCheck,
  fragmentationCheck,
  growthCheck,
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
  requestsRefusedCheck,
  versionSkewCheck,
  downgradeEnabledCheck,
  versionAdvisoryCheck,
  clusterMismatchCheck,
  unlistedEndpointCheck,
  certExpiryCheck,
  peerCertificateCheck,
  restartRiskCheck,
  clockSkewCheck,
  nodeRolesCheck,
  largeQuotaCheck,
  manyWatchersCheck,
  unusualCpuCheck,
  failuresRisingCheck,
  steadyGrowthCheck,
  memberDiffersCheck,
  pastTroubleCheck,
];

const metricCheckIds = metricIds.flatMap((id) => registry[id].check?.id ?? registry[id].judgedBy ?? []);

/** The checks with configurable thresholds. The others can only be disabled. */
export const boundedChecks: readonly CheckId[] = checks
  .filter(({ id, levels }) => levels !== undefined || metricCheckIds.includes(id))
  .map(({ id }) => id);

/** The checks that fire when a value falls below the threshold. */
export const checksOfSmallNumbers: readonly CheckId[] = checks
  .filter(({ levels }) => levels?.below)
  .map(({ id }) => id);

export const quietChecks: readonly CheckId[] = checks.filter(({ quiet }) => quiet).map(({ id }) => id);

export const listChecksTagged = (...requested: readonly CheckTag[]): readonly CheckId[] =>
  checks.filter(({ tags }) => tags?.some((tag) => requested.includes(tag))).map(({ id }) => id);
