import type { ActionEvent } from '../model/actions/outcome.ts';
import type { ActionId } from '../model/basics/action-id.ts';
import type { Ask } from '../model/basics/consent.ts';
import type { DiagnosticEntry, DiagnosticEvent } from '../model/basics/diagnostic.ts';
import type { ColorChoice, GlyphChoice } from '../model/basics/screen-options.ts';
import type { MetricPages } from '../model/metrics/families.ts';
import type { Monitor } from '../model/monitor.ts';

/** What the screen may ask of the program around it; the screen itself does no IO. Promises resolve to a sentence for the status line. */
export type Host = {
  readonly monitor: Monitor;
  /** Calls back after each sample and each failure of the loop; returns the way to stop. */
  subscribe(listener: () => void): () => void;
  /** Endpoints asked, and what has happened so far, for the frame before the first sample. */
  readonly endpoints: readonly string[];
  /** live: polling; replay: a recording plays. */
  readonly mode: 'live' | 'replay';
  readonly intervalSeconds: number;
  /** The last thing that failed in the loop around the screen, in one sentence. */
  readonly problem?: string | undefined;
  /** Wall ms; of the recording in a replay. */
  now(): number;
  setInterval(seconds: number): void;
  sampleNow(): void;
  mark(text: string): void;
  /** Writes the sample as JSON and the screen as text beside each other. */
  writeSample(number: number, screen: string): Promise<string>;
  /** Writes the report of the maintenance, or else of all that is held, as HTML. */
  writeReport(): Promise<string>;
  copy(text: string): Promise<string>;
  toggleRecording(): Promise<string>;
  /** Bytes written so far, while recording. */
  readonly recording: { readonly path: string; readonly bytes: number } | undefined;
  readonly diagnostics: readonly DiagnosticEntry[];
  /** `ask` puts the question of the diagnostic, if it has one, before it runs. */
  runDiagnostic(id: string, signal: AbortSignal, ask: Ask): AsyncIterable<DiagnosticEvent>;
  /** Reads all families of the metrics pages with each sample, until what it returns is called. */
  watchMetricPages(changed: () => void, failed: (error: unknown) => void): () => void;
  /** The families now, or at the sample of that number. */
  metricPages(paused: number | undefined): MetricPages;
  /** Why nothing may be done to the cluster from here, and how to allow it; undefined when it may. */
  readonly whyNoActions: string | undefined;
  /** Plans an action, asks, and runs it; the signal ends it after the step that is being done. */
  runAction(id: ActionId, memberId: string | undefined, signal: AbortSignal, ask: Ask): AsyncIterable<ActionEvent>;
  /** Stops the program and the terminal's raw mode until SIGCONT; undefined where job control does not exist. */
  readonly suspend?: ((repaint: () => void) => void) | undefined;
  /** Replay only: the pace as a multiple of the recording's own. */
  setSpeed?(speed: number): void;
  /** Replay only: stands still, or goes on at the pace asked for. */
  hold?(still: boolean): void;
  /** Replay only: the requested speed, whether the recording has ended, and the time of `--at` until it is reached. */
  readonly replay?:
    | { readonly speed: number; readonly ended: boolean; readonly seek?: SeekProgress | undefined }
    | undefined;
  /** The config file that settings of the screen belong into, whether it has a `view:`, and what was said of colours and glyphs. */
  readonly config?:
    | { readonly file: string; readonly hasView: boolean; readonly color: ColorChoice; readonly glyphs: GlyphChoice }
    | undefined;
};

/** How far a replay has come on its way to `--at`. */
export type SeekProgress = {
  /** Wall ms. */
  readonly target: number;
  /** From 0 to 1. */
  readonly share: number;
  /** Whether the monitor already shows the target, with only the last minutes of history. */
  readonly hasPreview: boolean;
};
