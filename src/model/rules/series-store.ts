import { hasResponded, isUnstarted, seesLeader } from '../sample/access.ts';
import { type Labels, listSeries, type MetricSet } from '../sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';

/** One scraped target: its labels, its metrics page, and values from other sources. */
type ScrapeTarget = {
  readonly labels: Labels;
  readonly set?: MetricSet | undefined;
  readonly values: readonly { readonly name: string; readonly labels?: Labels | undefined; readonly value: number }[];
};

/** One scrape of all targets; `at` is wall time in ms. */
export type Scrape = { readonly at: number; readonly targets: readonly ScrapeTarget[] };

/** The history of a series. The value `undefined` marks its end (the staleness marker of Prometheus). */
export type StoredSeries = {
  readonly labels: Labels;
  readonly times: readonly number[];
  readonly values: readonly (number | undefined)[];
};

export type SeriesStore = {
  push(scrape: Scrape): void;
  getSeries(name: string): readonly StoredSeries[];
  /** Wall time (ms) of the first scrape; undefined before it. */
  readonly since: number | undefined;
};

type MutableSeries = { labels: Labels; times: number[]; values: (number | undefined)[]; lastScrape: number };

/** `retention` maps each series name to the seconds of history to keep. */
export function createSeriesStore(retention: ReadonlyMap<string, number>): SeriesStore {
  const byName = new Map<string, Map<string, MutableSeries>>([...retention.keys()].map((name) => [name, new Map()]));
  let since: number | undefined;
  let scrapes = 0;

  function add(name: string, labels: Labels, at: number, value: number) {
    const series = byName.get(name);
    if (!series) return;
    const stored = series.getOrInsertComputed(toLabelsKey(labels), () => ({
      labels,
      times: [],
      values: [],
      lastScrape: 0,
    }));
    stored.times.push(at);
    stored.values.push(value);
    stored.lastScrape = scrapes;
  }

  function markStaleAndPrune(at: number) {
    for (const [name, series] of byName) {
      const oldest = at - ((retention.get(name) ?? 0) + 60) * 1000;
      for (const [key, stored] of series) {
        if (stored.lastScrape !== scrapes && stored.values.at(-1) !== undefined) {
          stored.times.push(at);
          stored.values.push(undefined);
        }
        const firstKept = stored.times.findIndex((time) => time >= oldest);
        if (firstKept < 0) series.delete(key);
        else if (firstKept > 64) {
          stored.times.splice(0, firstKept);
          stored.values.splice(0, firstKept);
        }
      }
    }
  }

  return {
    push({ at, targets }) {
      scrapes += 1;
      since ??= at;
      for (const target of targets) {
        for (const { name, labels, value } of target.values) add(name, { ...labels, ...target.labels }, at, value);
        if (!target.set) continue;
        for (const name of byName.keys()) {
          for (const { labels, value } of listSeries(target.set, name))
            add(name, withTargetLabels(labels, target.labels), at, value);
        }
      }
      markStaleAndPrune(at);
    },
    getSeries: (name) => [...(byName.get(name)?.values() ?? [])],
    get since() {
      return since;
    },
  };
}

/** Equal label sets have equal keys. */
export function toLabelsKey(labels: Labels): string {
  const key = () =>
    Object.keys(labels)
      .sort()
      .map((label) => `${label}=${labels[label]}`)
      .join('\u0001');
  return labelKeys.getOrInsertComputed(labels, key);
}

/** Cached, because metrics pages reuse their label objects for hours. */
function withTargetLabels(labels: Labels, target: Labels): Labels {
  const perTarget = joinedLabels.getOrInsertComputed(labels, () => new Map());
  return perTarget.getOrInsertComputed(toLabelsKey(target), () => ({ ...labels, ...target }));
}

const labelKeys = new WeakMap<Labels, string>();
const joinedLabels = new WeakMap<Labels, Map<string, Labels>>();

/** Mimics a Prometheus scrape: one target per started member, with the member id as `instance`. */
export function toScrape(sample: ClusterSample): Scrape {
  return { at: sample.at, targets: sample.members.filter((member) => !isUnstarted(member)).map(toTarget) };
}

/** Any response counts as up, because on RKE2 and K3s a healthy member's metrics can be unreachable. */
function toTarget(member: MemberSample): ScrapeTarget {
  const up = { name: 'up', value: Number(hasResponded(member)) };
  return {
    labels: { instance: member.id, job: 'etcd' },
    set: member.metrics?.set,
    values: [up, ...(member.metrics ? [] : listStatusValues(member))],
  };
}

/** Values from Status that stand in for series of a metrics page that cannot be read. */
function listStatusValues(member: MemberSample): ScrapeTarget['values'] {
  const { status } = member;
  if (!status) return [];
  return [
    { name: 'etcd_server_has_leader', value: Number(seesLeader(member) ?? 0) },
    { name: 'etcd_server_is_learner', value: Number(status.learner) },
    { name: 'etcd_server_id', labels: { server_id: member.id }, value: 1 },
    { name: 'etcd_mvcc_db_total_size_in_bytes', value: status.dbSizeBytes },
    ...(status.dbInUseBytes ? [{ name: 'etcd_mvcc_db_total_size_in_use_in_bytes', value: status.dbInUseBytes }] : []),
    ...(status.quotaBytes ? [{ name: 'etcd_server_quota_backend_bytes', value: status.quotaBytes }] : []),
  ];
}
