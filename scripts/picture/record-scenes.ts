import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { startApiServer } from '../../lab/fakes/api-server.ts';
import { startFaultCluster } from '../../lab/faults/fault.ts';
import { sleep } from '../../lab/wait.ts';
import { buildTopFlags } from '../bench/bench-lab.ts';
import { canKeepDataInMemory } from '../shared/data-in-memory.ts';
import { printStatus, step } from '../shared/steps.ts';
import { seedCluster, startClusterLoad } from './cluster-load.ts';
import type { Script } from './scenes.ts';
import { closeTop, openTop } from './top.ts';

/** Epoch milliseconds. */
export type MomentTimes = Partial<Record<string, number>>;

type Scene = Script<string>;

/** Keeps the latency of seeding out of the recordings. */
const settleMs = 4_000;

/** Plays the scenes, and returns those that were recorded. A failure keeps the previous recording. */
export async function recordScenes<T extends Scene>(scenes: readonly T[], directory: string): Promise<T[]> {
  mkdirSync(directory, { recursive: true });
  const clusters = await step('Starting a cluster for each scene', () => Promise.all(scenes.map(startSceneCluster)));
  const recorded: T[] = [];
  const record = async ({ scene, cluster }: SceneCluster<T>) => {
    try {
      await recordScene(scene, cluster, directory);
      recorded.push(scene);
      printStatus(`recorded ${scene.name} after ${Math.round(process.uptime())} s`);
    } catch (error) {
      printStatus(`${scene.name} failed: ${error instanceof Error ? error.message : error}`);
    }
  };
  // Three loaded clusters at once would overload two cores.
  const lanes = Map.groupBy(clusters, (_, index) => index < clusters.length / 2).values();
  await Promise.all(
    Array.from(lanes, async (lane) => {
      for (const sceneCluster of lane) await record(sceneCluster);
    }),
  );
  return recorded;
}

export const getRecordingFile = ({ name }: Scene, directory: string): string => join(directory, `${name}.ndjson.gz`);

export const getLogFile = ({ name }: Scene, member: string, directory: string): string =>
  join(directory, `${name}.${member}.log`);

export const readMomentTimes = (scene: Scene, directory: string): MomentTimes =>
  JSON.parse(readFileSync(getTimesFile(scene, directory), 'utf8'));

const getTimesFile = ({ name }: Scene, directory: string): string => join(directory, `${name}.json`);

type SceneCluster<T> = { readonly scene: T; readonly cluster: LabCluster };

async function startSceneCluster<T extends Scene>(scene: T): Promise<SceneCluster<T>> {
  const inMemory = canKeepDataInMemory();
  const cluster = await startFaultCluster({
    cluster: { version: '3.6', tls: 'mtls', inMemory, disk: 'good', metricsUrls: scene.isFromLaptop === true },
    prepare: seedCluster,
  });
  return { scene, cluster };
}

async function recordScene(scene: Scene, cluster: LabCluster, directory: string): Promise<void> {
  await scene.prepare?.(cluster);
  const load = startClusterLoad(cluster);
  await sleep(settleMs);
  const partialFile = join(directory, `${scene.name}.partial.ndjson.gz`);
  rmSync(partialFile, { force: true });
  const api =
    scene.isFromLaptop && (await startApiServer(cluster.members.map(({ name, metricsUrl }) => ({ name, metricsUrl }))));
  const kubeconfig = join(cluster.directory, 'kubeconfig');
  api?.writeKubeconfig(kubeconfig);
  const connection = api ? ['--kubeconfig', kubeconfig] : buildTopFlags(cluster);
  const terminal = openTop([...connection, '--record', partialFile], { columns: 120, rows: 40 }, 'dark');
  const times: MomentTimes = {};
  const note = (moment: string) => {
    times[moment] = Date.now();
  };
  try {
    await scene.play({ cluster, load, terminal, note });
    note('end');
    for (const { name, logFile } of cluster.members) copyFileSync(logFile, getLogFile(scene, name, directory));
  } finally {
    await closeTop(terminal);
    await api?.close();
    load.stop();
    await cluster.stop();
  }
  renameSync(partialFile, getRecordingFile(scene, directory));
  writeFileSync(getTimesFile(scene, directory), JSON.stringify(times));
}
