import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { type Fault, injectFault } from '../../lab/faults/fault.ts';
import { printStatus } from '../shared/steps.ts';

export type ScheduledFault = { readonly cancel: () => void; readonly failure: string | undefined };

const durationSeconds = 45;

/** Injects a fault after a delay and recovers from it 45 seconds later. */
export function scheduleFault(cluster: LabCluster, fault: Fault, afterSeconds: number): ScheduledFault {
  printStatus(`The fault starts in ${afterSeconds}s and lasts ${durationSeconds}s: ${fault.description}.`);
  let failure: string | undefined;
  let timer: NodeJS.Timeout;
  const attempt = (body: () => Promise<void>) =>
    body().catch((error: unknown) => {
      failure = error instanceof Error ? error.message : String(error);
    });
  const inject = async () => {
    const { recover } = await injectFault(fault, cluster);
    timer = setTimeout(() => void attempt(recover), durationSeconds * 1000);
  };
  timer = setTimeout(() => void attempt(inject), afterSeconds * 1000);
  return {
    cancel: () => clearTimeout(timer),
    get failure() {
      return failure;
    },
  };
}
