import { isDue } from '../../util/time.ts';
import { findCause } from '../causes/causes.ts';
import { nonAlertingChecks } from '../checks/checks.ts';
import { compareSeverity, type Severity } from '../core/severity.ts';
import { formatStatusLine } from '../summary/status-line.ts';
import type { Alert } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';
import { classifyAlertChange, hasFinding } from './alerts.ts';
import type { AlertNotification, Heartbeat, QuietNotification } from './notification.ts';

/** Produces a notification for each alert change, and one every `repeatSeconds` while an alert fires. */
type Notifier = {
  /** `mono` is monotonic ms. `ownsAlert` selects the alerts that this daemon reports. */
  update(view: ClusterView, mono: number, ownsAlert: AlertFilter): NotificationBatch;
  /** Raises an alert about the daemon itself, which fires until the next `update`. */
  raiseSelfAlert(alert: Alert, at: number, mono: number): NotificationBatch;
  /** All firing alerts, worst first, including those reported by other daemons. */
  readonly firing: readonly AlertNotification[];
  setRepeatSeconds(seconds: number): void;
};

export type NotificationBatch = {
  /** Includes changes reported by other daemons. */
  readonly changes: readonly AlertNotification[];
  /** The changes and repeats that this daemon sends now. */
  readonly reported: readonly AlertNotification[];
};

/** After more flaps than this, an alert resolves only once it has been gone for a (capped) repeat interval. */
const maxFlaps = 3;
const maxResolveDelaySeconds = 300;

type AlertFilter = (alert: Alert) => boolean;

type FiringAlert = {
  readonly notification: AlertNotification;
  /** The severity at the last change or report, used to detect escalation. */
  readonly severity: Severity;
  /** Whether this daemon was responsible for the alert at the last sample. */
  readonly isOwned: boolean;
  readonly handedOverMono?: number | undefined;
  readonly reportedMono?: number | undefined;
  readonly goneMono?: number | undefined;
};

/** Info alerts produce no notifications. They appear only on the screen and in reports. */
export function createNotifier(repeatSeconds: number): Notifier {
  let firing = new Map<string, FiringAlert>();
  /** Resolved alerts that the view still lists, and that can fire again. */
  let ended = new Map<string, Alert>();

  function updatePresent(alert: Alert, view: ClusterView, mono: number, isOwned: boolean): NotificationBatch {
    const before = firing.get(alert.key);
    const { severity } = alert.finding;
    const last = before && { ...before.notification.alert, severity: before.severity };
    const current = { ...alert, raisedAt: Math.min(alert.raisedAt, last?.raisedAt ?? alert.raisedAt) };
    const change = classifyAlertChange(last ?? ended.get(alert.key), { ...current, severity });
    const takenOver = isOwned && before?.isOwned === false;
    const repeated = isDue(mono, before?.reportedMono, repeatSeconds, view.intervalSeconds);
    const reported = isOwned && (change !== undefined || takenOver || repeated);
    const occasion = change ?? (before?.reportedMono === undefined ? 'raised' : 'repeated');
    const unchanged = change === undefined && !reported ? before : undefined;
    const notification = toFiring(view, current, unchanged?.notification.occasion ?? occasion);
    firing.set(alert.key, {
      notification,
      severity: unchanged?.severity ?? severity,
      isOwned,
      handedOverMono: before?.isOwned && !isOwned ? mono : before?.handedOverMono,
      reportedMono: reported ? mono : before?.reportedMono,
    });
    return toBatch(notification, change !== undefined, reported);
  }

  /** Resolves an alert that has left the view or dropped to info. */
  function updateMissing(key: string, before: FiringAlert, view: ClusterView, mono: number, ownsAlert: AlertFilter) {
    const { notification, reportedMono, goneMono = mono } = before;
    const delayMs = Math.min(repeatSeconds, maxResolveDelaySeconds) * 1000;
    if (notification.alert.flaps > maxFlaps && mono - goneMono < delayMs) {
      firing.set(key, { ...before, goneMono });
      return emptyBatch;
    }
    const alert = toResolvedAlert(view, notification.alert);
    firing.delete(key);
    ended.set(key, alert);
    const resolved: AlertNotification = { ...notification, at: view.at, state: 'resolved', occasion: 'cleared', alert };
    // The daemon that took over might never have seen the alert. A duplicate resolution is better than none.
    const justHandedOver = mono - (before.handedOverMono ?? Number.NEGATIVE_INFINITY) <= 2000 * view.intervalSeconds;
    const isOwned = before.isOwned || justHandedOver || ownsAlert(alert);
    return toBatch(resolved, true, isOwned && reportedMono !== undefined);
  }

  return {
    update(view, mono, ownsAlert) {
      const present = view.alerts.filter(
        (alert) =>
          alert.clearedAt === undefined &&
          alert.finding.severity !== 'info' &&
          !nonAlertingChecks.includes(alert.check) &&
          (firing.has(alert.key) || !isInGracePeriod(alert, view)),
      );
      const keys = new Set(present.map(({ key }) => key));
      const missing = [...firing].filter(([key]) => !keys.has(key));
      const batches = [
        ...missing.map(([key, before]) => updateMissing(key, before, view, mono, ownsAlert)),
        ...present.map((alert) => updatePresent(alert, view, mono, ownsAlert(alert))),
      ];
      const listed = new Set(view.alerts.map(({ key }) => key));
      ended = new Map([...ended].filter(([key]) => listed.has(key)));
      return {
        changes: batches.flatMap(({ changes }) => changes),
        reported: batches.flatMap(({ reported }) => reported),
      };
    },
    raiseSelfAlert(alert, at, mono) {
      const before = firing.get(alert.key);
      if (before && mono - (before.reportedMono ?? mono) < repeatSeconds * 1000) return emptyBatch;
      const { severity } = alert.finding;
      const occasion = before ? 'repeated' : 'raised';
      const notification: AlertNotification = { kind: 'alert', at, state: 'firing', occasion, alert, severity };
      // Insert it first, so that its resolution is reported before the others.
      firing.delete(alert.key);
      firing = new Map([[alert.key, { notification, severity, isOwned: true, reportedMono: mono }], ...firing]);
      return { changes: before ? [] : [notification], reported: [notification] };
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

const emptyBatch: NotificationBatch = { changes: [], reported: [] };

function toBatch(notification: AlertNotification, isChange: boolean, isReported: boolean): NotificationBatch {
  return { changes: isChange ? [notification] : [], reported: isReported ? [notification] : [] };
}

function toFiring(view: ClusterView, alert: Alert, occasion: AlertNotification['occasion']): AlertNotification {
  return {
    kind: 'alert',
    at: view.at,
    state: 'firing',
    occasion,
    alert,
    isFindingGone: !hasFinding(alert, view),
    severity: alert.finding.severity,
    memberId: alert.finding.subjectType === 'member' ? alert.subject : undefined,
    endpoint: findEndpoint(view, alert),
    cause: findCause(alert, view.causes),
  };
}

function findEndpoint({ members, endpoints }: ClusterView, { check, subject }: Alert): string | undefined {
  if (check === 'endpoint-down') return endpoints[0]?.endpoint;
  return members.find(({ id }) => id === subject)?.sample.endpoint;
}

function toResolvedAlert(view: ClusterView, last: Alert): Alert {
  const ended = view.alerts.find((alert) => alert.key === last.key && alert.clearedAt !== undefined);
  return { ...last, ...ended, clearedAt: ended?.clearedAt ?? view.at, raisedAt: last.raisedAt };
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

/** Returns a function that reports each alert of a quiet check once, if this daemon is responsible for it. */
export function createQuietNotifier(): (view: ClusterView, ownsAlert: AlertFilter) => readonly QuietNotification[] {
  let sent: readonly Alert[] = [];
  return ({ at, alerts }, ownsAlert) => {
    const isSent = ({ key, raisedAt }: Alert) => sent.some((old) => old.key === key && old.raisedAt === raisedAt);
    const quiet = alerts.filter(({ check }) => nonAlertingChecks.includes(check));
    const unsent = quiet.filter((alert) => alert.clearedAt === undefined && !isSent(alert) && ownsAlert(alert));
    sent = [...quiet.filter(isSent), ...unsent];
    return unsent.map((alert) => ({ kind: 'quiet', at, alert }));
  };
}

/** A suspected restart is not sent yet, unless it costs quorum. */
const isInGracePeriod = (alert: Alert, { causes, quorum }: ClusterView): boolean =>
  findCause(alert, causes)?.severity === 'info' && quorum.healthy >= quorum.needed;
