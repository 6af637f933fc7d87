import { shiftTimes } from '../history/store/elapsed-time.ts';
import { qualifyDuration } from '../history/streak.ts';
import type { Alert } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';
import { formatWholeSeconds } from './labels.ts';
import {
  addEvents,
  type EntryLabel,
  type EntrySpan,
  type EntryStore,
  isRecentEntry,
  type OpenEntry,
  type TimelineTick,
} from './open-entry.ts';

export const outageTopic = 'outage';

/** The part of a downtime in which the whole cluster failed. A recurrence soon afterwards continues it. */
export type Outage = {
  readonly cause: 'quorum-lost' | 'no-answer';
  readonly at: number;
  readonly preexisting: boolean;
  /** The number of episodes, the start of the last one, and the total length of those that have ended. */
  count: number;
  lastAt: number;
  seconds: number;
  /** Its own entry, from the time it ends. Until then, the entry of the downtime shows it. */
  entry?: OpenEntry | undefined;
};

/** Records the start or the end of an outage within the downtime of `parent`. Returns the ongoing outage. */
export function trackOutages(
  outages: Outage[],
  parent: OpenEntry,
  entries: EntryStore,
  tick: TimelineTick,
): Outage | undefined {
  const { view, moment } = tick;
  if (tick.stepMs !== 0) for (const outage of outages) Object.assign(outage, shiftTimes(outage, tick.stepMs));
  const last = outages.at(-1);
  const ongoing = last?.entry === undefined ? last : undefined;
  const cause = parent.endedAt === undefined ? findOutageCause(ongoing, tick) : undefined;
  if (ongoing?.cause === cause) return ongoing;
  if (ongoing) endOutage(ongoing, parent, entries, view.at);
  if (cause === undefined) return undefined;
  if (last?.cause === cause && last.entry && isRecentEntry(last.entry, view.at)) {
    entries.merge(last.entry, parent);
    return Object.assign(last, { entry: undefined, count: last.count + 1, lastAt: view.at });
  }
  const alert = cause === 'quorum-lost' ? findQuorumAlert(tick.view) : undefined;
  const at = alert?.flaps === 0 ? alert.raisedAt : view.at;
  const preexisting = (alert?.flaps === 0 && alert.preexisting === true) || at === moment.earlier(0)?.at;
  outages.push({ cause, at, preexisting, count: 1, lastAt: at, seconds: 0 });
  return outages.at(-1);
}

export const getOutageSpan = ({ at, preexisting, entry }: Outage): EntrySpan => ({
  at,
  endedAt: entry?.endedAt,
  preexisting,
});

export function getOutageTitle({ cause, count }: Outage): string {
  return `${cause === 'quorum-lost' ? 'quorum lost' : 'cluster unreachable'}${count > 1 ? ` ${count} times` : ''}`;
}

/** "quorum lost for 1m00s; m1 down 1m36s, m2 down 45s; writes stopped" */
export function labelEndedOutage(outage: Outage, absences: readonly string[]): EntryLabel {
  const { cause, count, seconds, preexisting } = outage;
  const isQuorum = cause === 'quorum-lost';
  const title = getOutageTitle(outage);
  const length = qualifyDuration(formatWholeSeconds(seconds), preexisting);
  const main = count > 1 ? `${title}, ${length} in total` : `${title} for ${length}`;
  const pastTitle = isQuorum ? 'quorum was lost' : 'cluster was unreachable';
  const forms = absences.map((_, index) => `${main}; ${absences.slice(0, absences.length - index).join(', ')}`);
  const [full = main] = forms;
  const times = count > 1 ? `${count} times` : `for ${length}`;
  return {
    text: isQuorum ? `${full}; writes stopped` : full,
    shorter: forms,
    short: count > 1 ? title : pastTitle,
    span: getOutageSpan(outage),
    recap: { text: `${isQuorum ? 'Quorum was lost' : 'The cluster was unreachable'} ${times}, until`, isOutage: true },
  };
}

/** As in the header, a quorum loss lasts as long as its alert, even if the last member stops responding too. */
function findOutageCause(ongoing: Outage | undefined, tick: TimelineTick): Outage['cause'] | undefined {
  const hasCause = (id: Outage['cause']): boolean => tick.view.causes.some(({ cause }) => cause === id);
  if (hasCause('quorum-lost') || (ongoing?.cause === 'quorum-lost' && findQuorumAlert(tick.view))) return 'quorum-lost';
  return hasCause('no-answer') ? 'no-answer' : undefined;
}

export const findQuorumAlert = (view: ClusterView): Alert | undefined =>
  view.alerts.find(({ check, clearedAt }) => check === 'quorum-lost' && clearedAt === undefined);

/** A member can stay down for long afterwards, so the outage moves to an entry of its own, with its events. */
function endOutage(outage: Outage, parent: OpenEntry, entries: EntryStore, at: number): void {
  const entry = entries.open(outageTopic, 'incident', outage.at);
  entry.endedAt = at;
  entry.severity = parent.severity;
  outage.entry = entry;
  outage.seconds += (at - outage.lastAt) / 1000;
  entry.label = labelEndedOutage(outage, []);
  addEvents(
    entry,
    parent.events.filter((event) => event.at >= outage.at),
  );
  parent.events = parent.events.filter((event) => event.at < outage.at);
}
