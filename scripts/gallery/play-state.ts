import { usualInterval } from '../../src/model/basics/screen-options.ts';
import { startKubernetesLoad } from '../../test/lab/kubernetes-load.ts';
import { startLoad } from '../../test/lab/load.ts';
import { sleep } from '../../test/lab/wait.ts';
import type { Terminal } from '../../test/terminal/terminal.ts';
import { flagsFor } from '../bench/bench-lab.ts';
import type { GalleryFault } from '../faults/catalogue.ts';
import { type ActiveFault, healthyHeadline, injectFault, startFaultCluster } from '../faults/fault.ts';
import type { Look } from '../picture/canvas.ts';
import { closeTop, openTop, type Size } from '../picture/top.ts';
import { type HeadlineWatch, heldSince, type Said, watchHeadline } from './headline.ts';

/** Seconds within which the headline must be true, and from the end of the fault to the second picture. */
const patienceSeconds = 60;
/** Seconds from the first true headline to the first picture. */
const evidenceSeconds = 8;
/** Seconds from the end of the fault to the end of a run without pictures. */
const settleSeconds = 15;
/** A fault begins and ends at any moment between two samples. */
const anyMoment = () => sleep(Math.random() * usualInterval * 1000);
/** The headline is watched on a terminal of this size, pictured or not. */
const watchedSize: Size = { columns: 120, rows: 40 };

/** What a fault has left may stay a notice: leases, the proxy of the shell. */
const well = /^(HEALTHY|NOTICE) /;

/** What one play of a state has shown. Times are seconds; undefined when it did not come in time. */
export type Played = {
  /** From the fault to the first true headline. */
  readonly named: number | undefined;
  /** From the end of the fault to the HEALTHY or NOTICE that stayed. */
  readonly well: number | undefined;
  /** The headlines from the fault on, with the two moments among them; `at` counts from the fault. */
  readonly story: readonly Said[];
};

export type PlayOptions = {
  readonly sizes: readonly Size[];
  readonly ground: Look['ground'];
  /** How long all is well before the fault. */
  readonly calmSeconds: number;
  /** The file to record the state to. */
  readonly recording?: string | undefined;
  readonly draw: (terminal: Terminal, size: Size, moment: 'during' | 'after') => void;
};

/** Plays a state on a cluster of its own, with the program on a terminal of each size. */
export async function playState(
  fault: GalleryFault,
  { sizes, ground, calmSeconds, draw, recording }: PlayOptions,
): Promise<Played> {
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
  const opened = performance.now();
  const flags = flagsFor(cluster, active?.endpoints);
  const open = (size: Size, ...more: readonly string[]) => ({
    size,
    terminal: openTop([...flags, ...more], size, ground, active?.env),
  });
  const watched = open(watchedSize, ...(recording === undefined ? [] : ['--record', recording]));
  const pictured = sizes.map((size) => (isSame(size, watchedSize) ? watched : open(size)));
  const watch = watchHeadline(watched.terminal);
  const drawAll = async (moment: 'during' | 'after') => {
    for (const { terminal, size } of pictured) {
      await terminal.until(() => true, 'a whole frame');
      draw(terminal, size, moment);
    }
  };
  try {
    if (!fault.isPreexisting) await staysCalm(watch, calmSeconds);
    const began = fault.isPreexisting ? opened : performance.now();
    active ??= await injectFault(fault, cluster);
    const there = fault.isPreexisting ? opened : performance.now();
    const namedAt = await watch.since(began, fault.headline(...active.affected), patienceSeconds * 1000);
    await sleep(evidenceSeconds * 1000);
    await drawAll('during');
    await anyMoment();
    await active.recover();
    const over = performance.now();
    await sleep((sizes.length > 0 ? patienceSeconds : settleSeconds) * 1000);
    await drawAll('after');
    const wellAt = heldSince(watch.said, well);
    const marks = [
      { headline: '(the fault is there)', at: there },
      { headline: '(it is over)', at: over },
    ];
    return {
      named: namedAt && Math.max(0, namedAt - there) / 1000,
      well: wellAt && Math.max(0, wellAt - over) / 1000,
      story: [...watch.said.filter(({ at }) => at > began), ...marks]
        .sort((one, other) => one.at - other.at)
        .map(({ headline, at }) => ({ headline, at: (at - there) / 1000 })),
    };
  } finally {
    await watch.stop();
    await Promise.all([...new Set([watched, ...pictured])].map(({ terminal }) => closeTop(terminal)));
    // Calls under way end with the members, each at its own deadline at the latest.
    void load.stop();
    void kubernetes?.stop();
    await active?.close();
    await cluster.stop();
  }
}

async function staysCalm(watch: HeadlineWatch, seconds: number): Promise<void> {
  const isWell = await watch.since(0, healthyHeadline, patienceSeconds * 1000);
  if (isWell === undefined) throw new Error(`never HEALTHY before the fault, but: ${watch.said.at(-1)?.headline}`);
  await sleep(seconds * 1000);
  await anyMoment();
}

const isSame = (one: Size, other: Size) => one.columns === other.columns && one.rows === other.rows;
