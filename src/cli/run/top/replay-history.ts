import { setImmediate } from 'node:timers/promises';
import { type ReadRecording, readSamplesFrom, readSampleTimes } from '../../../collector/recording/read-samples.ts';
import { createMonitor, type Monitor, type MonitorOptions } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { createGarbageCollection } from '../../../system/garbage-collection.ts';
import { tryOr } from '../../../system/try-or.ts';
import { clamp } from '../../../util/math.ts';

export type ReplayInput = {
  readonly read: ReadRecording;
  /** False for a pipe. */
  readonly canReread: boolean;
  readonly monitorOptions: MonitorOptions;
};

/** `offset` is the number of the monitor's first sample in the recording. */
type NumberedMonitor = { readonly monitor: Monitor; readonly offset: number };

/** The longest window of a check. */
const previewMs = 15 * 60_000;
/** With fewer samples to skip, the full replay is almost as fast as a preview. */
const minSkippedSamples = 200;
const maxDelayMs = 60_000;
/** Keys and frames get their turn at least this often. */
const maxBusyMs = 30;

/** The part of a recording that is in memory. Alerts depend on every earlier sample, so it loads them in order. */
export class ReplayHistory {
  monitor: Monitor;
  /** Holds only the last minutes before a distant target, and is shown until `monitor` has caught up. */
  preview: NumberedMonitor | undefined;
  /** The number of the last sample that was loaded. */
  newest = -1;
  /** The sample after `newest`. Undefined while it is being read. */
  next: IteratorResult<ClusterSample, void> | undefined;
  /** The recorded time of each sample that is known so far. */
  times: number[] = [];
  hasAllTimes = false;
  /** The time between each sample and the one before it. A gap in the recording is shortened. */
  readonly delaysMs: number[] = [];
  /** Why the recording cannot be read again. */
  rereadProblem: string | undefined;
  readonly #read: ReadRecording;
  readonly #collectGarbage = createGarbageCollection();
  #options: MonitorOptions;
  #samples: ReturnType<ReadRecording>;
  #reading: Promise<void> | undefined;
  #lastMono: number | undefined;
  #furthest = -1;
  #firstAfterClockStep = 0;
  #idleAt = 0;

  constructor({ read, canReread, monitorOptions }: ReplayInput) {
    this.#read = read;
    this.#options = monitorOptions;
    this.#samples = read();
    this.monitor = createMonitor(monitorOptions);
    this.rereadProblem = canReread ? undefined : 'a pipe cannot be read again';
  }

  /** Earlier samples look different from when they were new: they are on another clock, or lost much of their past. */
  get firstExact(): number {
    const { oldest, newest } = this.monitor;
    if (this.rereadProblem !== undefined) return oldest;
    return Math.max(this.#firstAfterClockStep, oldest > 0 ? Math.floor((oldest + newest) / 2) : 0);
  }

  /** Resolves once `next` is set, which can take indefinitely long with a pipe. */
  readNext(): Promise<void> {
    const samples = this.#samples;
    this.#reading ??= samples.next().then((next) => {
      if (samples === this.#samples) this.#setNext(next);
    });
    return this.#reading;
  }

  /** Loads `next`. A new sample is yielded for the session to record and push, so that nothing is written twice. */
  async *loadNext(): AsyncGenerator<ClusterSample, void> {
    const sample = this.next?.value;
    if (!sample) return;
    const getClockShift = () => this.monitor.momentAt(this.monitor.newest)?.clockShiftMs ?? 0;
    const clockShiftMs = getClockShift();
    if (this.newest === this.#furthest) yield sample;
    else this.#push(this.monitor, sample);
    this.newest += 1;
    this.#furthest = Math.max(this.#furthest, this.newest);
    if (getClockShift() !== clockShiftMs) this.#firstAfterClockStep = this.newest;
    this.next = undefined;
    this.#reading = undefined;
  }

  /** Starts again with an empty monitor, or sets `rereadProblem`. */
  async restart(): Promise<void> {
    const samples = this.#read();
    const first = await samples.next().catch(() => undefined);
    if (!this.#verifyStart(first?.value?.at)) return void (await samples.return());
    this.close();
    this.#samples = samples;
    this.monitor = createMonitor(this.#options);
    this.newest = -1;
    this.next = first;
    this.#lastMono = first?.value?.mono;
    this.#firstAfterClockStep = 0;
  }

  async readAllTimes(): Promise<void> {
    if (this.hasAllTimes || this.rereadProblem !== undefined) return;
    const times = await readSampleTimes(this.#read).catch(() => []);
    if (!this.#verifyStart(times[0])) return;
    this.times = times;
    this.hasAllTimes = true;
  }

  /** Replays the minutes before `at` for as long as `isWanted` agrees. Returns undefined if that would save no time. */
  async readPreview(
    at: number,
    isWanted: (sample: ClusterSample, number: number) => boolean,
  ): Promise<NumberedMonitor | undefined> {
    if (this.rereadProblem !== undefined || at - previewMs <= (this.times[this.newest] ?? 0)) return undefined;
    let preview: NumberedMonitor | undefined;
    try {
      for await (const { number, sample } of readSamplesFrom(this.#read, at - previewMs)) {
        if (number - this.newest <= minSkippedSamples || !isWanted(sample, number)) break;
        preview ??= { monitor: createMonitor(this.#options), offset: number };
        this.#push(preview.monitor, sample);
        await this.yieldIfBusy();
      }
      return preview;
    } catch {
      // The full replay reports the error.
      return undefined;
    }
  }

  async yieldIfBusy(): Promise<void> {
    if (performance.now() - this.#idleAt < maxBusyMs) return;
    await setImmediate();
    this.#idleAt = performance.now();
  }

  /** Returns a monitor that outlives restarts, uses the recording's sample numbers, and ends at `getLast()`. */
  createProxy(getPreview: () => NumberedMonitor | undefined, getLast: () => number): Monitor {
    const getActive = () => getPreview()?.monitor ?? this.monitor;
    const offset = () => getPreview()?.offset ?? 0;
    return {
      push: (sample) => this.monitor.push(sample),
      get latest() {
        return getActive().viewAt(getLast() - offset());
      },
      get oldest() {
        return getActive().oldest + offset();
      },
      get newest() {
        return getLast();
      },
      viewAt: (number) => getActive().viewAt(number - offset()),
      numberAt: (at) => Math.min(getLast(), getActive().numberAt(at) + offset()),
      trend: (request, number = getLast()) => getActive().trend(request, number - offset()),
      sampleAt: (number) => getActive().sampleAt(number - offset()),
      momentAt: (number) => getActive().momentAt(number - offset()),
      setWindow: (windowSeconds) => {
        this.#options = { ...this.#options, windowSeconds };
        this.monitor.setWindow(windowSeconds);
        this.preview?.monitor.setWindow(windowSeconds);
      },
    };
  }

  close(): void {
    this.#samples.return().catch(() => undefined);
  }

  #setNext(next: IteratorResult<ClusterSample, void>): void {
    const number = this.newest + 1;
    this.next = next;
    if (next.done) {
      this.times.length = number;
      this.hasAllTimes = true;
      return;
    }
    const { at, mono, intervalSeconds } = next.value;
    this.times[number] = at;
    this.delaysMs[number] = clamp(mono - (this.#lastMono ?? mono), 0, Math.min(maxDelayMs, 3000 * intervalSeconds));
    this.#lastMono = mono;
  }

  /** A running recorder deletes its oldest file, which would change the number of every sample. */
  #verifyStart(at: number | undefined): boolean {
    if (at !== this.times[0]) this.rereadProblem = 'the file was changed or deleted';
    return this.rereadProblem === undefined;
  }

  /** The session reports a failure when it gets the same sample. */
  #push(monitor: Monitor, sample: ClusterSample): void {
    tryOr(() => monitor.push(sample), undefined);
    this.#collectGarbage();
  }
}
