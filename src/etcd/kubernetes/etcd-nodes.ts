import type { Node, Pod } from 'kubernetes-types/core/v1.js';
import { getUrlPort, isLoopback } from '../../util/address.ts';
import { getNested, isRecord } from '../../util/json.ts';
import { readFlags } from '../discovery/command-line.ts';
import { splitUrls } from '../discovery/urls.ts';
import { type NodeState, toNodeState } from '../files/kubernetes-objects.ts';
import { EtcdError } from '../transport/etcd-error.ts';
import type { ApiServer } from './api-server.ts';

/** A Kubernetes node that has an etcd pod, or a role that implies one. */
export type EtcdNode = {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly pod?: Pod | undefined;
  readonly state?: NodeState | undefined;
};

/** `role` selected the nodes. It is undefined if they could not be listed, so that only those with a pod are known. */
export type EtcdNodes = { readonly nodes: readonly EtcdNode[]; readonly role: string | undefined };

/** A port on the loopback interface of a node, and the pod through which it is reached. */
export type ForwardTarget = { readonly namespace: string; readonly pod: string; readonly port: number };

const systemNamespace = 'kube-system';

/** Finds etcd's static pods (kubeadm, RKE2) and the nodes with the etcd role (RKE2, K3s). */
export async function listEtcdNodes(api: ApiServer): Promise<EtcdNodes> {
  const [pods, withEtcdRole] = await Promise.all([
    list<Pod>(api, 'pods', { labelSelector: 'component=etcd' }, systemNamespace),
    listNodesWithRole(api, 'etcd').catch(ignoreDenial),
  ]);
  // A stopped static pod is not listed, but its control-plane node is.
  const role = withEtcdRole?.length === 0 && pods.length > 0 ? 'control-plane' : 'etcd';
  const listed = role === 'etcd' ? withEtcdRole : await listNodesWithRole(api, role).catch(ignoreDenial);
  const nodes = new Map(listed?.map((node) => [node.name, node]));
  for (const pod of pods.filter(({ spec }) => spec?.hostNetwork)) {
    const name = pod.spec?.nodeName;
    const node = nodes.get(name ?? '');
    const addresses = [node?.addresses ?? [], pod.status?.hostIP ?? []].flat();
    if (name) nodes.set(name, { ...node, name, addresses, pod });
  }
  return { nodes: [...nodes.values()], role: listed && role };
}

export async function listNodesWithRole(api: ApiServer, role: string): Promise<readonly EtcdNode[]> {
  const nodes = await list<Node>(api, 'nodes', { labelSelector: `node-role.kubernetes.io/${role}` });
  return nodes.flatMap((node) => {
    const addresses = node.status?.addresses?.map(({ address }) => address) ?? [];
    return node.metadata?.name ? { name: node.metadata.name, addresses, state: toNodeState(node) } : [];
  });
}

/** Prefers etcd's own pod. Any other pod in the host's network shares its loopback interface. */
export async function findForwardTarget(api: ApiServer, node: EtcdNode, defaultPort: number): Promise<ForwardTarget> {
  const port = findMetricsPort(node) ?? defaultPort;
  const query = { fieldSelector: `spec.nodeName=${node.name},status.phase=Running` };
  const findOther = async (namespace?: string) => (await list<Pod>(api, 'pods', query, namespace)).find(canForward);
  const pod = node.pod && canForward(node.pod) ? node.pod : ((await findOther(systemNamespace)) ?? (await findOther()));
  if (!pod?.metadata?.name) throw new EtcdError('other', `node ${node.name} has no running hostNetwork pod`);
  return { namespace: pod.metadata.namespace ?? systemNamespace, pod: pod.metadata.name, port };
}

const canForward = ({ metadata, spec, status }: Pod): boolean =>
  spec?.hostNetwork === true && status?.phase === 'Running' && !metadata?.deletionTimestamp;

/** Returns undefined if the pod's command line does not set the port, as on RKE2. */
function findMetricsPort({ name, pod }: EtcdNode): number | undefined {
  const [container] = pod?.spec?.containers ?? [];
  const urls = splitUrls(readFlags([...(container?.command ?? []), ...(container?.args ?? [])])['listen-metrics-urls']);
  const url = urls.find(({ protocol, hostname }) => protocol === 'http:' && isLoopback(hostname));
  if (url === undefined && urls.length > 0)
    throw new EtcdError('other', `etcd on ${name} has no http://127.0.0.1 address in --listen-metrics-urls`);
  return url && getUrlPort(url);
}

/** `resourceVersion=0` is served from the API server's cache, so it adds no load on etcd. */
async function list<Item>(
  api: ApiServer,
  resource: 'pods' | 'nodes',
  selectors: Readonly<Record<string, string>>,
  namespace?: string,
): Promise<readonly Item[]> {
  const query = new URLSearchParams({ ...selectors, resourceVersion: '0' });
  const path = `/api/v1/${namespace ? `namespaces/${namespace}/` : ''}${resource}?${query}`;
  const permission = `list ${resource} in ${namespace ?? 'the cluster'}`;
  const items = getNested(await api.getJson({ path, permission }), 'items');
  if (!Array.isArray(items)) throw new EtcdError('parse', `the API server did not return a list of ${resource}`);
  return items.filter(isRecord) as Item[];
}

function ignoreDenial(error: unknown): undefined {
  if (error instanceof EtcdError && error.errorCode === 'permission-denied') return undefined;
  throw error;
}
