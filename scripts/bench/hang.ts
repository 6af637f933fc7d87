import { faults } from '../../lab/faults/catalogue.ts';
import { type ActiveFault, injectFault } from '../../lab/faults/fault.ts';
import { sleep } from '../../lab/wait.ts';
import { type BenchLab, buildTopFlags } from './bench-lab.ts';
import type { Measurement } from './measurement.ts';
import { openProbe } from './probe.ts';

const presses = 40;
const pressesAfterFrame = 12;

/** Measures key-to-redraw latency while one member hangs, both at arbitrary times and right after a frame. */
export async function* benchHang(lab: BenchLab): AsyncGenerator<Measurement> {
  const cluster = await lab.cluster(3);
  let frozen: ActiveFault | undefined;
  const probe = openProbe(['top', ...buildTopFlags(cluster)]);
  try {
    await probe.waitFor(/3\/3 members up/);
    frozen = await injectFault(faults.hang, cluster);
    await sleep(7_000);
    const values: number[] = [];
    for (let press = 0; press < presses; press += 1) {
      const redraw = probe.nextOutput();
      probe.send(press % 2 === 0 ? 'j' : 'k');
      values.push(await redraw);
      // The jitter keeps key presses out of phase with the polling interval.
      await sleep(130 + ((press * 37) % 100));
    }
    const afterFrame: number[] = [];
    for (let press = 0; press < pressesAfterFrame; press += 1) {
      await probe.nextOutput();
      // A sample was just rendered. The redraw for the key must not be throttled.
      await sleep(3);
      const redraw = probe.nextOutput();
      probe.send('?');
      afterFrame.push(await redraw);
      await sleep(300);
    }
    yield { label: 'key to redraw right after a frame', unit: 'ms', values: afterFrame };
    yield { label: 'key to redraw, one of 3 members hangs', unit: 'ms', values };
  } finally {
    await frozen?.recover();
    await probe.close();
  }
}
