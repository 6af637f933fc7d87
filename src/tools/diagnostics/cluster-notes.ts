import type { OtherLogRead } from '../../logs/read.ts';
import { handledCallsFamily } from '../../model/sample/client-errors.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { getDiagnosis } from '../../model/summary/diagnosis.ts';
import type { EventEntry } from '../../model/view/finding.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { plural } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';

export const describeClusterNow = (view: ClusterView | undefined): string =>
  view === undefined ? 'Now: the state of the cluster is unknown.' : `Now: ${getDiagnosis(view).headline}`;

/** A log line and an event are related if they are at most this far apart. */
const maxDistanceMs = 30_000;

/** Returns a sentence with a leading space, or '' if etcdoc saw no event around that time. */
export function describeNearbyEvent(view: ClusterView | undefined, at: number | undefined): string {
  if (view === undefined || at === undefined) return '';
  const near = view.events.filter((event) => isRelevant(event) && Math.abs(event.at - at) <= maxDistanceMs);
  const [nearest] = near.toSorted((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at));
  if (nearest === undefined) return '';
  const subject = nearest.subjectName === undefined ? '' : `${nearest.subjectName} `;
  return ` At that time etcdoc saw: ${subject}${nearest.text}.`;
}

/** Excludes etcdoc's own start, and info findings, which can be months old. */
const isRelevant = ({ kind, category, alertKey }: EventEntry): boolean =>
  kind !== 'OK' && !(kind === 'INFO' && alertKey !== undefined) && category !== 'start';

/** Kubernetes 1.37 lists through RangeStream on etcd 3.7, which logs no such call, however slow it is. */
export function describeUnloggedReads(view: ClusterView | undefined): string | false {
  const calls = sumBy(
    view?.members ?? [],
    ({ sample: { metrics } }) =>
      (metrics && sumSeries(metrics.set, handledCallsFamily, { grpc_method: 'RangeStream' })) ?? 0,
  );
  return (
    calls > 0 &&
    `The members have served ${plural(calls, '# RangeStream call')}. etcd does not log these lists, even if they are slow.`
  );
}

/** The notes of that log say what was not read. */
export const summarizeApiServerGap = ({ notes }: OtherLogRead): string | undefined =>
  notes.length === 0 ? undefined : "the API server's log was only partly read";
