import { startLoad } from '../../lab/clients/load.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { catalogue, faults, listNames, type NamedFault } from '../../lab/faults/catalogue.ts';
import { type Fault, injectFault, type RecordingPlan, startFaultCluster } from '../../lab/faults/fault.ts';
import { sleep } from '../../lab/wait.ts';
import { startRecording } from './recorder.ts';

/** A timeline of faults that is recorded from start to end. */
type Scenario = Pick<Fault, 'aliases' | 'cluster' | 'load' | 'prepare'> & {
  readonly name: string;
  readonly intervalSeconds?: number;
  readonly play: (cluster: LabCluster, mark: (text: string) => void) => Promise<void>;
};

const slowDiskAndPowerOff: Scenario = {
  name: 'slow-disk-and-power-off',
  load: { putsPerSecond: 25, rangesPerSecond: 40 },
  intervalSeconds: 2,
  play: async (cluster, mark) => {
    const leader = await waitForLeader(cluster);
    const follower = await pickFollower(cluster);
    await sleep(55_000);
    mark(`nightly backup on ${follower.name}`);
    await sleep(5_000);
    const slowDisk = await injectFault(faults['slow-disk-follower'], cluster, follower);
    await sleep(60_000);
    await slowDisk.recover();
    mark('backup done');
    await sleep(40_000);
    mark(`power off ${leader.name}`);
    const crash = await injectFault(faults.crash, cluster, leader);
    await sleep(20_000);
    await crash.recover();
    await sleep(20_000);
    mark(`hand leadership back to ${leader.name}`);
    await injectFault(faults['leader-moved'], cluster, leader);
    await sleep(35_000);
  },
};

export const scenarios: readonly Scenario[] = [
  slowDiskAndPowerOff,
  ...catalogue.flatMap((fault) => (fault.recording ? [createScenario(fault, fault.recording)] : [])),
];

/** Plays a scenario on a new cluster with mutual TLS and writes the compressed recording to `target`. */
export async function recordScenario(scenario: Scenario, target: string): Promise<void> {
  const cluster = await startFaultCluster({ ...scenario, cluster: { tls: 'mtls', ...scenario.cluster } });
  const load = startLoad(cluster, { putsPerSecond: 20, rangesPerSecond: 30, ...scenario.load, seconds: 3_600 });
  try {
    const { intervalSeconds } = scenario;
    const recording = startRecording(cluster, { endpoints: cluster.endpoints.slice(0, 1), intervalSeconds });
    await scenario.play(cluster, recording.mark).finally(recording.stop);
    recording.save(target);
  } finally {
    void load.stop();
    await cluster.stop();
  }
}

function createScenario(fault: NamedFault, { name, cluster: overrides, seconds }: RecordingPlan): Scenario {
  return {
    ...fault,
    name,
    aliases: listNames(fault).filter((alias) => alias !== name),
    cluster: { ...fault.cluster, ...overrides },
    play: async (cluster) => {
      await sleep(seconds.before * 1000);
      const active = await injectFault(fault, cluster);
      await sleep(seconds.during * 1000);
      if (seconds.after === undefined) return;
      await active.recover();
      await sleep(seconds.after * 1000);
    },
  };
}
