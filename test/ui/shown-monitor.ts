import type { Trend, TrendRequest } from '../../src/model/metrics/trends.ts';
import type { Monitor } from '../../src/model/monitor.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { at } from '../model/views.ts';

/** A trend that wobbles around the member's reading, the same on every run. */
function wavyTrend(view: ClusterView | undefined): (request: TrendRequest) => Trend {
  return ({ metric, memberId, columns, secondsPerColumn }) => {
    const now = view?.members.find(({ id }) => id === memberId)?.readings[metric]?.value;
    const values = Array.from({ length: columns }, (_, column) =>
      now === undefined ? undefined : now * (0.7 + 0.3 * Math.abs(Math.sin(column))),
    );
    return {
      startAt: at - columns * secondsPerColumn * 1000,
      values,
      failed: values.map((value) => value === undefined),
    };
  };
}

/** A monitor that holds ready-made views, oldest first. */
export function monitorOf(views: readonly ClusterView[]): Monitor {
  const clamp = (number: number) => Math.max(0, Math.min(views.length - 1, number));
  return {
    push() {
      throw new Error('this monitor only shows');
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
    trend: (request, number) => wavyTrend(number === undefined ? views.at(-1) : views[clamp(number)])(request),
    setWindow() {},
    sampleAt: () => undefined,
  };
}
