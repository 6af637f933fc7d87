import { getAlertDelay } from '../alerts/alert-delay.ts';
import { hasFinding } from '../alerts/alerts.ts';
import { downtimeChecks } from '../causes/cause-definition.ts';
import { findCause, findCauseDefinition } from '../causes/causes.ts';
import { compareSeverity, type Severity } from '../core/severity.ts';
import { shiftTimes } from '../history/store/elapsed-time.ts';
import type { Cause } from '../view/cause.ts';
import type { Alert, EventEntry, Finding } from '../view/finding.ts';
import { downtimeTopic } from './add-downtime.ts';
import {
  describeEndedIncident,
  describeIncident,
  type IncidentSummary,
  markIntermittent,
  nameEndedProblem,
  summarizeIncident,
} from './labels.ts';
import type { MaintenanceTimeline } from './maintenance.ts';
import { addEvents, type EntryStore, type OpenEntry, raiseSeverity, type TimelineTick } from './open-entry.ts';

/** Assigns each alert to the timeline entry of its maintenance, its cause, or else its check. */
export type IncidentTracker = {
  /** Call before assigning the sample's events. `burst` is the entry of the ongoing write burst. */
  assignAlerts(tick: TimelineTick, burst: OpenEntry | undefined): void;
  findEntry(event: EventEntry, tick: TimelineTick): OpenEntry | undefined;
  /** Call after assigning the events. Closes resolved entries and updates all labels. */
  updateLabels(tick: TimelineTick): void;
  getActiveAlerts(entry: OpenEntry): readonly Alert[];
};

/** An alert's entry, the time it joined, and the severity of its cause at that time. */
type Assignment = { readonly entry: OpenEntry; readonly at: number; readonly severity: Severity };

/** A cause can be identified this long after its first alerts. */
const lateCauseMs = 30_000;
/** A shorter pause is within the accuracy of an entry's duration. */
const minPauseMs = 5000;
const memberDownChecks: ReadonlySet<string> = new Set(['member-down', 'planned-reboot', ...downtimeChecks]);

export function createIncidentTracker(entries: EntryStore, maintenances: MaintenanceTimeline): IncidentTracker {
  const assignments = new Map<string, Assignment>();
  /** Ongoing entries by topic. */
  const open = new Map<string, OpenEntry>();
  const summaries = new WeakMap<OpenEntry, IncidentSummary>();
  /** Entries that were continued after a pause. */
  const intermittent = new WeakSet<OpenEntry>();
  let activeAlerts = new Map<OpenEntry | undefined, Alert[]>();

  function getOrOpen(topic: string, at: number): OpenEntry {
    const existing = open.get(topic) ?? (topic === downtimeTopic ? undefined : entries.findRecent(topic, at));
    const entry = existing ?? entries.open(topic, 'incident', at);
    const pauseMs = existing?.kind === 'incident' ? at - (existing.endedAt ?? at) : 0;
    if (pauseMs > minPauseMs) intermittent.add(entry);
    entry.kind = 'incident';
    open.set(topic, entry);
    return entry;
  }

  /** Returns an entry, or the topic for one. */
  function pickTarget(alert: Alert, cause: Cause | undefined, tick: TimelineTick, burst?: OpenEntry) {
    const topic = cause && getTopic(cause);
    const ownReboot = maintenances.findReboot(tick, alert.subject);
    const isOutage = !isSingleMember(tick) && (cause?.cause === 'quorum-lost' || cause?.cause === 'no-answer');
    if (ownReboot && !isOutage && (memberDownChecks.has(alert.check) || !assignments.has(alert.key))) return ownReboot;
    const reboot = cause && findReboot(cause, tick);
    if (reboot) return reboot;
    if (topic === 'runaway-writer' && burst) return burst;
    return pickByTopic(alert, topic, tick);
  }

  function pickByTopic(alert: Alert, topic: string | undefined, tick: TimelineTick): OpenEntry | string {
    const isUpgrade = topic === 'upgrade-in-progress' || topic === 'downgrade-in-progress';
    if (topic !== undefined) return isUpgrade && memberDownChecks.has(alert.check) ? downtimeTopic : topic;
    if (alert.check === 'member-down') return downtimeTopic;
    const downtime = memberDownChecks.has(alert.check) && (maintenances.findReboot(tick) ?? open.get(downtimeTopic));
    return downtime && tick.view.members.some(({ sample }) => !sample.status) ? downtime : `check ${alert.check}`;
  }

  const findReboot = ({ subject }: Cause, tick: TimelineTick) =>
    maintenances.findReboot(tick, isSingleMember(tick) ? undefined : subject);

  function assignAlert(alert: Alert, tick: TimelineTick, burst?: OpenEntry): void {
    const { at, causes } = tick.view;
    const cause = findCause(alert, causes);
    const target = pickTarget(alert, cause, tick, burst);
    const before = assignments.get(alert.key);
    const isOngoing = before !== undefined && before.entry.endedAt === undefined;
    if (!cause && isOngoing && causes.some((other) => getTopic(other) === before.entry.topic)) return;
    // Info alerts never open an entry.
    const isInfo = alert.finding.severity === 'info';
    const findTopic = (topic: string) => (isInfo ? open.get(topic) : getOrOpen(topic, at));
    const entry = typeof target === 'string' ? findTopic(target) : target;
    if (entry && entry !== before?.entry) moveAlert(alert, cause, entry, at);
  }

  function moveAlert(alert: Alert, cause: Cause | undefined, entry: OpenEntry, at: number): void {
    const before = assignments.get(alert.key);
    const isInfo = alert.finding.severity === 'info';
    const severity = cause?.severity ?? 'info';
    // Writes work until the alarm is raised, however long the database has been almost full.
    const precedesCause = cause?.cause === 'quota-exhausted' && alert.check !== 'alarm-nospace';
    const isExplainedLate =
      !precedesCause &&
      (cause !== undefined || entry.kind === 'maintenance') &&
      before?.entry.kind === 'incident' &&
      at - before.entry.at <= lateCauseMs &&
      compareSeverity(severity, before.severity) <= 0;
    const joinedAt = before || alert.flaps > 0 || isInfo || precedesCause ? at : alert.raisedAt;
    const since = isExplainedLate ? before.at : joinedAt;
    assignments.set(alert.key, { entry, at: since, severity });
    if (entry.kind === 'incident') entry.at = Math.min(entry.at, since);
    if (entry.kind === 'incident' && alert.preexisting && alert.raisedAt <= entry.at) entry.preexisting = true;
    if (isExplainedLate) moveEvents(alert.key, before.entry, entry);
  }

  function moveEvents(key: string, from: OpenEntry, to: OpenEntry): void {
    const isMoved = ({ alertKey }: EventEntry) => alertKey === key;
    addEvents(to, from.events.filter(isMoved));
    from.events = from.events.filter((event) => !isMoved(event));
    const isUsed = [...assignments.values()].some(({ entry }) => entry === from);
    if (isUsed || from.events.some(({ alertKey }) => alertKey !== undefined)) return;
    entries.merge(from, to);
    if (open.get(from.topic) === from) open.delete(from.topic);
  }

  function updateEntry(entry: OpenEntry, tick: TimelineTick): void {
    const { view } = tick;
    const alerts = activeAlerts.get(entry) ?? [];
    // An alert that cannot be measured keeps its entry open, unless it is only a symptom of the entry's cause.
    const isSupporting = ({ check }: Alert) =>
      entry.topic !== downtimeTopic && (summaries.get(entry)?.cause?.because.includes(check) ?? true);
    const findings = alerts
      .filter((alert) => hasFinding(alert, view) || isSupporting(alert))
      .map((alert) => alert.finding);
    const causes = view.causes.filter((cause) => getTopic(cause) === entry.topic && !findReboot(cause, tick));
    const problems = [...findings, ...causes].filter(({ severity }) => severity !== 'info');
    for (const { severity } of problems) raiseSeverity(entry, severity);
    entry.endedAt = problems.length > 0 ? undefined : view.at;
    if (problems.length === 0) open.delete(entry.topic);
    updateLabel(entry, causes, findings);
  }

  function updateLabel(entry: OpenEntry, causes: readonly Cause[], findings: readonly Finding[]): void {
    const summary = summarizeIncident(causes, findings, summaries.get(entry));
    summaries.set(entry, summary);
    const isMeasured = causes.length > 0 || summary.cause === undefined;
    const label =
      entry.endedAt === undefined
        ? describeIncident(isMeasured ? summarizeIncident(causes, findings) : summary)
        : { ...describeEndedIncident(summary), problem: nameEndedProblem(summary) };
    entry.label = intermittent.has(entry) ? markIntermittent(label) : label;
  }

  function shiftClock(ms: number): void {
    for (const [key, assignment] of assignments) assignments.set(key, shiftTimes(assignment, ms));
  }

  return {
    assignAlerts(tick, burst) {
      const { view, stepMs } = tick;
      if (stepMs !== 0) shiftClock(stepMs);
      const active = view.alerts.filter(
        ({ clearedAt, absentSince, finding }) =>
          clearedAt === undefined && absentSince === undefined && !finding.isUsual,
      );
      for (const alert of active) if (hasFinding(alert, view)) assignAlert(alert, tick, burst);
      for (const cause of view.causes) {
        const hasEntry = findReboot(cause, tick) || (cause.cause === 'runaway-writer' && burst);
        if (cause.severity === 'info' || cause.isPending || hasEntry || isDelayed(cause, view)) continue;
        const entry = getOrOpen(getTopic(cause), view.at);
        if (tick.moment.sampleNumber === 0) entry.preexisting = true;
      }
      const problems = active.filter(({ finding }) => finding.severity !== 'info');
      activeAlerts = Map.groupBy(problems, ({ key }) => assignments.get(key)?.entry);
    },
    findEntry({ alertKey }, { view }) {
      const entry = alertKey === undefined ? undefined : assignments.get(alertKey)?.entry;
      if (!entry) return undefined;
      // An alert can resolve after its entry was merged into the previous one.
      return entries.all.has(entry) ? entry : entries.findRecent(entry.topic, view.at, Number.POSITIVE_INFINITY);
    },
    updateLabels(tick) {
      for (const entry of open.values()) updateEntry(entry, tick);
      for (const key of assignments.keys())
        if (!tick.view.alerts.some((alert) => alert.key === key && alert.clearedAt === undefined))
          assignments.delete(key);
    },
    getActiveAlerts: (entry) => activeAlerts.get(entry) ?? [],
  };
}

/** If the config delays all alerts of a cause, the cause appears only when the first one fires. */
function isDelayed({ explains }: Cause, view: TimelineTick['view']): boolean {
  const problems = explains.filter(({ severity }) => severity !== 'info');
  return problems.length > 0 && problems.every((finding) => getAlertDelay(finding, view) > 0);
}

/** In a single-member cluster, a reboot and an outage are the same event. */
const isSingleMember = ({ view }: TimelineTick): boolean => view.members.length === 1;

/** A planned stop without a cordon has no maintenance entry, so it joins the entry of the member's absence. */
const getTopic = ({ cause }: Cause): string =>
  cause === 'planned-reboot' || findCauseDefinition({ cause })?.reportsDowntime ? downtimeTopic : cause;
