import type { Verdict } from '../core/report.ts';
import { getWorstSeverity, type Level, type Severity } from '../core/severity.ts';
import { areAlarmsHidden, isReconnecting, isUnobservable, seesLeader } from '../sample/access.ts';
import { awaitsWitness, hasIssue } from '../view/members/member-state.ts';
import {
  getBestCaseMargin,
  hasUnseenNode,
  listLeaderlessEndpoints,
  listUnknownVoters,
  listUnqueriedVoters,
} from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

export type ClusterVerdict = 'healthy' | 'degraded' | 'unhealthy' | 'unknown';

export const verdictLevels: Readonly<Record<ClusterVerdict, Level>> = {
  healthy: 'ok',
  degraded: 'warning',
  unhealthy: 'critical',
  unknown: 'unknown',
};

/** The lowest severity that leads to exit code 1. */
export type FailOn = 'warning' | 'critical';

/** Exit codes of the commands that assess a cluster. Code 2 (usage error) is set elsewhere. */
export type ExitCode = 0 | 1 | 3;

export type ClusterAssessment = { readonly verdict: ClusterVerdict; readonly exitCode: ExitCode };

/** An alarm or a critical problem means unhealthy, a warning degraded, and too little data unknown. */
export function assessCluster(view: ClusterView | undefined, failOn: FailOn = 'critical'): ClusterAssessment {
  if (view === undefined || !(hasMeasurement(view) || hasLocalProof(view))) return { verdict: 'unknown', exitCode: 3 };
  const worst = findWorstSeverity(view);
  if (worst !== 'critical' && !isEstablished(view)) return { verdict: 'unknown', exitCode: 3 };
  const hasWarning = worst === 'warning' || view.findings.some(({ isUsual }) => isUsual);
  const fails = worst === 'critical' || (hasWarning && failOn === 'warning');
  return { verdict: verdicts[worst], exitCode: fails ? 1 : 0 };
}

/** More samples tell a partition or a stall from an election, divergence from a race, and slowness from a burst. */
export const needsMoreSamples = ({ members, leader, isLeaderWorking, commitsStalledSince }: ClusterView): boolean =>
  members.some(
    (member) =>
      member.mayHaveDiverged ||
      (awaitsWitness(member) && leader.id !== undefined) ||
      member.hasUnconfirmedTrend ||
      (member.role === 'leader' &&
        member.sample.metrics !== undefined &&
        isLeaderWorking === false &&
        commitsStalledSince === undefined) ||
      (hasSuspectedLatency(member) && !members.some(({ slowness }) => slowness)) ||
      member.readings.linearizableReadSeconds.unknown?.reason === 'collecting' ||
      (leader.id !== undefined &&
        member.role !== 'learner' &&
        hasIssue(member, 'no-leader') &&
        !hasIssue(member, 'cut-off')),
  );

const hasSuspectedLatency = ({ latency }: MemberView): boolean =>
  Object.values(latency?.judgments ?? {}).some(({ state }) => state === 'suspected');

/** Rates need two metrics pages. A busy member or a port-forward that is slow to open can miss one. */
export const lacksSecondPage = ({ sample, readings }: MemberView): boolean =>
  sample.metrics !== undefined && readings.walFsyncP99.unknown?.reason === 'collecting';

/** A rejected request or an empty metrics page is a response without data. */
const hasMeasurement = (view: ClusterView): boolean =>
  view.members.some(({ sample, indirect }) => indirect || seesLeader(sample) !== undefined) ||
  listLeaderlessEndpoints(view).length > 0;

/** The host can show that its etcd is unusable without any response from it. */
const hasLocalProof = ({ findings }: ClusterView): boolean =>
  findings.some(({ check, severity }) => check === 'local-node' && severity === 'critical');

/** A voter in an unknown state can be down, and its cluster one failure from an outage. */
const isEstablished = (view: ClusterView): boolean =>
  hasEnoughVoters(view) && canReadAlarms(view) && !hasUnseenNode(view) && listUnknownVoters(view).length === 0;

/** Whether enough voters were queried, or the missing ones really failed rather than being hidden from etcdoc. */
const hasEnoughVoters = ({ quorum, members, unpolled }: ClusterView): boolean =>
  quorum.voters > 0 &&
  listUnqueriedVoters({ unpolled }).length === 0 &&
  ((quorum.state === 'ok' ? getBestCaseMargin(quorum) >= 0 : quorum.healthy >= quorum.needed) ||
    !members.some(({ sample }) => isUnobservable(sample) && !isReconnecting(sample)));

/** Alarms must be readable, because an alarm blocks all writes in a cluster that otherwise looks healthy. */
const canReadAlarms = ({ members, fallbackReason }: ClusterView): boolean =>
  fallbackReason === undefined && !areAlarmsHidden(members.map(({ sample }) => sample));

/** Causes count because they can outrank their findings. Alarms and divergence count under every rule set. */
const findWorstSeverity = ({ findings, causes, alarms, members }: ClusterView): Severity =>
  alarms.length > 0 || members.some((member) => hasIssue(member, 'diverged'))
    ? 'critical'
    : getWorstSeverity(
        [...findings.filter(({ isUsual }) => !isUsual), ...causes].filter(({ isPending }) => !isPending),
      );

const verdicts: Readonly<Record<Severity, ClusterVerdict>> = {
  critical: 'unhealthy',
  warning: 'degraded',
  info: 'healthy',
};

/** The exit code for several diagnostics: 1 if any reaches `failOn`, and 0 only if every result is established. */
export function getDiagnosticsExitCode(
  results: readonly Pick<Verdict, 'level' | 'isIncomplete'>[],
  failOn: FailOn = 'critical',
): ExitCode {
  if (results.some(({ level }) => level === 'critical' || level === failOn)) return 1;
  return results.some(({ level, isIncomplete }) => level === 'unknown' || isIncomplete) ? 3 : 0;
}
