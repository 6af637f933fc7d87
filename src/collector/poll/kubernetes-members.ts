import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdNode } from '../../etcd/kubernetes/etcd-nodes.ts';
import { getLogin } from '../../etcd/kubernetes/login.ts';
import { getRetryDelayMs, type Tunnel } from '../../etcd/kubernetes/tunnel.ts';
import { createTunnels, type TunnelsOptions } from '../../etcd/kubernetes/tunnels.ts';
import { EtcdError, toSampleError } from '../../etcd/transport/etcd-error.ts';
import { placeholderPrefix } from '../../model/sample/access.ts';
import { findPageMemberId } from '../../model/sample/metric-set.ts';
import type { ClusterSample, MemberSample, MetricsSample, SampleError } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { createPeerWitness, listPeers, type PeerReport } from './peer-witness.ts';
import { tunnelOpening } from './tunnel-metrics.ts';

/** Takes one sample. It waits up to `timeoutMs` for the members that responded last time. */
export type KubernetesSampler = (intervalSeconds: number, timeoutMs: number) => Promise<ClusterSample>;

type NodeState = {
  node: EtcdNode;
  readonly tunnel: Tunnel;
  /** From the node's own page. */
  memberId?: string | undefined;
  learner?: boolean | undefined;
  lastPage?: MetricsSample | undefined;
  /** The page of this sample. */
  page?: MetricsSample | undefined;
  report?: PeerReport | undefined;
  /** Whether its peers have lost it since it was last known to run. */
  wasGone?: boolean | undefined;
};

const listEveryMs = 60_000;
/** A cordon must be seen before its node goes down. */
const refreshEveryMs = 5000;
/** A tunnel that failed last time does not hold up the others. Its page goes into the next sample. */
const shortWaitMs = 150;

/** Samples a cluster through its kubeconfig alone: the members are the etcd nodes, and only metrics are read. */
export async function createKubernetesSampler(options: TunnelsOptions): Promise<KubernetesSampler> {
  const context = (await getLogin(options.access).readContext()).name;
  const nodes = watchNodes(options, context);
  const witness = createPeerWitness();

  return async (intervalSeconds, timeoutMs) => {
    const isNew = await nodes.update();
    const states = nodes.list();
    const hadPages = states.some(({ page }) => page);
    const retryUntil = performance.now() + (hadPages ? getReconnectTimeoutMs(states, options.commandTimeoutMs) : 0);
    let time = await readPages(states, intervalSeconds, isNew ? options.commandTimeoutMs : 0, timeoutMs);
    while (areAllTunnelsBroken(states) && performance.now() < retryUntil && !options.signal.aborted) {
      await sleep(shortWaitMs);
      time = await readPages(states, intervalSeconds, 0, timeoutMs);
    }
    const members = toMembers(states, witness);
    const problem = members.some(({ metrics }) => metrics) ? undefined : explainNoPages(members, nodes.problem());
    return { ...time, members, endpoints: [], kubernetes: { context, ...(problem && { problem }) } };
  };
}

/** All tunnels fail together if their API server does. A closed port is a response from the node. */
const areAllTunnelsBroken = (states: readonly NodeState[]): boolean =>
  states.every(({ page }) => page === undefined) &&
  states.some(({ tunnel }) => tunnel.problem()?.code !== 'port-closed');

/** How long a sample waits for new tunnels. The API server of a cordoned node is expected to fail over. */
const getReconnectTimeoutMs = (states: readonly NodeState[], commandTimeoutMs: number): number =>
  commandTimeoutMs * (states.some(({ node }) => node.state?.cordoned) ? 2 : 0.8);

/** Matches the nodes with the member IDs that the pages mention. */
function toMembers(states: readonly NodeState[], witness: ReturnType<typeof createPeerWitness>): MemberSample[] {
  const pages = new Map(states.flatMap(({ memberId, page }) => (memberId && page ? [[memberId, page]] : [])));
  const peers = listPeers([...pages.values()]);
  const unmatched = peers.possible.filter((id) => states.every(({ memberId }) => memberId !== id));
  const unread = states.filter(({ memberId }) => memberId === undefined);
  const getReport = witness(pages);
  const members = states.flatMap((state): MemberSample | [] => {
    // A node that was never read is one of the peers that no other node accounts for.
    const ids = state.memberId === undefined ? unmatched : [state.memberId];
    // The node has not joined etcd yet, or its member was removed.
    if (peers.isComplete && state.page === undefined && !ids.some((id) => peers.possible.includes(id))) return [];
    const report = state.page ? 'running' : getReport(ids);
    if (report === 'running' && state.wasGone) state.tunnel.retryNow();
    if (report !== 'unknown') state.wasGone = report !== 'running';
    state.report = report;
    const isIdentified = ids.length === 1 && (state.memberId !== undefined || unread.length === 1);
    return toMemberSample(state, (isIdentified && ids[0]) || placeholderPrefix + state.node.name);
  });
  const withoutNode = unread.length > 0 ? [] : unmatched.filter((id) => peers.certain.includes(id));
  return [
    ...members,
    ...withoutNode.map((id) => ({ ...blankMember, id, ...toErrors(noNode, getReport([id]), { wasRead: false }) })),
  ];
}

/** Keeps the list of etcd nodes, and a tunnel for each. */
function watchNodes(options: TunnelsOptions, context: string) {
  const tunnels = createTunnels(options);
  const states = new Map<string, NodeState>();
  let listing: Promise<void> | undefined;
  let problem: SampleError | undefined;
  let listedRole: string | undefined;
  let refreshAt = 0;
  let failures = 0;
  let listAt = 0;

  const addNode = (node: EtcdNode): NodeState => {
    const pickNode = (nodes: readonly EtcdNode[]) => nodes.find(({ name }) => name === node.name) ?? node;
    return { node, tunnel: tunnels.create(pickNode) };
  };

  function storeNodes(nodes: readonly EtcdNode[]): void {
    for (const node of nodes) {
      const state = states.getOrInsertComputed(node.name, () => addNode(node));
      state.node = { ...state.node, ...node };
    }
    refreshAt = performance.now() + refreshEveryMs;
  }

  /** After a failure, the nodes keep their last known state. */
  async function refreshNodes(role: string): Promise<void> {
    storeNodes(await tunnels.listNodesWithRole(role).catch(() => []));
    listing = undefined;
  }

  async function listNodes(): Promise<void> {
    try {
      const { nodes, role } = await tunnels.listNodes();
      const isComplete = role !== undefined;
      if (nodes.length === 0) throw new EtcdError('address', describeNoNodes(context, isComplete));
      storeNodes(nodes);
      // A starting API server denies requests too, so a role that was listed once is kept.
      listedRole = role ?? listedRole;
      // A stopped static pod is not listed, so only the list of nodes shows that a member is gone.
      for (const [name, { tunnel }] of isComplete ? states : []) {
        if (nodes.some((node) => node.name === name)) continue;
        tunnel.close();
        states.delete(name);
      }
      problem = undefined;
      failures = 0;
      listAt = performance.now() + listEveryMs;
    } catch (error) {
      problem = toSampleError(error);
      failures += 1;
      listAt = performance.now() + getRetryDelayMs(failures);
    }
    listing = undefined;
  }

  return {
    list: () => [...states.values()],
    problem: () => problem,
    /** Waits only while no node is known. Returns whether it did. */
    update: async (): Promise<boolean> => {
      if (performance.now() >= listAt) listing ??= listNodes();
      else if (listedRole && performance.now() >= refreshAt) listing ??= refreshNodes(listedRole);
      if (states.size > 0) return false;
      await listing;
      return true;
    },
  };
}

function describeNoNodes(context: string, canListNodes: boolean): string {
  if (!canListNodes) return `context ${context} has no etcd pods, and is not allowed to list nodes in the cluster`;
  return `context ${context} has no etcd pods or etcd nodes: the control plane is managed, or etcd runs outside Kubernetes`;
}

/** New tunnels get `openMs` until the first page arrives, and then the usual time. Returns the sample's time. */
async function readPages(states: readonly NodeState[], intervalSeconds: number, openMs: number, timeoutMs: number) {
  const time = { at: Date.now(), mono: performance.now(), intervalSeconds };
  const reads = states.map(({ tunnel }) => tunnel.refresh(intervalSeconds));
  if (openMs > 0 && reads.length > 0) await waitAtMost(Promise.race(reads), openMs);
  const expected = reads.filter((_, index) => openMs > 0 || states[index]?.page !== undefined);
  await Promise.all([waitAtMost(Promise.all(expected), timeoutMs), waitAtMost(Promise.all(reads), shortWaitMs)]);
  for (const state of states) {
    const page = state.tunnel.page();
    // A page is the only evidence that its member runs, so it is never repeated.
    state.page = page === state.lastPage ? undefined : page;
    state.lastPage = page;
    if (state.page === undefined) continue;
    state.memberId = findPageMemberId(state.page.set);
    state.learner = sumSeries(state.page.set, 'etcd_server_is_learner') === 1;
  }
  return time;
}

const blankMember = { name: '', endpoint: '', peerUrls: [], clientUrls: [], learner: false } as const;

const noNode: SampleError = { kind: 'other', text: 'it has no Kubernetes node' };

function toMemberSample(
  { node, tunnel, page, report, memberId, learner = false }: NodeState,
  id: string,
): MemberSample {
  const identity = {
    ...blankMember,
    id,
    name: node.name,
    learner,
    node: node.state && { name: node.name, ...node.state },
  };
  if (page !== undefined) return { ...identity, metrics: page };
  return { ...identity, ...toErrors(tunnel.problem() ?? tunnelOpening, report, { wasRead: memberId !== undefined }) };
}

function toErrors(
  tunnelError: SampleError,
  report: PeerReport | undefined,
  { wasRead }: { readonly wasRead: boolean },
) {
  const statusError = classifyError(tunnelError, report, { wasRead });
  return { statusError, metricsError: statusError, tunnelError };
}

/** A failed tunnel says nothing about etcd. A member is down only if its peers or its own node report that. */
function classifyError(
  tunnelError: SampleError,
  report: PeerReport | undefined,
  { wasRead }: { readonly wasRead: boolean },
): SampleError {
  const isGone = report === 'disconnected' || report === 'silent';
  // The port of a node that was never read is a guess.
  if (tunnelError.code === 'port-closed' && (isGone || (wasRead && report !== 'running'))) return tunnelError;
  if (report === 'disconnected')
    return { kind: 'other', code: 'lost-by-peers', text: 'the other members have no connection to it' };
  if (report === 'silent') return { kind: 'timeout', text: 'it does not respond to the other members' };
  return { kind: 'address', text: tunnelError.text };
}

/** Returns undefined if the members are known to be down. */
function explainNoPages(members: readonly MemberSample[], listProblem: SampleError | undefined) {
  if (members.length === 0) return listProblem;
  return members.find(({ statusError }) => statusError?.kind === 'address')?.tunnelError;
}
