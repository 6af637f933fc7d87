import { formatDuration, formatTimes, plural } from '../../../util/format.ts';
import type { Severity } from '../../core/severity.ts';
import { inEtcdArg } from '../../core/step.ts';
import { findStableSince } from '../../history/past/elections.ts';
import { countLeaderChanges, leaderChangeThreshold, measureStableSeconds } from '../../view/leadership.ts';
import { minLeaderLosses } from '../../view/members/leader-contact.ts';
import {
  type Check,
  type CheckContext,
  isSubjectDown,
  listMissingMetrics,
  markUnmeasured,
  markUnmeasuredIfNoApi,
  sharedRemedies,
} from '../check.ts';

const windowSeconds = leaderChangeThreshold.seconds;

/** Counts leader changes in the last 15 minutes, or in the configured window for the critical threshold. */
export const leaderChangesCheck: Check = {
  id: 'leader-changes',
  title: 'leader changes',
  isTextTenseNeutral: true,
  alertText: 'the leader keeps changing',
  unit: 'count',
  runbook: 'leader-changes',
  outlastsFault: true,
  tags: ['absence', 'slow-leader'],
  diagnostic: 'network',
  inputs: 'Status of the members; leaderChanges',
  levels: { warning: leaderChangeThreshold.count },
  clearSeconds: 10,
  evaluate: (_, context) => {
    const { warning = Infinity, critical = Infinity, criticalWithinSeconds = windowSeconds } = getThresholds(context);
    const isCritical = countLeaderChanges(context.moment, criticalWithinSeconds) >= Math.max(1, critical);
    const seconds = isCritical ? criticalWithinSeconds : windowSeconds;
    const threshold = isCritical ? critical : warning;
    const value = countLeaderChanges(context.moment, seconds);
    if (value < Math.max(1, threshold)) return [];
    const stableSeconds = measureStableSeconds(context.moment);
    return {
      severity: decideSeverity(stableSeconds !== undefined, isCritical),
      value,
      threshold,
      unit: 'count',
      text: `${plural(value, '# leader change')} in ${seconds / 60} min${stableSeconds === undefined ? '' : `, none for ${formatDuration(stableSeconds)}`}`,
      remedy: sharedRemedies['leader-changes'],
      source: 'etcd mixin etcdHighNumberOfLeaderChanges (4 in 15 min)',
    };
  },
  unmeasured: (facts, context) => {
    const withoutApi = markUnmeasuredIfNoApi(facts);
    if ('text' in withoutApi) return withoutApi;
    const { warning = Infinity, critical = Infinity } = getThresholds(context);
    const { moment } = context;
    const listedSeconds = moment.firstAfterGap === 0 ? facts.leader.coveredSeconds : moment.historySeconds();
    const countedSeconds = (moment.at - findStableSince(moment.sample, Math.min(warning, critical) - 1)) / 1000;
    const knownSeconds = Math.max(listedSeconds, countedSeconds);
    return knownSeconds >= windowSeconds ? [] : markUnmeasured(windowSeconds - knownSeconds);
  },
};

const getThresholds = ({ thresholds, getLevels }: CheckContext): CheckContext['thresholds'] => ({
  ...thresholds,
  ...getLevels('leaderChanges'),
});

export const leaderLostCheck: Check = {
  id: 'leader-lost',
  title: 'member keeps losing the leader',
  isTextTenseNeutral: true,
  alertText: 'the member keeps losing the leader',
  alertRemedy: 'Check its peer network and CPU, and compare its --election-timeout with that of the others.',
  runbook: 'leader-changes',
  outlastsFault: true,
  diagnostic: 'network',
  inputs: 'leader changes counted by each member, the term and start times; Status if there are no metrics',
  evaluateMember: ({ leaderLosses: losses }) => {
    if (losses === undefined) return undefined;
    return {
      severity: 'warning',
      value: losses.count,
      threshold: minLeaderLosses,
      unit: 'count',
      text: `lost the leader ${formatTimes(losses.count)} in ${formatDuration(Math.round(losses.seconds))} while the other members did not`,
      remedy: `Check this member's network and CPU, and compare its --heartbeat-interval and --election-timeout ${inEtcdArg} with the leader's.`,
      source: 'etcd tuning guide: use the same values on all members',
    };
  },
  // Status shows only the losses that coincide with a poll.
  unmeasured: listMissingMetrics,
  isInconclusive: isSubjectDown,
  formatCleared: () => 'no longer loses the leader',
};

function decideSeverity(isStableAgain: boolean, isCritical: boolean): Severity {
  if (isStableAgain) return 'info';
  return isCritical ? 'critical' : 'warning';
}
