import type { ClusterSample } from '../../model/sample/sample.ts';
import { createMemberNodes } from '../nodes/member-nodes.ts';
import type { ReadValues } from '../nodes/node-keys.ts';
import type { ConnectionHere } from '../write-log/connection-here.ts';
import { createLocalLog } from '../write-log/local-log.ts';
import type { LogListener } from '../write-log/write-counter.ts';
import type { Reader } from './linearizable-reads.ts';

/** Adds to a sample what follows from the keys of the cluster: the nodes of the members, and with `readsAll` who writes and the control plane. */
export function createClusterContent(connection: ConnectionHere, readsAll: boolean, followsPods?: boolean) {
  const log = readsAll ? createLocalLog(connection) : undefined;

  const withWrites = async (sample: ClusterSample, listener?: LogListener): Promise<ClusterSample> => {
    const writes = await log?.read(sample.intervalSeconds, sample.clusterId, listener);
    return writes === undefined ? sample : { ...sample, writes };
  };

  const controlPlane = readsAll ? { hasAllMembers: connection.expand } : undefined;
  const nodes = connection.withoutNodes ? undefined : createMemberNodes(withWrites, { controlPlane, followsPods });
  const nodeReader = ({ id, client }: Reader): [string, ReadValues] => [
    id,
    (wanted) => client.values(wanted, connection.commandTimeoutMs),
  ];

  return {
    add: (sample: ClusterSample, readers: readonly Reader[]): Promise<ClusterSample> =>
      nodes?.add(sample, new Map(readers.map(nodeReader))) ?? withWrites(sample),
    readNext: (): void => nodes?.readNext(),
    close: (): void => log?.close(),
  };
}
