import type { Monitor } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import type { Host, Playback, SeekProgress } from '../../../ui/host.ts';
import { locateTime } from '../../../ui/reduce/jump.ts';
import type { JumpTime } from '../../../ui/state.ts';
import { clamp } from '../../../util/math.ts';
import { dayMs, formatClock, formatDay, resolveTimeOfDay } from '../../../util/time.ts';
import { ReplayHistory, type ReplayInput } from './replay-history.ts';

type PlayerOptions = ReplayInput & {
  /** Playback starts at the last sample before this time (epoch ms). */
  readonly at?: number | undefined;
  /** A multiple of real time. 0 pauses, and Infinity never waits. */
  readonly speed: number;
  /** Multiplies the speed after the sample at this time. */
  readonly getPace?: (at: number) => number;
};

const progressIntervalMs = 250;
/** A shorter seek ends too soon for a progress line. */
const minProgressSamples = 100;
/** How often a paused replay wakes up. */
const idleMs = 60_000;

/**
 * Plays a recording on the screen. The controls only move the position, and one loop loads whatever that position
 * needs. As a source, the player yields each sample once, however often it is played, and runs until it is closed.
 */
export class Player implements Playback {
  /** For the screen. It ends at the playhead. */
  readonly shownMonitor: Monitor;
  /** For the session. It ends at the last sample that was loaded. */
  readonly loadedMonitor: Monitor;
  paused: number | undefined;
  readonly #history: ReplayHistory;
  readonly #getPace: (at: number) => number;
  readonly #listeners = new Set<() => void>();
  #speed: number;
  /** The sample that counts as the present. A paused screen can show an earlier one. */
  #playhead = -1;
  /** How much of the recording's time has passed since the playhead's sample. */
  #playedMs = 0;
  /** A time that still has to be looked up. */
  #jump: JumpTime | undefined;
  /** A target whose sample number is known only on arrival: that of `--at`, or one in a pipe. */
  #until: { readonly text: string; readonly at: number } | undefined;
  #needsPreview = true;
  #message: string | undefined;
  #notifiedAt = Number.NEGATIVE_INFINITY;
  #isClosed = false;
  #wake: () => void = () => {};

  constructor({ at, speed, getPace = () => 1, ...input }: PlayerOptions) {
    const history = new ReplayHistory(input);
    this.#history = history;
    this.#speed = speed;
    this.#getPace = getPace;
    this.#until = at === undefined ? undefined : { text: '--at', at };
    this.shownMonitor = history.createProxy(
      () => history.preview,
      () => this.#playhead,
    );
    this.loadedMonitor = history.createProxy(
      () => undefined,
      () => history.monitor.newest,
    );
  }

  get status(): NonNullable<Host['replay']> {
    const ended = this.#playhead >= this.last && !this.#isSeeking;
    return { speed: this.#speed, ended, seek: this.#measureProgress() };
  }

  get last(): number {
    const { next, newest } = this.#history;
    return next?.done ? newest : Number.POSITIVE_INFINITY;
  }

  /** Returns the samples that are in memory now. A later seek does not replace them. */
  getHistory(): Monitor {
    return (this.#history.preview ?? this.#history).monitor;
  }

  setSpeed(speed: number): void {
    this.#speed = speed;
    this.#wake();
  }

  pauseAt(number: number): void {
    this.paused = this.#position;
    this.#seekTo(number);
  }

  resume(from: 'shown' | 'playhead'): void {
    if (from === 'playhead') this.#seekTo(this.#playhead);
    this.#playhead = this.#position;
    this.paused = undefined;
    this.#wake();
    this.#notify();
  }

  jump(time: JumpTime): void {
    this.#jump = time;
    this.pauseAt(this.#position);
  }

  takeMessage(): string | undefined {
    const message = this.#message;
    this.#message = undefined;
    return message;
  }

  /** During a seek, the listener is called only often enough for a progress line. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  close(): void {
    this.#isClosed = true;
    this.#history.close();
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<ClusterSample, void> {
    const history = this.#history;
    while (!this.#isClosed) {
      if (this.#jump) await this.#lookUp(this.#jump);
      else if (this.#needsRestart) await this.#restart();
      else if (this.#needsPreview && history.newest >= 0) await this.#loadPreview();
      else if (history.next === undefined && this.#position >= history.newest) await this.#waitForInput();
      else if (this.#isSeeking) yield* this.#seek();
      else yield* this.#play();
      await history.yieldIfBusy();
    }
  }

  get #position(): number {
    return this.paused ?? this.#playhead;
  }

  get #needsRestart(): boolean {
    return this.#position >= 0 && this.#position < this.#history.firstExact;
  }

  get #isSeeking(): boolean {
    return this.#until !== undefined || this.#position > this.#history.newest;
  }

  get #targetAt(): number {
    const { times } = this.#history;
    return this.#until?.at ?? times[this.#position] ?? times.at(-1) ?? 0;
  }

  #moveTo(number: number): void {
    if (this.paused !== undefined) this.paused = number;
    this.#playhead = Math.min(this.last, this.paused === undefined ? number : Math.max(this.#playhead, number));
    this.#playedMs = 0;
  }

  /** Replaces the seek in progress, if the position changes. */
  #seekTo(number: number): void {
    if (number !== this.#position) {
      const history = this.#history;
      const isPreviewed = number > history.newest && this.shownMonitor.momentAt(number) !== undefined;
      if (!isPreviewed) history.preview = undefined;
      this.#needsPreview = !isPreviewed;
      this.#jump = undefined;
      this.#until = undefined;
      // The playhead must not stay at a target that was never reached.
      this.#playhead = Math.min(this.#playhead, history.newest);
      this.#moveTo(number);
    }
    this.#wake();
    this.#notify();
  }

  async #lookUp(time: JumpTime): Promise<void> {
    await this.#history.readAllTimes();
    if (time !== this.#jump) return;
    this.#jump = undefined;
    const { times, hasAllTimes } = this.#history;
    const { index } = locateTime(time, times, this.#position, 'recording');
    const lastAt = times.at(-1) ?? 0;
    const at = 'at' in time ? time.at : resolveTimeOfDay(time.msOfDay, lastAt + dayMs / 2);
    if (index === undefined && !hasAllTimes && at > lastAt) this.#until = { text: time.text, at: at + 1 };
    else this.#message = this.#explainMiss(time);
    this.#seekTo(index ?? this.#position);
  }

  #explainMiss(time: JumpTime): string | undefined {
    const { times, hasAllTimes } = this.#history;
    const { index, problem } = locateTime(time, times, this.#position, 'recording');
    if (index !== undefined || hasAllTimes) return problem;
    const [startAt = 0] = times;
    return `${time.text} is outside the recording, which starts at ${formatDay(startAt)} ${formatClock(startAt)} UTC`;
  }

  async #restart(): Promise<void> {
    const history = this.#history;
    if (history.rereadProblem === undefined) await history.restart();
    if (history.rereadProblem === undefined) this.#playhead = this.#position;
    else if (this.#needsRestart) {
      this.#moveTo(history.firstExact);
      this.#message = `this is the oldest sample in memory, and ${history.rereadProblem}`;
    }
    this.#notify();
  }

  async #loadPreview(): Promise<void> {
    this.#needsPreview = false;
    if (!this.#isSeeking) return;
    const isOutdated = () => this.#needsPreview || this.#isClosed;
    const preview = await this.#history.readPreview(
      this.#targetAt,
      (sample, number) => !isOutdated() && this.#isWithinSeek(sample, number),
    );
    if (preview === undefined || isOutdated()) return;
    this.#history.preview = preview;
    this.#moveTo(preview.offset + preview.monitor.newest);
    this.#notify();
  }

  #isWithinSeek({ at }: ClusterSample, number: number): boolean {
    return number === 0 || (this.#until ? at < this.#until.at : number <= this.#position);
  }

  /** A key ends the wait, so that a stalled pipe does not block the samples in memory. */
  async #waitForInput(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#wake = resolve;
      this.#history.readNext().then(resolve, reject);
    });
    if (this.#history.next?.done) this.#notify();
  }

  /** Loads one sample toward the target. */
  async *#seek(): AsyncGenerator<ClusterSample, void> {
    const history = this.#history;
    const sample = history.next?.value;
    if (sample && this.#isWithinSeek(sample, history.newest + 1)) yield* history.loadNext();
    else if (history.next) {
      if (this.#until) this.#message = this.#explainMiss(this.#until);
      this.#until = undefined;
      this.#moveTo(history.newest);
    }
    if (this.#until) this.#moveTo(Math.max(this.#position, history.newest));
    if (!this.#isSeeking) history.preview = undefined;
    if (!this.#isSeeking || performance.now() - this.#notifiedAt >= progressIntervalMs) this.#notify();
  }

  /** Shows the next sample if it is due, and otherwise waits for that or for a key. */
  async *#play(): AsyncGenerator<ClusterSample, void> {
    const history = this.#history;
    const from = this.#playhead;
    if (this.paused !== undefined || from >= this.last) return await this.#sleep(idleMs);
    const rate = this.#speed * this.#getPace(history.times[from] ?? 0);
    const remainingMs = (history.delaysMs[from + 1] ?? 0) - this.#playedMs;
    if (remainingMs > 0 && Number.isFinite(rate)) {
      const started = performance.now();
      await this.#sleep(Math.min(idleMs, remainingMs / rate));
      if (from === this.#position) this.#playedMs += (performance.now() - started) * rate;
      return;
    }
    if (from === history.newest) yield* history.loadNext();
    if (this.paused === undefined && from === this.#playhead) this.#moveTo(from + 1);
    this.#notify();
  }

  async #sleep(ms: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, ms);
    this.#wake = resolve;
    await promise;
    clearTimeout(timer);
  }

  #measureProgress(): SeekProgress | undefined {
    const { newest, preview, times } = this.#history;
    const targetAt = this.#targetAt;
    if (this.#needsRestart) return { targetAt, fraction: 0, hasPreview: false };
    if (!this.#until && !preview && this.#position - newest < minProgressSamples) return undefined;
    const [startAt = 0] = times;
    const fraction = clamp(((times[newest] ?? startAt) - startAt) / Math.max(1, targetAt - startAt), 0, 1);
    return { targetAt, fraction, hasPreview: preview !== undefined };
  }

  #notify(): void {
    this.#notifiedAt = performance.now();
    for (const listener of this.#listeners) listener();
  }
}
