import { isDue } from '../basics/due.ts';
import { statusLine } from '../summary/status-line.ts';
import type { ClusterView } from '../view/view.ts';
import type { Heartbeat } from './notice.ts';

/** What the daemon says of itself; without a summary that of the view is taken. */
type Said = Pick<Heartbeat, 'status' | 'firing'> & { readonly summary?: string };

/** Makes a heartbeat with the first sample, and then one every so many seconds. */
export function createHeartbeatClock(everySeconds: number) {
  let seconds = everySeconds;
  let last: number | undefined;
  return {
    /** The heartbeat that is due with this sample, by its monotonic ms. */
    due(view: ClusterView, mono: number, now: Said): Heartbeat | undefined {
      if (!isDue(mono, last, seconds, view.intervalSeconds)) return undefined;
      last = mono;
      return { kind: 'heartbeat', at: view.at, summary: statusLine(view), ...now };
    },
    setEvery(changed: number) {
      seconds = changed;
    },
  };
}
