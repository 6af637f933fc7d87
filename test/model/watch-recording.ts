import { createNotifier } from '../../src/model/alerts/notifier.ts';
import type { Thresholds } from '../../src/model/metrics/thresholds.ts';
import { createMonitor, type Monitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { formatCause } from '../../src/model/view/cause.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

/** Who looks: with which window, how often, and whether alerts wait as those of the daemon do. */
const lookers = {
  screen: { windowSeconds: 60, everySeconds: 0 },
  check: { windowSeconds: 5, everySeconds: 0 },
  daemon: { windowSeconds: 60, everySeconds: 15, alertDelay: 'outlast-window' as const },
};

export type Looker = keyof typeof lookers;

/** What one of them has said: every view, and the alerts of which a line was written. */
export type Seen = {
  readonly monitor: Monitor;
  readonly views: readonly ClusterView[];
  readonly lines: readonly { readonly at: number; readonly check: string }[];
};

/** Looks at the samples of a recording as the screen, a check or the daemon would have. */
export async function watch(
  samples: AsyncIterable<ClusterSample> | Iterable<ClusterSample>,
  who: Looker,
  thresholds?: Thresholds,
): Promise<Seen> {
  const { everySeconds, ...looker } = lookers[who];
  const monitor = createMonitor({ ...looker, thresholds });
  const notices = createNotifier(300);
  const views: ClusterView[] = [];
  const lines: { at: number; check: string }[] = [];
  let number = 0;
  for await (const sample of samples) {
    const every = Math.max(1, Math.floor(everySeconds / sample.intervalSeconds));
    number += 1;
    if (number % every !== 0) continue;
    const view = monitor.push({ ...sample, intervalSeconds: sample.intervalSeconds * every });
    // The log of the whole history would be held with each view.
    views.push({ ...view, events: view.events.filter(({ at }) => at === view.at) });
    const { reported } = notices.update(view, sample.mono, () => true);
    for (const { at, state, alert } of reported) if (state === 'firing') lines.push({ at, check: alert.check });
  }
  return { monitor, views, lines };
}

/** Whatever was said above info at the moments that are asked for, each with its time: findings, causes, events, alert lines. */
export function saidAboveInfo({ views, lines }: Seen, isAsked: (at: number) => boolean): readonly string[] {
  const said = views
    .filter(({ at }) => isAsked(at))
    .flatMap(({ at, findings, causes, events }) => [
      ...[...findings, ...causes.map((cause) => ({ ...cause, text: formatCause(cause) }))]
        .filter(({ severity }) => severity !== 'info')
        .map(({ text }) => `${clock(at)} ${text}`),
      ...events
        .filter(({ kind }) => kind === 'WARN' || kind === 'CRIT')
        .map(({ text }) => `${clock(at)} event ${text}`),
    ]);
  return [...said, ...lines.filter(({ at }) => isAsked(at)).map(({ at, check }) => `${clock(at)} line ${check}`)];
}

/** The time of day in UTC, to the second. */
export const clock = (at: number) => new Date(at).toISOString().slice(11, 19);
