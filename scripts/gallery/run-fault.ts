import { isDeepStrictEqual } from 'node:util';
import { startKubernetesLoad } from '../../lab/clients/kubernetes-load.ts';
import { startLoad } from '../../lab/clients/load.ts';
import type { GalleryFault } from '../../lab/faults/catalogue.ts';
import { type ActiveFault, healthyHeadline, injectFault, startFaultCluster } from '../../lab/faults/fault.ts';
import {
  findStreakStart,
  type HeadlineChange,
  type HeadlineWatch,
  recoveredHeadline,
  watchHeadline,
} from '../../lab/terminal/headline.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { sleep } from '../../lab/wait.ts';
import { defaultIntervalSeconds } from '../../src/model/core/option-values.ts';
import { buildTopFlags } from '../bench/bench-lab.ts';
import { closeTop, openTop } from '../picture/top.ts';
import type { Look } from './options.ts';

/** Timeout for the expected headline. Also the delay between recovery and the second screenshot. */
const timeoutSeconds = 60;
/** Delay between the first correct headline and the first screenshot. */
const evidenceSeconds = 8;
/** How long a run without screenshots continues after recovery. */
const settleSeconds = 15;
/** Makes a fault start and end at a random point between two samples. */
const sleepJitter = () => sleep(Math.random() * defaultIntervalSeconds * 1000);
/** The headline is always watched on this terminal, even if no screenshot uses it. */
const watchedLook: Look = { size: { columns: 120, rows: 40 }, theme: 'dark' };

/** The result of one run. Times are in seconds, and undefined on timeout. */
export type FaultRun = {
  /** From the fault to the first correct headline. */
  readonly detectSeconds: number | undefined;
  /** From the end of the fault to a stable HEALTHY or NOTICE. */
  readonly clearSeconds: number | undefined;
  /** The headlines since the injection, plus markers for the fault's start and end. `at` is relative to the start. */
  readonly headlines: readonly HeadlineChange[];
};

export type FaultRunOptions = {
  readonly looks: readonly Look[];
  /** How long the cluster stays healthy before the fault. */
  readonly baselineSeconds: number;
  /** The file to write the recording to. */
  readonly recording?: string | undefined;
  readonly draw: (terminal: Terminal, look: Look, phase: 'during' | 'after') => void;
};

/** Injects a fault into a new cluster, with `etcdoc top` running on a terminal of each size and theme. */
export async function runGalleryFault(
  fault: GalleryFault,
  { looks, baselineSeconds, draw, recording }: FaultRunOptions,
): Promise<FaultRun> {
  const cluster = await startFaultCluster(fault);
  const load = startLoad(cluster, { putsPerSecond: 15, rangesPerSecond: 40, ...fault.load, seconds: 3_600 });
  const kubernetes = fault.load === undefined ? startKubernetesLoad(cluster) : undefined;
  let active: ActiveFault | undefined;
  try {
    if (fault.isPreexisting) active = await injectFault(fault, cluster);
  } catch (error) {
    void load.stop();
    void kubernetes?.stop();
    await cluster.stop();
    throw error;
  }
  const openedAt = performance.now();
  const flags = buildTopFlags(cluster, active?.endpoints);
  const open = (look: Look, ...extraFlags: readonly string[]) => ({
    look,
    terminal: openTop([...flags, ...extraFlags], look.size, look.theme, active?.env),
  });
  const watched = open(watchedLook, ...(recording === undefined ? [] : ['--record', recording]));
  const screenshotTargets = looks.map((look) => (isDeepStrictEqual(look, watchedLook) ? watched : open(look)));
  const watch = watchHeadline(watched.terminal);
  const drawAll = async (phase: 'during' | 'after') => {
    for (const { terminal, look } of screenshotTargets) {
      await terminal.until(() => true, 'a whole frame');
      draw(terminal, look, phase);
    }
  };
  try {
    if (!fault.isPreexisting) await waitForBaseline(watch, baselineSeconds);
    const injectedAt = fault.isPreexisting ? openedAt : performance.now();
    active ??= await injectFault(fault, cluster);
    const activeAt = fault.isPreexisting ? openedAt : performance.now();
    const detectedAt = await watch.waitForMatch(injectedAt, fault.headline(...active.affected), timeoutSeconds * 1000);
    await sleep(evidenceSeconds * 1000);
    await drawAll('during');
    await sleepJitter();
    await active.recover();
    const endedAt = performance.now();
    await sleep((looks.length > 0 ? timeoutSeconds : settleSeconds) * 1000);
    await drawAll('after');
    const clearedAt = findStreakStart(watch.changes, recoveredHeadline);
    const marks = [
      { headline: '(the fault is there)', at: activeAt },
      { headline: '(it is over)', at: endedAt },
    ];
    return {
      detectSeconds: detectedAt && Math.max(0, detectedAt - activeAt) / 1000,
      clearSeconds: clearedAt && Math.max(0, clearedAt - endedAt) / 1000,
      headlines: [...watch.changes.filter(({ at }) => at > injectedAt), ...marks]
        .sort((a, b) => a.at - b.at)
        .map(({ headline, at }) => ({ headline, at: (at - activeAt) / 1000 })),
    };
  } finally {
    await watch.stop();
    await Promise.all([...new Set([watched, ...screenshotTargets])].map(({ terminal }) => closeTop(terminal)));
    // Not awaited, because in-flight calls fail when the members stop or their deadlines pass.
    void load.stop();
    void kubernetes?.stop();
    await active?.close();
    await cluster.stop();
  }
}

async function waitForBaseline(watch: HeadlineWatch, seconds: number): Promise<void> {
  const healthyAt = await watch.waitForMatch(0, healthyHeadline, timeoutSeconds * 1000);
  if (healthyAt === undefined)
    throw new Error(`never HEALTHY before the fault, but: ${watch.changes.at(-1)?.headline}`);
  await sleep(seconds * 1000);
  await sleepJitter();
}
