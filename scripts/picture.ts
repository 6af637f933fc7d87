import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startKubernetesLoad } from '../test/lab/kubernetes-load.ts';
import { kubernetesIn } from '../test/lab/kubernetes-nodes.ts';
import { sleep } from '../test/lab/wait.ts';
import type { Terminal } from '../test/terminal/terminal.ts';
import { flagsFor } from './bench/bench-lab.ts';
import { keepDataInMemory } from './data-in-memory.ts';
import { clusterForDemo } from './demo-cluster.ts';
import { faults } from './faults/catalogue.ts';
import { createRunawayWriter } from './faults/clients.ts';
import { injectFault } from './faults/fault.ts';
import { buildIfOlder } from './fresh-build.ts';
import { startCamera } from './picture/camera.ts';
import { filmSvg } from './picture/film-svg.ts';
import { startWaves } from './picture/load-in-waves.ts';
import { playMaintenance } from './picture/maintenance.ts';
import { screenOf, screenSvg } from './picture/screen-svg.ts';
import { closeTop, headlineOf, openTop, type Size } from './picture/top.ts';
import { say, step } from './steps.ts';

// Renders the README's pictures from a six-minute run on a real cluster, in which a disk slows down and recovers.
// docs/top.svg animates the run, and docs/top-COLUMNSxROWS.svg shows the slow disk. Needs strace.

const appearance = {
  title: 'etcdoc top: the disk of a member becomes slow, and is well again',
  ground: 'dark',
} as const;
const animationSize: Size = { columns: 100, rows: 30 };
const writersSize: Size = { columns: 100, rows: 30 };
const writersAppearance = { title: 'etcdoc top: a client writes the same objects repeatedly', ground: 'dark' } as const;
const maintenanceAppearance = { title: 'etcdoc top: a cordoned node reboots', ground: 'dark' } as const;
const stillSizes: readonly Size[] = [
  { columns: 120, rows: 40 },
  { columns: 80, rows: 24 },
];
/** How long the charts fill before the animation starts, and the length of each phase. */
const seconds = { before: 110, well: 10, slow: 36, wellAgain: 20 };

keepDataInMemory();
await buildIfOlder();
const cluster = await clusterForDemo();
if (cluster === undefined) process.exit(1);
const loads = [startWaves(cluster), startKubernetesLoad(cluster)];
const open = (size: Size) => ({ size, terminal: openTop(flagsFor(cluster), size, appearance.ground) });
const animation = open(animationSize);
const stills = stillSizes.map(open);
// Opened early, because etcdoc needs a baseline to detect a runaway writer.
const busy = open(writersSize);
try {
  await waitForHeadline(animation.terminal, /^HEALTHY /);
  await step(`${seconds.before} s without a fault`, () => sleep(seconds.before * 1000));
  const camera = startCamera(animation.terminal, animation.size);
  await sleep(seconds.well * 1000);
  const slowDisk = await injectFault(faults['slow-disk-follower'], cluster);
  await step('A disk is slow', async () => {
    await waitForHeadline(animation.terminal, /slow disk/);
    await sleep(seconds.slow * 1000);
  });
  const posterIndex = camera.frames.length - 1;
  for (const { terminal, size } of stills) {
    await waitForHeadline(terminal, /slow disk/);
    write(`top-${size.columns}x${size.rows}.svg`, screenSvg(screenOf(terminal, size.columns, size.rows), appearance));
  }
  await slowDisk.recover();
  await step('It is well again', async () => {
    await waitForHeadline(animation.terminal, /^HEALTHY /);
    await sleep(seconds.wellAgain * 1000);
  });
  write('top.svg', filmSvg(await camera.stop(), appearance, posterIndex));
  const runaway = await injectFault(createRunawayWriter(400), cluster);
  await step('A client writes too much', async () => {
    await waitForHeadline(busy.terminal, /label-sync writes/);
    await sleep(seconds.well * 1000);
  });
  write(
    'top-writers.svg',
    screenSvg(screenOf(busy.terminal, writersSize.columns, writersSize.rows), writersAppearance),
  );
  await runaway.recover();
  await kubernetesIn(cluster).addNodes();
  const { terminal, size } = open({ columns: 120, rows: 30 });
  stills.push({ terminal, size });
  await step('Two nodes are rebooted', () => playMaintenance(cluster, terminal));
  write('top-maintenance.svg', screenSvg(screenOf(terminal, size.columns, size.rows), maintenanceAppearance));
} finally {
  await Promise.all([animation, busy, ...stills].map(({ terminal }) => closeTop(terminal)));
  for (const load of loads) void load.stop();
  await cluster.stop();
}
process.exit();

async function waitForHeadline(terminal: Terminal, pattern: RegExp): Promise<void> {
  await terminal.until((screen) => pattern.test(headlineOf(screen)), `a headline like ${pattern}`, 60_000);
}

function write(name: string, svg: string): void {
  const directory = join(import.meta.dirname, '../docs');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, name), svg);
  say(`wrote docs/${name}, ${Math.round(svg.length / 1000)} kB`);
}
