import type { Connection } from '../../../etcd/transport/connection.ts';
import type { Session } from '../../../loop/session.ts';
import type { ActionEvent } from '../../../model/actions/outcome.ts';
import type { AskUser } from '../../../model/core/consent.ts';
import type { DiagnosticEvent, DiagnosticResult } from '../../../model/core/diagnostic.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { writePrivateFile } from '../../../system/guarded-fs/write-queue.ts';
import { cleanLines } from '../../../text/clean.ts';
import { errorMessage } from '../../../text/errors.ts';
import { diagnostics } from '../../../tools/diagnostics/diagnostics.ts';
import type { Host } from '../../../ui/host.ts';
import { copyToClipboard } from '../../process/clipboard.ts';
import { buildOutputPath, shortenPath, writeNewFile } from '../../process/output-file.ts';
import type { RecordingSwitch } from '../recording/recording-switch.ts';
import type { Player } from './player.ts';
import { createSavedFiles, type SavedFiles } from './saved-files.ts';
import { createScreenEvidence } from './screen-evidence.ts';
import { createMetricPages } from './screen-metrics.ts';

type ScreenHostOptions = Pick<
  Host,
  'monitor' | 'endpoints' | 'intervalSeconds' | 'config' | 'actionsDisabledReason' | 'getDemoCaption'
> & {
  readonly session: Session;
  /** Set in a replay. */
  readonly player?: Player | undefined;
  /** Loads the recorder when it is first needed. */
  readonly recording: { readonly get: () => Promise<RecordingSwitch>; readonly current: Host['recording'] };
  /** Undefined in a replay. */
  readonly connect: (() => Promise<Connection>) | undefined;
};

type ScreenHost = Host & {
  /** Resolves once no diagnostic or action is writing to the cluster, with messages for the user. */
  readonly waitForCleanup: () => Promise<readonly string[]>;
  readonly waitForFiles: () => Promise<unknown>;
};

export function createScreenHost(options: ScreenHostOptions): ScreenHost {
  const { session, monitor, player, recording, connect, actionsDisabledReason } = options;
  let { intervalSeconds } = options;
  const pendingWrites = new Set<Promise<void>>();
  const exitMessages: string[] = [];
  const files = createSavedFiles((message) => exitMessages.push(message));
  const firstResults = new Map<string, DiagnosticResult>();
  /** Forwards the events. If the user quits during a write, the program waits for it and prints its result. */
  async function* trackRun<Event extends DiagnosticEvent | ActionEvent>(
    events: AsyncIterable<Event>,
    { writes, signal }: { readonly writes: boolean; readonly signal: AbortSignal },
  ): AsyncGenerator<Event> {
    const { promise, resolve } = Promise.withResolvers<void>();
    if (writes) pendingWrites.add(promise);
    try {
      for await (const event of events) {
        if (signal.aborted && event.kind === 'result')
          exitMessages.push('headline' in event.result ? event.result.headline : event.result.summary);
        yield event;
      }
    } finally {
      pendingWrites.delete(promise);
      resolve();
    }
  }
  return {
    monitor,
    mode: player ? 'replay' : 'live',
    endpoints: options.endpoints,
    subscribe: (listener) => (player ?? session).subscribe(listener),
    get intervalSeconds() {
      return intervalSeconds;
    },
    get problem() {
      return session.problem();
    },
    get recording() {
      return recording.current;
    },
    now: () => (player && (monitor.momentAt(monitor.newest) ?? monitor.latest))?.at ?? Date.now(),
    setInterval: (seconds) => {
      intervalSeconds = seconds;
      session.control((feed) => feed.setInterval(seconds));
    },
    sampleNow: () => session.control((feed) => feed.sampleNow()),
    playback: player,
    get replay() {
      return player?.status;
    },
    mark: (text) => session.mark({ at: Date.now(), text }),
    writeSample: async (number, screen) => writeSample(monitor.sampleAt(number), screen, files),
    writeReport: async () =>
      (await import('./history-report.ts')).writeHistoryReport(player?.getHistory() ?? monitor, files),
    copy: (text) => copy(text, files),
    toggleRecording: async () => files.save(0, (await recording.get()).toggle),
    diagnostics: connect === undefined ? [] : diagnostics,
    runDiagnostic: (id, signal, ask) => {
      const writes = diagnostics.some((entry) => entry.id === id && entry.effect === 'write');
      return trackRun(runDiagnosticById(id, { monitor, connect, signal, ask, firstResults }), { writes, signal });
    },
    ...createMetricPages(monitor, session, connect),
    ...createScreenEvidence(monitor, session, connect),
    actionsDisabledReason: player ? 'not available in replay' : actionsDisabledReason,
    async *runAction(id, memberId, signal, ask) {
      if (connect === undefined) return;
      const { runScreenAction } = await import('./screen-action.ts');
      // Sample immediately, so that the screen shows the effect.
      const onStepDone = (text: string) => {
        session.mark({ at: Date.now(), text });
        session.control((feed) => feed.sampleNow());
      };
      const ignoredReasons = options.monitor.latest?.ignoredReasons;
      const connection = await connect();
      const run = runScreenAction({ id, memberId, signal, ask, connection, ignoredReasons, onStepDone });
      yield* trackRun(run, { writes: true, signal });
    },
    async waitForCleanup() {
      await Promise.all(pendingWrites);
      return exitMessages;
    },
    waitForFiles: files.close,
    config: options.config,
    getDemoCaption: options.getDemoCaption,
    suspend: process.platform === 'win32' ? undefined : suspend,
  };
}

async function writeSample(sample: ClusterSample | undefined, screen: string, files: SavedFiles): Promise<string> {
  if (sample === undefined) return 'there is no sample to write yet';
  const recording = (await import('../../../collector/recording/recorder.ts')).formatRecording([sample]);
  return files.save(screen.length + recording.length, async () => {
    const textPath = await writeNewFile(await buildOutputPath(sample.at, '.txt'), `${screen}\n`);
    await writePrivateFile(textPath.replace(/\.txt$/, '.ndjson'), recording);
    return `wrote ${shortenPath(textPath)} and a matching .ndjson`;
  });
}

/** A terminal does not report whether it has copied the text, so the text is also written to a file. */
async function copy(text: string, files: SavedFiles): Promise<string> {
  const copied = await copyToClipboard(text, process.env, (sequence) => process.stdout.write(sequence));
  const at = Date.now();
  const save = async () => {
    const path = await writeNewFile(await buildOutputPath(at, '-copy.txt'), cleanLines(`${text}\n`));
    return `${copied}, saved to ${shortenPath(path)}`;
  };
  return files.save(text.length, save).catch((error: unknown) => `${copied}, not saved: ${errorMessage(error)}`);
}

type RunOptions = Pick<ScreenHostOptions, 'monitor' | 'connect'> & {
  readonly signal: AbortSignal;
  readonly ask: AskUser;
  readonly firstResults: Map<string, DiagnosticResult>;
};

async function* runDiagnosticById(id: string, options: RunOptions): AsyncGenerator<DiagnosticEvent> {
  const { monitor, connect, signal, ask, firstResults } = options;
  const diagnostic = diagnostics.find((entry) => entry.id === id);
  if (diagnostic === undefined || connect === undefined) throw new Error(`there is no diagnostic ${id} here`);
  const [{ prepareDiagnostic }, { parseKeyspaceBaseline }, connection] = await Promise.all([
    import('../../../tools/diagnostics/run.ts'),
    import('../../../tools/diagnostics/keyspace/baseline.ts'),
    connect(),
  ]);
  const baseline = id === 'keyspace' ? parseKeyspaceBaseline(firstResults.get(id)?.data) : undefined;
  const run = await prepareDiagnostic(diagnostic, { view: monitor.latest, connection, baseline }, ask);
  if (run === undefined || signal.aborted) return;
  for await (const event of run(signal)) {
    if (event.kind === 'result' && !firstResults.has(id)) firstResults.set(id, event.result);
    yield event;
  }
}

/** Stops the program as Ctrl-Z does; `fg` continues it. */
function suspend(repaint: () => void): void {
  process.once('SIGCONT', repaint);
  process.kill(0, 'SIGTSTP');
}
