import * as z from 'zod';
import type { AlertNotice } from '../../model/alerts/notice.ts';
import { sumOfDeliveries } from '../state/daemon-state.ts';
import { type AlertmanagerAlert, annotationsOf, labelsOf } from './alertmanager-alert.ts';
import { createDelivery, limitsWith, type Output, type OutputContext } from './delivery.ts';
import type { Message } from './queue.ts';
import {
  checkReceiver,
  oneIdentity,
  oneIdentityMessage,
  postTo,
  receiverKeys,
  receiverUrl,
  secondsBetween,
} from './receiver.ts';

const withoutCommasAtEnds = (url: string): string => /[^\s,](?:.*[^\s,])?/s.exec(url)?.[0] ?? '';

const areLabels = (labels: Readonly<Record<string, string>>): boolean =>
  Object.entries(labels).every(([name, value]) => /^[a-zA-Z_][a-zA-Z0-9_]*$/.test(name) && value !== '');

export const alertmanagerSchema = z
  .strictObject({
    /** Every one of them gets every alert, as Alertmanagers that form a cluster want it. */
    urls: z.preprocess(
      // A comma may stand in a URL too.
      (urls) =>
        typeof urls === 'string'
          ? urls
              .split(/[\s,](?=https?:\/\/)/)
              .map(withoutCommasAtEnds)
              .filter(Boolean)
          : urls,
      z.array(receiverUrl).refine(({ length }) => length > 0, 'is empty: set one URL or a list of URLs'),
    ),
    labels: z
      .record(z.string(), z.string())
      .refine(areLabels, 'need non-empty values, and names made of letters, digits and _')
      .optional(),
    resend_seconds: secondsBetween(1, 300).optional(),
    ...receiverKeys,
  })
  .refine(oneIdentity, oneIdentityMessage);

export type AlertmanagerConfig = z.infer<typeof alertmanagerSchema>;

/** An alert that is not sent again ends after so many resend times: three resends in a row may be lost. */
const resendsToEnd = 4;
const batch = 64;

/** Without `endsAt` the alert fires, and ends by itself when nobody sends it again. */
type SentAlert = AlertmanagerAlert & { readonly endsAt?: string };

/** Sends alerts to every Alertmanager named: when they change, and regularly while they fire, because Alertmanager ends what it does not hear of again. */
export function openAlertmanager(config: AlertmanagerConfig, context: OutputContext): Output {
  checkReceiver('alertmanager', config);
  const { resend_seconds: resendSeconds = 60 } = config;
  // The Prometheus Operator restricts each route of an AlertmanagerConfig to alerts with its namespace label.
  const extra: Readonly<Record<string, string>> = {
    namespace: context.environment.POD_NAMESPACE ?? '',
    ...config.labels,
  };
  const resendMs = resendSeconds * 1000;
  const deliveries = config.urls.map((base) => {
    const url = alertsUrl(base);
    return createDelivery<SentAlert>({
      batch,
      limits: limitsWith(config.timeout_seconds),
      send: (alerts, signal) =>
        postTo(config, url, { body: bodyOf(alerts, resendMs) }, `etcdoc/${context.version}`, signal),
    });
  });
  /** The last message about each alert that fires, by our key: its end needs the labels it was sent with. */
  const sent = new Map<string, Message<SentAlert>>();

  function firingMessage(notice: AlertNotice, before: Message<SentAlert> | undefined): Message<SentAlert> {
    const { node } = context;
    const labels = before
      ? { ...before.content.labels, severity: extra.severity ?? notice.severity }
      : labelsOf(notice, { node, clusterId: context.daemonState().view?.clusterId }, extra);
    const startsAt = new Date(notice.alert.raisedAt).toISOString();
    const content = { labels, annotations: annotationsOf(notice, node), startsAt };
    return { key: JSON.stringify(labels), state: 'firing', occasion: 'repeated', content };
  }

  function messagesOf(notice: AlertNotice): readonly Message<SentAlert>[] {
    const { alert, state, occasion } = notice;
    const before = sent.get(alert.key);
    if (state === 'resolved') {
      sent.delete(alert.key);
      return [endOf(before ?? firingMessage(notice, undefined), alert.clearedAt ?? notice.at)];
    }
    const message = firingMessage(notice, before);
    sent.set(alert.key, message);
    if (before === undefined || before.key === message.key) return [{ ...message, occasion }];
    // Another severity is another set of labels, and so another alert.
    return [endOf(before, notice.at), { ...message, occasion: 'raised' }];
  }

  function deliver(messages: readonly Message<SentAlert>[]): void {
    for (const delivery of deliveries) delivery.take(messages);
  }

  const take = (notices: readonly AlertNotice[]) => deliver(notices.flatMap(messagesOf));

  take(context.daemonState().firing);
  const resend = setInterval(() => {
    const firing = new Set(context.daemonState().firing.map(({ alert }) => alert.key));
    // An alert that ended without a notice to us is reported by another daemon now, which also sends its end.
    for (const key of sent.keys()) if (!firing.has(key)) sent.delete(key);
    deliver([...sent.values()]);
  }, resendMs);

  return {
    id: 'alertmanager',
    take,
    delivered: () => sumOfDeliveries(deliveries.map((delivery) => delivery.delivered())),
    problem: () => deliveries.map((delivery) => delivery.problem()).find((text) => text !== undefined),
    async close(deadlineMs) {
      clearInterval(resend);
      await Promise.all(deliveries.map((delivery) => delivery.close(deadlineMs)));
    },
  };
}

function endOf(message: Message<SentAlert>, at: number): Message<SentAlert> {
  // Alertmanager refuses an alert that ends before it began.
  const endsAt = new Date(Math.max(at, Date.parse(message.content.startsAt))).toISOString();
  return { ...message, state: 'resolved', occasion: 'cleared', content: { ...message.content, endsAt } };
}

function bodyOf(alerts: readonly SentAlert[], resendMs: number): string {
  const until = new Date(Date.now() + resendsToEnd * resendMs).toISOString();
  return JSON.stringify(alerts.map((alert) => ({ ...alert, endsAt: alert.endsAt ?? until })));
}

function alertsUrl(base: string): URL {
  const url = new URL(base);
  url.pathname = `${url.pathname.replace(/\/+$/, '')}/api/v2/alerts`;
  return url;
}
