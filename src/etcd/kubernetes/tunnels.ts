import { getUrlPort, isLoopback } from '../../util/address.ts';
import type { Connection, KubernetesAccess } from '../transport/connection.ts';
import { createApiServer } from './api-server.ts';
import { type EtcdNode, type EtcdNodes, findForwardTarget, listEtcdNodes, listNodesWithRole } from './etcd-nodes.ts';
import { openPortForward } from './port-forward.ts';
import { createTunnel, type Tunnel } from './tunnel.ts';

/** Picks the node of a member. It can throw an EtcdError, which becomes the tunnel's problem. */
type PickNode = (nodes: readonly EtcdNode[]) => EtcdNode;

export type Tunnels = {
  /** Rejects with an EtcdError. */
  readonly listNodes: () => Promise<EtcdNodes>;
  /** Takes one request instead of three, and finds no pods. */
  readonly listNodesWithRole: (role: string) => Promise<readonly EtcdNode[]>;
  readonly create: (pickNode: PickNode, memberId?: string) => Tunnel;
};

export type TunnelsOptions = Pick<Connection, 'commandTimeoutMs' | 'metricsUrls' | 'hasExplicitMetricsUrls'> & {
  readonly access: KubernetesAccess;
  readonly families: ReadonlySet<string>;
  /** Closes every connection. */
  readonly signal: AbortSignal;
};

/** kubeadm, RKE2 and K3s all use this port. */
const usualMetricsPort = 2381;
/** Tunnels that open at about the same time share one list. */
const listCacheMs = 1000;

/** The entry point of this folder. It loads the Kubernetes client, so import it only when a tunnel is needed. */
export function createTunnels(options: TunnelsOptions): Tunnels {
  const { access, families, signal, commandTimeoutMs } = options;
  const api = createApiServer(access, commandTimeoutMs, signal);
  const defaultPort = findLocalMetricsPort(options) ?? usualMetricsPort;
  let listed: { readonly nodes: Promise<EtcdNodes>; expiresAt: number } | undefined;

  const listNodes = () => {
    if (listed !== undefined && performance.now() < listed.expiresAt) return listed.nodes;
    const entry = { nodes: listEtcdNodes(api), expiresAt: Number.POSITIVE_INFINITY };
    const expire = () => {
      entry.expiresAt = performance.now() + listCacheMs;
    };
    entry.nodes.then(expire, expire);
    listed = entry;
    return entry.nodes;
  };

  return {
    listNodes,
    listNodesWithRole: (role) => listNodesWithRole(api, role),
    create: (pickNode, memberId) => {
      const open = async () => {
        const target = await findForwardTarget(api, pickNode((await listNodes()).nodes), defaultPort);
        return openPortForward(api, target, signal);
      };
      return createTunnel({ open, families, memberId, stallMs: commandTimeoutMs });
    },
  };
}

/** The other members are probably configured like the local one. A URL from the user could be any local tunnel. */
function findLocalMetricsPort({ metricsUrls, hasExplicitMetricsUrls }: TunnelsOptions): number | undefined {
  const url = hasExplicitMetricsUrls ? null : URL.parse(metricsUrls[0] ?? '');
  return url?.protocol === 'http:' && isLoopback(url.hostname) ? getUrlPort(url) : undefined;
}
