import type { Connection } from '../../collector/wire/connection.ts';
import { diagnostics } from '../../diagnostics/diagnostics.ts';
import type { Session } from '../../loop/session.ts';
import type { ActionEvent } from '../../model/actions/outcome.ts';
import type { Ask } from '../../model/basics/consent.ts';
import type { DiagnosticEvent, DiagnosticResult } from '../../model/basics/diagnostic.ts';
import type { Monitor } from '../../model/monitor.ts';
import { cleanLines } from '../../text/clean.ts';
import { errorMessage } from '../../text/errors.ts';
import type { Host } from '../../ui/host.ts';
import { copyToClipboard } from '../process/clipboard.ts';
import { outputPath, shortPath, writeNew } from '../process/output-file.ts';
import { createMetricPages } from './metric-pages.ts';
import type { RecordingSwitch } from './recording-switch.ts';
import { createSeek, type Seek } from './seek.ts';

type ScreenHostOptions = Pick<
  Host,
  'monitor' | 'mode' | 'endpoints' | 'intervalSeconds' | 'config' | 'whyNoActions'
> & {
  readonly session: Session;
  /** The speed of a replay. */
  readonly speed: number;
  readonly seek?: Seek;
  /** Loads the recorder when it is first needed. */
  readonly recording: { readonly get: () => Promise<RecordingSwitch>; readonly current: Host['recording'] };
  /** Undefined in a replay: there is no cluster to ask. */
  readonly connect: (() => Promise<Connection>) | undefined;
};

/**
 * `tidiedUp` resolves when no diagnostic is removing any more what it has written and no action changes the cluster, to what a person has to know
 * of that.
 */
type ScreenHost = Host & { readonly tidiedUp: () => Promise<readonly string[]> };

/** The functions of the program that the screen calls. */
export function createScreenHost(options: ScreenHostOptions): ScreenHost {
  const { session, mode, recording, connect, whyNoActions, seek = createSeek(options.monitor, undefined) } = options;
  const { monitor } = seek;
  let { intervalSeconds, speed } = options;
  let held = false;
  const writing = new Set<Promise<void>>();
  const left: string[] = [];
  const firstResults: FirstResults = new Map();
  const pace = () => session.control((feed) => feed.setSpeed?.(held ? 0 : speed));
  /** Passes the events on. Who quits meanwhile waits for the end of what writes, and is told its result then. */
  async function* tidily<Event extends DiagnosticEvent | ActionEvent>(
    events: AsyncIterable<Event>,
    writes: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<Event> {
    const { promise, resolve } = Promise.withResolvers<void>();
    if (writes) writing.add(promise);
    try {
      for await (const event of events) {
        if (signal.aborted && event.kind === 'result') left.push(event.result.summary);
        yield event;
      }
    } finally {
      writing.delete(promise);
      resolve();
    }
  }
  return {
    monitor,
    mode,
    endpoints: options.endpoints,
    subscribe: (listener) => seek.subscribe(session, listener),
    get intervalSeconds() {
      return intervalSeconds;
    },
    get problem() {
      return session.problem();
    },
    get recording() {
      return recording.current;
    },
    now: () => (mode === 'replay' ? (monitor.latest?.at ?? Date.now()) : Date.now()),
    setInterval: (seconds) => {
      intervalSeconds = seconds;
      session.control((feed) => feed.setInterval(seconds));
    },
    sampleNow: () => session.control((feed) => feed.sampleNow()),
    setSpeed: (wanted) => {
      speed = wanted;
      pace();
    },
    hold: (still) => {
      held = still;
      pace();
    },
    get replay() {
      const ended = session.ended();
      return mode === 'replay' ? { speed, ended, seek: seek.progress() } : undefined;
    },
    mark: (text) => session.mark({ at: Date.now(), text }),
    writeSample: async (number, screen) => writeSample(monitor, number, screen),
    writeReport: async () => (await import('./report-held.ts')).writeHeldReport(monitor),
    copy,
    toggleRecording: async () => (await recording.get()).toggle(),
    diagnostics: connect === undefined ? [] : diagnostics,
    runDiagnostic: (id, signal, ask) => {
      const writes = diagnostics.some((one) => one.id === id && one.effect === 'write');
      return tidily(runById(id, { monitor, connect, signal, ask, firstResults }), writes, signal);
    },
    ...createMetricPages(monitor, session, connect),
    whyNoActions: mode === 'replay' ? 'not available in replay' : whyNoActions,
    async *runAction(id, memberId, signal, ask) {
      if (connect === undefined) return;
      const { runScreenAction } = await import('./screen-action.ts');
      // What was done is on the screen at once.
      const noteDone = (text: string) => {
        session.mark({ at: Date.now(), text });
        session.control((feed) => feed.sampleNow());
      };
      const run = runScreenAction({ id, memberId, signal, ask, connection: await connect(), noteDone });
      yield* tidily(run, true, signal);
    },
    async tidiedUp() {
      await Promise.all(writing);
      return left;
    },
    config: options.config,
    suspend: process.platform === 'win32' ? undefined : suspend,
  };
}

async function writeSample(monitor: Monitor, number: number, screen: string): Promise<string> {
  const sample = monitor.sampleAt(number);
  if (sample === undefined) return 'there is no sample to write yet';
  const { openRecorder } = await import('../../collector/recording/recorder.ts');
  const text = writeNew(outputPath(sample.at, '.txt'), `${screen}\n`);
  const recorder = openRecorder(text.replace(/\.txt$/, '.ndjson'));
  recorder.write(sample);
  recorder.close();
  const problem = recorder.problem();
  if (problem !== undefined) throw new Error(problem);
  return `wrote ${shortPath(text)} and a matching .ndjson`;
}

/** A terminal does not report whether it has copied the text, so the text is also written to a file. */
async function copy(text: string): Promise<string> {
  const copied = await copyToClipboard(text, process.env, (sequence) => process.stdout.write(sequence));
  try {
    return `${copied}, saved to ${shortPath(writeNew(outputPath(Date.now(), '-copy.txt'), cleanLines(`${text}\n`)))}`;
  } catch (error) {
    return `${copied}, not saved: ${errorMessage(error)}`;
  }
}

/** What each diagnostic found when it was first run, by its id. */
type FirstResults = Map<string, DiagnosticResult>;

type RunOptions = Pick<ScreenHostOptions, 'monitor' | 'connect'> & {
  readonly signal: AbortSignal;
  readonly ask: Ask;
  readonly firstResults: FirstResults;
};

async function* runById(
  id: string,
  { monitor, connect, signal, ask, firstResults }: RunOptions,
): AsyncGenerator<DiagnosticEvent> {
  const diagnostic = diagnostics.find((one) => one.id === id);
  if (diagnostic === undefined || connect === undefined) throw new Error(`there is no diagnostic ${id} here`);
  const [{ prepareDiagnostic }, { earlierIn }, connection] = await Promise.all([
    import('../../diagnostics/run.ts'),
    import('../../diagnostics/keyspace/earlier.ts'),
    connect(),
  ]);
  const earlier = id === 'keyspace' ? earlierIn(firstResults.get(id)?.data) : undefined;
  const run = await prepareDiagnostic(diagnostic, { view: monitor.latest, connection, earlier }, ask);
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
