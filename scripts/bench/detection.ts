import { startKubernetesLoad } from '../../lab/clients/kubernetes-load.ts';
import { findByName, type GalleryFault, galleryFaults } from '../../lab/faults/catalogue.ts';
import { healthyHeadline, injectFault, startFaultCluster } from '../../lab/faults/fault.ts';
import { type HeadlineWatch, recoveredHeadline, watchHeadline } from '../../lab/terminal/headline.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';
import { sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { baseline, prepareExecutables } from './baseline.ts';
import { buildTopFlags, startLightLoad } from './bench-lab.ts';
import type { Measurement } from './measurement.ts';
import { refreshSeconds } from './usage.ts';

const faultNames = ['killed', 'frozen', 'slow-disk', 'quorum-lost'];
const runs = 4;
const seconds = { baseline: 6, fault: 4, timeout: 30 };

/** Times line 1 of both programs, which watch the same fault. */
export async function* benchDetection(): AsyncGenerator<Measurement> {
  const { current, old } = await prepareExecutables();
  for (const name of faultNames) {
    const fault = findByName(galleryFaults, name);
    const results: Awaited<ReturnType<typeof timeFault>>[] = [];
    for (let run = 0; run < runs; run += 1)
      results.push(await step(`  ${name}`, () => timeFault(fault, [current, old])));
    for (const phase of ['detected', 'cleared'] as const) {
      const [values = [], oldValues = []] = [0, 1].map((index) => results.map((times) => times[phase][index] ?? NaN));
      const note = `${formatRange(values)}; ${baseline.version} ${formatRange(oldValues)}`;
      yield { label: `${name}, ${phase}`, unit: 's', values, note };
    }
  }
}

const formatRange = (values: readonly number[]): string =>
  `${Math.min(...values).toFixed(1)} to ${Math.max(...values).toFixed(1)}`;

/** Returns, for each program, the seconds to the correct headline and from the recovery until it is gone. */
async function timeFault(fault: GalleryFault, files: readonly string[]) {
  await using stack = new AsyncDisposableStack();
  const cluster = stack.adopt(await startFaultCluster(fault), (started) => started.stop());
  for (const load of [startLightLoad(cluster), startKubernetesLoad(cluster)]) stack.defer(() => void load.stop());
  const watches = files.map((file) => {
    const terminal = openTerminal(file, ['top', ...buildTopFlags(cluster)], { columns: 120, rows: 40 });
    stack.defer(terminal.close);
    return stack.adopt(watchHeadline(terminal), (watch) => watch.stop());
  });
  await waitForHeadlines(watches, healthyHeadline);
  await sleepWithJitter(seconds.baseline);
  const active = await injectFault(fault, cluster);
  stack.defer(active.close);
  const detected = await waitForHeadlines(watches, fault.headline(...active.affected));
  await sleepWithJitter(seconds.fault);
  await active.recover();
  return { detected, cleared: await waitForHeadlines(watches, recoveredHeadline) };
}

/** A fault starts and ends at a random point between two samples. */
const sleepWithJitter = (minSeconds: number) => sleep((minSeconds + Math.random() * refreshSeconds) * 1000);

/** Returns the seconds from now until each headline matches, or NaN after the timeout. */
function waitForHeadlines(watches: readonly HeadlineWatch[], pattern: RegExp): Promise<number[]> {
  const from = performance.now();
  const wait = async ({ waitForMatch }: HeadlineWatch) =>
    (((await waitForMatch(from, pattern, seconds.timeout * 1000)) ?? Number.NaN) - from) / 1000;
  return Promise.all(watches.map(wait));
}
