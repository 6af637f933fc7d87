import type { Connection } from '../../../etcd/transport/connection.ts';
import type { Session } from '../../../loop/session.ts';
import type { Moment } from '../../../model/history/moment.ts';
import { buildMetricPages, familyWindowSeconds, type MetricPages } from '../../../model/metrics/families.ts';
import type { Monitor } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import type { Host } from '../../../ui/host.ts';

/** Provides all metric families while the screen watches a live cluster, and otherwise those in the history. */
export function createMetricPages(
  monitor: Monitor,
  session: Pick<Session, 'subscribe'>,
  connect: (() => Promise<Connection>) | undefined,
): Pick<Host, 'watchMetricPages' | 'metricPages'> {
  let live: MetricPages | undefined;
  let cached: { readonly moment: Moment | undefined; readonly pages: MetricPages } | undefined;

  function readHistory(number: number): MetricPages {
    const last = monitor.sampleAt(number);
    const first = Math.max(monitor.oldest, monitor.numberAt((last?.at ?? 0) - familyWindowSeconds * 1000));
    const samples = listRetainedSamples(monitor, first, number);
    const partialIds = last?.members.flatMap(({ id, metrics }) => (metrics ? [id] : [])) ?? [];
    return buildMetricPages(samples, new Map(), partialIds);
  }

  async function follow(connection: Connection, signal: AbortSignal, onChange: () => void): Promise<void> {
    const read = (await import('../../../collector/poll/full-pages.ts')).openFullPageReader(connection, signal);
    let samples: readonly ClusterSample[] = [];
    while (!signal.aborted) {
      const newest = monitor.sampleAt(monitor.newest);
      if (newest && newest.mono !== samples.at(-1)?.mono) {
        const { sample, declared, partialIds } = await read(newest);
        if (signal.aborted) return;
        const recent = samples.filter(({ mono }) => sample.mono - mono <= familyWindowSeconds * 1000);
        // A rate needs two samples, however long the interval is.
        samples = [...(recent.length > 0 ? recent : samples.slice(-1)), sample];
        live = buildMetricPages(samples, declared, partialIds);
        onChange();
      } else await waitForSample(session, signal);
    }
  }

  return {
    watchMetricPages(onChange, onError) {
      const controller = new AbortController();
      connect?.()
        .then((connection) => follow(connection, controller.signal, onChange))
        .catch(onError);
      return () => {
        controller.abort();
        live = undefined;
        cached = undefined;
      };
    },
    metricPages(paused) {
      if (paused === undefined && live) return live;
      const number = paused ?? monitor.newest;
      // A replay that is still seeking does not have this moment yet.
      const moment = monitor.momentAt(number);
      if (cached === undefined || cached.moment !== moment) cached = { moment, pages: readHistory(number) };
      return cached.pages;
    },
  };
}

export function waitForSample(session: Pick<Session, 'subscribe'>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      unsubscribe();
      signal.removeEventListener('abort', finish);
      resolve();
    };
    const unsubscribe = session.subscribe(finish);
    signal.addEventListener('abort', finish);
  });
}

/** `first` and `last` are sample numbers, both inclusive. */
const listRetainedSamples = (monitor: Monitor, first: number, last: number): ClusterSample[] =>
  Array.from({ length: last - first + 1 }, (_, offset) => monitor.sampleAt(first + offset) ?? []).flat();
