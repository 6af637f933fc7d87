import type { Optional, Step } from '../basics/step.ts';
import type { WriterView } from '../view/writes-view.ts';
import { type CauseContext, type Detailed, detail } from './cause-row.ts';

type Steps = readonly Optional<Detailed<Step>>[];

/** How a client is made to ask less often. */
export const limitRate = (context: CauseContext): Steps => [
  detail(
    holdsKubernetes(context)
      ? 'to slow a client of Kubernetes down, give its service account a FlowSchema whose PriorityLevelConfiguration has few shares (API Priority and Fairness)'
      : 'etcd cannot slow one client down: limit the rate in that program; for a client of Kubernetes, by a FlowSchema (API Priority and Fairness)',
  ),
];

/** How a client of Kubernetes is kept from making ever more objects. */
export const limitObjects = (context: CauseContext): Steps => [
  holdsKubernetes(context) &&
    detail('to limit how many objects a namespace may have, give it a ResourceQuota, such as count/configmaps: 1000'),
];

const holdsKubernetes = ({ view }: CauseContext): boolean =>
  view.members.some(({ sample }) => sample.node !== undefined) || (view.writes?.writers.some(inNamespace) ?? false);

const inNamespace = ({ namespaces }: WriterView): boolean => namespaces.length > 0;
