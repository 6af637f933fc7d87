import { formatDuration } from '../basics/format.ts';
import { compareSeverity, worseSeverity } from '../basics/severity.ts';
import type { Check } from '../checks/check.ts';
import { checkById } from '../checks/own-limits.ts';
import { tellsNothing } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Alert, Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';
import { type AlertDelay, holdSeconds } from './alert-delay.ts';
import { createFirstLook } from './first-look.ts';

/** A change of one alert in one sample. */
export type AlertChange = {
  readonly kind: AlertChangeKind;
  readonly alert: Alert;
  readonly check: Check;
  /** How long the finding has held, or had held before it was gone, without a pause. */
  readonly seconds: number;
};

/** Findings over time. A finding that has held long enough is an alert; the alert ends when the finding is gone. */
export type Alerts = {
  /** Takes the findings of the next sample, and its monotonic ms; returns what changed. */
  update(facts: Facts, findings: readonly Finding[], mono: number, ownWait?: OwnWait): readonly AlertChange[];
  /** Active alerts first, worst first; then ended ones, newest first. A new list whenever something changed. */
  readonly list: readonly Alert[];
};

/** The seconds that the configuration wants a finding to last, where its check wants `usual`. */
type OwnWait = (finding: Finding, usual: number) => number;

/** An alert that returns within this time after its end is the same alert. */
const mergeSeconds = 30;
/** Ended alerts that are kept. */
const keptEnded = 100;

/** Wall ms to show, and ms to count with, which a change of the wall clock does not move. */
type Time = { readonly at: number; readonly ms: number };

type State = {
  readonly check: Check;
  finding: Finding;
  /** The first sample of the finding, and the first one without it. */
  since: Time;
  goneSince?: Time | undefined;
  readonly wasFound: boolean;
  foundAt: number;
  /** Undefined until the finding has held long enough. */
  alert?: Alert | undefined;
  /** Of all values since the finding began, those before the alert included. */
  range: Range;
};

type Range = Pick<Alert, 'min' | 'max'>;

type Ended = { readonly alert: Alert; readonly ms: number };

export function createAlerts(delay: AlertDelay = 'none'): Alerts {
  const states = new Map<string, State>();
  let ended: readonly Ended[] = [];
  let list: readonly Alert[] = [];
  const isFirstLook = createFirstLook();
  let last = { at: Number.NaN, mono: Number.NEGATIVE_INFINITY, ms: 0 };

  function timeOf(at: number, mono: number): Time {
    // A recording may continue in another run, whose monotonic clock began anew: then the wall clock has to do.
    const passed = mono >= last.mono ? mono - last.mono : Math.max(0, at - last.at);
    last = { at, mono, ms: last.ms + (Number.isFinite(passed) ? passed : 0) };
    return last;
  }

  function updatePresent(
    key: string,
    finding: Finding,
    facts: Facts,
    now: Time & { readonly isFirstLook: boolean },
    ownWait?: OwnWait,
  ): AlertChange | undefined {
    const state = states.get(key) ?? begin(finding, now, now.isFirstLook);
    if (!state) return undefined;
    states.set(key, state);
    state.goneSince = undefined;
    state.finding = finding;
    if (!finding.isHeld) state.foundAt = now.at;
    state.range = including(state.range, finding.value);
    let before = state.alert;
    if (before) state.alert = updated(before, state);
    else {
      const usual = holdSeconds(state.check, finding.severity, facts, delay);
      const hold = ownWait?.(finding, usual) ?? usual;
      if (now.ms - state.since.ms < hold * 1000) return undefined;
      before = takeEnded(key, state, now);
      const begun = before && { ...before, clearedAt: undefined, hasLeft: undefined, flaps: before.flaps + 1 };
      state.alert = updated(begun ?? newAlert(key, state, hold), state);
    }
    return change(before, state.alert, state, now);
  }

  function updateGone(key: string, state: State, now: Time, hasLeft: boolean): AlertChange | undefined {
    state.goneSince ??= now;
    const before = state.alert;
    if (!before) {
      states.delete(key);
      return undefined;
    }
    state.alert = { ...before, goneAt: state.goneSince.at };
    if (now.ms - state.goneSince.ms < (state.check.clearSeconds ?? 0) * 1000) return undefined;
    const alert = { ...before, goneAt: undefined, clearedAt: state.goneSince.at, ...(hasLeft && { hasLeft }) };
    states.delete(key);
    ended = [{ alert, ms: state.goneSince.ms }, ...ended].slice(0, keptEnded);
    return change(before, alert, state, state.goneSince);
  }

  /** The alert of this key that ended a short time ago, if there is one; its range goes into that of `state`. */
  function takeEnded(key: string, state: State, now: Time): Alert | undefined {
    const found = ended.find(({ alert, ms }) => alert.key === key && now.ms - ms <= mergeSeconds * 1000);
    if (!found) return undefined;
    ended = ended.filter((other) => other !== found);
    state.range = including(including(state.range, found.alert.min), found.alert.max);
    return found.alert;
  }

  return {
    update(facts, findings, mono, ownWait) {
      const time = timeOf(facts.at, mono);
      const now = { ...time, isFirstLook: isFirstLook(facts, findings, time.ms) };
      const changes: AlertChange[] = [];
      const had = states.size > 0;
      const present = new Set<string>();
      for (const finding of findings) {
        const key = `${finding.check} ${finding.subject}`;
        present.add(key);
        const change = updatePresent(key, finding, facts, now, ownWait);
        if (change) changes.push(change);
      }
      // A finding that cannot be measured now is not gone.
      const noneTells = facts.members.every(({ sample }) => tellsNothing(sample));
      for (const [key, state] of states) {
        const member = facts.members.find(({ id }) => id === state.finding.subject);
        if (present.has(key) || noneTells || state.check.unknown?.(facts, member)) continue;
        const change = updateGone(key, state, now, state.finding.subjectType === 'member' && member === undefined);
        if (change) changes.push(change);
      }
      if (had || states.size > 0) list = listOf(states, ended);
      return changes;
    },
    get list() {
      return list;
    },
  };
}

/** Whether the finding behind an alert is there in this view: an alert stays while it waits for its end, or cannot be measured. */
export function hasFinding({ check, subject }: Alert, { findings }: Pick<ClusterView, 'findings'>): boolean {
  return findings.some((finding) => finding.check === check && finding.subject === subject);
}

function begin(finding: Finding, since: Time, wasFound: boolean): State | undefined {
  const check = checkById(finding.check);
  return check && { check, finding, since, wasFound, foundAt: since.at, range: {} };
}

function including(range: Range, value: number | undefined): Range {
  if (value === undefined) return range;
  return { min: Math.min(range.min ?? value, value), max: Math.max(range.max ?? value, value) };
}

function newAlert(key: string, { finding, since, wasFound }: State, forSeconds: number): Alert {
  const { check, subject, subjectName, severity } = finding;
  return { key, check, subject, subjectName, severity, raisedAt: since.at, wasFound, forSeconds, flaps: 0, finding };
}

function updated(alert: Alert, { finding, foundAt, range }: State): Alert {
  const severity = worseSeverity(alert.severity, finding.severity);
  return { ...alert, ...range, goneAt: undefined, finding, foundAt, subjectName: finding.subjectName, severity };
}

function change(before: Alert | undefined, alert: Alert, { check, since }: State, at: Time): AlertChange | undefined {
  const kind = changeOf(before, alert);
  return kind && { kind, alert, check, seconds: (at.ms - since.ms) / 1000 };
}

function listOf(states: ReadonlyMap<string, State>, ended: readonly Ended[]): readonly Alert[] {
  const active = [...states.values()].flatMap(({ alert }) => alert ?? []);
  active.sort((a, b) => compareSeverity(a.severity, b.severity) || b.raisedAt - a.raisedAt);
  return [...active, ...ended.map(({ alert }) => alert)];
}

/** What can happen to an alert. */
export type AlertChangeKind = 'raised' | 'returned' | 'worse' | 'cleared';

type AlertState = Pick<Alert, 'raisedAt' | 'severity' | 'clearedAt'>;

/** What changed about the alert of one key since it was last looked at; undefined for nothing. The only place that decides it. */
export function changeOf(before: AlertState | undefined, now: AlertState): AlertChangeKind | undefined {
  if (now.clearedAt !== undefined) return before && before.clearedAt === undefined ? 'cleared' : undefined;
  if (before === undefined) return 'raised';
  // An alert that returns keeps the time at which it was first raised.
  if (before.clearedAt !== undefined) return now.raisedAt === before.raisedAt ? 'returned' : 'raised';
  return compareSeverity(now.severity, before.severity) < 0 ? 'worse' : undefined;
}

/** Says in one sentence that an alert is over; `seconds` is how long it lasted. */
export function clearedText(alert: Alert, seconds: number): string {
  if (alert.hasLeft) return 'is no longer a member';
  const check = checkById(alert.check);
  const after = `after ${alert.wasFound && alert.flaps === 0 ? 'at least ' : ''}${formatDuration(seconds)}`;
  return check?.cleared?.(alert, after) ?? `${check?.title ?? alert.check}: resolved ${after}`;
}
