import { waitOf } from '../alerts/alert-delay.ts';
import { hasFinding } from '../alerts/alerts.ts';
import { compareSeverity, type Severity } from '../basics/severity.ts';
import { timings } from '../basics/timings.ts';
import { missingMember } from '../causes/cause-row.ts';
import { causeOf, findCauseRow } from '../causes/cause-words.ts';
import type { Cause } from '../view/cause.ts';
import type { Alert, EventEntry } from '../view/finding.ts';
import { absent, createAbsences } from './absences.ts';
import type { Maintenances } from './maintenances.ts';
import { addEvents, type Now, type Thread, type Threads, worsen } from './thread.ts';
import { type Trouble, troubleOf, troubleWords } from './trouble-words.ts';

/** Assigns each alert to the timeline entry of its maintenance, its cause, or else its check. */
export type Troubles = {
  /** Call before assigning the sample's events. `burst` is the entry of the ongoing write burst. */
  place(tick: Now, burst: Thread | undefined): void;
  threadOf(event: EventEntry, tick: Now): Thread | undefined;
  /** Call after assigning the events. Closes resolved entries and updates all labels. */
  tell(tick: Now): void;
  alertsOf(entry: Thread): readonly Alert[];
};

/** An alert's entry, the time it joined, and the severity of its cause at that time. */
type Assignment = { readonly thread: Thread; readonly at: number; readonly severity: Severity };

/** A cause can be identified this long after its first alerts. */
const lateCauseMs = 30_000;
const electionTopics: readonly string[] = [absent, 'partition', 'entries-not-stored'];
const memberDownChecks: ReadonlySet<string> = new Set(['member-down', 'planned-reboot', ...missingMember]);

export function createTroubles(entries: Threads, maintenances: Maintenances): Troubles {
  const assignments = new Map<string, Assignment>();
  /** Ongoing entries by topic. */
  const open = new Map<string, Thread>();
  const summaries = new WeakMap<Thread, Trouble>();
  const updateDowntime = createAbsences(entries);
  let activeAlerts = new Map<Thread | undefined, Alert[]>();

  function getOrOpen(topic: string, at: number): Thread {
    const existing = open.get(topic) ?? (topic === absent ? undefined : entries.recent(topic, at));
    const entry = existing ?? entries.open(topic, 'trouble', at);
    const election =
      !existing &&
      electionTopics.includes(topic) &&
      entries.recent('leader-flapping', at, timings.failoverSeconds * 1000);
    if (election && election.kind === 'note') entries.merge(election, entry);
    entry.kind = 'trouble';
    open.set(topic, entry);
    return entry;
  }

  /** Returns an entry, or the topic for one. */
  function pickTarget(alert: Alert, cause: Cause | undefined, tick: Now, burst?: Thread): Thread | string {
    const topic = cause && getTopic(cause);
    const ownReboot = maintenances.rebooting(tick, alert.subject);
    const isOutage = !isOnlyMember(tick) && (cause?.cause === 'quorum-lost' || cause?.cause === 'no-answer');
    if (ownReboot && !isOutage && (memberDownChecks.has(alert.check) || !assignments.has(alert.key))) return ownReboot;
    const reboot = cause && findReboot(cause, tick);
    if (reboot) return reboot;
    if (topic === 'runaway-writer' && burst) return burst;
    return pickByTopic(alert, topic, tick);
  }

  function pickByTopic(alert: Alert, topic: string | undefined, tick: Now): Thread | string {
    const isUpgrade = topic === 'upgrade-in-progress' || topic === 'downgrade-in-progress';
    if (topic !== undefined) return isUpgrade && memberDownChecks.has(alert.check) ? absent : topic;
    if (alert.check === 'member-down') return absent;
    const downtime = memberDownChecks.has(alert.check) && (maintenances.rebooting(tick) ?? open.get(absent));
    return downtime && tick.view.members.some(({ sample }) => !sample.status) ? downtime : `check ${alert.check}`;
  }

  const findReboot = ({ subject }: Cause, tick: Now) =>
    maintenances.rebooting(tick, isOnlyMember(tick) ? undefined : subject);

  function assignAlert(alert: Alert, tick: Now, burst?: Thread): void {
    const { at, causes } = tick.view;
    const cause = causeOf(alert, causes);
    const target = pickTarget(alert, cause, tick, burst);
    const before = assignments.get(alert.key);
    const isOngoing = before !== undefined && before.thread.endedAt === undefined;
    if (!cause && isOngoing && causes.some((other) => getTopic(other) === before.thread.topic)) return;
    // Info alerts never open an entry.
    const isInfo = alert.finding.severity === 'info';
    const entry = typeof target !== 'string' ? target : isInfo ? open.get(target) : getOrOpen(target, at);
    if (entry && entry !== before?.thread) moveAlert(alert, cause, entry, at);
  }

  function moveAlert(alert: Alert, cause: Cause | undefined, entry: Thread, at: number): void {
    const before = assignments.get(alert.key);
    const isInfo = alert.finding.severity === 'info';
    const severity = cause?.severity ?? 'info';
    const isExplainedLate =
      (cause !== undefined || entry.kind === 'maintenance') &&
      before?.thread.kind === 'trouble' &&
      at - before.thread.at <= lateCauseMs &&
      compareSeverity(severity, before.severity) <= 0;
    const since = isExplainedLate ? before.at : before || alert.flaps > 0 || isInfo ? at : alert.raisedAt;
    assignments.set(alert.key, { thread: entry, at: since, severity });
    if (entry.kind === 'trouble') entry.at = Math.min(entry.at, since);
    if (entry.kind === 'trouble' && alert.wasFound && alert.raisedAt <= entry.at) entry.wasFound = true;
    if (isExplainedLate) moveEvents(alert.key, before.thread, entry);
  }

  function moveEvents(key: string, from: Thread, to: Thread): void {
    const isMoved = ({ alertKey }: EventEntry) => alertKey === key;
    addEvents(to, from.events.filter(isMoved));
    from.events = from.events.filter((event) => !isMoved(event));
    const isUsed = [...assignments.values()].some(({ thread: entry }) => entry === from);
    if (isUsed || from.events.some(({ alertKey }) => alertKey !== undefined)) return;
    entries.merge(from, to);
    if (open.get(from.topic) === from) open.delete(from.topic);
  }

  function updateEntry(entry: Thread, tick: Now): void {
    const { view } = tick;
    const alerts = activeAlerts.get(entry) ?? [];
    const findings = alerts
      .filter((alert) => entry.topic !== absent || hasFinding(alert, view))
      .map((alert) => alert.finding);
    const causes = view.causes.filter((cause) => getTopic(cause) === entry.topic && !findReboot(cause, tick));
    const problems = [...findings, ...causes].filter(({ severity }) => severity !== 'info');
    for (const { severity } of problems) worsen(entry, severity);
    entry.endedAt = problems.length > 0 ? undefined : view.at;
    if (problems.length === 0) open.delete(entry.topic);
    if (entry.topic === absent) updateDowntime(entry, findings, tick);
    else {
      const summary = troubleOf(causes, findings, summaries.get(entry));
      summaries.set(entry, summary);
      const isMeasured = problems.length > 0 && (causes.length > 0 || summary.cause === undefined);
      entry.words = troubleWords(isMeasured ? troubleOf(causes, findings) : summary);
    }
  }

  return {
    place(tick, burst) {
      const { view } = tick;
      const active = view.alerts.filter(({ clearedAt, goneAt }) => clearedAt === undefined && goneAt === undefined);
      for (const alert of active) if (hasFinding(alert, view)) assignAlert(alert, tick, burst);
      for (const cause of view.causes) {
        const hasEntry = findReboot(cause, tick) || (cause.cause === 'runaway-writer' && burst);
        if (cause.severity === 'info' || hasEntry || isDelayed(cause, view)) continue;
        const entry = getOrOpen(getTopic(cause), view.at);
        if (tick.moment.sampleNumber === 0) entry.wasFound = true;
      }
      const problems = active.filter(({ finding }) => finding.severity !== 'info');
      activeAlerts = Map.groupBy(problems, ({ key }) => assignments.get(key)?.thread);
    },
    threadOf({ about, alertKey, subject }, { view }) {
      if (about === 'restart') {
        const down = assignments.get(`member-down ${subject}`)?.thread;
        return down && down.endedAt === undefined ? down : getOrOpen(absent, view.at);
      }
      if (about === 'leader')
        return [...electionTopics, 'leader-flapping'].map((topic) => open.get(topic)).find(Boolean);
      const entry = alertKey === undefined ? undefined : assignments.get(alertKey)?.thread;
      if (!entry) return alertKey?.startsWith('version-skew ') ? open.get(absent) : undefined;
      // An alert can resolve after its entry was merged into the previous one.
      return entries.all.has(entry) ? entry : entries.recent(entry.topic, view.at, Number.POSITIVE_INFINITY);
    },
    tell(tick) {
      for (const entry of open.values()) updateEntry(entry, tick);
      for (const key of assignments.keys())
        if (!tick.view.alerts.some((alert) => alert.key === key && alert.clearedAt === undefined))
          assignments.delete(key);
    },
    alertsOf: (entry) => activeAlerts.get(entry) ?? [],
  };
}

/** If the config delays all alerts of a cause, the cause appears only when the first one fires. */
function isDelayed({ explains }: Cause, view: Now['view']): boolean {
  const problems = explains.filter(({ severity }) => severity !== 'info');
  return problems.length > 0 && problems.every((finding) => waitOf(finding, view) > 0);
}

/** In a single-member cluster, a reboot and an outage are the same event. */
const isOnlyMember = ({ view }: Now): boolean => view.members.length === 1;

const getTopic = ({ cause }: Cause): string => (findCauseRow({ cause })?.isAbsence ? absent : cause);
