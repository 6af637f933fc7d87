import type { Session } from '../../../loop/session.ts';
import type { Monitor } from '../../../model/monitor.ts';
import { assessCluster } from '../../../model/summary/verdict.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import type { ViewFormatter } from '../../../report/report-options.ts';
import { print, printError } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';

type BatchOptions = {
  readonly session: Session;
  readonly monitor: Monitor;
  readonly format: ViewFormatter;
  /** Blocks to print; undefined prints until the source ends. */
  readonly count: number | undefined;
  /** A replay waits for a slow reader. Live sampling continues, and skips blocks until the reader catches up. */
  readonly isReplay: boolean;
  /** Samples before this time (ms since the epoch) are processed but not printed. */
  readonly from?: number | undefined;
  /** Whether to print the first sample, which has no rates. */
  readonly fromFirstSample: boolean;
  /** Whether a view has enough data to print. By default, every view does. */
  readonly isReady?: ((view: ClusterView) => boolean) | undefined;
};

const samplesPerProgress = 100;

/** Prints a block per sample; returns the exit code. */
export async function runBatch(options: BatchOptions): Promise<number> {
  const { session, monitor, format, count, isReplay, from = 0, isReady = () => true } = options;
  const first = options.fromFirstSample ? 0 : 1;
  const progress = openProgress();
  let blocks = 0;
  let lastProblem: string | undefined;
  let newest = -1;
  let printing: Promise<void> | undefined;
  // This function is not async, so that an error in `format` reaches the session.
  const printBlock = (view: ClusterView): Promise<void> => {
    blocks += 1;
    progress.clearBeforeOutput();
    return print(format(view, { failOn: 'critical' }, blocks === 1)).then((hasReader) => {
      if (!hasReader || blocks === count) session.stop();
      printing = undefined;
    });
  };
  let lastView: ClusterView | undefined;
  session.subscribe(async () => {
    const problem = session.problem();
    if (problem !== undefined && problem !== lastProblem) {
      progress.clear();
      printError(problem);
    }
    lastProblem = problem;
    const view = monitor.latest;
    if (view === undefined || monitor.newest === newest || blocks === count) return;
    newest = monitor.newest;
    lastView = view;
    if (isReplay && newest % samplesPerProgress === samplesPerProgress - 1) progress.trackRecording(view.at);
    if (newest >= first && view.at >= from && isReady(view)) printing ??= printBlock(view);
    if (isReplay) await printing;
  });
  await session.run().finally(progress.clear);
  if (blocks === 0 && lastView) await printBlock(lastView);
  return assessCluster(lastView).exitCode;
}
