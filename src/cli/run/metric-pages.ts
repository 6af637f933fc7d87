import type { Connection } from '../../collector/wire/connection.ts';
import type { Session } from '../../loop/session.ts';
import { familySeconds, type MetricPages, metricPagesOf } from '../../model/metrics/families.ts';
import type { Monitor } from '../../model/monitor.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import type { Host } from '../../ui/host.ts';

/** The families of the metrics pages for the screen: all of them while it looks at a live cluster, else those of the samples that are held. */
export function createMetricPages(
  monitor: Monitor,
  session: Pick<Session, 'subscribe'>,
  connect: (() => Promise<Connection>) | undefined,
): Pick<Host, 'watchMetricPages' | 'metricPages'> {
  let live: MetricPages | undefined;
  let held: { readonly number: number; readonly pages: MetricPages } | undefined;

  function heldAt(number: number): MetricPages {
    const last = monitor.sampleAt(number);
    const first = Math.max(monitor.oldest, monitor.numberAt((last?.at ?? 0) - familySeconds * 1000));
    const samples = Array.from({ length: number - first + 1 }, (_, at) => monitor.sampleAt(first + at) ?? []).flat();
    const partly = last?.members.flatMap(({ id, metrics }) => (metrics ? [id] : [])) ?? [];
    return metricPagesOf(samples, new Map(), partly);
  }

  async function follow(connection: Connection, signal: AbortSignal, changed: () => void): Promise<void> {
    const read = (await import('../../collector/poll/whole-pages.ts')).openWholePages(connection, signal);
    let samples: readonly ClusterSample[] = [];
    while (!signal.aborted) {
      const newest = monitor.sampleAt(monitor.newest);
      if (newest && newest.mono !== samples.at(-1)?.mono) {
        const { sample, declared, partly } = await read(newest);
        if (signal.aborted) return;
        const recent = samples.filter(({ mono }) => sample.mono - mono <= familySeconds * 1000);
        // A rate needs two, however long the interval is.
        samples = [...(recent.length > 0 ? recent : samples.slice(-1)), sample];
        live = metricPagesOf(samples, declared, partly);
        changed();
      } else await nextSample(session, signal);
    }
  }

  return {
    watchMetricPages(changed, failed) {
      const ending = new AbortController();
      connect?.()
        .then((connection) => follow(connection, ending.signal, changed))
        .catch(failed);
      return () => {
        ending.abort();
        [live, held] = [undefined, undefined];
      };
    },
    metricPages(paused) {
      if (paused === undefined && live) return live;
      const number = paused ?? monitor.newest;
      if (held?.number !== number) held = { number, pages: heldAt(number) };
      return held.pages;
    },
  };
}

function nextSample(session: Pick<Session, 'subscribe'>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      stop();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const stop = session.subscribe(end);
    signal.addEventListener('abort', end);
  });
}
