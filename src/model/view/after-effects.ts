import { isBreached } from '../core/severity.ts';
import { timings } from '../core/timings.ts';
import type { CheckTag } from '../core/traits.ts';
import { findOngoingEpisode, isDowntime, isLasting, listEpisodes } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import { getPageSpan } from '../history/page-span.ts';
import { getWritesState } from '../history/write-availability.ts';
import { type AnyMetricId, isInRegistry } from '../metrics/custom-metrics.ts';
import { evaluateQuery } from '../metrics/evaluate-query.ts';
import { withLevel } from '../metrics/read-metric.ts';
import { metricRegistry } from '../metrics/registry.ts';
import { pastAbsences } from '../sample/absence.ts';
import { getUniqueLabel, isLearner } from '../sample/access.ts';
import { findLastPacketLoss, findPacketLoss } from './members/packet-loss.ts';

/** Something that made requests slow or fail until `endedAt` (wall ms). `text` is a clause: "cp-2 was down". */
export type Disturbance = { readonly text: string; readonly endedAt: number };

/** Rates and smoothed RTTs still show a disturbance for this long. */
export const afterEffectSeconds = 90;
/** Requests that began during a disturbance time out within this time, even with an election timeout of 5 seconds. */
const settleSeconds = 15;

type Measurement = { readonly tags?: readonly CheckTag[] | undefined; readonly metric?: AnyMetricId | undefined };

/** Almost any problem makes requests slow down or fail for a while. */
export const isSymptom = ({ tags = [] }: Measurement): boolean =>
  tags.includes('request') || tags.includes('heartbeat');

/** Returns the disturbance that a member's symptom is left over from. `others` are those that are not episodes. */
export function findDisturbance(
  moment: Moment,
  id: string,
  measurement: Measurement,
  others: readonly Disturbance[] = [],
): Disturbance | undefined {
  if (!isSymptom(measurement) && measurement.metric !== 'peerRttP99') return undefined;
  if (getWritesState(moment) === 'fail' || findOngoingEpisode(moment, id)) return undefined;
  const [last] = [...listDisturbances(moment, id), ...others].sort((a, b) => b.endedAt - a.endedAt);
  if (last === undefined || moment.at - last.endedAt > afterEffectSeconds * 1000) return undefined;
  return hasContinued(moment, id, measurement, last) ? undefined : last;
}

/** A learner rejects almost every request by design, such as those of the API server on its node. */
export function isRejectingAsLearner(moment: Moment, id: string, { tags = [] }: Measurement): boolean {
  const wasLearner = ({ sample }: Moment) => sample.members.some((member) => member.id === id && isLearner(member));
  return tags.includes('server-error') && moment.findLast(wasLearner, afterEffectSeconds) !== undefined;
}

/** A member's own episodes affect it, and so do those of the leader and any time without writes. */
function listDisturbances(moment: Moment, id: string): readonly Disturbance[] {
  const { members } = moment.sample;
  const episodes = members.flatMap((member) => {
    const episode = listEpisodes(moment, member.id).findLast(
      (one) => (member.id === id || one.wasLeader) && (isDowntime(one) || isLasting(one, moment.at)),
    );
    if (episode === undefined) return [];
    const { kind, start, end } = episode;
    if (end) return { text: `${getUniqueLabel(members, member)} ${pastAbsences[kind]}`, endedAt: end.at };
    const elected = moment.changes('leader').find(({ at, value }) => at >= start.at && value.state === 'leader');
    const endedAt = Math.min((elected ?? moment).at, start.at + timings.failoverSeconds * 1000);
    return { text: 'the leader was failing over', endedAt };
  });
  episodes.push(...listEndedPacketLosses(moment));
  // A removed member has no episodes.
  const [previous, current] = moment
    .changes('leader')
    .flatMap(({ at, value }) => (value.state === 'leader' ? { at, id: value.id } : []))
    .slice(-2);
  if (current && !members.some((member) => member.id === previous?.id))
    episodes.push({ text: 'the leader was failing over', endedAt: current.at });
  const recovery = moment.changes('writes').findLast((_, index, changes) => changes[index - 1]?.value === 'fail');
  return recovery ? [...episodes, { text: 'writes failed', endedAt: recovery.at }] : episodes;
}

function listEndedPacketLosses(moment: Moment): readonly Disturbance[] {
  const losses = moment.sample.members.flatMap(({ id }) => {
    const last = findLastPacketLoss(moment, id, afterEffectSeconds);
    if (last === undefined) return [];
    return {
      text: findPacketLoss(last, id)?.isMeasured ? 'packets were lost' : 'responses were delayed',
      endedAt: last.at,
    };
  });
  return losses.some(({ endedAt }) => endedAt === moment.at) ? [] : losses;
}

/** Whether the time after the disturbance breaches the default threshold by itself. A gauge has no window. */
function hasContinued(moment: Moment, id: string, { metric }: Measurement, { endedAt }: Disturbance): boolean {
  const member = moment.member(id);
  if (metric === undefined || !isInRegistry(metric)) return false;
  const { query, levels } = metricRegistry[metric];
  if (query.kind === 'linearizable')
    return (member ? [member] : moment.sample.members).some(
      ({ linearizable }) => (linearizable?.at ?? 0) > endedAt + 1000,
    );
  if (member === undefined) return false;
  if (query.kind === 'gauge') return true;
  // A relayed page can be a whole interval old.
  const seconds = (moment.at - endedAt) / 1000 - settleSeconds - (member.metrics?.relay?.everySeconds ?? 0);
  if (seconds <= 0 || query.kind === 'roundTrip') return false;
  const context = { moment, member, pageSpan: () => getPageSpan(moment, id, seconds) };
  return isBreached(withLevel(evaluateQuery(query, context), levels).level);
}
