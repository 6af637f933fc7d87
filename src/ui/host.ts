import type { ActionEvent } from '../model/actions/outcome.ts';
import type { AskUser } from '../model/core/consent.ts';
import type { DiagnosticEntry, DiagnosticEvent } from '../model/core/diagnostic.ts';
import type { Message } from '../model/core/message.ts';
import type { ActionId, ColorChoice, GlyphChoice } from '../model/core/option-values.ts';
import type { MetricPages } from '../model/metrics/families.ts';
import type { Monitor } from '../model/monitor.ts';
import type { ReaderSource } from '../model/view/readers.ts';
import type { ServerLogPage, ServerLogRequest } from '../model/view/server-log.ts';
import type { JumpTime } from './state.ts';

/** The screen's interface to the program, which does all its I/O. Promises resolve to a message for the status line. */
export type Host = {
  readonly monitor: Monitor;
  /** Calls the listener after each sample and each loop failure. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
  /** Shown until the first sample arrives. */
  readonly endpoints: readonly string[];
  readonly mode: 'live' | 'replay';
  readonly intervalSeconds: number;
  /** The sampling loop's latest error message. */
  readonly problem?: string | undefined;
  /** Wall-clock time in ms. In a replay, this is the recording's time. */
  now(): number;
  setInterval(seconds: number): void;
  sampleNow(): void;
  mark(text: string): void;
  /** Writes two files: the sample as JSON and the screen as text. */
  writeSample(sampleNumber: number, screen: string): Promise<string>;
  /** Writes an HTML report on the current maintenance, or on the whole history if there is none. */
  writeReport(): Promise<string>;
  copy(text: string): Promise<string>;
  toggleRecording(): Promise<string>;
  readonly recording: { readonly path: string; readonly bytes: number } | undefined;
  readonly diagnostics: readonly DiagnosticEntry[];
  /** If the diagnostic needs confirmation, it calls `confirm` before it runs. */
  runDiagnostic(id: string, signal: AbortSignal, confirm: AskUser): AsyncIterable<DiagnosticEvent>;
  /** Scrapes all metric families with each sample until the returned function is called. */
  watchMetricPages(onChange: () => void, onError: (error: unknown) => void): () => void;
  /** Returns the latest metric families, or those of the paused sample. */
  metricPages(paused: number | undefined): MetricPages;
  /** Reads the local member's log until the returned function is called. */
  watchServerLog(request: ServerLogRequest, onChange: () => void): () => void;
  serverLog(): ServerLogPage;
  /** Reads etcd's log and the API server's metrics until the returned function is called. */
  watchReaders(onChange: () => void): () => void;
  readers(): readonly ReaderSource[];
  /** Why cluster actions are disabled and how to enable them. Undefined if they are enabled. */
  readonly actionsDisabledReason: string | undefined;
  /** Plans, confirms and runs an action. The signal stops it after the current step. */
  runAction(
    id: ActionId,
    memberId: string | undefined,
    signal: AbortSignal,
    confirm: AskUser,
  ): AsyncIterable<ActionEvent>;
  /** Leaves raw mode and stops the process until SIGCONT. Undefined without job control. */
  readonly suspend?: ((repaint: () => void) => void) | undefined;
  /** Replay only. */
  readonly playback?: Playback | undefined;
  /** Replay only: the requested speed, whether the recording has ended, and the progress of a seek. */
  readonly replay?:
    | { readonly speed: number; readonly ended: boolean; readonly seek?: SeekProgress | undefined }
    | undefined;
  /** Set only in `etcdoc demo`: says what happens at this time of the recording. */
  readonly getDemoCaption?: ((at: number) => Message | undefined) | undefined;
  /** The config file for screen settings, whether it has a `view:` section, and the color and glyph settings. */
  readonly config?:
    | { readonly file: string; readonly hasView: boolean; readonly color: ColorChoice; readonly glyphs: GlyphChoice }
    | undefined;
};

/** The controls of a replay. They can reach samples that are not in the monitor. */
export type Playback = {
  /** The screen follows this value, because only the replay knows where a seek ends. */
  readonly paused: number | undefined;
  /** The number of the recording's last sample, or Infinity until that is loaded. */
  readonly last: number;
  /** Sets the speed as a multiple of real time. */
  setSpeed(speed: number): void;
  pauseAt(number: number): void;
  /** Pauses, and then seeks to the time if the recording has it. */
  jump(time: JumpTime): void;
  /** Plays on from the paused sample, or from where the replay was before it was rewound. */
  resume(from: 'shown' | 'playhead'): void;
  /** Returns why a seek missed its target, once. */
  takeMessage(): string | undefined;
};

/** The progress of a replay toward a distant sample. */
export type SeekProgress = {
  /** Wall-clock time in ms. */
  readonly targetAt: number;
  /** From 0 to 1. */
  readonly fraction: number;
  /** Whether the monitor already shows the target, with only the last minutes of history. */
  readonly hasPreview: boolean;
};
