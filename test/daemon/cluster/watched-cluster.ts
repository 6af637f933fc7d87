import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import type { DaemonLogLine, RunningDaemon } from '../../../lab/program/start-daemon.ts';
import { writeLenientConfig } from '../../cli/check/run-check.ts';
import { buildConnectionFlags } from '../../scenarios/program.ts';
import { isAlertLine, type setUpDaemons } from './daemons.ts';

/** A three-member cluster and a daemon that watches it. `one` and `other` are the followers. */
export type WatchedCluster = {
  readonly cluster: LabCluster;
  readonly daemon: RunningDaemon;
  readonly one: LabMember;
  readonly other: LabMember;
  /** Waits until the daemon's last log line about this alert has this state. */
  readonly waitForAlertState: (check: string, member: string, state: DaemonLogLine['state']) => Promise<DaemonLogLine>;
};

export async function startWatchedCluster(start: ReturnType<typeof setUpDaemons>): Promise<WatchedCluster> {
  const cluster = await startCluster({ members: 3, quotaBytes: 8 * 2 ** 20 });
  const leader = await waitForLeader(cluster);
  const [one, other] = cluster.members.filter((member) => member !== leader) as [LabMember, LabMember];
  const disk = { warning: 0.128, critical: 30 };
  const config = writeLenientConfig(cluster.directory, { walFsyncP99: disk });
  const flags = ['--interval', '0.5', '--window', '6', '--config', config];
  const daemon = await start([...buildConnectionFlags(cluster), ...flags]);
  const waitForLastLine: WatchedCluster['waitForAlertState'] = (check, member, state) => {
    const findLast = () => daemon.lines.findLast((line) => isAlertLine(line, check, member));
    return daemon.until(
      `${state} ${check} of ${member}`,
      (line) => line.state === state && line === findLast(),
      60_000,
    );
  };
  return { cluster, daemon, one, other, waitForAlertState: waitForLastLine };
}
