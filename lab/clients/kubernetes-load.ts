import type { LabCluster } from '../cluster/lab-cluster.ts';
import { sleep } from '../wait.ts';
import { encodeProtobufObject } from './kubernetes-object.ts';
import type { Load } from './load.ts';

/** The write pattern of one Kubernetes client. */
export type Workload = {
  readonly writer: string;
  readonly kind: string;
  /** The part of the key after `/registry/`, without the name. */
  readonly keyPath: string;
  readonly perSecond: number;
  /** The number of objects that the client cycles through. */
  readonly objects: number;
  readonly bytes?: number | undefined;
};

/** The writes of an idle Kubernetes cluster with a dozen nodes. */
const idleWorkloads: readonly Workload[] = [
  { writer: 'kubelet', kind: 'Lease', keyPath: 'leases/kube-node-lease', perSecond: 1.2, objects: 12 },
  { writer: 'kube-controller-manager', kind: 'Lease', keyPath: 'leases/kube-system', perSecond: 0.5, objects: 1 },
  { writer: 'kube-scheduler', kind: 'Lease', keyPath: 'leases/kube-system', perSecond: 0.5, objects: 1 },
  { writer: 'kubelet', kind: 'Pod', keyPath: 'pods/web', perSecond: 3, objects: 40, bytes: 3_000 },
  { writer: 'kube-controller-manager', kind: 'EndpointSlice', keyPath: 'endpointslices/web', perSecond: 1, objects: 8 },
  {
    writer: 'argocd-controller',
    kind: 'Application',
    keyPath: 'argoproj.io/applications/argocd',
    perSecond: 2,
    objects: 9,
  },
];

/** A client that keeps rewriting the same ConfigMaps. */
export const runawayWorkload: Workload = {
  writer: 'label-sync',
  kind: 'ConfigMap',
  keyPath: 'configmaps/ci',
  perSecond: 120,
  objects: 50,
  bytes: 4_000,
};

/** Writes objects as kube-apiserver does, until stopped. */
export function startKubernetesLoad(
  cluster: LabCluster,
  workloads: readonly Workload[] = idleWorkloads,
): Pick<Load, 'stop'> {
  let stopped = false;
  const pending = new Set<Promise<unknown>>();
  const write = ({ writer, kind, keyPath, objects, bytes = 400 }: Workload, sequence: number) => {
    const member = cluster.members[sequence % cluster.members.length];
    const name = `${kind.toLowerCase()}-${sequence % objects}`;
    const managers = [{ name: writer, seconds: Math.floor(Date.now() / 1000) }];
    const object = encodeProtobufObject({ kind, name, managers, data: { filling: 'x'.repeat(bytes) } });
    const call = member?.api.put(`/registry/${keyPath}/${name}`, object, 2_000).catch(() => {
      // The test might have stopped this member. The next write goes to another one.
    });
    if (call === undefined) return;
    pending.add(call);
    void call.finally(() => pending.delete(call));
  };
  const run = async () => {
    const start = performance.now();
    const written = workloads.map(() => 0);
    while (!stopped) {
      const seconds = (performance.now() - start) / 1000;
      workloads.forEach((workload, index) => {
        for (let sequence = written[index] ?? 0; sequence < seconds * workload.perSecond; sequence += 1) {
          written[index] = sequence + 1;
          if (pending.size < maxPending) write(workload, sequence);
        }
      });
      await sleep(20);
    }
    await Promise.allSettled(pending);
  };
  const running = run();
  return {
    stop: () => {
      stopped = true;
      return running;
    },
  };
}

const maxPending = 64;
