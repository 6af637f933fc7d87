import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startKubernetesLoad } from '../test/lab/kubernetes-load.ts';
import { createFakeKubernetes } from '../test/lab/kubernetes-nodes.ts';
import { sleep } from '../test/lab/wait.ts';
import type { Terminal } from '../test/terminal/terminal.ts';
import { buildTopFlags } from './bench/bench-lab.ts';
import { keepDataInMemory } from './data-in-memory.ts';
import { startDemoCluster } from './demo-cluster.ts';
import { faults } from './faults/catalogue.ts';
import { createRunawayWriter } from './faults/clients.ts';
import { injectFault } from './faults/fault.ts';
import { buildIfStale } from './fresh-build.ts';
import { renderAnimatedSvg } from './picture/animated-svg.ts';
import { startCamera } from './picture/camera.ts';
import { playMaintenance } from './picture/maintenance.ts';
import { captureScreen, renderScreenSvg } from './picture/screen-svg.ts';
import { closeTop, extractHeadline, openTop, type Size } from './picture/top.ts';
import { startVaryingLoad } from './picture/varying-load.ts';
import { printStatus, step } from './steps.ts';

// Renders the README's pictures from a six-minute run on a real cluster, in which a disk slows down and recovers.
// docs/top.svg animates the run, and docs/top-COLUMNSxROWS.svg shows the slow disk. Needs strace.

const appearance = {
  title: 'etcdoc top: the disk of a member becomes slow, and is well again',
  theme: 'dark',
} as const;
const animationSize: Size = { columns: 100, rows: 30 };
const writersSize: Size = { columns: 100, rows: 30 };
const writersAppearance = { title: 'etcdoc top: a client writes the same objects repeatedly', theme: 'dark' } as const;
const maintenanceAppearance = { title: 'etcdoc top: a cordoned node reboots', theme: 'dark' } as const;
const stillSizes: readonly Size[] = [
  { columns: 120, rows: 40 },
  { columns: 80, rows: 24 },
];
/** How long the charts fill before the animation starts, and the length of each phase. */
const seconds = { before: 110, healthy: 10, slow: 36, recovered: 20 };

keepDataInMemory();
await buildIfStale();
const cluster = await startDemoCluster();
if (cluster === undefined) process.exit(1);
const loads = [startVaryingLoad(cluster), startKubernetesLoad(cluster)];
const open = (size: Size) => ({ size, terminal: openTop(buildTopFlags(cluster), size, appearance.theme) });
const animation = open(animationSize);
const stills = stillSizes.map(open);
// Opened early, because etcdoc needs a baseline to detect a runaway writer.
const busy = open(writersSize);
try {
  await waitForHeadline(animation.terminal, /^HEALTHY /);
  await step(`${seconds.before} s without a fault`, () => sleep(seconds.before * 1000));
  const camera = startCamera(animation.terminal, animation.size);
  await sleep(seconds.healthy * 1000);
  const slowDisk = await injectFault(faults['slow-disk-follower'], cluster);
  await step('A disk is slow', async () => {
    await waitForHeadline(animation.terminal, /slow disk/);
    await sleep(seconds.slow * 1000);
  });
  const posterIndex = camera.frames.length - 1;
  for (const { terminal, size } of stills) {
    await waitForHeadline(terminal, /slow disk/);
    write(
      `top-${size.columns}x${size.rows}.svg`,
      renderScreenSvg(captureScreen(terminal, size.columns, size.rows), appearance),
    );
  }
  await slowDisk.recover();
  await step('It is well again', async () => {
    await waitForHeadline(animation.terminal, /^HEALTHY /);
    await sleep(seconds.recovered * 1000);
  });
  write('top.svg', renderAnimatedSvg(await camera.stop(), appearance, posterIndex));
  const runaway = await injectFault(createRunawayWriter(400), cluster);
  await step('A client writes too much', async () => {
    await waitForHeadline(busy.terminal, /label-sync writes/);
    await sleep(seconds.healthy * 1000);
  });
  write(
    'top-writers.svg',
    renderScreenSvg(captureScreen(busy.terminal, writersSize.columns, writersSize.rows), writersAppearance),
  );
  await runaway.recover();
  await createFakeKubernetes(cluster).addNodes();
  const { terminal, size } = open({ columns: 120, rows: 30 });
  stills.push({ terminal, size });
  await step('Two nodes are rebooted', () => playMaintenance(cluster, terminal));
  write(
    'top-maintenance.svg',
    renderScreenSvg(captureScreen(terminal, size.columns, size.rows), maintenanceAppearance),
  );
} finally {
  await Promise.all([animation, busy, ...stills].map(({ terminal }) => closeTop(terminal)));
  for (const load of loads) void load.stop();
  await cluster.stop();
}
process.exit();

async function waitForHeadline(terminal: Terminal, pattern: RegExp): Promise<void> {
  await terminal.until((screen) => pattern.test(extractHeadline(screen)), `a headline like ${pattern}`, 60_000);
}

function write(name: string, svg: string): void {
  const directory = join(import.meta.dirname, '../docs');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, name), svg);
  printStatus(`wrote docs/${name}, ${Math.round(svg.length / 1000)} kB`);
}
