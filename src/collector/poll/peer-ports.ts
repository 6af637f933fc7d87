import type { ClusterSample } from '../../model/sample/sample.ts';
import type { ConnectionHere } from '../write-log/connection-here.ts';

/** Adds to a sample what the peer ports of its members show. */
export function createPeerPorts(_connection: ConnectionHere, _closing: AbortSignal) {
  return async (polled: ClusterSample): Promise<ClusterSample> => polled;
}
