import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { moveLeader } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { faults } from '../../lab/faults/catalogue.ts';
import { healthyHeadline, injectFault } from '../../lab/faults/fault.ts';
import { sleep } from '../../lab/wait.ts';
import { planNodeReboot, rebootMs, startKubelets } from '../picture/maintenance.ts';
import { type Script, type Stage, waitForHeadline } from '../picture/scenes.ts';

type DemoStage = Stage<string>;

/** What happens to the cluster in `etcdoc demo`. Each note starts a step of the playback. */
export const demoScript: Script<string> = { name: 'demo', prepare: prepareDemo, play: playDemo };

/** Keeps a state on the screen for a few samples. */
const lingerMs = 6_000;

/** The captions name the members, so their roles must be the same in every recording. */
async function prepareDemo(cluster: LabCluster): Promise<void> {
  await moveLeader(cluster, cluster.members[0] as LabMember);
  await createFakeKubernetes(cluster).addNodes();
}

async function playDemo(stage: DemoStage): Promise<void> {
  const { cluster, load, note } = stage;
  const [first, second, third] = cluster.members as [LabMember, LabMember, LabMember];
  const stopKubelets = startKubelets(cluster);
  try {
    // The time before the first note fills the charts.
    await sleep(80_000);
    await load.rollOut();
    await sleep(44_000);
    note('healthy');
    await sleep(12_000);
    await playSlowDisk(stage, second);
    await playRunawayWriter(stage);
    await playReboot(stage, second, 'first');
    await playReboot(stage, third, 'second');
    await playReboot(stage, first, 'third', () => moveLeader(cluster, second));
    await waitForHeadline(stage.terminal, healthyHeadline);
    note('done');
    await sleep(lingerMs);
  } finally {
    stopKubelets();
  }
}

async function playSlowDisk({ cluster, terminal, note }: DemoStage, member: LabMember): Promise<void> {
  note('diskSlowed');
  const slowDisk = await injectFault(faults['slow-disk-follower'], cluster, member);
  await waitForHeadline(terminal, /slow disk/);
  note('slowDisk');
  await sleep(36_000);
  await slowDisk.recover();
  note('diskRecovered');
  await waitForHeadline(terminal, healthyHeadline);
  await sleep(40_000);
}

async function playRunawayWriter({ cluster, terminal, note }: DemoStage): Promise<void> {
  note('writerStarted');
  const runaway = await injectFault(faults.runaway, cluster);
  await waitForHeadline(terminal, /label-sync writes/);
  note('runawayWriter');
  await sleep(30_000);
  await runaway.recover();
  note('writerStopped');
  await waitForHeadline(terminal, healthyHeadline);
  await sleep(40_000);
}

async function playReboot(
  { cluster, terminal, note }: DemoStage,
  member: LabMember,
  turn: 'first' | 'second' | 'third',
  prepare?: () => Promise<void>,
): Promise<void> {
  const reboot = planNodeReboot(cluster, terminal, member);
  await reboot.waitForTurn();
  note(`${turn}Next`);
  await sleep(lingerMs);
  await prepare?.();
  note(`${turn}Draining`);
  await reboot.drain();
  note(`${turn}Drained`);
  await sleep(lingerMs);
  note(`${turn}Down`);
  const boot = await reboot.shutDown(rebootMs);
  await boot();
  note(`${turn}Back`);
  await sleep(lingerMs);
  await reboot.uncordon();
  note(`${turn}Uncordoned`);
}
