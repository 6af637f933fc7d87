import { describeResolvedAlert } from '../../model/alerts/alerts.ts';
import type { AlertNotification, Heartbeat, Notification, QuietNotification } from '../../model/alerts/notification.ts';
import { formatStep } from '../../model/core/step.ts';
import { formatCause } from '../../model/view/cause.ts';
import { getCheckMetric } from '../../report/check-metric.ts';
import { clean, cleanLines, type PrintableText, redactUrls } from '../../text/clean.ts';
import { redactSecrets } from '../../text/secrets.ts';
import { formatIsoTime } from '../../util/time.ts';
import { type LogFormat, type LogLevel, logLevels, type ServeSettings } from '../state/settings.ts';
import { createLineQueue, type LineQueue, type LineSink } from './line-queue.ts';

type FieldValue = string | number | null;
/** Undefined fields are omitted. Null means that the field has no value. */
type LogFields = Readonly<Record<string, FieldValue | undefined>>;

export type DaemonLogEntry = {
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly level: LogLevel;
  /** The line's type, such as ETCD_ALERT. */
  readonly msg: string;
  readonly fields: LogFields;
  /** The message for the text format. */
  readonly text: string;
  /** An attached report. */
  readonly lines?: readonly string[] | undefined;
};

/** The daemon's log on stdout. It follows reloads of the format and level. */
export type DaemonLog = Pick<LineQueue, 'dropped' | 'stuckSeconds' | 'end' | 'flush'> & {
  readonly writeNotifications: (notifications: readonly Notification[]) => void;
  readonly writeEntry: (entry: DaemonLogEntry) => void;
  /** Logs a message about the daemon itself. */
  readonly message: (level: LogLevel, msg: string, text: string, fields?: LogFields) => void;
};

const isRoutine = (notification: Notification): boolean =>
  notification.kind === 'alert' ? notification.occasion === 'repeated' : notification.kind === 'heartbeat';

export function createDaemonLog(
  sink: LineSink,
  node: string,
  getSettings: () => Pick<ServeSettings, 'logFormat' | 'logLevel'>,
): DaemonLog {
  const format = (entry: DaemonLogEntry) => formatLogLine(entry, getSettings().logFormat);
  const createEntry = (level: LogLevel, msg: string, text: string, extra: LogFields): DaemonLogEntry => {
    const fields = { ...extra, node, message: text };
    return { at: Date.now(), level, msg, fields, text };
  };
  const lines = createLineQueue(sink, (dropped) => {
    const text = `${dropped} lines were dropped because standard output was blocked`;
    return format(createEntry('warn', 'ETCD_DROPPED', text, { dropped }));
  });
  const write = (entry: DaemonLogEntry, isRepeat = false) => {
    if (logLevels.indexOf(entry.level) >= logLevels.indexOf(getSettings().logLevel))
      lines.write(format(entry), isRepeat);
  };
  return {
    ...lines,
    writeEntry: (entry) => write(entry),
    writeNotifications: (notifications) => {
      for (const notification of notifications) write(toDaemonLogEntry(notification, node), isRoutine(notification));
    },
    message: (level, msg, text, fields = {}) =>
      write(createEntry(level, msg, level === 'info' ? text : redactSecrets(text), fields)),
  };
}

/** `node` is the name of this daemon's host. */
export function toDaemonLogEntry(notification: Notification, node: string): DaemonLogEntry {
  if (notification.kind === 'quiet') return toQuietEntry(notification, node);
  return notification.kind === 'alert' ? toAlertEntry(notification, node) : toHeartbeatEntry(notification, node);
}

function toAlertEntry(notification: AlertNotification, node: string): DaemonLogEntry {
  const { alert, state, occasion, severity, cause, runbook } = notification;
  const { value, threshold } = alert.finding;
  const prefix = alert.subject === 'cluster' ? '' : `${alert.subjectName}: `;
  const message = `${prefix}${formatMessage(notification)}`;
  const firing = state === 'firing';
  const next = firing ? formatFirstStep(notification) : undefined;
  return {
    at: notification.at,
    level: pickLogLevel(notification),
    msg: 'ETCD_ALERT',
    fields: {
      check: alert.check,
      metric: getCheckMetric(alert.check),
      severity,
      state,
      occasion,
      clusterId: notification.clusterId ?? null,
      member: alert.subjectName,
      memberId: notification.memberId ?? null,
      endpoint: notification.endpoint ?? null,
      node,
      value: value ?? null,
      threshold: threshold ?? null,
      for: alert.forSeconds ?? 0,
      since: formatIsoTime(alert.raisedAt),
      duration: firing ? undefined : getAlertSeconds(notification),
      message,
      cause: cause?.cause,
      causeText: cause && formatCause(cause),
      next,
      runbook,
    },
    text: [
      `${state} ${severity} ${alert.check} ${message}`,
      ...(firing && cause ? [`cause: ${formatCause(cause)}`] : []),
      ...(next === undefined ? [] : [`next: ${next}`]),
      ...(runbook === undefined ? [] : [`runbook: ${runbook}`]),
    ].join(' | '),
  };
}

function formatMessage(notification: AlertNotification): string {
  const { alert, state } = notification;
  if (state === 'firing') return formatFiring(notification);
  return describeResolvedAlert(alert, getAlertSeconds(notification));
}

/** How long a resolved alert lasted. */
export const getAlertSeconds = ({ alert: { raisedAt, clearedAt = raisedAt } }: AlertNotification): number =>
  Math.max(0, clearedAt - raisedAt) / 1000;

/** Adds "was:" if the finding is gone or cannot be measured now. */
export const formatFiring = ({ alert, isFindingGone }: AlertNotification): string =>
  `${isFindingGone ? 'was: ' : ''}${alert.finding.text}`;

export const formatFirstStep = ({ alert, cause }: AlertNotification): string =>
  formatStep(cause?.next[0] ?? alert.finding.remedy);

function pickLogLevel({ state, severity }: AlertNotification): LogLevel {
  if (state === 'resolved') return 'info';
  return severity === 'critical' ? 'error' : 'warn';
}

function toHeartbeatEntry({ at, status, firing, summary }: Heartbeat, node: string): DaemonLogEntry {
  const fields = { status, firing, node, message: summary };
  return { at, level: 'info', msg: 'ETCD_HEARTBEAT', fields, text: `${status}, ${firing} firing: ${summary}` };
}

function toQuietEntry({ at, alert }: QuietNotification, node: string): DaemonLogEntry {
  const { check, subject, subjectName, finding } = alert;
  const message = `${subjectName} ${finding.text}`;
  const fields = { check, member: subjectName, memberId: subject, node, message };
  return { at, level: 'info', msg: 'ETCD_MAINTENANCE', fields, text: message };
}

/** Includes the line break, and redacts secrets in URLs. */
export function formatLogLine(entry: DaemonLogEntry, format: LogFormat): PrintableText {
  return redactUrls(cleanLines(`${formatters[format](entry)}\n`));
}

const formatters: Readonly<Record<LogFormat, (entry: DaemonLogEntry) => string>> = {
  json: (entry) => JSON.stringify({ ...toFields(entry), ...(entry.lines && { report: entry.lines.map(clean) }) }),
  logfmt: (entry) =>
    Object.entries({ ...toFields(entry), ...(entry.lines && { report: entry.lines.map(clean).join(' | ') }) })
      .filter(([, value]) => value !== null)
      .map(([key, value]) => `${key}=${quoteIfNeeded(String(value))}`)
      .join(' '),
  text: ({ at, level, msg, text, lines = [] }) =>
    [
      `${formatIsoTime(at)} ${level.toUpperCase().padEnd(5)} ${msg} ${clean(text)}`,
      ...lines.map((line) => `  ${clean(line)}`.trimEnd()),
    ].join('\n'),
};

function toFields({ at, level, msg, fields }: DaemonLogEntry): Record<string, FieldValue> {
  const line: Record<string, FieldValue> = { time: formatIsoTime(at), level, msg };
  for (const [key, value] of Object.entries(fields)) {
    if (value === undefined) continue;
    line[key] = toJsonValue(value);
  }
  return line;
}

const quoteIfNeeded = (text: string): string => (/^[^\s"=]+$/.test(text) ? text : JSON.stringify(text));

function toJsonValue<T>(value: T): T | string | null {
  if (typeof value === 'string') return clean(value);
  return typeof value === 'number' && !Number.isFinite(value) ? null : value;
}
