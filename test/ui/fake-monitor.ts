import { viewTimeMs } from '../../lab/samples/views.ts';
import type { Trend, TrendRequest } from '../../src/model/metrics/trends.ts';
import type { Monitor } from '../../src/model/monitor.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

const diskBounds = [...Array.from({ length: 14 }, (_, index) => 0.001 * 2 ** index), Number.POSITIVE_INFINITY];

/** Returns a histogram with etcd's disk buckets, in which every operation takes `seconds`. */
export function toHistogram(seconds: number | undefined) {
  if (seconds === undefined) return undefined;
  const bucket = diskBounds.findIndex((bound) => seconds <= bound);
  return { bounds: diskBounds, counts: diskBounds.map((_, index) => (index === bucket ? 100 : 0)) };
}

/** Returns a deterministic trend that varies between 70% and 100% of the member's reading. */
function makeWavyTrend(view: ClusterView | undefined): (request: TrendRequest) => Trend {
  return ({ metric, memberId, columns, secondsPerColumn }) => {
    const current = view?.members.find(({ id }) => id === memberId)?.readings[metric]?.value;
    const values = Array.from({ length: columns }, (_, column) =>
      current === undefined ? undefined : current * (0.7 + 0.3 * Math.abs(Math.sin(column))),
    );
    return {
      startAt: viewTimeMs - columns * secondsPerColumn * 1000,
      values,
      means: values,
      histograms: values.map(toHistogram),
      failed: values.map((value) => value === undefined),
    };
  };
}

/** Builds a read-only monitor from prebuilt views, oldest first. */
export function makeFakeMonitor(views: readonly ClusterView[]): Monitor {
  const clamp = (number: number) => Math.max(0, Math.min(views.length - 1, number));
  return {
    push() {
      throw new Error('the fake monitor does not accept samples');
    },
    get latest() {
      return views.at(-1);
    },
    get oldest() {
      return views.length > 0 ? 0 : -1;
    },
    get newest() {
      return views.length - 1;
    },
    viewAt: (number) => views[clamp(number)],
    numberAt: (time) =>
      Math.max(
        0,
        views.findLastIndex((view) => view.at <= time),
      ),
    trend: (request, number) => makeWavyTrend(number === undefined ? views.at(-1) : views[clamp(number)])(request),
    setWindow() {},
    sampleAt: () => undefined,
    momentAt: () => undefined,
  };
}
