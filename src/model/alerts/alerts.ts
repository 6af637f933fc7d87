import { formatDuration } from '../../util/format.ts';
import type { Check } from '../checks/check.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { compareSeverity, maxSeverity } from '../core/severity.ts';
import { shiftTimes } from '../history/store/elapsed-time.ts';
import { hasNoData, hasResponded } from '../sample/access.ts';
import type { Facts } from '../view/facts.ts';
import type { Alert, Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';
import { type AlertDelay, getPendingSeconds } from './alert-delay.ts';

export type AlertChangeKind = 'raised' | 'returned' | 'worse' | 'cleared';

export type AlertChange = {
  readonly kind: AlertChangeKind;
  readonly alert: Alert;
  readonly check: Check;
  /** How long the finding has been (or was) present without interruption. */
  readonly seconds: number;
};

/** Tracks findings over time. An alert fires once its finding has lasted long enough, and resolves with it. */
export type AlertTracker = {
  /** Takes the findings and the elapsed time (ms) of the next sample. */
  update(facts: Facts, findings: readonly Finding[], mono: number, getDelay?: AlertDelayLookup): readonly AlertChange[];
  /** Moves the remembered wall times after a clock step. */
  shiftClock(ms: number): void;
  /** Active alerts, worst first, then resolved ones, newest first. Replaced on every change. */
  readonly list: readonly Alert[];
  /** The keys of the warnings that have not fired yet. Those present at start-up may be old, so they are excluded. */
  listPendingKeys(): readonly string[];
};

type AlertDelayLookup = (finding: Finding, defaultSeconds: number) => number;

/** An alert that fires again within this time counts as the same alert. */
const mergeSeconds = 30;
const maxResolvedAlerts = 100;

/** `at` is wall-clock time for display. `ms` is monotonic, for durations. */
type Timestamp = { readonly at: number; readonly ms: number };

type TrackedFinding = {
  readonly check: Check;
  finding: Finding;
  /** `since` is the first sample with the finding, and `goneSince` is the first one without it. */
  since: Timestamp;
  goneSince?: Timestamp | undefined;
  readonly preexisting: boolean;
  foundAt: number;
  /** Undefined while the alert is pending. */
  alert?: Alert | undefined;
  /** Covers all values of the finding, including the pending phase. */
  range: ValueRange;
};

type ValueRange = Pick<Alert, 'min' | 'max'>;

type ResolvedAlert = { readonly alert: Alert; readonly ms: number };

export function createAlertTracker(delay: AlertDelay = 'none'): AlertTracker {
  const states = new Map<string, TrackedFinding>();
  let resolved: readonly ResolvedAlert[] = [];
  let list: readonly Alert[] = [];
  const isStartup = createStartupDetector();

  function updatePresent(
    key: string,
    finding: Finding,
    facts: Facts,
    now: Timestamp & { readonly isStartup: boolean },
    getDelay?: AlertDelayLookup,
  ): AlertChange | undefined {
    const state = states.get(key) ?? trackFinding(finding, now, now.isStartup);
    if (!state) return undefined;
    states.set(key, state);
    state.goneSince = undefined;
    state.finding = finding;
    if (!finding.isCarriedOver) state.foundAt = now.at;
    state.range = extendRange(state.range, finding.value);
    let before = state.alert;
    if (before) state.alert = updateAlert(before, state);
    else {
      const defaultSeconds = finding.hasLasted ? 0 : getPendingSeconds(state.check, finding.severity, facts, delay);
      const forSeconds = getDelay?.(finding, defaultSeconds) ?? defaultSeconds;
      if (now.ms - state.since.ms < forSeconds * 1000) return undefined;
      before = takeResolved(key, state, now);
      state.alert = updateAlert(before ? reopenAlert(before) : createAlert(key, state, forSeconds), state);
    }
    return toChange(before, state.alert, state, now);
  }

  function updateMissing(key: string, state: TrackedFinding, now: Timestamp, isMemberRemoved: boolean) {
    state.goneSince ??= now;
    const before = state.alert;
    if (!before) {
      states.delete(key);
      return undefined;
    }
    state.alert = { ...before, absentSince: state.goneSince.at };
    if (now.ms - state.goneSince.ms < (state.check.clearSeconds ?? 0) * 1000) return undefined;
    const clearedAt = state.goneSince.at;
    const alert = { ...before, absentSince: undefined, clearedAt, ...(isMemberRemoved && { isMemberRemoved }) };
    states.delete(key);
    resolved = [{ alert, ms: state.goneSince.ms }, ...resolved].slice(0, maxResolvedAlerts);
    return toChange(before, alert, state, state.goneSince);
  }

  /** Removes and returns the recently resolved alert with this key, and merges its range into `state`. */
  function takeResolved(key: string, state: TrackedFinding, now: Timestamp): Alert | undefined {
    const found = resolved.find(({ alert, ms }) => alert.key === key && now.ms - ms <= mergeSeconds * 1000);
    if (!found) return undefined;
    resolved = resolved.filter((other) => other !== found);
    state.range = extendRange(extendRange(state.range, found.alert.min), found.alert.max);
    return found.alert;
  }

  return {
    update(facts, findings, mono, getDelay) {
      const now = { at: facts.at, ms: mono, isStartup: isStartup(facts, findings, mono) };
      const changes: AlertChange[] = [];
      const hadFindings = states.size > 0;
      const present = new Set<string>();
      for (const finding of findings) {
        const key = `${finding.check} ${finding.subject}`;
        present.add(key);
        const change = updatePresent(key, finding, facts, now, getDelay);
        if (change) changes.push(change);
      }
      // A finding that cannot be measured now has not resolved.
      const isAllUnreachable = facts.members.every(({ sample }) => hasNoData(sample));
      for (const [key, state] of states) {
        const member = facts.members.find(({ id }) => id === state.finding.subject);
        if (present.has(key) || isAllUnreachable || state.check.isInconclusive?.(facts, member)) continue;
        const change = updateMissing(key, state, now, state.finding.subjectType === 'member' && member === undefined);
        if (change) changes.push(change);
      }
      if (hadFindings || states.size > 0) list = listAlerts(states, resolved);
      return changes;
    },
    shiftClock(ms) {
      for (const state of states.values()) {
        state.since = shiftTimes(state.since, ms);
        state.goneSince &&= shiftTimes(state.goneSince, ms);
        state.alert &&= shiftTimes(state.alert, ms);
        state.foundAt += ms;
      }
      resolved = resolved.map((item) => ({ ...item, alert: shiftTimes(item.alert, ms) }));
      list = listAlerts(states, resolved);
    },
    listPendingKeys: () =>
      [...states].flatMap(([key, { alert, preexisting, finding }]) =>
        alert || preexisting || finding.severity !== 'warning' ? [] : key,
      ),
    get list() {
      return list;
    },
  };
}

/** An active alert has no finding while it is about to resolve, or while its check cannot be measured. */
export function hasFinding({ check, subject }: Alert, { findings }: Pick<ClusterView, 'findings'>): boolean {
  return findings.some((finding) => finding.check === check && finding.subject === subject);
}

type AlertState = Pick<Alert, 'raisedAt' | 'severity' | 'clearedAt'>;

/** The only place that classifies alert transitions. Returns undefined if nothing changed. */
export function classifyAlertChange(before: AlertState | undefined, now: AlertState): AlertChangeKind | undefined {
  if (now.clearedAt !== undefined) return before && before.clearedAt === undefined ? 'cleared' : undefined;
  if (before === undefined) return 'raised';
  // An alert that fires again keeps its original `raisedAt`.
  if (before.clearedAt !== undefined) return now.raisedAt === before.raisedAt ? 'returned' : 'raised';
  return compareSeverity(now.severity, before.severity) < 0 ? 'worse' : undefined;
}

/** `seconds` is how long the alert lasted. */
export function describeResolvedAlert(alert: Alert, seconds: number): string {
  if (alert.isMemberRemoved) return 'is no longer a member';
  const check = findCheck(alert.check);
  const after = `after ${alert.preexisting && alert.flaps === 0 ? 'at least ' : ''}${formatDuration(seconds)}`;
  return check?.formatCleared?.(alert, after) ?? `${check?.title ?? alert.check}: resolved ${after}`;
}

function trackFinding(finding: Finding, since: Timestamp, preexisting: boolean): TrackedFinding | undefined {
  const check = findCheck(finding.check);
  return check && { check, finding, since, preexisting, foundAt: since.at, range: {} };
}

function extendRange(range: ValueRange, value: number | undefined): ValueRange {
  if (value === undefined) return range;
  return { min: Math.min(range.min ?? value, value), max: Math.max(range.max ?? value, value) };
}

function createAlert(key: string, { finding, since, preexisting }: TrackedFinding, forSeconds: number): Alert {
  const { check, subject, subjectName, severity } = finding;
  const timing = { raisedAt: since.at, preexisting, forSeconds };
  return { key, check, subject, subjectName, severity, ...timing, flaps: 0, finding };
}

function reopenAlert(alert: Alert): Alert {
  return { ...alert, clearedAt: undefined, isMemberRemoved: undefined, flaps: alert.flaps + 1 };
}

function updateAlert(alert: Alert, { finding, foundAt, range }: TrackedFinding): Alert {
  const severity = maxSeverity(alert.severity, finding.severity);
  return {
    ...alert,
    ...range,
    absentSince: undefined,
    finding,
    lastMeasuredAt: foundAt,
    subjectName: finding.subjectName,
    severity,
  };
}

function toChange(before: Alert | undefined, alert: Alert, { check, since }: TrackedFinding, at: Timestamp) {
  const kind = classifyAlertChange(before, alert);
  return kind && { kind, alert, check, seconds: (at.ms - since.ms) / 1000 };
}

function listAlerts(states: ReadonlyMap<string, TrackedFinding>, resolved: readonly ResolvedAlert[]): readonly Alert[] {
  const active = [...states.values()].flatMap(({ alert }) => alert ?? []);
  active.sort((a, b) => compareSeverity(a.severity, b.severity) || b.raisedAt - a.raisedAt);
  return [...active, ...resolved.map(({ alert }) => alert)];
}

/** The first samples have no rates or durations, so they cannot show that the cluster is healthy. */
const minStartupMs = 3000;
/** Anything found later than this began while etcdoc was running. */
const maxStartupMs = 15_000;

/**
 * Returns a function that takes each sample and reports whether its findings can predate etcdoc's start. The startup
 * phase begins again whenever no member returns data.
 */
function createStartupDetector(): (facts: Facts, findings: readonly Finding[], ms: number) => boolean {
  let firstMs: number | undefined;
  let respondedBefore = 0;
  let isOver = false;
  return ({ members }, findings, ms) => {
    const responding = members.filter(({ sample }) => hasResponded(sample)).length;
    firstMs ??= ms;
    // A member that stops responding is an observed change.
    isOver ||= responding < respondedBefore || ms - firstMs > maxStartupMs;
    respondedBefore = responding;
    const isStartup = !isOver;
    isOver ||=
      ms - firstMs >= minStartupMs && findings.every(({ severity, isUsual }) => severity === 'info' || isUsual);
    if (members.every(({ sample }) => hasNoData(sample))) [firstMs, isOver] = [undefined, false];
    return isStartup;
  };
}
