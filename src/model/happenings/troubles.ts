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

/** Puts each alert into the thread of what explains it: a maintenance, a cause, or else its check. */
export type Troubles = {
  /** Before the events of the sample are placed. `writing` is the thread of more writes than usual, while there are. */
  place(now: Now, writing: Thread | undefined): void;
  threadOf(event: EventEntry, now: Now): Thread | undefined;
  /** After they are placed: ends the threads that are over, and gives all their words. */
  tell(now: Now): void;
  /** The alerts in force in a thread. */
  alertsOf(thread: Thread): readonly Alert[];
};

/** Where an alert is told, since when, and how bad the cause was that explained it then. */
type Place = { readonly thread: Thread; readonly at: number; readonly severity: Severity };

/** A cause may show itself this much later than its first alerts. */
const lateCauseMs = 30_000;
const electingTopics: readonly string[] = [absent, 'partition', 'entries-not-stored'];
const absenceChecks: ReadonlySet<string> = new Set(['member-down', 'planned-reboot', ...missingMember]);

export function createTroubles(threads: Threads, maintenances: Maintenances): Troubles {
  const places = new Map<string, Place>();
  /** The threads that go on, by topic. */
  const open = new Map<string, Thread>();
  const soFar = new WeakMap<Thread, Trouble>();
  const tellAbsence = createAbsences(threads);
  let inForce = new Map<Thread | undefined, Alert[]>();

  function threadFor(topic: string, at: number): Thread {
    const known = open.get(topic) ?? (topic === absent ? undefined : threads.recent(topic, at));
    const thread = known ?? threads.open(topic, 'trouble', at);
    const election =
      !known && electingTopics.includes(topic) && threads.recent('leader-flapping', at, timings.failoverSeconds * 1000);
    if (election && election.kind === 'note') threads.merge(election, thread);
    thread.kind = 'trouble';
    open.set(topic, thread);
    return thread;
  }

  /** A thread, or the topic of one. */
  function wanted(alert: Alert, cause: Cause | undefined, now: Now, writing?: Thread): Thread | string {
    const topic = cause && topicOf(cause);
    const own = maintenances.rebooting(now, alert.subject);
    const isOutage = !isOnlyMember(now) && (cause?.cause === 'quorum-lost' || cause?.cause === 'no-answer');
    if (own && !isOutage && (absenceChecks.has(alert.check) || !places.has(alert.key))) return own;
    const reboot = cause && rebootOf(cause, now);
    if (reboot) return reboot;
    if (topic === 'runaway-writer' && writing) return writing;
    const isUpgrade = topic === 'upgrade-in-progress' || topic === 'downgrade-in-progress';
    if (topic !== undefined) return isUpgrade && absenceChecks.has(alert.check) ? absent : topic;
    if (alert.check === 'member-down') return absent;
    const follows = absenceChecks.has(alert.check) && (maintenances.rebooting(now) ?? open.get(absent));
    return follows && now.view.members.some(({ sample }) => !sample.status) ? follows : `check ${alert.check}`;
  }

  const rebootOf = ({ subject }: Cause, now: Now) =>
    maintenances.rebooting(now, isOnlyMember(now) ? undefined : subject);

  function placeAlert(alert: Alert, now: Now, writing?: Thread): void {
    const { at, causes } = now.view;
    const cause = causeOf(alert, causes);
    const to = wanted(alert, cause, now, writing);
    const before = places.get(alert.key);
    if (
      !cause &&
      before &&
      causes.some((one) => topicOf(one) === before.thread.topic) &&
      before.thread.endedAt === undefined
    )
      return;
    // What is only information opens no thread.
    const isQuiet = alert.finding.severity === 'info';
    const thread = typeof to !== 'string' ? to : isQuiet ? open.get(to) : threadFor(to, at);
    if (!thread || thread === before?.thread) return;
    const severity = cause?.severity ?? 'info';
    const isExplainedLate =
      (cause !== undefined || thread.kind === 'maintenance') &&
      before?.thread.kind === 'trouble' &&
      at - before.thread.at <= lateCauseMs &&
      compareSeverity(severity, before.severity) <= 0;
    const since = isExplainedLate ? before.at : before || alert.flaps > 0 || isQuiet ? at : alert.raisedAt;
    places.set(alert.key, { thread, at: since, severity });
    if (thread.kind === 'trouble') thread.at = Math.min(thread.at, since);
    if (thread.kind === 'trouble' && alert.wasFound && alert.raisedAt <= thread.at) thread.wasFound = true;
    if (isExplainedLate) moveEvents(alert.key, before.thread, thread);
  }

  function moveEvents(key: string, from: Thread, to: Thread): void {
    const isMoved = ({ alertKey }: EventEntry) => alertKey === key;
    addEvents(to, from.events.filter(isMoved));
    from.events = from.events.filter((event) => !isMoved(event));
    const isUsed = [...places.values()].some(({ thread }) => thread === from);
    if (isUsed || from.events.some(({ alertKey }) => alertKey !== undefined)) return;
    threads.merge(from, to);
    if (open.get(from.topic) === from) open.delete(from.topic);
  }

  function tellThread(thread: Thread, now: Now): void {
    const { view } = now;
    const alerts = inForce.get(thread) ?? [];
    const findings = alerts.filter((one) => thread.topic !== absent || hasFinding(one, view)).map((one) => one.finding);
    const causes = view.causes.filter((cause) => topicOf(cause) === thread.topic && !rebootOf(cause, now));
    const loud = [...findings, ...causes].filter(({ severity }) => severity !== 'info');
    for (const { severity } of loud) worsen(thread, severity);
    thread.endedAt = loud.length > 0 ? undefined : view.at;
    if (loud.length === 0) open.delete(thread.topic);
    if (thread.topic === absent) tellAbsence(thread, findings, now);
    else {
      const whole = troubleOf(causes, findings, soFar.get(thread));
      soFar.set(thread, whole);
      const isMeasured = loud.length > 0 && (causes.length > 0 || whole.cause === undefined);
      thread.words = troubleWords(isMeasured ? troubleOf(causes, findings) : whole);
    }
  }

  return {
    place(now, writing) {
      const { view } = now;
      const active = view.alerts.filter(({ clearedAt, goneAt }) => clearedAt === undefined && goneAt === undefined);
      for (const alert of active) if (hasFinding(alert, view)) placeAlert(alert, now, writing);
      for (const cause of view.causes) {
        const isTold = rebootOf(cause, now) || (cause.cause === 'runaway-writer' && writing);
        if (cause.severity === 'info' || isTold || isHeldBack(cause, view)) continue;
        const thread = threadFor(topicOf(cause), view.at);
        if (now.moment.sampleNumber === 0) thread.wasFound = true;
      }
      const loud = active.filter(({ finding }) => finding.severity !== 'info');
      inForce = Map.groupBy(loud, ({ key }) => places.get(key)?.thread);
    },
    threadOf({ about, alertKey, subject }, { view }) {
      if (about === 'restart') {
        const down = places.get(`member-down ${subject}`)?.thread;
        return down && down.endedAt === undefined ? down : threadFor(absent, view.at);
      }
      if (about === 'leader') return [...electingTopics, 'leader-flapping'].map((one) => open.get(one)).find(Boolean);
      const thread = alertKey === undefined ? undefined : places.get(alertKey)?.thread;
      if (!thread) return alertKey?.startsWith('version-skew ') ? open.get(absent) : undefined;
      // The end of an alert may come after its thread became a part of the one before.
      return threads.all.has(thread) ? thread : threads.recent(thread.topic, view.at, Number.POSITIVE_INFINITY);
    },
    tell(now) {
      for (const thread of open.values()) tellThread(thread, now);
      for (const key of places.keys())
        if (!now.view.alerts.some((alert) => alert.key === key && alert.clearedAt === undefined)) places.delete(key);
    },
    alertsOf: (thread) => inForce.get(thread) ?? [],
  };
}

/** Whether the configuration makes all its alerts wait: it is told when the first of them comes. */
function isHeldBack({ explains }: Cause, view: Now['view']): boolean {
  const loud = explains.filter(({ severity }) => severity !== 'info');
  return loud.length > 0 && loud.every((finding) => waitOf(finding, view) > 0);
}

/** Its reboot and the outage of the cluster are then one thing. */
const isOnlyMember = ({ view }: Now): boolean => view.members.length === 1;

const topicOf = ({ cause }: Cause): string => (findCauseRow({ cause })?.isAbsence ? absent : cause);
