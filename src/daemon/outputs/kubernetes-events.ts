import { createHash } from 'node:crypto';
import { join } from 'node:path';
import * as z from 'zod';
import type { AlertNotification } from '../../model/alerts/notification.ts';
import { formatCause } from '../../model/view/cause.ts';
import { UsageError } from '../../text/errors.ts';
import { joinHostPort } from '../../util/address.ts';
import { formatDuration } from '../../util/format.ts';
import { formatIsoTime } from '../../util/time.ts';
import { getAlertSeconds } from '../log/daemon-log.ts';
import { type AlertOutput, createDelivery, getDeliveryLimits, type OutputContext } from './delivery.ts';
import { toAlertMessage } from './queue.ts';
import { checkReceiver, postToReceiver, summarizeAlert, timeoutKeys, toSafeText, truncateToBytes } from './receiver.ts';

const id = 'kubernetes_events';

export const kubernetesEventsSchema = z.strictObject({ object: z.enum(['node', 'pod']).optional(), ...timeoutKeys });

export type KubernetesEventsConfig = z.infer<typeof kubernetesEventsSchema>;

export const defaultEventObject = 'node';

const defaultAccountDir = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The API server deletes an Event after an hour, so a firing alert gets a new one before then. */
const repeatMs = 30 * 60_000;

/** The API's limits for `note` and `reportingInstance`. */
const maxNoteBytes = 1024;
const maxInstanceBytes = 128;

/**
 * Creates an Event on the node or pod for each notification, using the pod's service account. This often fails just
 * when an alert fires, because the API server depends on the unhealthy etcd.
 */
export function openKubernetesEvents(config: KubernetesEventsConfig, context: OutputContext): AlertOutput {
  const { node, version, environment } = context;
  const directory = context.serviceAccountDir ?? defaultAccountDir;
  const account = { bearer_token_file: join(directory, 'token'), ca_file: join(directory, 'ca.crt') };
  const server = getApiServerUrl(environment);
  const regarding = buildObjectRef(config.object ?? defaultEventObject, context);
  checkReceiver(id, account);
  const url = new URL(`/apis/events.k8s.io/v1/namespaces/${getEventNamespace(regarding)}/events`, server);
  const reporter = { node, instance: environment.POD_NAME || node };
  const delivery = createDelivery<ReturnType<typeof toKubeEvent>>({
    batchSize: 1,
    limits: getDeliveryLimits(config.timeout_seconds),
    // 409 means that an earlier attempt succeeded but its response was lost.
    send: ([event], signal) =>
      postToReceiver(account, url, { body: JSON.stringify(event), okStatuses: [409] }, `etcdoc/${version}`, signal),
  });
  /** The time of the last Event for each firing alert, by alert key. */
  const sentAt = new Map<string, number>();

  function needsEvent({ alert: { key }, state, occasion, at }: AlertNotification): boolean {
    const last = sentAt.get(key);
    if (state === 'resolved') sentAt.delete(key);
    else if (occasion === 'repeated' && last !== undefined && at - last < repeatMs) return false;
    else sentAt.set(key, at);
    return true;
  }

  const toMessage = (notification: AlertNotification) =>
    toAlertMessage(notification, toKubeEvent(notification, regarding, reporter));
  return {
    ...delivery,
    id,
    enqueue: (notifications) => delivery.enqueue(notifications.filter(needsEvent).map(toMessage)),
  };
}

function getApiServerUrl(environment: OutputContext['environment']): URL {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = environment;
  if (host === '')
    throw new UsageError(
      `serve.${id}`,
      'KUBERNETES_SERVICE_HOST is not set',
      'run in a pod, or remove this output outside Kubernetes',
    );
  const text = `https://${joinHostPort(host, port || '443')}`;
  if (!URL.canParse(text)) throw new UsageError(`serve.${id}`, `${host}:${port} is not a valid API server address`);
  return new URL(text);
}

function buildObjectRef(object: 'node' | 'pod', { node, environment }: OutputContext) {
  const { NODE_NAME, POD_NAME, POD_NAMESPACE, POD_UID } = environment;
  if (object === 'node') {
    const name = NODE_NAME || node;
    // Like the kubelet, use the node's name as its uid. `kubectl describe node` finds Events that way.
    return { kind: 'Node', apiVersion: 'v1', name, uid: name } as const;
  }
  if (!POD_NAME || !POD_NAMESPACE)
    throw new UsageError(
      `serve.${id}.object`,
      'POD_NAME and POD_NAMESPACE are not set',
      'set them with the downward API',
    );
  const pod = { kind: 'Pod', apiVersion: 'v1', name: POD_NAME, namespace: POD_NAMESPACE } as const;
  return { ...pod, ...(POD_UID && { uid: POD_UID }) };
}

type ObjectRef = ReturnType<typeof buildObjectRef>;

/** An Event belongs to its object's namespace, or to `default` for a cluster-scoped object. */
export const getEventNamespace = (regarding: ObjectRef): string =>
  regarding.kind === 'Pod' ? regarding.namespace : 'default';

/** The Event's name is a hash of the notification, which makes retries idempotent. */
export function toKubeEvent(
  notification: AlertNotification,
  regarding: ObjectRef,
  { node, instance }: { node: string; instance: string },
) {
  const { alert, state, occasion, at, cause, runbook } = notification;
  const hash = createHash('sha256')
    .update(JSON.stringify([node, alert.key, state, occasion, at]))
    .digest('hex');
  const firing = state === 'firing';
  const causeSuffix = firing && cause ? `; ${toSafeText(`${cause.cause}: ${formatCause(cause)}`)}` : '';
  const suffix = firing ? causeSuffix : `; duration: ${formatDuration(getAlertSeconds(notification))}`;
  const note = `${notification.severity} ${alert.check}: ${summarizeAlert(notification, node)}${suffix}`;
  const link = runbook === undefined ? '' : `; runbook: ${runbook}`;
  return {
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata: { name: `etcdoc.${hash.slice(0, 24)}`, namespace: getEventNamespace(regarding) },
    // The API requires exactly six fractional digits.
    eventTime: formatIsoTime(at).replace('Z', '000Z'),
    reportingController: 'etcdoc',
    reportingInstance: truncateToBytes(instance, maxInstanceBytes),
    action: firing ? 'Alert' : 'Resolve',
    reason: firing ? 'EtcdAlert' : 'EtcdAlertResolved',
    regarding,
    note: `${truncateToBytes(note, maxNoteBytes - Buffer.byteLength(link))}${link}`,
    type: firing ? 'Warning' : 'Normal',
  } as const;
}
