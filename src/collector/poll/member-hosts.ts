import type { ClusterSample } from '../../model/sample/sample.ts';
import { createLocalHosts } from '../host/local-hosts.ts';
import type { PeerDaemonAccess } from '../peer-daemons/peer-daemons.ts';
import { createPeerHosts } from '../peer-daemons/peer-hosts.ts';
import type { ConnectionHere } from '../write-log/connection-here.ts';

/** Adds to each member of a sample its host: this one as its kernel tells it, others as their daemons do. */
export function createMemberHosts(connection: ConnectionHere, daemons: PeerDaemonAccess | undefined) {
  const withLocal = createLocalHosts(connection);
  const withOthers = daemons && createPeerHosts(daemons);
  return async (polled: ClusterSample): Promise<ClusterSample> => {
    const sample = await withLocal(polled);
    return withOthers?.(sample) ?? sample;
  };
}
