import type { Step } from '../core/step.ts';
import type { ClusterView } from './view.ts';

export const noEtcdText = 'no etcd was found on this host';

export const noEtcdSteps: readonly Step[] = [
  { where: 'to connect to an etcd', command: 'etcdoc --endpoints https://HOST:2379' },
  { where: 'to read its metrics through Kubernetes', command: 'etcdoc --kubeconfig ~/.kube/config' },
  { where: 'to watch a recorded cluster', command: 'etcdoc demo' },
];

export const remoteAdvice = 'pass --endpoints or --kubeconfig, or try etcdoc demo';
export const noEtcdAdvice = `run etcdoc on a control-plane node, ${remoteAdvice}`;

/** Says why etcd's API is out of reach and what to do, if the reason is that discovery found no usable settings. */
export function explainFailedSetup(view: Pick<ClusterView, 'isEtcdAbsent' | 'fallbackReason'>): string | undefined {
  return view.isEtcdAbsent ? `${noEtcdText}; ${noEtcdAdvice}` : view.fallbackReason;
}

export const partialViewText = "Only this host's member is visible.";

/** Whether etcd is listening, and etcdoc only lacks the files that it needs to connect. */
export const lacksCertificates = ({
  fallbackReason,
  endpoints,
}: Pick<ClusterView, 'fallbackReason' | 'endpoints'>): boolean =>
  fallbackReason !== undefined && endpoints.every(({ error }) => error.code === 'maybe-tls');
