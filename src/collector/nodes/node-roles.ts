import type { RoleNodes } from '../../model/sample/control-plane-sample.ts';
import { shorten } from '../../text/shorten.ts';
import { nodeRolesOf } from '../etcd-files/control-plane-objects.ts';
import { textOf } from '../etcd-files/fields.ts';
import { mostNodes, pageSize } from './address-search.ts';
import { allNodes, nameInKey, nodeKey, type ReadValues } from './node-keys.ts';

/** RKE2, K3s and RKE give the nodes of etcd a role of their own, and then a control plane need not have a member. The first that the node of a member has counts. */
const rolesOfMembers = [['etcd'], ['control-plane', 'master']] as const;

/** The first look may be the only one. Later ones read one page each, so that they are no burst of reads. */
const pagesAtFirst = 4;
/** The more nodes there are, the less often all are read. */
const pauseMs = { perPage: 300_000, most: 3_600_000 };
const mostInDoubt = 10;

type Nodes = Map<string, { readonly roles: readonly string[]; readonly revision: bigint }>;

/** Finds the nodes on which members of etcd are to be expected, by going through all nodes now and then. */
export function createNodeRoles(prefix: string) {
  let nodes: Nodes | undefined;
  let pass: { readonly found: Nodes; next: Uint8Array; pages: number } | undefined;
  let passAt = 0;

  const readPage = async (read: ReadValues, mono: number) => {
    const all = allNodes(prefix);
    pass ??= { found: new Map(), next: all.key, pages: 0 };
    const { kvs, more, count } = await read({ ...all, key: pass.next, limit: pageSize });
    let isUsable = count <= mostNodes && pass.pages * pageSize < mostNodes;
    for (const { key, value, modRevision } of kvs.slice(0, pageSize)) {
      const roles = nodeRolesOf(value);
      if (roles === undefined) isUsable = false;
      else pass.found.set(shorten(nameInKey(textOf(key))), { roles, revision: modRevision });
      pass.next = Uint8Array.from([...key, 0]);
    }
    pass.pages += 1;
    if (more && isUsable) return;
    nodes = isUsable ? pass.found : undefined;
    passAt = mono + (isUsable ? Math.min(pass.pages * pauseMs.perPage, pauseMs.most) : pauseMs.most);
    pass = undefined;
  };

  const readAgain = async (read: ReadValues, known: Nodes, name: string) => {
    const minModRevision = (known.get(name)?.revision ?? 0n) + 1n;
    const { count, kvs } = await read({ key: nodeKey(prefix, name), limit: 1, minModRevision });
    if (count === 0) known.delete(name);
    for (const { value, modRevision } of kvs)
      known.set(name, { roles: nodeRolesOf(value) ?? [], revision: modRevision });
  };

  return {
    /** `ofMembers`: the names of the nodes of the members. Nodes that do not match them are read anew each time, so that no old word is said of them. */
    read: async (read: ReadValues, ofMembers: readonly string[], mono: number): Promise<RoleNodes | undefined> => {
      const pages = passAt === 0 && pass === undefined ? pagesAtFirst : 1;
      for (let page = 0; page < pages && mono >= passAt; page++) await readPage(read, mono);
      if (nodes === undefined) return undefined;
      const { names } = roleNodesOf(nodes, ofMembers);
      const inDoubt = [...names, ...ofMembers].filter((name) => names.includes(name) !== ofMembers.includes(name));
      for (const name of inDoubt.slice(0, mostInDoubt)) await readAgain(read, nodes, name);
      return roleNodesOf(nodes, ofMembers);
    },
  };
}

function roleNodesOf(nodes: Nodes, ofMembers: readonly string[]): RoleNodes {
  const all = rolesOfMembers.map((same) => ({
    role: same[0],
    names: [...nodes].flatMap(([name, { roles }]) => (same.some((role) => roles.includes(role)) ? [name] : [])),
  }));
  const used = all.find(({ names }) => names.some((name) => ofMembers.includes(name)));
  return used ?? { role: 'control-plane', names: [] };
}
