import { readFileSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { encodeProtobufObject } from '../../lab/clients/kubernetes-object.ts';
import { pickMember } from '../../lab/clients/misbehaving-clients.ts';
import { encodeMessage } from '../../lab/clients/protobuf.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import { sleep } from '../../lab/wait.ts';

// Imitates the API servers of a Kubernetes cluster with 40 nodes. etcd's figures under this load are real.

export type ClusterLoad = {
  /** Rolls out a Deployment, which causes a burst of writes and reads. Resolves when the burst is over. */
  readonly rollOut: () => Promise<void>;
  readonly stop: () => void;
};

/** `path` is the part of the key between `/registry/` and the name. */
type Resource = { readonly kind: string; readonly path: string; readonly objects: number; readonly bytes: number };

const resources = {
  pods: { kind: 'Pod', path: 'pods/shop', objects: 1_140, bytes: 4_200 },
  events: { kind: 'Event', path: 'events/shop', objects: 2_630, bytes: 500 },
  configMaps: { kind: 'ConfigMap', path: 'configmaps/shop', objects: 870, bytes: 6_000 },
  replicaSets: { kind: 'ReplicaSet', path: 'replicasets/shop', objects: 1_410, bytes: 3_000 },
  deployments: { kind: 'Deployment', path: 'deployments/shop', objects: 215, bytes: 3_500 },
  endpointSlices: { kind: 'EndpointSlice', path: 'endpointslices/shop', objects: 236, bytes: 1_200 },
  applications: { kind: 'Application', path: 'argoproj.io/applications/argocd', objects: 64, bytes: 7_000 },
  certificates: { kind: 'Certificate', path: 'cert-manager.io/certificates/shop', objects: 31, bytes: 1_500 },
  nodeLeases: { kind: 'Lease', path: 'leases/kube-node-lease', objects: 40, bytes: 300 },
  systemLeases: { kind: 'Lease', path: 'leases/kube-system', objects: 2, bytes: 300 },
} satisfies Record<string, Resource>;

/** Writes per second: at all times, and additionally at the peak of a rollout. */
type Writer = readonly [name: string, resource: Resource, usual: number, rollout: number];

const writers: readonly Writer[] = [
  ['kubelet', resources.nodeLeases, 4, 0],
  ['kubelet', resources.pods, 4, 54],
  ['kubelet', resources.events, 2, 20],
  ['argocd-controller', resources.applications, 5, 0],
  ['argocd-controller', resources.deployments, 0, 2],
  ['kube-controller-manager', resources.endpointSlices, 2.5, 10],
  ['kube-controller-manager', resources.replicaSets, 0.5, 8],
  ['kube-scheduler', resources.systemLeases, 0.5, 0],
  ['kube-scheduler', resources.events, 1, 8],
  ['cert-manager', resources.certificates, 0.8, 0],
];
const readsPerSecond = { usual: 45, rollout: 60 };
const rolloutSeconds = 36;
/** An API server has one watch for each resource type, and most of those are quiet. */
const quietWatches = 84;
const leaseCount = 46;
/** kube-apiserver compacts every five minutes, which a short run would not show. */
const compactionSeconds = 60;
const tickMs = 25;
const maxTickSeconds = 0.25;

/** Writes the objects and grants the leases that exist before etcdoc starts. */
export async function seedCluster(cluster: LabCluster): Promise<void> {
  const { api } = await waitForLeader(cluster);
  const puts = Object.values(resources).flatMap((resource) =>
    Array.from({ length: resource.objects }, (_, index) => encodePut('kube-controller-manager', resource, index)),
  );
  for (let first = 0; first < puts.length; first += 100) await api.putAll(puts.slice(first, first + 100));
  for (let lease = 0; lease < leaseCount; lease += 1) await api.leaseGrant(3_660);
}

/** Watches, writes, reads and compacts until stopped. */
export function startClusterLoad(cluster: LabCluster): ClusterLoad {
  let sessions: ClientHttp2Session[] = [];
  // An API server watches again after its member has restarted.
  const watch = () => {
    sessions = cluster.members.map(({ clientUrl }, index) => {
      const session = sessions[index];
      return session === undefined || session.destroyed ? openWatches(cluster, clientUrl) : session;
    });
  };
  watch();
  let rolloutAt = Number.NEGATIVE_INFINITY;
  let sequence = 0;
  let tickedAt = performance.now() / 1000;
  const pickApi = () => pickMember(cluster, sequence++).api;
  const sendRequests = () => {
    const now = performance.now() / 1000;
    // A late tick makes up for the delay, but a stall must not cause a burst.
    const seconds = Math.min(now - tickedAt, maxTickSeconds);
    tickedAt = now;
    const progress = (now - rolloutAt) / rolloutSeconds;
    const intensity = progress < 1 ? Math.sin(Math.PI * progress) ** 2 : 0;
    const drift = 1 + 0.12 * Math.sin(now / 11) + 0.08 * Math.sin(now / 3.7);
    for (const [name, resource, usual, rollout] of writers) {
      const write = () => pickApi().put(...encodePut(name, resource, pickObject(resource)), 2_000);
      sendRepeatedly(seconds * (usual * drift + rollout * intensity), write);
    }
    const read = () =>
      pickApi().range(toKey(resources.pods, pickObject(resources.pods)), { serializable: sequence % 4 > 0 });
    sendRepeatedly(seconds * (readsPerSecond.usual * drift + readsPerSecond.rollout * intensity), read);
  };
  const compact = async () => {
    const { api } = await waitForLeader(cluster);
    await api.compact((await api.status()).revision - 200n);
  };
  const timers = [
    setInterval(sendRequests, tickMs),
    setInterval(watch, 2_000),
    setInterval(() => compact().catch(ignoreFailure), compactionSeconds * 1000),
  ];
  return {
    rollOut: () => {
      rolloutAt = performance.now() / 1000;
      return sleep(rolloutSeconds * 1000);
    },
    stop: () => {
      for (const timer of timers) clearInterval(timer);
      for (const session of sessions) session.destroy();
    },
  };
}

/** Requests to a member that a scene has stopped or slowed down are expected to fail. */
function ignoreFailure(): void {}

/** Rounds a fractional count at random, which keeps the average rate. */
function sendRepeatedly(meanCount: number, send: () => Promise<unknown>): void {
  const count = Math.floor(meanCount + Math.random());
  for (let sent = 0; sent < count; sent += 1) send().catch(ignoreFailure);
}

const pickObject = ({ objects }: Resource): number => Math.floor(Math.random() * objects);

const toName = ({ kind }: Resource, index: number): string => `${kind.toLowerCase()}-${index}`;

const toKey = (resource: Resource, index: number): string => `/registry/${resource.path}/${toName(resource, index)}`;

function encodePut(writer: string, resource: Resource, index: number): [key: string, value: Uint8Array] {
  const { kind, bytes } = resource;
  const managers = [{ name: writer, seconds: Math.floor(Date.now() / 1000) }];
  const object = { kind, name: toName(resource, index), managers, data: { filling: 'x'.repeat(bytes) } };
  return [toKey(resource, index), encodeProtobufObject(object)];
}

/** Opens one API server's watches on a single stream, and discards their events. */
function openWatches({ tls }: LabCluster, url: string): ClientHttp2Session {
  const files = tls && { ca: readFileSync(tls.ca), cert: readFileSync(tls.cert), key: readFileSync(tls.key) };
  const session = connect(url, files).on('error', ignoreFailure);
  const headers = { ':method': 'POST', ':path': '/etcdserverpb.Watch/Watch', 'content-type': 'application/grpc' };
  const stream = session.request(headers).on('error', ignoreFailure).resume();
  const quietPaths = Array.from({ length: quietWatches }, (_, index) => `example.com/kind-${index}`);
  for (const path of [resources.pods.path, resources.deployments.path, ...quietPaths]) {
    const range = encodeMessage([
      [1, `/registry/${path}/`],
      [2, `/registry/${path}0`],
    ]);
    const request = encodeMessage([[1, range]]);
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(request.length, 1);
    stream.write(Buffer.concat([prefix, request]));
  }
  return session;
}
