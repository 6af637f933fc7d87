import { formatDuration, formatInteger } from '../../../util/format.ts';
import { getSecondsSinceRestart } from '../../history/episodes/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, getPageSpanBetween, rankIncreases, sumIncrease } from '../../history/page-span.ts';
import { findLastStreak } from '../../history/streak.ts';
import { type FailureCounter, failureCounters } from '../../metrics/failure-counters.ts';
import { hasAlarm } from '../../sample/alarms.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Facts } from '../../view/facts.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, lacksMetrics, listMissingMetrics } from '../check.ts';

/** Reports every failure counter that keeps rising and has no check with its own thresholds. */
export const failuresRisingCheck: Check = {
  id: 'failures-rising',
  title: 'failure counter rising',
  alertText: 'a failure counter of etcd is rising',
  alertRemedy: 'Run etcdoc check to see which counter it is, and etcdoc diagnose logs on that host.',
  runbook: 'errors-reported-by-etcd',
  alertGroup: 'performance',
  tags: ['request', 'server-error'],
  diagnostic: 'logs',
  inputs:
    "etcd's counters of failed snapshots, promotions, peer connections, health checks, read indexes and client streams",
  forSeconds: 30,
  clearSeconds: 30,
  evaluateMember: (member, { moment }, facts) => {
    const set = member.sample.metrics?.set;
    const rising = failureCounters
      .filter(
        ({ family, where, minCount, remedy }) => remedy && set && (sumSeries(set, family, where) ?? 0) >= minCount,
      )
      .flatMap((counter) => measureRise(counter, member, moment, facts) ?? []);
    const [first] = rising;
    if (first === undefined) return undefined;
    // Such failures are expected while a member is missing or an alarm is active.
    const isExpected = facts.quorum.healthy < facts.quorum.voters || facts.alarms.length > 0 || first.beganInAlarm;
    return {
      severity: isExpected ? 'info' : 'warning',
      value: first.count,
      unit: 'count',
      text: rising.map(({ text }) => text).join('; '),
      shorter: [first.text, first.noun],
      remedy: first.remedy ?? '',
      source: first.family,
    };
  },
  unmeasured: listMissingMetrics,
  isInconclusive: lacksMetrics,
};

const lookBack = { seconds: 120, pauseSeconds: 30 };
/** One event, such as an election, causes failures for less time and in fewer samples than this. */
const sustained = { seconds: 20, samples: 4 };

function measureRise(counter: FailureCounter, { id }: MemberView, moment: Moment, { members }: Facts) {
  const { family, where, label, noun, minCount, isObsolete } = counter;
  if (isObsolete?.(moment.sample)) return undefined;
  if (sumIncrease(getPageSpan(moment, id, lookBack.seconds), family, where) < minCount) return undefined;
  const streak = findLastStreak(
    moment,
    lookBack,
    (from, to) => sumIncrease(getPageSpanBetween(from, to, id), family, where) > 0,
  );
  const span = streak && getPageSpanBetween(streak.from, streak.to, id);
  if (streak === undefined || span === undefined) return undefined;
  const count = sumIncrease(span, family, where);
  // A one-off check sees only the end of a streak. Accept it if most failures predate the first sample.
  const set = streak.from.member(id)?.metrics?.set;
  const wasRising =
    streak.isPartial && streak.to === moment && set !== undefined && (sumSeries(set, family, where) ?? 0) > count;
  if (count < minCount || !(wasRising || (streak.intervals >= sustained.samples && span.seconds >= sustained.seconds)))
    return undefined;
  const name = label && rankIncreases(span, family, label, where)[0]?.name;
  const peer = members.find((member) => member.id === name);
  if (peer && getSecondsSinceRestart(moment, peer.id) < moment.secondsSince(streak.from)) return undefined;
  const text = `${formatInteger(count)} ${noun} in ${formatDuration(Math.round(span.seconds))}`;
  return {
    ...counter,
    count,
    beganInAlarm: hasAlarm(streak.from.sample),
    text: name ? `${text} (${peer?.label ?? name})` : text,
  };
}
