import { parseNodeRoles } from '../../etcd/files/kubernetes-objects.ts';
import { maxScannedNodes, type RoleNodes } from '../../model/sample/kubernetes-sample.ts';
import { hourMs } from '../../util/time.ts';
import { nodesPerPage } from './address-search.ts';
import { decodeObjectName, type ReadValues, toNodeKey, toNodeRange } from './node-keys.ts';

/**
 * The first role that a member's node has applies. RKE2, K3s and RKE have a separate etcd role, and their control plane
 * nodes need not run a member. An OpenShift arbiter runs a member without the rest of the control plane.
 */
const memberRoles = [['etcd'], ['control-plane', 'master', 'arbiter']] as const;

/** The first read fetches several pages, for one-shot commands. Later reads fetch one each, to avoid bursts. */
const initialPages = 4;
const scanPauseMs = { perPage: 300_000, max: hourMs };
const maxRereads = 10;

type RolesByNode = Map<string, { readonly roles: readonly string[]; readonly revision: bigint }>;

/** Scans all nodes periodically to find the ones that should run an etcd member. */
export function createNodeRoles(prefix: string) {
  let nodes: RolesByNode | undefined;
  let scan: { readonly found: RolesByNode; next: Uint8Array; pages: number } | undefined;
  let nextScanAt = 0;

  const readPage = async (read: ReadValues, mono: number) => {
    const range = toNodeRange(prefix);
    scan ??= { found: new Map(), next: range.key, pages: 0 };
    const { kvs, more, count } = await read({ ...range, key: scan.next, limit: nodesPerPage });
    let isUsable = count <= maxScannedNodes && scan.pages * nodesPerPage < maxScannedNodes;
    for (const { key, value, modRevision } of kvs.slice(0, nodesPerPage)) {
      const roles = parseNodeRoles(value);
      if (roles === undefined) isUsable = false;
      else scan.found.set(decodeObjectName(key), { roles, revision: modRevision });
      scan.next = Uint8Array.from([...key, 0]);
    }
    scan.pages += 1;
    if (more && isUsable) return;
    nodes = isUsable ? scan.found : undefined;
    nextScanAt = mono + (isUsable ? Math.min(scan.pages * scanPauseMs.perPage, scanPauseMs.max) : scanPauseMs.max);
    scan = undefined;
  };

  const rereadNode = async (read: ReadValues, cached: RolesByNode, name: string) => {
    const minModRevision = (cached.get(name)?.revision ?? 0n) + 1n;
    const { count, kvs } = await read({ key: toNodeKey(prefix, name), limit: 1, minModRevision });
    if (count === 0) cached.delete(name);
    for (const { value, modRevision } of kvs)
      cached.set(name, { roles: parseNodeRoles(value) ?? [], revision: modRevision });
  };

  return {
    /** Rereads nodes whose role disagrees with `memberNodes`, so that a mismatch is never reported from stale data. */
    read: async (read: ReadValues, memberNodes: readonly string[], mono: number): Promise<RoleNodes | undefined> => {
      const pages = nextScanAt === 0 && scan === undefined ? initialPages : 1;
      for (let page = 0; page < pages && mono >= nextScanAt; page++) await readPage(read, mono);
      if (nodes === undefined) return undefined;
      const { names } = selectRoleNodes(nodes, memberNodes);
      const isMismatched = (name: string) => names.includes(name) !== memberNodes.includes(name);
      const mismatched = [...names, ...memberNodes].filter(isMismatched);
      for (const name of mismatched.slice(0, maxRereads)) await rereadNode(read, nodes, name);
      return selectRoleNodes(nodes, memberNodes);
    },
  };
}

function selectRoleNodes(nodes: RolesByNode, memberNodes: readonly string[]): RoleNodes {
  const groups = memberRoles.map((aliases) => ({
    role: aliases[0],
    names: [...nodes].flatMap(([name, { roles }]) => (aliases.some((role) => roles.includes(role)) ? [name] : [])),
  }));
  const used = groups.find(({ names }) => names.some((name) => memberNodes.includes(name)));
  return used ?? { role: 'control-plane', names: [] };
}
