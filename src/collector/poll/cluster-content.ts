import { type IsServerName, matchPolledServerNames } from '../../etcd/files/server-names.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import { createLocalWalSampler } from '../../etcd/wal/wal-sampler.ts';
import type { WalListener } from '../../etcd/wal/write-counter.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { createMemberNodes } from '../nodes/member-nodes.ts';
import type { ReadValues } from '../nodes/node-keys.ts';
import type { VoterClient } from './member-reads.ts';

/** Adds the members' Kubernetes nodes to a sample. With `readsAll`, also adds WAL writes and the control plane. */
export function createClusterContent(connection: LocalConnection, readsAll: boolean, followsPods?: boolean) {
  let isServerName: IsServerName = () => false;
  const wal = readsAll ? createLocalWalSampler(connection, (user) => isServerName(user)) : undefined;

  const addWrites = async (sample: ClusterSample, listener?: WalListener): Promise<ClusterSample> => {
    isServerName = matchPolledServerNames(sample.members);
    const writes = await wal?.read(sample.intervalSeconds, sample.clusterId, listener);
    if (writes === undefined) return sample;
    const announced = writes.problem === undefined ? await wal?.readAnnouncements(findLockIndex(sample)) : undefined;
    const members = sample.members.map((member) =>
      announced?.has(member.id) ? { ...member, announcedIndex: announced.get(member.id) } : member,
    );
    return { ...sample, members, writes };
  };

  const controlPlane = readsAll
    ? {
        hasAllMembers: connection.expand,
        isOnEveryMember: getDistributionProfile(connection.distribution).hasPrivatePorts,
      }
    : undefined;
  const nodes = connection.skipNodes ? undefined : createMemberNodes(addWrites, { controlPlane, followsPods });
  const toNodeReader = ({ id, client }: VoterClient): [string, ReadValues] => [
    id,
    (request) => client.values(request, connection.commandTimeoutMs),
  ];

  return {
    add: (sample: ClusterSample, readers: readonly VoterClient[]): Promise<ClusterSample> =>
      nodes?.add(sample, new Map(readers.map(toNodeReader))) ?? addWrites(sample),
    forceNextRead: (): void => nodes?.forceNextRead(),
    close: (): void => wal?.close(),
  };
}

/** The restart that ends a lock can be older than this process. The member's own metrics show it more cheaply. */
function findLockIndex({ reservation, members }: ClusterSample): number | undefined {
  const hasMetrics = members.some(({ id, metrics }) => id === reservation?.memberId && metrics !== undefined);
  return hasMetrics ? undefined : reservation?.raftIndex;
}
