import * as z from 'zod';
import type { AlertNotification } from '../../model/alerts/notification.ts';
import { formatStep } from '../../model/core/step.ts';
import { formatCause } from '../../model/view/cause.ts';
import { capitalize } from '../../util/strings.ts';
import { formatIsoTime } from '../../util/time.ts';
import { formatFiring } from '../log/daemon-log.ts';
import { sumDeliveries } from '../state/daemon-state.ts';
import { type AlertOutput, createDelivery, getDeliveryLimits, type OutputContext } from './delivery.ts';
import type { AlertMessage } from './queue.ts';
import {
  checkReceiver,
  hasValidAuth,
  invalidAuthMessage,
  postToReceiver,
  receiverKeys,
  receiverUrl,
  secondsBetween,
  summarizeAlert,
  toSafeText,
} from './receiver.ts';

/** Splits only before a scheme, because a URL can contain commas too. */
const urlSeparator = /[\s,](?=https?:\/\/)/;
const trimCommas = (url: string): string => /[^\s,](?:.*[^\s,])?/s.exec(url)?.[0] ?? '';

const hasValidLabels = (labels: Labels): boolean =>
  Object.entries(labels).every(([name, value]) => /^[a-zA-Z_][a-zA-Z0-9_]*$/.test(name) && value !== '');

export const alertmanagerSchema = z
  .strictObject({
    /** Every URL gets every alert, as an Alertmanager cluster expects. */
    urls: z.preprocess(
      (urls) => (typeof urls === 'string' ? urls.split(urlSeparator).map(trimCommas).filter(Boolean) : urls),
      z.array(receiverUrl).refine(({ length }) => length > 0, 'is empty: set one URL or a list of URLs'),
    ),
    labels: z
      .record(z.string(), z.string())
      .refine(hasValidLabels, 'need non-empty values, and names made of letters, digits and _')
      .optional(),
    resend_seconds: secondsBetween(1, 300).optional(),
    ...receiverKeys,
  })
  .refine(hasValidAuth, invalidAuthMessage);

export type AlertmanagerConfig = z.infer<typeof alertmanagerSchema>;

export const defaultResendSeconds = 60;

/** An alert expires after this many resend intervals, which tolerates three lost resends in a row. */
const expiryIntervals = 4;
const batchSize = 64;

type Labels = Readonly<Record<string, string>>;

/** An alert for `POST /api/v2/alerts`. Alertmanager identifies it by its labels. */
type SentAlert = {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly startsAt: string;
  /** If unset, the alert is firing and expires unless it is resent. */
  readonly endsAt?: string;
};

/** Sends alerts when they change, and periodically while they fire, because Alertmanager expires them otherwise. */
export function openAlertmanager(config: AlertmanagerConfig, context: OutputContext): AlertOutput {
  checkReceiver('alertmanager', config);
  const { resend_seconds: resendSeconds = defaultResendSeconds } = config;
  // The Prometheus Operator restricts each route of an AlertmanagerConfig to alerts with its namespace label.
  const extraLabels: Labels = { namespace: context.environment.POD_NAMESPACE ?? '', ...config.labels };
  const resendMs = resendSeconds * 1000;
  const deliveries = config.urls.map((base) => {
    const url = toAlertsUrl(base);
    return createDelivery<SentAlert>({
      batchSize,
      limits: getDeliveryLimits(config.timeout_seconds),
      send: (alerts, signal) =>
        postToReceiver(config, url, { body: formatBody(alerts, resendMs) }, `etcdoc/${context.version}`, signal),
    });
  });
  /** The last message for each firing alert, by alert key. Resolving an alert requires its original labels. */
  const sent = new Map<string, AlertMessage<SentAlert>>();

  function toFiring(notification: AlertNotification, previous?: AlertMessage<SentAlert>): AlertMessage<SentAlert> {
    const { node } = context;
    const labels = previous
      ? { ...previous.content.labels, severity: extraLabels.severity ?? notification.severity }
      : buildAlertLabels(notification, { node, clusterId: context.getState().view?.clusterId }, extraLabels);
    const startsAt = formatIsoTime(notification.alert.raisedAt);
    const content = { labels, annotations: buildAnnotations(notification, node), startsAt };
    return { key: JSON.stringify(labels), state: 'firing', occasion: 'repeated', content };
  }

  function toMessages(notification: AlertNotification): readonly AlertMessage<SentAlert>[] {
    const { alert, state, occasion } = notification;
    const previous = sent.get(alert.key);
    if (state === 'resolved') {
      sent.delete(alert.key);
      return [toResolved(previous ?? toFiring(notification), alert.clearedAt ?? notification.at)];
    }
    const message = toFiring(notification, previous);
    sent.set(alert.key, message);
    if (previous === undefined || previous.key === message.key) return [{ ...message, occasion }];
    // A new severity changes the labels, which makes it a different alert.
    return [toResolved(previous, notification.at), { ...message, occasion: 'raised' }];
  }

  function deliver(messages: readonly AlertMessage<SentAlert>[]): void {
    for (const delivery of deliveries) delivery.enqueue(messages);
  }

  const enqueue = (notifications: readonly AlertNotification[]) => deliver(notifications.flatMap(toMessages));

  enqueue(context.getState().firing);
  const resendTimer = setInterval(() => {
    const firing = new Set(context.getState().firing.map(({ alert }) => alert.key));
    // If an alert vanished without a notification, another daemon has taken it over and will resolve it.
    for (const key of sent.keys()) if (!firing.has(key)) sent.delete(key);
    deliver([...sent.values()]);
  }, resendMs);

  return {
    id: 'alertmanager',
    enqueue,
    getCounts: () => sumDeliveries(deliveries.map((delivery) => delivery.getCounts())),
    problem: () => deliveries.map((delivery) => delivery.problem()).find((text) => text !== undefined),
    async close(deadlineMs) {
      clearInterval(resendTimer);
      await Promise.all(deliveries.map((delivery) => delivery.close(deadlineMs)));
    },
  };
}

function toResolved(message: AlertMessage<SentAlert>, at: number): AlertMessage<SentAlert> {
  // Alertmanager refuses an alert that ends before it began.
  const endsAt = formatIsoTime(Math.max(at, Date.parse(message.content.startsAt)));
  return { ...message, state: 'resolved', occasion: 'cleared', content: { ...message.content, endsAt } };
}

function formatBody(alerts: readonly SentAlert[], resendMs: number): string {
  const expiresAt = formatIsoTime(Date.now() + expiryIntervals * resendMs);
  return JSON.stringify(alerts.map((alert) => ({ ...alert, endsAt: alert.endsAt ?? expiresAt })));
}

function toAlertsUrl(base: string): URL {
  const url = new URL(base);
  url.pathname = `${url.pathname.replace(/\/+$/, '')}/api/v2/alerts`;
  return url;
}

/** The name that routes and silences match: `EtcdWalFsyncP99` for `wal-fsync-p99`. */
export function toAlertName(check: string): string {
  const words = check.split('-').map((word) => capitalize(word));
  return `Etcd${words.join('')}`;
}

/**
 * Every daemon must produce the same labels, so that an alert keeps its identity when another daemon takes over. The
 * node and endpoint differ between daemons, so they are labels only if the cluster or member is unknown.
 */
function buildAlertLabels(
  { alert, severity, memberId, endpoint }: AlertNotification,
  { node, clusterId }: { readonly node: string; readonly clusterId: string | undefined },
  extraLabels: Labels,
) {
  const isClusterAlert = alert.subject === 'cluster';
  const isIdentified = clusterId !== undefined && (isClusterAlert || memberId !== undefined);
  return omitEmpty({
    alertname: toAlertName(alert.check),
    check: alert.check,
    severity,
    member: isClusterAlert ? undefined : toSafeText(alert.subjectName),
    cluster: clusterId,
    node: isIdentified ? undefined : toSafeText(node),
    endpoint: isIdentified || endpoint === undefined ? undefined : toSafeText(endpoint),
    ...extraLabels,
  });
}

function buildAnnotations(notification: AlertNotification, node: string) {
  const { alert, cause, endpoint, runbook } = notification;
  const { finding } = alert;
  return omitEmpty({
    summary: summarizeAlert(notification, node),
    description: toSafeText(
      [formatFiring(notification), cause && formatCause(cause), formatStep(finding.remedy)].filter(Boolean).join('. '),
    ),
    cause: cause && toSafeText(`${cause.cause}: ${formatCause(cause)}`),
    next: cause?.next.map((step) => toSafeText(formatStep(step))).join('\n'),
    remedy: toSafeText(formatStep(finding.remedy)),
    value: finding.value?.toString(),
    threshold: finding.threshold?.toString(),
    endpoint: endpoint && toSafeText(endpoint),
    node: toSafeText(node),
    source: toSafeText(finding.source),
    runbook_url: runbook,
  });
}

/** Alertmanager treats an empty label as absent. */
function omitEmpty(texts: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(Object.entries(texts).filter((entry): entry is [string, string] => Boolean(entry[1])));
}
