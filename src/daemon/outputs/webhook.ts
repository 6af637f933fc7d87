import * as z from 'zod';
import { entryOf } from '../log/alert-line.ts';
import { logLine } from '../log/log-line.ts';
import { createDelivery, limitsWith, type Output, type OutputContext } from './delivery.ts';
import { messageOf } from './queue.ts';
import { checkReceiver, oneIdentity, oneIdentityMessage, postTo, receiverKeys, receiverUrl } from './receiver.ts';

export const webhookSchema = z
  .strictObject({ url: receiverUrl, ...receiverKeys })
  .refine(oneIdentity, oneIdentityMessage);

export type WebhookConfig = z.infer<typeof webhookSchema>;

/** Posts each notification as a JSON log line, regardless of the configured log format. */
export function openWebhook(config: WebhookConfig, { node, version }: OutputContext): Output {
  checkReceiver('webhook', config);
  const url = new URL(config.url);
  const delivery = createDelivery<string>({
    batch: 1,
    limits: limitsWith(config.timeout_seconds),
    send: ([line = ''], signal) => postTo(config, url, { body: line }, `etcdoc/${version}`, signal),
  });
  return {
    ...delivery,
    id: 'webhook',
    take: (notifications) =>
      delivery.take(notifications.map((item) => messageOf(item, logLine(entryOf(item, node), 'json').trimEnd()))),
  };
}
