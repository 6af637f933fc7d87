import { formatDuration } from '../model/basics/format.ts';
import { seesLeader } from '../model/sample/access.ts';
import type { ClusterSample } from '../model/sample/sample.ts';
import type { ServeSettings } from './state/settings.ts';

type BootSettings = Pick<ServeSettings, 'scope' | 'bootWaitSeconds'>;

/**
 * After a reboot the daemon often starts before the etcd beside it, and so cannot read that the reboot was planned. The
 * daemons of the other members can. Takes the samples one after the other, and tells whether it still waits for etcd.
 */
export function createBootWait(
  hostUptimeSeconds: () => number,
): (sample: ClusterSample, settings: BootSettings) => boolean {
  let isOver = false;
  return ({ clusterId, members }, { scope, bootWaitSeconds }) => {
    const hasAnswered = clusterId !== undefined || members.some(seesLeader);
    isOver ||= hasAnswered || scope !== 'local' || hostUptimeSeconds() >= bootWaitSeconds;
    return !isOver;
  };
}

/** What the heartbeat says meanwhile. */
export const bootWaitText = ({ bootWaitSeconds }: BootSettings): string =>
  `etcd is not responding yet; alerts are held until it does, or until this host has been up for ${formatDuration(bootWaitSeconds)}`;
