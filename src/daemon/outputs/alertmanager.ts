import * as z from 'zod';
import { formatEndNote, type RoutedAlert } from '../../model/alerts/alert-hold.ts';
import { formatStep } from '../../model/core/step.ts';
import { formatCause } from '../../model/view/cause.ts';
import { capitalize } from '../../util/strings.ts';
import { formatIsoTime } from '../../util/time.ts';
import { formatFirstStep } from '../log/daemon-log.ts';
import { toRoutingLabels } from '../state/alert-labels.ts';
import { sumDeliveries } from '../state/daemon-state.ts';
import { type AlertOutput, createDelivery, deliveryLimits, getDeliveryLimits, type OutputContext } from './delivery.ts';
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
/**
 * An ended alert resolves this long after Alertmanager has accepted it. By then its group has notified, and the other
 * daemons have seen the end too, so none of them fires it again.
 */
export const endedAlertSeconds = 45;

type Labels = Readonly<Record<string, string>>;

/** An alert for `POST /api/v2/alerts`. Alertmanager identifies it by its labels. */
type SentAlert = {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly startsAt: string;
  /** If unset, the alert is firing and expires unless it is resent. */
  readonly endsAt?: string;
};

type FiringMessage = AlertMessage<SentAlert> & { readonly alert: RoutedAlert };

/** Sends alerts when they change, and periodically while they fire, because Alertmanager expires them otherwise. */
export function openAlertmanager(config: AlertmanagerConfig, context: OutputContext): AlertOutput {
  checkReceiver('alertmanager', config);
  const { resend_seconds: resendSeconds = defaultResendSeconds } = config;
  // The Prometheus Operator restricts each route of an AlertmanagerConfig to alerts with its namespace label.
  const extraLabels: Labels = { namespace: context.environment.POD_NAMESPACE ?? '', ...config.labels };
  const resendMs = resendSeconds * 1000;
  const deliveries = config.urls.map((base) => {
    const url = toAlertsUrl(base);
    return createDelivery<AlertMessage<SentAlert>>({
      batchSize,
      limits: getDeliveryLimits(config.timeout_seconds),
      send: (messages, signal) => post(url, messages, signal),
    });
  });
  /** The last message for each alert that is not resolved, by its labels. */
  let sent = new Map<string, FiringMessage>();
  /** When an Alertmanager accepted each of those that have ended, in monotonic ms. */
  const acceptedMono = new WeakMap<FiringMessage, number>();
  /** The daemon lists an ended alert for minutes, but this output takes it once. */
  const takenEnded = new WeakSet<RoutedAlert>();

  async function post(url: URL, queued: readonly AlertMessage<SentAlert>[], signal: AbortSignal) {
    // An alert can end while it is queued, and Alertmanager notifies with the first text that it gets.
    const latest = queued.map(({ key, state }) => (state === 'firing' ? sent.get(key) : undefined));
    const alerts = queued.map((message, index) => (latest[index] ?? message).content);
    const body = formatBody(alerts, resendMs);
    const result = await postToReceiver(config, url, { body }, `etcdoc/${context.version}`, signal);
    if (result.kind !== 'sent') return result;
    for (const message of latest)
      if (message?.alert.endedAt !== undefined) acceptedMono.getOrInsert(message, performance.now());
    return result;
  }

  function toFiring(alert: RoutedAlert): FiringMessage {
    const labels = buildAlertLabels(alert, context.node, extraLabels);
    const annotations = buildAnnotations(alert, context.node);
    // With the earlier time of the finding, Alertmanager would skip `group_wait`, in which the daemons' alerts merge.
    const content = { labels, annotations, startsAt: formatIsoTime(alert.first.at) };
    const key = JSON.stringify(labels);
    return { key, state: 'firing', occasion: sent.has(key) ? 'repeated' : 'raised', content, alert };
  }

  /**
   * Alertmanager keeps the annotations that arrive last. The daemon on a member's host knows the most about that
   * member, so it repeats its own with every sample.
   */
  function hasNews({ key, alert: { current, endedAt } }: FiringMessage): boolean {
    const before = sent.get(key)?.alert;
    if (before === undefined || before.endedAt !== endedAt) return true;
    if (before.current.cause?.cause !== current.cause?.cause || current.cause?.hasLocalReason) return true;
    const { localId } = context.getState();
    return localId !== undefined && (current.cause?.subject ?? current.memberId) === localId;
  }

  function isAwaitingNotification(message: FiringMessage): boolean {
    const { endedAt } = message.alert;
    if (endedAt === undefined || Date.now() - endedAt > deliveryLimits.maxCriticalAgeMs) return false;
    const now = performance.now();
    return now - (acceptedMono.get(message) ?? now) < endedAlertSeconds * 1000;
  }

  function takeUpdates(): readonly FiringMessage[] {
    const alerts = context.getState().routed.filter((alert) => !takenEnded.has(alert));
    for (const alert of alerts) if (alert.endedAt !== undefined) takenEnded.add(alert);
    // A primary alert goes first, so that it inhibits its symptoms from their start.
    return alerts.toSorted((a, b) => Number(a.isSymptom) - Number(b.isSymptom)).map(toFiring);
  }

  function deliver(messages: readonly AlertMessage<SentAlert>[]): void {
    for (const delivery of deliveries) delivery.enqueue(messages.map((message) => ({ ...message, content: message })));
  }

  function enqueue(): void {
    const updates = takeUpdates();
    const kept = [...sent.values().filter(isAwaitingNotification), ...updates];
    const next = new Map(kept.map((message) => [message.key, message]));
    const resolved = [...sent.values()].filter(({ key }) => !next.has(key));
    const messages = [...updates.filter(hasNews), ...resolved.toReversed().map(toResolved)];
    sent = next;
    deliver(messages);
  }

  enqueue();
  const resendTimer = setInterval(() => {
    const due = [...sent.values()].filter((message) => !acceptedMono.has(message));
    deliver(due.map((message) => ({ ...message, occasion: 'repeated' })));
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
function buildAlertLabels(routed: RoutedAlert, node: string, extraLabels: Labels) {
  const { alert, clusterId, memberId, endpoint } = routed.first;
  const isClusterAlert = alert.subject === 'cluster';
  // Without a member list, only rejected writes are known to concern more than the local member.
  const isClusterWide = routed.group === 'outage' && alert.check !== 'no-leader';
  const isIdentified = clusterId === undefined ? isClusterWide : isClusterAlert || memberId !== undefined;
  return omitEmpty({
    alertname: toAlertName(alert.check),
    ...toRoutingLabels(routed),
    member: isClusterAlert ? undefined : toSafeText(alert.subjectName),
    cluster: routed.cluster,
    node: isIdentified ? undefined : toSafeText(node),
    endpoint: isIdentified || endpoint === undefined ? undefined : toSafeText(endpoint),
    ...extraLabels,
  });
}

function buildAnnotations(routed: RoutedAlert, node: string) {
  const { current: notification } = routed;
  const { alert, cause, endpoint, runbook } = notification;
  const { finding } = alert;
  const symptom = summarizeAlert(notification, node);
  return omitEmpty({
    summary: `${formatEndNote(routed)}${cause ? toSafeText(formatCause(cause)) : symptom}`,
    description: `${formatEndNote(routed)}${symptom}. ${toSafeText(formatFirstStep(notification))}`,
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
