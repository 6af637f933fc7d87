import type { Session } from '../../../loop/session.ts';
import type { Monitor } from '../../../model/monitor.ts';
import { canReadTwice } from '../../../system/regular-file.ts';
import type { SeekProgress } from '../../../ui/host.ts';
import { clamp } from '../../../util/math.ts';

/** Tracks a replay while it fast-forwards to `--at`. */
export type Seek = {
  /** The monitor to show: the preview while there is one, and otherwise the one that gets every sample. */
  readonly monitor: Monitor;
  /** Undefined once the target is reached. */
  readonly progress: () => SeekProgress | undefined;
  /**
   * Replays the last minutes before the target into `preview`. Alerts and the timeline depend on every earlier sample,
   * so the screen shows the preview until the full replay has caught up.
   */
  readonly loadPreview: (path: string, preview: Monitor) => Promise<void>;
  readonly finish: () => void;
  /** Subscribes to the session. While seeking, the listener is called only often enough for a progress line. */
  readonly subscribe: (session: Session, listener: () => void) => () => void;
};

/** `offset` is the number of the preview's first sample in the full replay. */
type Preview = { readonly monitor: Monitor; readonly offset: number; isReady: boolean };

const progressIntervalMs = 250;
/** The longest window of a check. */
const previewMs = 15 * 60_000;
/** With fewer earlier samples, the full replay is almost as fast as a preview. */
const minSkippedSamples = 200;

export function createSeek(full: Monitor, at: number | undefined): Seek {
  let targetAt = at;
  let preview: Preview | undefined;
  let startAt: number | undefined;
  let notifiedAt = Number.NEGATIVE_INFINITY;
  const listeners = new Set<() => void>();
  const notify = () => {
    notifiedAt = performance.now();
    for (const listener of listeners) listener();
  };
  const notifyIfDue = () => {
    if (targetAt === undefined || performance.now() - notifiedAt >= progressIntervalMs) notify();
  };
  const finish = () => {
    targetAt = undefined;
    preview = undefined;
    notify();
  };
  return {
    monitor: switchMonitor(full, () => preview),
    progress() {
      if (targetAt === undefined) return undefined;
      const now = full.latest?.at;
      const share = now === undefined || startAt === undefined ? 0 : (now - startAt) / (targetAt - startAt);
      return { targetAt, fraction: clamp(share, 0, 1), hasPreview: preview?.isReady === true };
    },
    async loadPreview(path, monitor) {
      const until = targetAt;
      if (until === undefined || !canReadTwice(path)) return;
      try {
        const { readSamplesFrom } = await import('../../../collector/recording/read-samples.ts');
        for await (const { number, sample } of readSamplesFrom(path, until - previewMs)) {
          if (sample.at >= until || number < minSkippedSamples) break;
          preview ??= { monitor, offset: number, isReady: false };
          monitor.push(sample);
          notifyIfDue();
        }
        if (preview) preview.isReady = true;
      } catch {
        // The full replay reports the error.
        preview = undefined;
      }
      notify();
    },
    finish,
    subscribe(session, listener) {
      listeners.add(listener);
      const unsubscribe = session.subscribe(() => {
        startAt ??= full.latest?.at;
        if (session.ended()) finish();
        else notifyIfDue();
      });
      return () => {
        listeners.delete(listener);
        unsubscribe();
      };
    },
  };
}

/** A sample has the same number in both monitors, so a paused screen keeps its moment when the preview ends. */
function switchMonitor(full: Monitor, getPreview: () => Preview | undefined): Monitor {
  const getActive = () => getPreview()?.monitor ?? full;
  const offset = () => getPreview()?.offset ?? 0;
  return {
    push: full.push,
    get latest() {
      return getActive().latest;
    },
    get oldest() {
      return getActive().oldest + offset();
    },
    get newest() {
      return getActive().newest + offset();
    },
    viewAt: (number) => getActive().viewAt(number - offset()),
    numberAt: (at) => getActive().numberAt(at) + offset(),
    trend: (request, number) => getActive().trend(request, number === undefined ? undefined : number - offset()),
    sampleAt: (number) => getActive().sampleAt(number - offset()),
    momentAt: (number) => getActive().momentAt(number - offset()),
    setWindow(seconds) {
      full.setWindow(seconds);
      getPreview()?.monitor.setWindow(seconds);
    },
  };
}
