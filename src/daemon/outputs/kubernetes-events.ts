import { createHash } from 'node:crypto';
import { join } from 'node:path';
import * as z from 'zod';
import type { AlertNotice } from '../../model/alerts/notice.ts';
import { causeText } from '../../model/view/cause.ts';
import { UsageError } from '../../text/errors.ts';
import { hostPort } from '../../text/host.ts';
import { safeText, sentenceOf, upToBytes } from './alert-text.ts';
import { createDelivery, limitsWith, type Output, type OutputContext } from './delivery.ts';
import { messageOf } from './queue.ts';
import { checkReceiver, postTo, timeoutKeys } from './receiver.ts';

const id = 'kubernetes_events';

export const kubernetesEventsSchema = z.strictObject({ object: z.enum(['node', 'pod']).optional(), ...timeoutKeys });

export type KubernetesEventsConfig = z.infer<typeof kubernetesEventsSchema>;

/** Where Kubernetes mounts the token and CA of a pod. */
const mounted = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The API server deletes an Event after an hour: an alert that fires gets a new one before that. */
const repeatMs = 30 * 60_000;

/** The API's own bounds on a note (bytes) and on the name of who reports. */
const noteBytes = 1024;
const instanceBytes = 128;

/** Makes an Event of each notice, on the node or the pod, with the pod's own account. It often fails exactly when an alert fires: the API server needs the etcd that is ill. */
export function openKubernetesEvents(config: KubernetesEventsConfig, context: OutputContext): Output {
  const { node, version, environment } = context;
  const directory = context.serviceAccount ?? mounted;
  const account = { bearer_token_file: join(directory, 'token'), ca_file: join(directory, 'ca.crt') };
  const server = serverUrl(environment);
  const regarding = regardingOf(config.object ?? 'node', context);
  checkReceiver(id, account);
  const url = new URL(`/apis/events.k8s.io/v1/namespaces/${namespaceOf(regarding)}/events`, server);
  const reporter = { node, instance: environment.POD_NAME || node };
  const delivery = createDelivery<ReturnType<typeof eventOf>>({
    batch: 1,
    limits: limitsWith(config.timeout_seconds),
    // 409: an earlier attempt arrived, only its answer did not.
    send: ([event], signal) =>
      postTo(account, url, { body: JSON.stringify(event), alsoGood: [409] }, `etcdoc/${version}`, signal),
  });
  /** Wall ms of the last Event about each alert that fires, by its key. */
  const sentAt = new Map<string, number>();

  function needsEvent({ alert: { key }, state, occasion, at }: AlertNotice): boolean {
    const last = sentAt.get(key);
    if (state === 'resolved') sentAt.delete(key);
    else if (occasion === 'repeated' && last !== undefined && at - last < repeatMs) return false;
    else sentAt.set(key, at);
    return true;
  }

  return {
    ...delivery,
    id,
    take: (notices) =>
      delivery.take(
        notices.filter(needsEvent).map((notice) => messageOf(notice, eventOf(notice, regarding, reporter))),
      ),
  };
}

function serverUrl(environment: OutputContext['environment']): URL {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = environment;
  if (host === '')
    throw new UsageError(
      `serve.${id}`,
      'KUBERNETES_SERVICE_HOST is not set',
      'run in a pod, or remove this output outside Kubernetes',
    );
  const text = `https://${hostPort(host, port || '443')}`;
  if (!URL.canParse(text)) throw new UsageError(`serve.${id}`, `${host}:${port} is not a valid API server address`);
  return new URL(text);
}

/** The object that an Event is about. */
function regardingOf(object: 'node' | 'pod', { node, environment }: OutputContext) {
  const { NODE_NAME, POD_NAME, POD_NAMESPACE, POD_UID } = environment;
  if (object === 'node') {
    const name = NODE_NAME || node;
    // `kubectl describe node` finds Events by the node's name in place of its uid, as the kubelet writes them.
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

type Regarding = ReturnType<typeof regardingOf>;

/** An Event lies in the namespace of its object, in `default` if the object has none. */
export const namespaceOf = (regarding: Regarding): string =>
  regarding.kind === 'Pod' ? regarding.namespace : 'default';

/** The Event of a notice, as events.k8s.io/v1 takes it. Its name is a hash of the notice, so that sending it twice makes one Event. */
export function eventOf(
  notice: AlertNotice,
  regarding: Regarding,
  { node, instance }: { node: string; instance: string },
) {
  const { alert, state, occasion, at, cause } = notice;
  const hash = createHash('sha256')
    .update(JSON.stringify([node, alert.key, state, occasion, at]))
    .digest('hex');
  const firing = state === 'firing';
  const because = firing && cause ? `; ${safeText(`${cause.cause}: ${causeText(cause)}`)}` : '';
  return {
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata: { name: `etcdoc.${hash.slice(0, 24)}`, namespace: namespaceOf(regarding) },
    // The API takes exactly six digits of a second.
    eventTime: new Date(at).toISOString().replace('Z', '000Z'),
    reportingController: 'etcdoc',
    reportingInstance: upToBytes(instance, instanceBytes),
    action: firing ? 'Alert' : 'Resolve',
    reason: firing ? 'EtcdAlert' : 'EtcdAlertResolved',
    regarding,
    note: upToBytes(`${notice.severity} ${alert.check}: ${sentenceOf(notice, node)}${because}`, noteBytes),
    type: firing ? 'Warning' : 'Normal',
  } as const;
}
