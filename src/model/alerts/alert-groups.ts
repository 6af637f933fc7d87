import { getCheckGroup } from '../checks/check-group.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { checkIds } from '../core/check-id.ts';
import type { RunbookSection } from '../core/runbook.ts';
import { compareSeverity, type Severity } from '../core/severity.ts';
import { type AcuteGroup, acuteGroups } from '../core/traits.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';
import { afterEffectSeconds } from '../view/after-effects.ts';
import type { AlertNotification } from './notification.ts';

/** The kind of problem, by which Alertmanager groups alerts. `baseline` is a latency that has always been high. */
type AlertGroup = AcuteGroup | RunbookSection | 'baseline';

/** An alert as Prometheus and Alertmanager see it. They identify it by its labels, so only `current` ever changes. */
export type GroupedAlert = {
  /** The alert when it reached `severity`. */
  readonly first: AlertNotification;
  readonly severity: Severity;
  readonly group: AlertGroup;
  /** A primary alert already reports the same problem, so this one must not notify. */
  readonly isSymptom: boolean;
  /** Another alert reports this problem. That also holds for an early sign, which keeps the labels of a primary alert. */
  readonly isCovered: boolean;
  /** What is wrong now. While the alert's own finding is away, this is the alert that continues the problem. */
  readonly current: AlertNotification;
};

type Entry = Pick<GroupedAlert, 'first' | 'severity' | 'group'> & {
  current: AlertNotification;
  isSymptom: boolean;
  /** The alert that covers it. Undefined for a primary alert. */
  primary: Entry | undefined;
  /** The causes that have explained it, because the diagnosis of one problem can change. */
  readonly causes: Set<string>;
  /** Monotonic ms. `seenMono` is the last sample in which the problem had this severity. */
  startedMono: number;
  seenMono: number;
  endedMono?: number | undefined;
};

/** How long an alert outlasts its finding while the problem continues. A kubelet's longest backoff is five minutes. */
const holdMs = 300_000;
/** How long a primary alert covers others without a common cause. A silenced alert must not hide them for good. */
const coincidenceMs = 3_600_000;

/**
 * Returns a function that takes the firing alerts of each sample, and marks one per problem as primary. A warning that
 * becomes critical continues, and a critical alert is added, because only a new alert pages at once.
 */
export function createAlertGrouper(): (firing: readonly AlertNotification[], mono: number) => readonly GroupedAlert[] {
  const entries = new Map<string, Entry>();
  /** The primary alerts that have just ended, and whose after-effects can still appear. */
  let ended: Entry[] = [];

  const findPrimary = (entry: Entry, mono: number): Entry | undefined =>
    entries.values().find((other) => other.primary === undefined && covers(other, entry, mono));

  function add(alert: AlertNotification, mono: number): void {
    const { key } = alert.alert;
    if (entries.has(`${key} critical`) || entries.has(`${key} ${alert.severity}`)) return;
    const entry = createEntry(alert, mono);
    const canBeAfterEffect =
      entry.severity === 'warning' || entry.group === 'performance' || alert.alert.check === 'quorum-margin';
    entry.primary =
      findPrimary(entry, mono) ?? ended.find((earlier) => canBeAfterEffect && covers(earlier, entry, mono));
    entry.isSymptom = entry.primary !== undefined;
    if (!entry.isSymptom) takeOver(entry, mono);
    entries.set(`${key} ${entry.severity}`, entry);
  }

  /**
   * The shipped rules inhibit the early signs of an outage or of a member's failure. They keep their labels, but must
   * not notify once the failure is over.
   */
  function takeOver(primary: Entry, mono: number): void {
    if (primary.severity !== 'critical' || rankGroup(primary.group) > rankGroup('availability')) return;
    const signs = [...entries.values()].filter((entry) => covers(primary, entry, mono));
    for (const entry of entries.values())
      if (signs.includes(entry) || (entry.primary && signs.includes(entry.primary))) entry.primary = primary;
  }

  /** Returns the alert that continues the problem of a primary alert whose own finding is gone or has improved. */
  function findSuccessor(entry: Entry, firing: readonly AlertNotification[], mono: number) {
    if (entry.primary !== undefined) return undefined;
    const { group, severity, first } = entry;
    // The slowest member and its worst figure keep changing.
    if (group === 'performance') {
      const isPeer = (other: Entry) => other.primary === entry && other.group === group && other.severity === severity;
      const successor = entries.values().find((other) => isPeer(other) && firing.includes(other.current));
      if (successor?.current.severity !== severity) return undefined;
      entry.seenMono = mono;
      return successor.current;
    }
    // A member in a crash loop is briefly up between its exits.
    if (group !== 'availability') return undefined;
    return firing.find((other) => isSameMember(first, other) && getAlertGroup(other) === group);
  }

  function endIfOver(key: string, entry: Entry, firing: readonly AlertNotification[], mono: number): void {
    if (entry.seenMono === mono) return;
    const current =
      findSuccessor(entry, firing, mono) ?? firing.find(({ alert }) => alert.key === entry.first.alert.key);
    if (current !== undefined && mono - entry.seenMono <= holdMs) {
      entry.current = current;
      return;
    }
    entries.delete(key);
    entry.endedMono = mono;
    if (entry.primary === undefined && entry.group !== 'performance') ended.push(entry);
  }

  /** A symptom that outlasts the after-effects of its primary alert is a problem of its own. */
  function reassign(entry: Entry, mono: number): void {
    const { primary, current } = entry;
    if (primary === undefined || (primary.endedMono === undefined && stillCovers(primary, entry, mono))) return;
    const next = findPrimary(entry, mono);
    const canLinger = entry.severity === 'warning' && findCheck(current.alert.check)?.outlastsFault;
    const waitSeconds = canLinger ? lookBackSeconds : afterEffectSeconds;
    const isSettling = primary.endedMono !== undefined && mono - primary.endedMono < waitSeconds * 1000;
    if (next === undefined && (isSettling || current.isFindingGone)) return;
    entry.primary = next;
    entry.isSymptom &&= next !== undefined;
    entry.startedMono = mono;
  }

  return (firing, mono) => {
    ended = ended.filter(({ endedMono = mono }) => mono - endedMono < afterEffectSeconds * 1000);
    for (const entry of entries.values()) refresh(entry, firing, mono);
    for (const alert of firing.toSorted(compareAlerts)) add(alert, mono);
    for (const [key, entry] of entries) endIfOver(key, entry, firing, mono);
    for (const entry of [...entries.values()].sort((a, b) => compareAlerts(a.current, b.current)))
      reassign(entry, mono);
    // A symptom is left out while it settles, because no alert would inhibit it.
    return [...entries.values()].filter(({ primary }) => primary?.endedMono === undefined).map(toGroupedAlert);
  };
}

function toGroupedAlert({ first, severity, group, isSymptom, primary, current }: Entry): GroupedAlert {
  return { first, severity, group, isSymptom, isCovered: primary !== undefined, current };
}

function getAlertGroup({ alert, clusterId }: AlertNotification): AlertGroup {
  if (alert.finding.isUsual) return 'baseline';
  // Without a member list, this is the only sign of a lost quorum.
  if (alert.check === 'no-leader' && alert.subject === 'cluster' && clusterId === undefined) return 'outage';
  return getCheckGroup(findCheck(alert.check) ?? { runbook: 'your-own-threshold' });
}

function createEntry(alert: AlertNotification, mono: number): Entry {
  const causes = new Set(alert.cause && [toCauseKey(alert)]);
  const identity = { first: alert, severity: alert.severity, group: getAlertGroup(alert) };
  return {
    ...identity,
    current: alert,
    isSymptom: false,
    primary: undefined,
    causes,
    startedMono: mono,
    seenMono: mono,
  };
}

function refresh(entry: Entry, firing: readonly AlertNotification[], mono: number): void {
  const current = firing.find(({ alert }) => alert.key === entry.first.alert.key);
  if (current === undefined) return;
  entry.current = current;
  if (current.cause) entry.causes.add(toCauseKey(current));
  if (compareSeverity(current.severity, entry.severity) <= 0) entry.seenMono = mono;
}

const toCauseKey = ({ cause }: AlertNotification): string => `${cause?.cause} ${cause?.subject}`;

/** A critical alert always pages if it is a worse kind of problem than the one that has paged. */
function covers(primary: Entry, entry: Entry, mono: number): boolean {
  if (entry.severity === 'critical') {
    if (primary.severity !== 'critical' || rankGroup(entry.group) < rankGroup(primary.group)) return false;
  }
  if (hasSameCause(primary, entry)) return true;
  return isRecent(primary, mono) && isLikelyEffect(primary, entry);
}

const stillCovers = (primary: Entry, entry: Entry, mono: number): boolean =>
  isRecent(primary, mono) || hasSameCause(primary, entry);

const isRecent = ({ startedMono }: Entry, mono: number): boolean => mono - startedMono < coincidenceMs;

const hasSameCause = (primary: Entry, { current }: Entry): boolean => primary.causes.has(toCauseKey(current));

function isLikelyEffect(primary: Entry, { group, severity, current }: Entry): boolean {
  if (group === 'baseline' && primary.group === 'baseline') return true;
  if (!isAcute(primary.group) || findCheck(current.alert.check)?.standingUpTo) return false;
  if (isAcute(group) && isSameMember(primary.first, current)) return true;
  // The diagnosis of a slow cluster wavers between its disks, CPUs and network.
  if (group === 'performance') return primary.group !== 'availability' || current.cause === undefined;
  if (severity !== 'warning') return primary.first.alert.check === 'quorum-lost' && group === 'availability';
  // Members return from an outage one by one.
  return current.cause === undefined || (group === 'availability' && primary.group === 'outage');
}

const isSameMember = (a: AlertNotification, b: AlertNotification): boolean =>
  a.memberId !== undefined && a.memberId === b.memberId;

const isAcute = (group: AlertGroup): boolean => acuteGroups.some((acute) => acute === group);

/** The worst group has the lowest rank. */
function rankGroup(group: AlertGroup): number {
  const ranks: readonly AlertGroup[] = acuteGroups;
  return isAcute(group) ? ranks.indexOf(group) : ranks.length;
}

/** Among alerts that start together, the first becomes primary. The order is the same on every daemon. */
function compareAlerts(a: AlertNotification, b: AlertNotification): number {
  return (
    compareSeverity(a.severity, b.severity) ||
    rankGroup(getAlertGroup(a)) - rankGroup(getAlertGroup(b)) ||
    rankCheck(a) - rankCheck(b) ||
    a.alert.key.localeCompare(b.alert.key)
  );
}

/** The check that points to the cause comes before those that result from it. */
function rankCheck({ alert: { check }, cause }: AlertNotification): number {
  const ids: readonly string[] = checkIds;
  return cause?.because[0] === check ? -1 : ids.indexOf(check);
}
