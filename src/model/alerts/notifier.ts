import { isDue } from '../../util/time.ts';
import { findCause } from '../causes/causes.ts';
import { nonAlertingChecks } from '../checks/checks.ts';
import { compareSeverity, type Severity } from '../core/severity.ts';
import { timings } from '../core/timings.ts';
import { formatStatusLine } from '../summary/status-line.ts';
import type { Alert, Finding } from '../view/finding.ts';
import { countToleratedFailures, isVoter } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import { classifyAlertChange, hasFinding } from './alerts.ts';
import type { AlertNotification, Heartbeat, QuietNotification } from './notification.ts';

/** Produces a notification for each alert change, and one every `repeatSeconds` while an alert fires. */
type Notifier = {
  /** `mono` is monotonic ms. */
  update(view: ClusterView, mono: number): readonly AlertNotification[];
  /** Raises an alert about the daemon itself, which fires until the next `update`. */
  raiseSelfAlert(alert: Alert, at: number, mono: number): readonly AlertNotification[];
  /** All firing alerts, worst first. */
  readonly firing: readonly AlertNotification[];
  setRepeatSeconds(seconds: number): void;
};

/** After more flaps than this, an alert resolves only once it has been gone for a (capped) repeat interval. */
const maxFlaps = 3;
const maxResolveDelaySeconds = 300;

type FiringAlert = {
  readonly notification: AlertNotification;
  /** The severity at the last change or report, used to detect escalation. */
  readonly severity: Severity;
  readonly reportedMono: number;
  /** The alert cannot resolve before this wall time, although a sample's time is the start of its poll. */
  readonly firedAt: number;
  /** A notification has named a local reason. The log often shows one only after the alert has fired. */
  readonly isExplained?: boolean | undefined;
  readonly goneMono?: number | undefined;
};

/** Info alerts produce no notifications. They appear only on the screen and in reports. */
export function createNotifier(repeatSeconds: number): Notifier {
  let firing = new Map<string, FiringAlert>();
  /** Resolved alerts that the view still lists, and that can fire again. */
  let ended = new Map<string, Alert>();

  function updatePresent(alert: Alert, view: ClusterView, mono: number): AlertNotification | [] {
    const before = firing.get(alert.key);
    const severity = getAlertSeverity(alert, view);
    const last = before && { ...before.notification.alert, severity: before.severity };
    const current = { ...alert, raisedAt: Math.min(alert.raisedAt, last?.raisedAt ?? alert.raisedAt) };
    const change = classifyAlertChange(last ?? ended.get(alert.key), { ...current, severity });
    const isExplained = before?.isExplained || findCause(current, view.causes)?.hasLocalReason;
    const hasNews = change !== undefined || isExplained !== before?.isExplained;
    if (before && !hasNews && !isDue(mono, before.reportedMono, repeatSeconds, view.intervalSeconds)) {
      const notification = toFiring(view, current, before.notification.occasion);
      firing.set(alert.key, { ...before, notification, goneMono: undefined });
      return [];
    }
    const notification = toFiring(view, current, change ?? 'repeated');
    firing.set(alert.key, { notification, severity, isExplained, reportedMono: mono, firedAt: view.at });
    return notification;
  }

  /** Resolves an alert that has left the view or dropped to info. */
  function updateMissing(key: string, before: FiringAlert, view: ClusterView, mono: number): AlertNotification | [] {
    const { notification, goneMono = mono } = before;
    const delayMs = Math.min(repeatSeconds, maxResolveDelaySeconds) * 1000;
    if (notification.alert.flaps > maxFlaps && mono - goneMono < delayMs) {
      firing.set(key, { ...before, notification: { ...notification, isFindingGone: true }, goneMono });
      return [];
    }
    const at = Math.max(view.at, before.firedAt + 1);
    const alert = toResolvedAlert(view, notification.alert, at);
    firing.delete(key);
    ended.set(key, alert);
    return { ...notification, at, state: 'resolved', occasion: 'cleared', alert };
  }

  return {
    update(view, mono) {
      const present = view.alerts.filter(
        (alert) =>
          alert.clearedAt === undefined &&
          alert.finding.severity !== 'info' &&
          !nonAlertingChecks.includes(alert.check) &&
          (firing.has(alert.key) || (hasFinding(alert, view) && !isInGracePeriod(alert, view))),
      );
      const keys = new Set(present.map(({ key }) => key));
      const missing = [...firing].filter(([key]) => !keys.has(key));
      const notifications = [
        ...missing.flatMap(([key, before]) => updateMissing(key, before, view, mono)),
        ...present.flatMap((alert) => updatePresent(alert, view, mono)),
      ];
      const listed = new Set(view.alerts.map(({ key }) => key));
      ended = new Map([...ended].filter(([key]) => listed.has(key)));
      return notifications;
    },
    raiseSelfAlert(alert, at, mono) {
      const before = firing.get(alert.key);
      if (before && mono - before.reportedMono < repeatSeconds * 1000) {
        firing.set(alert.key, { ...before, firedAt: at });
        return [];
      }
      const { severity } = alert.finding;
      const occasion = before ? 'repeated' : 'raised';
      const notification: AlertNotification = { kind: 'alert', at, state: 'firing', occasion, alert, severity };
      // Insert it first, so that its resolution is reported before the others.
      firing.delete(alert.key);
      firing = new Map([[alert.key, { notification, severity, reportedMono: mono, firedAt: at }], ...firing]);
      return [notification];
    },
    get firing() {
      return [...firing.values()]
        .map(({ notification }) => notification)
        .sort((a, b) => compareSeverity(a.severity, b.severity) || a.alert.raisedAt - b.alert.raisedAt);
    },
    setRepeatSeconds(seconds) {
      repeatSeconds = seconds;
    },
  };
}

function toFiring(view: ClusterView, alert: Alert, occasion: AlertNotification['occasion']): AlertNotification {
  return {
    kind: 'alert',
    at: view.at,
    state: 'firing',
    occasion,
    alert,
    isFindingGone: !hasFinding(alert, view),
    severity: getAlertSeverity(alert, view),
    clusterId: view.clusterId,
    memberId: alert.finding.subjectType === 'member' ? alert.subject : undefined,
    endpoint: findEndpoint(view, alert),
    cause: findCause(alert, view.causes),
  };
}

/** A voter in a crash loop pages, although it is up in some samples and `member-down` can have a delay. */
function getAlertSeverity({ check, subject, finding }: Alert, { members }: ClusterView): Severity {
  const member = check === 'repeated-failure' ? members.find(({ id }) => id === subject) : undefined;
  return member?.state.kind === 'crash-looping' && isVoter(member) ? 'critical' : finding.severity;
}

function findEndpoint({ members, endpoints }: ClusterView, { check, subject }: Alert): string | undefined {
  if (check === 'endpoint-down') return endpoints[0]?.endpoint;
  return members.find(({ id }) => id === subject)?.sample.endpoint;
}

function toResolvedAlert(view: ClusterView, last: Alert, at: number): Alert {
  const ended = view.alerts.find((alert) => alert.key === last.key && alert.clearedAt !== undefined);
  return { ...last, ...ended, clearedAt: ended?.clearedAt ?? at, raisedAt: last.raisedAt };
}

/** `summary` defaults to the status line. */
type DaemonStatus = Pick<Heartbeat, 'status' | 'firing'> & { readonly summary?: string };

/** Produces a heartbeat on the first sample, and then at the given interval. */
export function createHeartbeatClock(everySeconds: number) {
  let lastMono: number | undefined;
  return {
    takeDue(view: ClusterView, mono: number, status: DaemonStatus): Heartbeat | undefined {
      if (!isDue(mono, lastMono, everySeconds, view.intervalSeconds)) return undefined;
      lastMono = mono;
      return { kind: 'heartbeat', at: view.at, summary: formatStatusLine(view), ...status };
    },
    setInterval(seconds: number) {
      everySeconds = seconds;
    },
  };
}

/** Returns a function that reports each alert of a quiet check once. */
export function createQuietNotifier(): (view: ClusterView) => readonly QuietNotification[] {
  let sent: readonly Alert[] = [];
  return ({ at, alerts }) => {
    const isSent = ({ key, raisedAt }: Alert) => sent.some((old) => old.key === key && old.raisedAt === raisedAt);
    const quiet = alerts.filter(({ check }) => nonAlertingChecks.includes(check));
    const unsent = quiet.filter((alert) => alert.clearedAt === undefined && !isSent(alert));
    sent = [...quiet.filter(isSent), ...unsent];
    return unsent.map((alert) => ({ kind: 'quiet', at, alert }));
  };
}

/** An election is not sent yet. Nor is a suspected restart, unless it costs quorum. */
function isInGracePeriod(alert: Alert, view: ClusterView): boolean {
  const { causes, quorum, findings } = view;
  if (quorum.state === 'lost') return false;
  if (isElection(alert.finding)) return true;
  const hasMajority =
    quorum.healthy >= quorum.needed || (findings.some(isElection) && countToleratedFailures(view) >= 0);
  return hasMajority && findCause(alert, causes)?.severity === 'info';
}

const isElection = ({ check, subject, value }: Finding): boolean =>
  check === 'no-leader' && subject === 'cluster' && value !== undefined && value < timings.electionSeconds;
