import { isIP } from 'node:net';
import {
  parseLeaseRenewal,
  parseNodeAddresses,
  parseNodeCreation,
  parseNodeState,
} from '../../etcd/files/kubernetes-objects.ts';
import { isEtcdPeerPort, probePeerPort } from '../../etcd/transport/port-probe.ts';
import type { MemberlessNode, RoleNodes } from '../../model/sample/kubernetes-sample.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { getUrlPort, isLoopback, joinHostPort } from '../../util/address.ts';
import { type ReadValues, toNodeKey, toNodeLeaseKey } from './node-keys.ts';

export type EtcdProbe = (url: URL) => Promise<boolean>;

type ProbeState = { dueAt: number; etcdUrl?: string | undefined };

const maxNodes = 10;
/** etcd logs each handshake without a certificate. */
const probePauseMs = 60_000;

/** Collects signs of life from the nodes that should run a member but do not. Costs nothing while there are none. */
export function createMemberlessNodes(prefix: string, probe: EtcdProbe) {
  /** When each node last had a member, in wall ms. */
  const lastMemberAt = new Map<string, number>();
  const probes = new Map<string, ProbeState>();

  const probeIfDue = async (name: string, urls: readonly URL[], mono: number) => {
    const state = probes.getOrInsertComputed(name, (): ProbeState => ({ dueAt: mono }));
    if (mono < state.dueAt) return;
    state.dueAt = mono + probePauseMs;
    const results = await Promise.all(urls.map((url) => probe(url).catch(() => false)));
    state.etcdUrl = urls[results.indexOf(true)]?.origin;
  };

  const readNode = async (read: ReadValues, name: string, sample: ClusterSample): Promise<MemberlessNode[]> => {
    const readValue = async (key: Uint8Array) => (await read({ key, limit: 1 })).kvs[0]?.value;
    const node = await readValue(toNodeKey(prefix, name));
    if (node === undefined) return [];
    // A user can be allowed to read nodes but not leases.
    const lease = await readValue(toNodeLeaseKey(prefix, name)).catch(() => undefined);
    void probeIfDue(name, guessEtcdUrls(node, sample), sample.mono);
    return [
      {
        name,
        cordoned: parseNodeState(node)?.cordoned === true,
        since: lastMemberAt.get(name) ?? parseNodeCreation(node),
        hadMember: lastMemberAt.has(name),
        kubeletAt: lease && parseLeaseRenewal(lease),
      },
    ];
  };

  return {
    read: async (read: ReadValues, roleNodes: RoleNodes, sample: ClusterSample): Promise<RoleNodes> => {
      const used = sample.members.flatMap(({ node }) => node?.name ?? []);
      const unused = roleNodes.names.filter((name) => !used.includes(name)).slice(0, maxNodes);
      for (const name of used) lastMemberAt.set(name, sample.at);
      for (const name of lastMemberAt.keys()) if (!roleNodes.names.includes(name)) lastMemberAt.delete(name);
      for (const name of probes.keys()) if (!unused.includes(name)) probes.delete(name);
      // A member without a node can be the one that runs on such a node.
      if (unused.length === 0 || used.length < sample.members.length) return roleNodes;
      const memberless = await Promise.all(unused.map((name) => readNode(read, name, sample)));
      return { ...roleNodes, memberless: memberless.flat() };
    },
    /** The probes run in the background, so their results are added to each sample. */
    addProbes: (roleNodes: RoleNodes): RoleNodes => ({
      ...roleNodes,
      memberless: roleNodes.memberless?.map((node) => ({ ...node, etcdUrl: probes.get(node.name)?.etcdUrl })),
    }),
  };
}

/** Combines the node's address with the ports of a member. The sides of a split are often cut off on the peer port. */
function guessEtcdUrls(node: Uint8Array, { members: [member] }: ClusterSample): URL[] {
  const address = parseNodeAddresses(node)?.find((host) => isIP(host) !== 0 && !isLoopback(host));
  return [member?.peerUrls[0], member?.clientUrls[0]].flatMap((text) => {
    const listed = URL.parse(text ?? '');
    // A loopback URL says nothing about other hosts.
    if (address === undefined || !listed?.protocol.startsWith('http') || isLoopback(listed.hostname)) return [];
    return URL.parse(`${listed.protocol}//${joinHostPort(address, getUrlPort(listed))}`) ?? [];
  });
}

const probeTimeoutMs = 1500;
/** A removed member opens its peer port at each start, and exits within this time. */
const confirmAfterMs = 2000;

/** Whether an etcd keeps responding on this port. Sends no credentials. */
export async function probeEtcdTwice(url: URL): Promise<boolean> {
  const options = {
    timeoutMs: probeTimeoutMs,
    clientWaitMs: 0,
    caFile: undefined,
    signal: new AbortController().signal,
  };
  if (!isEtcdPeerPort(await probePeerPort(url, options))) return false;
  await new Promise((resolve) => setTimeout(resolve, confirmAfterMs).unref());
  return isEtcdPeerPort(await probePeerPort(url, options));
}
