import { createHash } from 'node:crypto';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { shortenAll } from '../../text/shorten.ts';
import type { EtcdSettings } from '../discovery/evaluate-settings.ts';

const maxPeers = 8;

/**
 * Lists the other members in `--initial-cluster` if the running cluster was bootstrapped without them. etcd ignores
 * that flag once it has data.
 */
export function listIgnoredPeers(settings: EtcdSettings, { clusterId, members, unasked }: ClusterSample) {
  const [member, ...others] = [...members, ...(unasked ?? [])];
  if (!member || others.length > 0 || settings['initial-cluster-state'] === 'existing') return undefined;
  const names = new Set(settings['initial-cluster']?.split(',').map((entry) => entry.replace(/=.*/s, '').trim()));
  if (names.size < 2 || clusterId?.padStart(16, '0') !== deriveClusterId(member.id)) return undefined;
  return shortenAll([...names].filter((name) => name !== (settings.name ?? member.name)).slice(0, maxPeers));
}

/** A cluster's ID is a hash of the IDs of its first members, and stays the same when members are removed. */
const deriveClusterId = (memberId: string): string =>
  createHash('sha1')
    .update(Buffer.from(memberId.padStart(16, '0'), 'hex'))
    .digest('hex')
    .slice(0, 16);
