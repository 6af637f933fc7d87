import { clearedText } from '../../model/alerts/alerts.ts';
import type { AlertNotice, Heartbeat, Notice, QuietNotice } from '../../model/alerts/notice.ts';
import { stepText } from '../../model/basics/step.ts';
import { causeText } from '../../model/view/cause.ts';
import { metricOfCheck } from '../../report/metric-of-check.ts';
import type { LogLevel } from '../state/settings.ts';
import type { LogEntry } from './log-line.ts';

/** The log entry of a notice; `node` is the host of this daemon. */
export function entryOf(notice: Notice, node: string): LogEntry {
  if (notice.kind === 'quiet') return quietEntry(notice, node);
  return notice.kind === 'alert' ? alertEntry(notice, node) : heartbeatEntry(notice, node);
}

function alertEntry(notice: AlertNotice, node: string): LogEntry {
  const { alert, state, occasion, severity, cause } = notice;
  const { value, threshold } = alert.finding;
  const about = alert.subject === 'cluster' ? '' : `${alert.subjectName}: `;
  const message = `${about}${messageOf(notice)}`;
  const firing = state === 'firing';
  const next = firing ? stepText(cause?.next[0] ?? alert.finding.remedy) : undefined;
  return {
    at: notice.at,
    level: levelOf(notice),
    msg: 'ETCD_ALERT',
    fields: {
      check: alert.check,
      metric: metricOfCheck(alert.check),
      severity,
      state,
      occasion,
      member: alert.subjectName,
      memberId: notice.memberId ?? null,
      endpoint: notice.endpoint ?? null,
      node,
      value: value ?? null,
      threshold: threshold ?? null,
      for: alert.forSeconds ?? 0,
      since: new Date(alert.raisedAt).toISOString(),
      message,
      cause: cause?.cause,
      causeText: cause && causeText(cause),
      next,
    },
    text: [
      `${state} ${severity} ${alert.check} ${message}`,
      ...(firing && cause ? [`cause: ${causeText(cause)}`] : []),
      ...(next === undefined ? [] : [`next: ${next}`]),
    ].join(' | '),
  };
}

function messageOf(notice: AlertNotice): string {
  const { alert, state } = notice;
  if (state === 'firing') return firingText(notice);
  return clearedText(alert, Math.max(0, ((alert.clearedAt ?? alert.raisedAt) - alert.raisedAt) / 1000));
}

/** What fires, in one sentence; it begins with "was:" when the finding cannot be measured now, or is gone. */
export const firingText = ({ alert, findingGone }: AlertNotice): string =>
  `${findingGone ? 'was: ' : ''}${alert.finding.text}`;

function levelOf({ state, severity }: AlertNotice): LogLevel {
  if (state === 'resolved') return 'info';
  return severity === 'critical' ? 'error' : 'warn';
}

function heartbeatEntry({ at, status, firing, summary }: Heartbeat, node: string): LogEntry {
  return {
    at,
    level: 'info',
    msg: 'ETCD_HEARTBEAT',
    fields: { status, firing, node, message: summary },
    text: `${status}, ${firing} firing: ${summary}`,
  };
}

function quietEntry({ at, alert: { check, subject, subjectName, finding } }: QuietNotice, node: string): LogEntry {
  const message = `${subjectName} ${finding.text}`;
  const fields = { check, member: subjectName, memberId: subject, node, message };
  return { at, level: 'info', msg: 'ETCD_MAINTENANCE', fields, text: message };
}
