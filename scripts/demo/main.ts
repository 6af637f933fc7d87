import { startKubernetesLoad } from '../../lab/clients/kubernetes-load.ts';
import { startLoad } from '../../lab/clients/load.ts';
import { buildTopFlags } from '../bench/bench-lab.ts';
import { buildIfStale } from '../build/fresh-build.ts';
import { parseOrExit, printStatus, step } from '../shared/steps.ts';
import { startDemoCluster } from './cluster.ts';
import { scheduleFault } from './fault.ts';
import { parseDemoOptions } from './options.ts';
import { runProgram } from './program.ts';

// Runs `etcdoc top` against a lightly loaded three-member cluster on loopback, and stops the cluster on exit.

const isTerminal = process.stdout.isTTY === true;
// A frozen member needs no other tool. Without a terminal, the demo ends before a fault would begin.
const options = parseOrExit('demo', () => parseDemoOptions(process.argv.slice(2), isTerminal ? 'pause' : 'none'));
const batchFlags = isTerminal ? [] : ['-b', '-n', '3', '-d', '1'];

await buildIfStale();
const cluster = await startDemoCluster(options);
if (cluster === undefined) {
  printStatus('Running etcdoc demo instead, which plays a recording.');
  process.exitCode = await runProgram(['demo']);
} else {
  const loads = [
    startLoad(cluster, { putsPerSecond: 0, rangesPerSecond: 25, seconds: 3_600 }),
    startKubernetesLoad(cluster),
  ];
  const fault = options.fault && scheduleFault(cluster, options.fault, options.afterSeconds);
  try {
    process.exitCode = await runProgram(['top', ...buildTopFlags(cluster), ...batchFlags, ...options.topArgs]);
  } finally {
    await step('Stopping the cluster', async () => {
      fault?.cancel();
      // Not awaited, because in-flight calls fail when the members stop or their deadlines pass.
      for (const load of loads) void load.stop();
      await cluster.stop();
    });
  }
  if (fault?.failure !== undefined) printStatus(`Cannot inject the fault: ${fault.failure}`);
}
process.exit();
