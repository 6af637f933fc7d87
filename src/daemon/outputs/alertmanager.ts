import * as z from 'zod';
import type { GroupedAlert } from '../../model/alerts/alert-groups.ts';
import type { AlertNotification } from '../../model/alerts/notification.ts';
import { formatStep } from '../../model/core/step.ts';
import { formatCause } from '../../model/view/cause.ts';
import { capitalize } from '../../util/strings.ts';
import { formatIsoTime } from '../../util/time.ts';
import { formatFirstStep } from '../log/daemon-log.ts';
import { toRoutingLabels } from '../state/alert-labels.ts';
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

type FiringMessage = AlertMessage<SentAlert> & Pick<GroupedAlert, 'current'>;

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
  /** The last message for each firing alert, by its labels. */
  let sent = new Map<string, FiringMessage>();

  function toFiring(alert: GroupedAlert): FiringMessage {
    const { first, current } = alert;
    const labels = buildAlertLabels(alert, context.node, extraLabels);
    const annotations = buildAnnotations(current, context.node);
    // With the earlier time of the finding, Alertmanager would skip `group_wait`, in which the daemons' alerts merge.
    const content = { labels, annotations, startsAt: formatIsoTime(first.at) };
    const key = JSON.stringify(labels);
    return { key, state: 'firing', occasion: sent.has(key) ? 'repeated' : 'raised', content, current };
  }

  /**
   * Alertmanager keeps the annotations that arrive last. The daemon on a member's host knows the most about that
   * member, so it repeats its own with every sample.
   */
  function hasNews({ key, current }: FiringMessage): boolean {
    const before = sent.get(key);
    if (before === undefined || before.current.cause?.cause !== current.cause?.cause) return true;
    if (current.cause?.hasLocalReason) return true;
    const { localId } = context.getState();
    return localId !== undefined && (current.cause?.subject ?? current.memberId) === localId;
  }

  function deliver(messages: readonly AlertMessage<SentAlert>[]): void {
    for (const delivery of deliveries) delivery.enqueue(messages);
  }

  function enqueue(): void {
    // A primary alert goes first, so that it inhibits its symptoms from their start.
    const alerts = context.getState().grouped.toSorted((a, b) => Number(a.isSymptom) - Number(b.isSymptom));
    const firing = new Map(alerts.map(toFiring).map((message) => [message.key, message]));
    const ended = [...sent.values()].filter(({ key }) => !firing.has(key));
    deliver([...firing.values().filter(hasNews), ...ended.toReversed().map(toResolved)]);
    sent = firing;
  }

  enqueue();
  const resendTimer = setInterval(() => {
    deliver([...sent.values()].map((message) => ({ ...message, occasion: 'repeated' })));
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

function toResolved(message: AlertMessage<SentAlert>): AlertMessage<SentAlert> {
  // Alertmanager refuses an alert that ends before it began.
  const endsAt = formatIsoTime(Math.max(Date.now(), Date.parse(message.content.startsAt)));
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
 * Every daemon must produce the same labels, so that Alertmanager merges their alerts. The node and endpoint differ
 * between daemons, so they are labels only if the cluster or member is unknown.
 */
function buildAlertLabels(grouped: GroupedAlert, node: string, extraLabels: Labels) {
  const { alert, clusterId, memberId, endpoint } = grouped.first;
  const isClusterAlert = alert.subject === 'cluster';
  const isIdentified = clusterId !== undefined && (isClusterAlert || memberId !== undefined);
  return omitEmpty({
    alertname: toAlertName(alert.check),
    ...toRoutingLabels(grouped),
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
  const symptom = summarizeAlert(notification, node);
  return omitEmpty({
    summary: cause ? toSafeText(formatCause(cause)) : symptom,
    description: `${symptom}. ${toSafeText(formatFirstStep(notification))}`,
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
