import * as z from 'zod';
import type { AlertNotification } from '../../model/alerts/notification.ts';
import { formatLogLine, toDaemonLogEntry } from '../log/daemon-log.ts';
import { type AlertOutput, createDelivery, getDeliveryLimits, type OutputContext } from './delivery.ts';
import { toAlertMessage } from './queue.ts';
import {
  checkReceiver,
  hasValidAuth,
  invalidAuthMessage,
  postToReceiver,
  receiverKeys,
  receiverUrl,
} from './receiver.ts';

export const webhookSchema = z
  .strictObject({ url: receiverUrl, ...receiverKeys })
  .refine(hasValidAuth, invalidAuthMessage);

export type WebhookConfig = z.infer<typeof webhookSchema>;

/** Posts each notification as a JSON log line, regardless of the configured log format. */
export function openWebhook(config: WebhookConfig, { node, version }: OutputContext): AlertOutput {
  checkReceiver('webhook', config);
  const url = new URL(config.url);
  const delivery = createDelivery<string>({
    batchSize: 1,
    limits: getDeliveryLimits(config.timeout_seconds),
    send: ([line = ''], signal) => postToReceiver(config, url, { body: line }, `etcdoc/${version}`, signal),
  });
  const toMessage = (notification: AlertNotification) =>
    toAlertMessage(notification, formatLogLine(toDaemonLogEntry(notification, node), 'json').trimEnd());
  return { ...delivery, id: 'webhook', enqueue: (notifications) => delivery.enqueue(notifications.map(toMessage)) };
}
