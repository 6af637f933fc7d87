import { countVoters, isStatusDenied, seesLeader } from '../../src/model/sample/access.ts';
import type { HostSample, HostStats } from '../../src/model/sample/host-sample.ts';
import type { MemberNode } from '../../src/model/sample/kubernetes-sample.ts';
import { createShape, type MetricSet, type PageShape } from '../../src/model/sample/metric-set.ts';
import type {
  CertificateSample,
  ClockSample,
  ClusterSample,
  EndpointSample,
  ErrorCode,
  ErrorKind,
  LinearizableSample,
  Mark,
  MemberSample,
  MetricsSample,
  StatusSample,
} from '../../src/model/sample/sample.ts';

import type { WriterSample, WritesSample } from '../../src/model/sample/writes-sample.ts';

/** A metrics page as plain numbers, keyed by series. A histogram is given as its buckets. */
export type Page = Readonly<Record<string, number | Buckets>>;

/** Non-cumulative observation counts by upper bound, such as `{ 0.001: 5, 0.002: 1, Infinity: 0 }`. */
export type Buckets = Readonly<Record<string, number>>;

/** The fields of a member that a test sets. The defaults describe a healthy member whose leader is `a`. */
export type MemberPlan = {
  readonly id?: string;
  readonly name?: string;
  readonly learner?: boolean;
  readonly clientUrls?: readonly string[];
  /** If false, the Status call fails with `error`. */
  readonly status?: Partial<StatusSample> | false;
  /** If undefined or false, the member has no metrics. */
  readonly page?: Page | false;
  readonly error?: ErrorKind;
  readonly errorCode?: ErrorCode;
  readonly linearizable?: LinearizableSample;
  /** The monotonic time of the page in ms. Defaults to that of the sample. */
  readonly mono?: number;
  readonly clock?: ClockSample;
  readonly relay?: MetricsSample['relay'];
  readonly servingCertNotAfter?: number;
  readonly host?: HostSample;
  /** The member's Kubernetes node. By default it has the member's name and is ready. */
  readonly node?: Partial<MemberNode>;
};

/** The fields of a sample that a test sets: its time in seconds since `startTimeMs`, and its members by name. */
export type SamplePlan = {
  readonly seconds: number;
  readonly members: Readonly<Record<string, MemberPlan>>;
  /** The offset of the wall clock, in seconds. */
  readonly wallOff?: number;
  readonly interval?: number;
  readonly endpoints?: readonly EndpointSample[];
  readonly given?: readonly string[] | undefined;
  readonly marks?: readonly Mark[];
  readonly certificates?: readonly CertificateSample[];
  readonly clusterId?: string;
};

/** The wall-clock time of second 0. */
export const startTimeMs = Date.UTC(2026, 10, 21, 14, 0, 0);

/** Returns the 64-bit hexadecimal ID of the member named a, b, c and so on. */
export const toMemberId = (name: string): string => `8e9e05c52164694${name.charCodeAt(0).toString(16).at(-1)}`;

/** Builds the WAL statistics of a two-second interval. By default, each write has 600 bytes. */
export function makeWrites(
  writers: readonly (Partial<WriterSample> & Pick<WriterSample, 'resource'>)[],
  changes: Partial<WritesSample> = {},
): WritesSample {
  const completed = writers.map(
    ({ puts = 0, deletes = 0, bytes = 600 * (puts + deletes), keys = [], objects = 1, ...rest }) => {
      return { ...rest, puts, deletes, bytes, objects, keys };
    },
  );
  return {
    seconds: 2,
    memberId: toMemberId('a'),
    writers: completed,
    others: { puts: 0, deletes: 0, bytes: 0 },
    ...changes,
  };
}

const monoStart = 1_000_000;

export function makeSample(plan: SamplePlan): ClusterSample {
  const mono = monoStart + plan.seconds * 1000;
  return {
    at: startTimeMs + (plan.seconds + (plan.wallOff ?? 0)) * 1000,
    mono,
    intervalSeconds: plan.interval ?? 2,
    clusterId: plan.clusterId ?? 'cdf818194e3a8c32',
    members: Object.entries(plan.members).map(([name, member]) => makeMember(name, member, mono)),
    endpoints: plan.endpoints ?? [],
    ...(plan.given ? { given: plan.given } : {}),
    ...(plan.marks ? { marks: plan.marks } : {}),
    ...(plan.certificates ? { certificates: plan.certificates } : {}),
  };
}

export function makeMember(name: string, plan: MemberPlan, mono: number): MemberSample {
  const id = plan.id ?? toMemberId(name);
  const isDown = plan.status === false;
  const kind = plan.error ?? 'refused';
  const text = errorTexts[kind] ?? `connect ECONNREFUSED 10.0.0.1:2379`;
  const code = plan.errorCode ?? defaultCodes[kind];
  return {
    id,
    name: plan.name ?? name,
    endpoint: `https://${name}:2379`,
    peerUrls: [`https://${name}:2380`],
    clientUrls: plan.clientUrls ?? [`https://${name}:2379`],
    learner: plan.learner ?? false,
    ...(isDown
      ? { statusError: { kind, text, ...(code && { code }) } }
      : { status: makeStatus(plan.status || {}, mono, plan.learner) }),
    ...(plan.page
      ? {
          metrics: {
            from: `http://${name}:2381/metrics`,
            seconds: 0.004,
            bytes: 150_000,
            mono: plan.mono ?? mono,
            set: makeMetricSet(plan.page),
            ...(plan.clock ? { clock: plan.clock } : {}),
            ...(plan.relay ? { relay: plan.relay } : {}),
          },
        }
      : { metricsError: { kind, text } }),
    ...(plan.servingCertNotAfter ? { servingCertNotAfter: plan.servingCertNotAfter } : {}),
    ...(plan.host ? { host: plan.host } : {}),
    ...(plan.node ? { node: { name, cordoned: false, ready: true, ...plan.node } } : {}),
    ...(plan.linearizable ? { linearizable: plan.linearizable } : {}),
  };
}

const defaultCodes: Readonly<Partial<Record<ErrorKind, ErrorCode>>> = {
  refused: 'port-closed',
  auth: 'permission-denied',
};

const errorTexts: Readonly<Partial<Record<ErrorKind, string>>> = {
  timeout: 'timeout after 2s',
  auth: 'etcdserver: permission denied',
};

/** The raft index advances every second, because a Kubernetes cluster is never idle. */
function makeStatus(status: Partial<StatusSample>, mono: number, learner = false): StatusSample {
  const entries = 1000n + BigInt(Math.max(0, Math.floor((mono - monoStart) / 1000)));
  return {
    version: '3.5.16',
    leaderId: toMemberId('a'),
    term: 2n,
    raftIndex: entries,
    appliedIndex: entries,
    revision: 900n,
    dbSizeBytes: 20_000_000,
    dbInUseBytes: 15_000_000,
    learner,
    errors: [],
    rttSeconds: 0.002,
    ...status,
  };
}

const shapes = new Map<string, PageShape>();

/** Converts a page to the parser's output. Pages with the same keys share one shape. */
export function makeMetricSet(page: Page): MetricSet {
  const keys: string[] = [];
  const values: number[] = [];
  for (const [key, value] of Object.entries(page)) {
    if (typeof value === 'number') {
      keys.push(key);
      values.push(value);
    } else addHistogram(key, value, keys, values);
  }
  const text = keys.join('\n');
  const shape = shapes.get(text) ?? createShape(keys);
  shapes.set(text, shape);
  return { shape, values: Float64Array.from(values) };
}

function addHistogram(key: string, buckets: Buckets, keys: string[], values: number[]) {
  const [, name = key, labels = ''] = /^([^{]+)(?:\{(.*)\})?$/.exec(key) ?? [];
  const bounds = Object.keys(buckets).sort((a, b) => Number(a) - Number(b));
  let cumulative = 0;
  let sum = 0;
  for (const bound of bounds) {
    cumulative += buckets[bound] ?? 0;
    sum += (buckets[bound] ?? 0) * (bound === 'Infinity' ? 10 : Number(bound));
    keys.push(`${name}_bucket{${labels ? `${labels},` : ''}le="${bound === 'Infinity' ? '+Inf' : bound}"}`);
    values.push(cumulative);
  }
  const labelSuffix = labels ? `{${labels}}` : '';
  keys.push(`${name}_sum${labelSuffix}`, `${name}_count${labelSuffix}`);
  values.push(sum, cumulative);
}

/** Builds a healthy member's page at `seconds`, with 100 fast fsyncs and 50 fast commits per second. */
export function makePage(seconds: number, overrides: Page = {}): Page {
  return {
    process_start_time_seconds: startTimeMs / 1000 - 3600,
    process_cpu_seconds_total: 10 + seconds * 0.05,
    etcd_server_has_leader: 1,
    etcd_server_is_leader: 0,
    etcd_disk_wal_fsync_duration_seconds: { 0.002: seconds * 99, 0.004: seconds, 0.016: 0, Infinity: 0 },
    etcd_disk_backend_commit_duration_seconds: { 0.004: seconds * 50, 0.032: 0, Infinity: 0 },
    etcd_server_leader_changes_seen_total: 1,
    etcd_server_quota_backend_bytes: 2147483648,
    etcd_mvcc_put_total: seconds * 10,
    etcd_mvcc_range_total: seconds * 100,
    ...overrides,
  };
}

/**
 * Builds a sample of the healthy members a (the leader), b and c. In `overrides`, a `down` member refuses connections,
 * a `hung` one times out, and a `gone` one is not in the member list.
 */
export function sampleCluster(
  seconds: number,
  overrides: Readonly<Record<string, MemberPlan | 'down' | 'hung' | 'gone'>> = {},
  plan: Partial<SamplePlan> = {},
): ClusterSample {
  const members: Record<string, MemberPlan> = {};
  for (const name of new Set(['a', 'b', 'c', ...Object.keys(overrides)])) {
    const member = overrides[name] ?? {};
    if (member === 'gone') continue;
    if (member === 'down' || member === 'hung') {
      members[name] = { status: false, page: false, error: member === 'hung' ? 'timeout' : 'refused' };
    } else members[name] = { page: makePage(seconds), ...member };
  }
  return withRead(makeSample({ seconds, members, ...plan }));
}

/** Adds the reads of a poll. With quorum, each voter whose plan has no read serves one. */
export function withRead(sample: ClusterSample): ClusterSample {
  const { healthy, needed } = countVoters(sample);
  const served = { at: sample.at, seconds: 0.002 };
  return {
    ...sample,
    members: sample.members.map((member) => {
      const isServing =
        healthy >= needed &&
        !member.learner &&
        (member.status || isStatusDenied(member)) &&
        seesLeader(member) !== false;
      return { ownReads: { total: 0, slow: 0 }, ...(isServing && { linearizable: served }), ...member };
    }),
  };
}

/** Counts the RTT observations for one peer after `seconds`. Its two probers each add one at 2, 18, 34 and so on. */
export const countRoundTrips = (seconds: number): number => 2 * Math.floor((seconds + 14) / 16);

/**
 * Builds an idle two-core host at `seconds`. `perSecond` overrides the counter rates, and `overrides` the other fields.
 */
export function makeHostSample(
  seconds: number,
  perSecond: HostStats = {},
  overrides: Partial<HostSample> = {},
): HostSample {
  const idle: HostStats = { cpuSeconds: 2, busySeconds: 0.2, stolenSeconds: 0, ioWaitSeconds: 0.02, swappedPages: 0 };
  const etcd: HostStats = { etcdWaitSeconds: 0.005, etcdTurns: 100, etcdThrottles: 0, etcdMajorFaults: 0 };
  const counters = Object.entries({ ...idle, ...etcd, ...perSecond }).flatMap(([name, rate]) =>
    rate === undefined ? [] : [[name, rate * (1000 + seconds)]],
  );
  return {
    upSeconds: 5000 + seconds,
    etcdStartSeconds: 40,
    etcdSwappedBytes: 0,
    ...Object.fromEntries(counters),
    ...overrides,
  };
}
