import type { Session } from '../../../loop/session.ts';
import type { Monitor } from '../../../model/monitor.ts';
import { assessCluster } from '../../../model/summary/verdict.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import type { ViewFormatter } from '../../../report/report-options.ts';
import { print, printError } from '../../process/standard-output.ts';

type BatchOptions = {
  readonly session: Session;
  readonly monitor: Monitor;
  readonly format: ViewFormatter;
  /** Blocks to print; undefined prints until the source ends. */
  readonly count: number | undefined;
  /** Samples before this time (ms since the epoch) are processed but not printed. */
  readonly from?: number | undefined;
  /** Whether to print the first sample, which has no rates. */
  readonly fromFirstSample: boolean;
  /** Whether a view has enough data to print. By default, every view does. */
  readonly isReady?: ((view: ClusterView) => boolean) | undefined;
};

/** Prints a block per sample; returns the exit code. */
export async function runBatch(options: BatchOptions): Promise<number> {
  const { session, monitor, format, count, from = 0, isReady = () => true } = options;
  const first = options.fromFirstSample ? 0 : 1;
  let blocks = 0;
  let lastProblem: string | undefined;
  let newest = -1;
  let hasReader = true;
  const printBlock = async () => {
    const view = monitor.latest;
    if (view === undefined || blocks === count) return;
    blocks += 1;
    hasReader = await print(format(view, { failOn: 'critical' }, blocks === 1));
    if (!hasReader || blocks === count) session.stop();
  };
  session.subscribe(async () => {
    const problem = session.problem();
    if (problem !== undefined && problem !== lastProblem) printError(problem);
    lastProblem = problem;
    if (monitor.newest === newest) return;
    newest = monitor.newest;
    const view = monitor.latest;
    if (view !== undefined && newest >= first && view.at >= from && isReady(view)) await printBlock();
  });
  await session.run();
  if (blocks === 0) await printBlock();
  // A closed pipe is not an error.
  return hasReader ? assessCluster(monitor.latest).exitCode : 0;
}
