import { isBreached } from '../../core/severity.ts';
import type { Moment } from '../../history/moment.ts';
import { type MetricId, metricIds, metricRegistry } from '../../metrics/registry.ts';
import { hasSlowResponse } from '../../sample/access.ts';
import type { MemberReadings } from '../readings.ts';
import { guessShortage, inferShortage, measureShortage, type Shortage, type ShortageSubject } from './shortage.ts';

/** A member's shortage, and how well it is established. The drain gate and the cause `busy-host` share it. */
export type Starvation = {
  readonly shortage: Shortage;
  readonly isMeasured: boolean;
  /** It is mild or a guess, and so needs failing or slow requests to count. */
  readonly isWeak: boolean;
  /** The member responds slowly because of it. */
  readonly isSlowNow: boolean;
  /** It affects the member, by the default thresholds. A busy host alone is not a problem. */
  readonly isHarmful: boolean;
};

type Symptoms = Pick<MemberReadings, 'read' | 'links'> & {
  readonly windowSeconds: number;
  /** Whether something that is over explains a breach. */
  readonly isExpected: (metric: MetricId) => boolean;
};

/** Look-back window for slow responses. */
const slowWindowSeconds = 10;

const requestMetrics = metricIds.filter((metric) =>
  metricRegistry[metric].check?.tags?.some((tag) => tag === 'request' || tag === 'heartbeat'),
);

export function assessStarvation(moment: Moment, member: ShortageSubject, symptoms: Symptoms): Starvation | undefined {
  const { read, links, windowSeconds, isExpected } = symptoms;
  const { id, sample } = member;
  const measured = measureShortage(moment, member, windowSeconds);
  const inferred = measured ? undefined : inferShortage(moment, member);
  const guessed = measured || inferred?.isConclusive ? undefined : guessShortage(member);
  const shortage = measured ?? guessed ?? inferred;
  if (shortage === undefined) return undefined;
  const isWeak = guessed !== undefined || shortage.isMild === true;
  const isSlow = moment.findLast((past) => hasSlowResponse(past.member(id) ?? sample), slowWindowSeconds) !== undefined;
  const isSlowNow = isSlow && !isWeak && shortage.kind !== 'memory';
  const isHarmful =
    (isSlowNow && (shortage.isConclusive === true || sample.metricsError?.kind === 'timeout')) ||
    (!isWeak && links.some(({ level }) => isBreached(level))) ||
    requestMetrics.some((metric) => isBreached(read(metric).level) && !isExpected(metric));
  return { shortage, isMeasured: measured !== undefined, isWeak, isSlowNow, isHarmful };
}
