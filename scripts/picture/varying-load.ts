import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { type Load, startLoad } from '../../test/lab/load.ts';

const putsPerSecond = 40;
const rangesPerSecond = 110;
/** How long the rates stay the same. */
const stepSeconds = 5;

/** Generates reads and writes whose rates rise and fall like real traffic, until stopped. */
export function startVaryingLoad(cluster: LabCluster): Pick<Load, 'stop'> {
  let stopped = false;
  const run = async () => {
    for (let step = 0; !stopped; step += 1) {
      const reads = 1 + 0.3 * Math.sin(step / 3) + 0.2 * Math.sin(step * 2);
      const writes = 1 + 0.3 * Math.sin(step / 4 + 2) + 0.3 * Math.sin(step * 1.3);
      await startLoad(cluster, {
        putsPerSecond: putsPerSecond * writes,
        rangesPerSecond: rangesPerSecond * reads,
        seconds: stepSeconds,
      }).finished;
    }
  };
  const running = run();
  return {
    stop: () => {
      stopped = true;
      return running;
    },
  };
}
