import { isDue } from '../basics/due.ts';
import { compareSeverity, type Severity } from '../basics/severity.ts';
import { causeOf } from '../causes/cause-words.ts';
import { quietChecks } from '../checks/checks.ts';
import type { Alert } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';
import { changeOf, hasFinding } from './alerts.ts';
import type { AlertNotice } from './notice.ts';

/** Turns the alerts of each view into notices: one for each change, and one every `repeatSeconds` while an alert fires. */
type Notices = {
  /** Takes the next view and its monotonic ms; `isOurs` tells which alerts this daemon reports. */
  update(view: ClusterView, mono: number, isOurs: (alert: Alert) => boolean): NewNotices;
  /** Takes an alert of the daemon about itself, which fires until the next `update`. */
  updateOwn(alert: Alert, at: number, mono: number): NewNotices;
  /** All alerts that fire, whichever daemon reports them; worst first. */
  readonly firing: readonly AlertNotice[];
  setRepeat(seconds: number): void;
};

export type NewNotices = {
  /** Every change, whichever daemon reports it. */
  readonly changes: readonly AlertNotice[];
  /** What this daemon reports now: changes and repeats. */
  readonly reported: readonly AlertNotice[];
};

/** An alert that returned more often than this ends only when it has been gone for the time of a repeat, five minutes at most. */
const manyReturns = 3;
const longestWaitSeconds = 300;

type Firing = {
  readonly notice: AlertNotice;
  /** Severity at the last change or report; above it the alert is worse. */
  readonly severity: Severity;
  /** Whether this daemon reported the alert at the last sample, and when that ended. */
  readonly ours: boolean;
  readonly handedOverMono?: number | undefined;
  readonly reportedMono?: number | undefined;
  readonly goneMono?: number | undefined;
};

/** Knows of no alert yet. Alerts of severity info have no notices: they are on the screen and in reports. */
export function createNotices(repeatSeconds: number): Notices {
  let firing = new Map<string, Firing>();
  /** Alerts that ended and that the view still lists: they may return. */
  let ended = new Map<string, Alert>();
  let repeat = repeatSeconds;

  function updatePresent(alert: Alert, view: ClusterView, mono: number, ours: boolean): NewNotices {
    const before = firing.get(alert.key);
    const { severity } = alert.finding;
    const last = before && { ...before.notice.alert, severity: before.severity };
    const now = { ...alert, raisedAt: Math.min(alert.raisedAt, last?.raisedAt ?? alert.raisedAt) };
    const change = changeOf(last ?? ended.get(alert.key), { ...now, severity });
    const takenOver = ours && before?.ours === false;
    const repeated = isDue(mono, before?.reportedMono, repeat, view.intervalSeconds);
    const reported = ours && (change !== undefined || takenOver || repeated);
    const occasion = change ?? (before?.reportedMono === undefined ? 'raised' : 'repeated');
    const isNew = change !== undefined || reported;
    const notice = firingNotice(view, now, before && !isNew ? before.notice.occasion : occasion);
    firing.set(alert.key, {
      notice,
      severity: before && !isNew ? before.severity : severity,
      ours,
      handedOverMono: before?.ours && !ours ? mono : before?.handedOverMono,
      reportedMono: reported ? mono : before?.reportedMono,
    });
    return { changes: change ? [notice] : [], reported: reported ? [notice] : [] };
  }

  /** Ends an alert that the view no longer has, or has as mere information. */
  function updateGone(key: string, before: Firing, view: ClusterView, mono: number, isOurs: (alert: Alert) => boolean) {
    const { notice, reportedMono, goneMono = mono } = before;
    const wait = Math.min(repeat, longestWaitSeconds) * 1000;
    if (notice.alert.flaps > manyReturns && mono - goneMono < wait) {
      firing.set(key, { ...before, goneMono });
      return nothing;
    }
    const alert = endedOf(view, notice.alert);
    firing.delete(key);
    ended.set(key, alert);
    const resolved: AlertNotice = { ...notice, at: view.at, state: 'resolved', occasion: 'cleared', alert };
    // The daemon that took over may never have seen the alert: two notices of its end are better than none.
    const justHandedOver = mono - (before.handedOverMono ?? Number.NEGATIVE_INFINITY) <= 2000 * view.intervalSeconds;
    const ours = before.ours || justHandedOver || isOurs(alert);
    return { changes: [resolved], reported: ours && reportedMono !== undefined ? [resolved] : [] };
  }

  return {
    update(view, mono, isOurs) {
      const present = view.alerts.filter(
        (alert) =>
          alert.clearedAt === undefined &&
          alert.finding.severity !== 'info' &&
          !quietChecks.includes(alert.check) &&
          (firing.has(alert.key) || !causeOf(alert, view.causes)?.isInGracePeriod),
      );
      const keys = new Set(present.map(({ key }) => key));
      const gone = [...firing].filter(([key]) => !keys.has(key));
      const news = [
        ...gone.map(([key, before]) => updateGone(key, before, view, mono, isOurs)),
        ...present.map((alert) => updatePresent(alert, view, mono, isOurs(alert))),
      ];
      const listed = new Set(view.alerts.map(({ key }) => key));
      ended = new Map([...ended].filter(([key]) => listed.has(key)));
      return { changes: news.flatMap(({ changes }) => changes), reported: news.flatMap(({ reported }) => reported) };
    },
    updateOwn(alert, at, mono) {
      const before = firing.get(alert.key);
      if (before && mono - (before.reportedMono ?? mono) < repeat * 1000) return nothing;
      const { severity } = alert.finding;
      const occasion = before ? 'repeated' : 'raised';
      const notice: AlertNotice = { kind: 'alert', at, state: 'firing', occasion, alert, severity };
      // In front of the others, so that its end is reported before theirs.
      firing.delete(alert.key);
      firing = new Map([[alert.key, { notice, severity, ours: true, reportedMono: mono }], ...firing]);
      return { changes: before ? [] : [notice], reported: [notice] };
    },
    get firing() {
      return [...firing.values()]
        .map(({ notice }) => notice)
        .sort((a, b) => compareSeverity(a.severity, b.severity) || a.alert.raisedAt - b.alert.raisedAt);
    },
    setRepeat(seconds) {
      repeat = seconds;
    },
  };
}

const nothing: NewNotices = { changes: [], reported: [] };

function firingNotice(view: ClusterView, alert: Alert, occasion: AlertNotice['occasion']): AlertNotice {
  return {
    kind: 'alert',
    at: view.at,
    state: 'firing',
    occasion,
    alert,
    findingGone: !hasFinding(alert, view),
    severity: alert.finding.severity,
    memberId: alert.finding.subjectType === 'member' ? alert.subject : undefined,
    endpoint: endpointOf(view, alert),
    cause: causeOf(alert, view.causes),
  };
}

function endpointOf({ members, endpoints }: ClusterView, { check, subject }: Alert): string | undefined {
  if (check === 'endpoint-down') return endpoints[0]?.endpoint;
  return members.find(({ id }) => id === subject)?.sample.endpoint;
}

function endedOf(view: ClusterView, last: Alert): Alert {
  const ended = view.alerts.find((alert) => alert.key === last.key && alert.clearedAt !== undefined);
  return { ...last, ...ended, clearedAt: ended?.clearedAt ?? view.at, raisedAt: last.raisedAt };
}
