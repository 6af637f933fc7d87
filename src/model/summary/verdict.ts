import { type Level, type Severity, worseSeverity } from '../basics/severity.ts';
import { hidesAlarms, isHidden, seesLeader } from '../sample/access.ts';
import { hasIssue } from '../view/member-state.ts';
import { listUnaskedVoters } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** The state of the cluster in one word; `unknown` when no member could be measured. */
export type Verdict = 'healthy' | 'degraded' | 'unhealthy' | 'unknown';

/** The lowest severity that leads to exit code 1. */
export type FailOn = 'warning' | 'critical';

/** Exit codes of all commands that judge a cluster. Code 2 means wrong usage and never comes from here. */
export type ExitCode = 0 | 1 | 3;

export type Judgement = { readonly verdict: Verdict; readonly exitCode: ExitCode };

/**
 * The verdict on a view: unhealthy with an alarm of etcd, a critical finding or cause, degraded with a warning, unknown when no member
 * could be measured.
 */
export function judge(view: ClusterView | undefined, failOn: FailOn = 'critical'): Judgement {
  if (view === undefined || !view.members.some(wasMeasured)) return { verdict: 'unknown', exitCode: 3 };
  const worst = worstSeverity(view);
  if (worst !== 'critical' && !(couldAskEnough(view) && tellsAlarms(view))) return { verdict: 'unknown', exitCode: 3 };
  const fails = worst === 'critical' || (worst === 'warning' && failOn === 'warning');
  return { verdict: verdicts[worst], exitCode: fails ? 1 : 0 };
}

/** Whether the next samples will tell a partition from an election, diverged data from a race, or slow reads from chance. */
export const isTooSoon = ({ members, leader }: ClusterView): boolean =>
  members.some(
    (member) =>
      member.mayHaveDiverged ||
      member.readings.linearizableReadSeconds.unknown?.reason === 'collecting' ||
      (leader.id !== undefined &&
        member.role !== 'learner' &&
        hasIssue(member, 'no-leader') &&
        !hasIssue(member, 'cut-off')),
  );

/** A refusal, and a metrics page without numbers, are answers that tell nothing. */
const wasMeasured = ({ sample }: MemberView): boolean => seesLeader(sample) !== undefined;

/** Whether enough voters could be asked, or the missing ones failed by themselves and not because of our own system. */
const couldAskEnough = ({ quorum, members, unasked }: ClusterView): boolean =>
  listUnaskedVoters({ unasked }).length === 0 &&
  ((quorum.state === 'ok' ? quorum.healthy + (quorum.unknown ?? 0) : quorum.healthy) >= quorum.needed ||
    !members.some(({ sample }) => isHidden(sample)));

/** With an alarm on, a cluster with a leader and fast disks refuses every write. */
const tellsAlarms = ({ members }: ClusterView): boolean => !hidesAlarms(members.map(({ sample }) => sample));

/** A cause can be more severe than its findings, so causes count too. Alarms and divergence count under every rule set. */
const worstSeverity = ({ findings, causes, alarms, members }: ClusterView): Severity =>
  alarms.length > 0 || members.some((member) => hasIssue(member, 'diverged'))
    ? 'critical'
    : [...findings, ...causes].map(({ severity }) => severity).reduce(worseSeverity, 'info');

const verdicts: Readonly<Record<Severity, Verdict>> = { critical: 'unhealthy', warning: 'degraded', info: 'healthy' };

/** The exit code for the results of several diagnostics: 1 when one is at or above `failOn`, 3 when all are unknown. */
export function judgeLevels(levels: readonly Level[], failOn: FailOn = 'critical'): ExitCode {
  if (levels.includes('critical') || (failOn === 'warning' && levels.includes('warning'))) return 1;
  return levels.every((level) => level === 'unknown') ? 3 : 0;
}
