import type { NodeWatcher } from '../../etcd/host/local-hosts.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import { listFaults } from '../../model/commands/fault-advice.ts';
import { countRestarts, hasResponded, isOnThisHost } from '../../model/sample/access.ts';
import { faultEffects } from '../../model/sample/field-values.ts';
import type { ClientProbe, ClusterSample, LocalNode } from '../../model/sample/sample.ts';
import { isDue } from '../../util/time.ts';
import type { createNodeInspector, InspectedNode, NodeQuery } from './inspect-node.ts';

/** etcd logs each rejected probe of the API server's certificate. */
const inspectEverySeconds = { healthy: 60, troubled: 6, rejected: 20 };

/**
 * Adds what this host shows about its own etcd to each sample. The inspection runs in the background, and is pending
 * until it has seen etcd in its current state.
 */
export function watchLocalNode(connection: LocalConnection, signal: AbortSignal): NodeWatcher {
  const { distribution, discoveryWarning } = connection;
  let inspect: ReturnType<typeof createNodeInspector> | undefined;
  let hasFiles = discoveryWarning !== undefined || distribution !== undefined;
  let { dataDir } = connection;
  let last: { readonly state: string; readonly node: InspectedNode; readonly mono: number } | undefined;
  let isInspecting = false;

  async function refresh(query: NodeQuery, state: string): Promise<void> {
    isInspecting = true;
    dataDir ??= query.dataDir;
    inspect ??= (await import('./inspect-node.ts')).createNodeInspector(connection, signal);
    last = {
      state,
      mono: query.sample.mono,
      node: await inspect({ ...query, distribution, dataDir: query.dataDir ?? dataDir }).catch(() => uninspected),
    };
    isInspecting = false;
  }

  function describeNode(query: NodeQuery): InspectedNode {
    const { sample, member, pid } = query;
    const state = [
      member?.id,
      pid,
      countRestarts(sample),
      member && hasResponded(member),
      member?.statusError?.kind,
    ].join();
    const node = last?.state === state ? last.node : undefined;
    const isTroubled = (member ? !hasResponded(member) : sample.endpoints.length > 0) || (node && hasTrouble(node));
    const trouble = node?.apiServer?.error?.kind === 'tls' ? 'rejected' : 'troubled';
    const seconds = inspectEverySeconds[isTroubled ? trouble : 'healthy'];
    if (!isInspecting && (node === undefined || isDue(sample.mono, last?.mono, seconds, sample.intervalSeconds)))
      void refresh(query, state);
    return node ?? { isPending: true };
  }

  return (sample, ownDataDir) => {
    const { memberId, pid } = sample.localEtcd ?? {};
    const member = sample.members.find(({ id }) => id === memberId);
    const { drift, isSupervised = false } = member?.host?.nextStart ?? {};
    hasFiles ||= drift !== undefined || isSupervised;
    const ownClient = findOwnTlsError(sample, connection);
    if (!hasFiles && ownClient === undefined) return sample;
    const { inspection, ...node } = hasFiles ? describeNode({ sample, member, pid, dataDir: ownDataDir }) : {};
    const localNode = { ...node, ownClient };
    if (member?.host === undefined || !(node.isPending || node.faults?.length || inspection))
      return { ...sample, localNode };
    // A daemon relays the host of its member, so the gate on other hosts knows the faults too.
    const host = { ...member.host, startFaults: node.faults, isStartPending: node.isPending, inspection };
    return { ...sample, localNode, members: sample.members.map((one) => (one === member ? { ...one, host } : one)) };
  };
}

const uninspected: LocalNode = {
  faults: [{ effect: 'exit', answer: 'note', fact: { kind: 'uninspected' } }],
};

const hasTrouble = ({ faults, apiServer, supervisor }: LocalNode): boolean =>
  listFaults({ faults }, ...faultEffects).length > 0 ||
  apiServer?.error !== undefined ||
  supervisor?.state === 'starting';

function findOwnTlsError({ members, endpoints }: ClusterSample, connection: LocalConnection): ClientProbe | undefined {
  if (!connection.tls.isDiscovered) return undefined;
  const local = members.filter(isOnThisHost).map(({ endpoint, statusError: error }) => ({ endpoint, error }));
  const isServed = members.some(
    (member) => member.status !== undefined && (local.length === 0 || isOnThisHost(member)),
  );
  const failed = isServed ? undefined : [...endpoints, ...local].find(({ error }) => error?.kind === 'tls');
  return failed && { endpoint: failed.endpoint, error: failed.error };
}
