import type { CheckId } from '../basics/check-id.ts';
import { metricIds, registry } from '../metrics/registry.ts';
import { accessDeniedCheck } from './access-denied.ts';
import { alarmCorruptCheck, alarmNospaceCheck, alarmUnknownCheck } from './alarms.ts';
import type { Check } from './check.ts';
import { clockSkewCheck } from './clock-skew.ts';
import { compactionCheck, fragmentationCheck, growthCheck } from './database-size.ts';
import { clusterMismatchCheck, endpointDownCheck, staleCheck, unlistedEndpointCheck } from './endpoints.ts';
import { defragInFlightCheck, snapshotInFlightCheck } from './in-flight.ts';
import { largeQuotaCheck, manyWatchersCheck } from './known-limits.ts';
import { followerLagCheck, noNewEntryCheck, nothingCommittedCheck, revisionLagCheck } from './lag.ts';
import { linearizableReadCheck } from './linearizable-read.ts';
import { memberDownCheck, memberRestartedCheck, memberUnstartedCheck, metricsUnavailableCheck } from './members.ts';
import { levelChecks } from './metric-levels.ts';
import { nodeRolesCheck } from './node-roles.ts';
import { nodesCordonedCheck } from './nodes-cordoned.ts';
import { peerDisconnectedCheck, splitViewCheck } from './peer-disconnected.ts';
import { plannedRebootCheck } from './planned-reboot.ts';
import { leaderChangesCheck, noLeaderCheck, quorumLostCheck, quorumMarginCheck } from './quorum.ts';
import { certExpiryCheck, clientUrlCheck } from './tls.ts';
import { unusualWritesCheck, writeLoadCheck } from './unusual-writes.ts';
import { downgradeEnabledCheck, versionAdvisoryCheck, versionSkewCheck } from './versions.ts';
import { evenMembersCheck, learnerCheck, learnerStuckCheck, tooManyMembersCheck } from './voters.ts';

/** ★ The checks, in the order in which findings of equal severity are listed. */
export const checks: readonly Check[] = [
  endpointDownCheck,
  accessDeniedCheck,
  staleCheck,
  quorumLostCheck,
  quorumMarginCheck,
  noLeaderCheck,
  nothingCommittedCheck,
  noNewEntryCheck,
  leaderChangesCheck,
  splitViewCheck,
  nodesCordonedCheck,
  plannedRebootCheck,
  memberDownCheck,
  memberUnstartedCheck,
  memberRestartedCheck,
  metricsUnavailableCheck,
  defragInFlightCheck,
  evenMembersCheck,
  tooManyMembersCheck,
  clientUrlCheck,
  alarmNospaceCheck,
  alarmCorruptCheck,
  alarmUnknownCheck,
  fragmentationCheck,
  growthCheck,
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
  versionSkewCheck,
  downgradeEnabledCheck,
  versionAdvisoryCheck,
  clusterMismatchCheck,
  unlistedEndpointCheck,
  certExpiryCheck,
  clockSkewCheck,
  nodeRolesCheck,
  largeQuotaCheck,
  manyWatchersCheck,
];

const judgedByMetrics = metricIds.flatMap((id) => registry[id].check?.id ?? registry[id].judgedBy ?? []);

/** The checks that compare a number with bounds; the others can only be switched off. */
export const boundedChecks: readonly CheckId[] = checks
  .filter(({ id, levels }) => levels !== undefined || judgedByMetrics.includes(id))
  .map(({ id }) => id);

/** The checks that report a number that is too small. */
export const checksOfSmallNumbers: readonly CheckId[] = checks
  .filter(({ levels }) => levels?.below)
  .map(({ id }) => id);

/** The checks that wake nobody. */
export const quietChecks: readonly CheckId[] = checks.filter(({ quiet }) => quiet).map(({ id }) => id);
