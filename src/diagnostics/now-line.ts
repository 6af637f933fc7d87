import { diagnosisOf } from '../model/summary/diagnosis.ts';
import type { EventEntry } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';

/** What the cluster itself says now, beside what its host tells of before. */
export const nowLine = (view: ClusterView | undefined): string =>
  view === undefined ? 'Now: the state of the cluster is unknown.' : `Now: ${diagnosisOf(view).headline}`;

/** A message of the log and what etcdoc saw belong together when they are no further apart. */
const nearMs = 30_000;

/** What etcdoc itself saw at a moment: " etcdoc saw at that time: cp-1 fsync p99 93 ms > 10 ms."; '' when it saw nothing, or did not run yet. */
export function seenThen(view: ClusterView | undefined, at: number | undefined): string {
  if (view === undefined || at === undefined) return '';
  const near = view.events.filter((event) => isTelling(event) && Math.abs(event.at - at) <= nearMs);
  const [nearest] = near.toSorted((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at));
  if (nearest === undefined) return '';
  const who = nearest.subjectName === undefined ? '' : `${nearest.subjectName} `;
  return ` At that time etcdoc saw: ${who}${nearest.text}.`;
}

/** That etcdoc was started says nothing of that moment, nor does a finding that is only information: it may have stood for months. */
const isTelling = ({ kind, about, alertKey }: EventEntry): boolean =>
  kind !== 'OK' && !(kind === 'INFO' && alertKey !== undefined) && about !== 'start';
