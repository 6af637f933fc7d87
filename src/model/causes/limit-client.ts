import type { Optional, Step } from '../basics/step.ts';
import type { WriterView } from '../view/writes-view.ts';
import { type CauseContext, type Detailed, detail } from './cause-row.ts';

type Steps = readonly Optional<Detailed<Step>>[];

/** How a client is made to ask less often. */
export const limitRate = (context: CauseContext): Steps => [
  detail(
    holdsKubernetes(context)
      ? 'To throttle a Kubernetes client, give its service account a FlowSchema whose PriorityLevelConfiguration has few shares (API Priority and Fairness)'
      : 'Limit the rate in the client, because etcd has no per-client rate limit. On Kubernetes, use a FlowSchema (API Priority and Fairness)',
  ),
];

/** How a client of Kubernetes is kept from making ever more objects. */
export const limitObjects = (context: CauseContext): Steps => [
  holdsKubernetes(context) &&
    detail('To limit the objects in a namespace, add a ResourceQuota such as count/configmaps: 1000'),
];

export const holdsKubernetes = ({ view }: CauseContext): boolean =>
  view.members.some(({ sample }) => sample.node !== undefined) || (view.writes?.writers.some(inNamespace) ?? false);

const inNamespace = ({ namespaces }: WriterView): boolean => namespaces.length > 0;
