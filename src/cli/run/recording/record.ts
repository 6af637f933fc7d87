import { createLiveFeed } from '../../../loop/feed.ts';
import { createSession } from '../../../loop/session.ts';
import { createMonitor } from '../../../model/monitor.ts';
import { assessCluster } from '../../../model/summary/verdict.ts';
import { cleanLines } from '../../../text/clean.ts';
import { autoDiagnose, createConnector, readConnection } from '../../options/read-connection.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';
import { hasTerminal } from '../../process/signals.ts';
import { printError } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';
import { createRecordingSwitch, formatRecordingSize } from './recording-switch.ts';

export type RecordFlags = ConnectionFlags & {
  readonly interval: number;
  readonly count?: number | undefined;
  readonly duration?: number | undefined;
};

const windowSeconds = 60;

export async function runRecordCommand(file: string, flags: RecordFlags): Promise<number> {
  const { plan, thresholds } = await readConnection(flags, { needsOnlyMetrics: true });
  const progress = openProgress();
  const recording = await createRecordingSwitch(file, 'record', (message) => {
    progress.clear();
    printError(message);
  });
  // A short history is enough, because only the final verdict is used, for the exit code.
  const monitor = createMonitor({ windowSeconds, thresholds, memberSamples: 1000 });
  const session = createSession({
    monitor,
    open: createLiveFeed(createConnector(plan), flags.interval, { followsPods: true, enrich: autoDiagnose() }),
    getRecorder: () => recording,
  });
  let problem: string | undefined;
  session.subscribe(() => {
    const samples = monitor.newest + 1;
    problem = session.problem();
    progress.showState(`${file}: ${samples} samples, ${recording.current()?.bytes ?? 0} bytes; Ctrl-C stops`);
    if (samples === flags.count || recording.current() === undefined) session.stop();
  });
  const timer = flags.duration === undefined ? undefined : setTimeout(session.stop, flags.duration * 1000);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, session.stop);
  if (hasTerminal()) process.once('SIGHUP', session.stop);
  try {
    await session.run();
  } finally {
    clearTimeout(timer);
    progress.clear();
  }
  const isComplete = await recording.close();
  const { bytes = 0, files = 1 } = recording.describe() ?? {};
  process.stderr.write(cleanLines(`${file}: ${monitor.newest + 1} samples, ${formatRecordingSize(bytes, files)}\n`));
  if (problem !== undefined) printError(problem);
  const { exitCode } = assessCluster(monitor.latest && { ...monitor.latest, unpolled: undefined });
  return exitCode === 3 || !isComplete ? 3 : 0;
}
