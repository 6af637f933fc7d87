import { makeValues, type Scene, type Series } from '../evaluate-scene.ts';

const stepSeconds = 30;
const stepCount = 180;
const members = ['a', 'b', 'c'];
const toMinutes = (step: number) => (step * stepSeconds) / 60;
const isWithin = (step: number, from: number, to: number) => toMinutes(step) >= from && toMinutes(step) < to;

type ValueAtStep = (step: number, instance: string) => number | undefined;

/** Returns one series per member. */
function makeSeries(name: string, getValue: ValueAtStep, labels: Series['labels'] = {}): Series[] {
  return members.map((instance) => ({
    name,
    labels: { job: 'etcd', instance, ...labels },
    values: makeValues(stepCount, (step) => getValue(step, instance)),
  }));
}

/** Returns a counter that grows by `rate` per second and resets to 0 at the steps in `resets`. */
function makeCounter(rate: (step: number) => number, resets: readonly number[] = []): (step: number) => number {
  return (step) => {
    let value = 0;
    for (let at = 1; at <= step; at++) value = (resets.includes(at) ? 0 : value) + rate(at) * stepSeconds;
    return Math.round(value * 1000) / 1000;
  };
}

/** Returns a histogram for member b with one observation per second, in the bucket that `bound` returns. */
function makeHistogram(
  name: string,
  bounds: readonly number[],
  bound: (step: number) => number,
  resets: readonly number[],
) {
  return [...bounds, Number.POSITIVE_INFINITY].flatMap((upper) =>
    makeSeries(
      `${name}_bucket`,
      (step, instance) =>
        instance === 'b' ? makeCounter((at) => (upper >= bound(at) ? 1 : 0), resets)(step) : undefined,
      { le: upper === Number.POSITIVE_INFINITY ? '+Inf' : String(upper) },
    ).filter(({ labels }) => labels.instance === 'b'),
  );
}

const latencyBounds = [0.064, 0.128, 0.256, 0.512, 1.024, 2.048];
const makeScene = (name: string, ...series: readonly Series[]): Scene => ({ name, stepSeconds, series });
const grpc = { grpc_service: 'etcdserverpb.KV', grpc_method: 'Put', grpc_type: 'unary' };

/** Cluster incidents, expressed as the series that the members would expose. */
export const scenes: readonly Scene[] = [
  makeScene(
    'one member down for 45 minutes, its series gone',
    ...makeSeries('up', (step, instance) => (instance === 'c' && isWithin(step, 10, 55) ? 0 : 1)),
    ...makeSeries('etcd_server_has_leader', (step, instance) =>
      instance === 'c' && isWithin(step, 10, 55) ? undefined : 1,
    ),
    ...makeSeries('etcd_server_id', (step, instance) => (instance === 'c' && isWithin(step, 10, 55) ? undefined : 1)),
    ...makeSeries(
      'etcd_network_peer_sent_failures_total',
      (step, instance) => (instance === 'c' ? undefined : makeCounter((at) => (isWithin(at, 10, 55) ? 0.5 : 0))(step)),
      { To: 'c' },
    ).filter(({ labels }) => labels.instance !== 'c'),
  ),
  makeScene(
    'quorum lost, found again, flapping leader flag',
    ...makeSeries('up', (step, instance) => (instance !== 'a' && isWithin(step, 20, 40) ? 0 : 1)),
    ...makeSeries('etcd_server_has_leader', (step, instance) => {
      if (instance !== 'a') return isWithin(step, 20, 40) ? undefined : 1;
      return isWithin(step, 20, 40) || (isWithin(step, 50, 60) && step % 4 === 0) ? 0 : 1;
    }),
  ),
  makeScene(
    'leader changes, a restart in the middle, a series that begins late',
    ...makeSeries('etcd_server_leader_changes_seen_total', (step, instance) => {
      if (instance === 'c' && step < 60) return undefined;
      if (instance === 'b' && step >= 70) return 1;
      return 1 + [21, 24, 27, 30, 33, 90, 93].filter((at) => step >= at).length;
    }),
  ),
  makeScene(
    'leader changes where no series was before',
    ...makeSeries('etcd_server_leader_changes_seen_total', (step) =>
      step < 20 ? undefined : [20, 22, 24, 26, 28].filter((at) => step >= at).length,
    ),
  ),
  makeScene(
    'failed proposals: a burst, then too many for half an hour, with a reset',
    ...makeSeries('etcd_server_proposals_failed_total', (step, instance) =>
      makeCounter((at) => (isWithin(at, 3, 4) ? 2 : isWithin(at, 20, 60) ? 7 : 0), instance === 'b' ? [70] : [])(step),
    ),
  ),
  makeScene(
    'slow log, slower, well again; the process restarts twice',
    ...makeHistogram(
      'etcd_disk_wal_fsync_duration_seconds',
      latencyBounds,
      (step) => (isWithin(step, 10, 35) ? 1.024 : isWithin(step, 35, 60) ? 2.048 : 0.064),
      [45, 90],
    ),
    ...makeHistogram(
      'etcd_disk_backend_commit_duration_seconds',
      latencyBounds,
      (step) => (isWithin(step, 15, 50) ? 0.512 : 0.128),
      [45],
    ),
    ...makeHistogram(
      'etcd_network_peer_round_trip_time_seconds',
      latencyBounds,
      (step) => (isWithin(step, 5, 30) ? 0.256 : 0.064),
      [],
    ),
  ),
  makeScene(
    'database near its quota, then defragmented; one member shows it only now and then',
    ...makeSeries('etcd_mvcc_db_total_size_in_bytes', (step, instance) =>
      instance === 'c' && step % 7 > 2 ? undefined : isWithin(step, 10, 45) ? 2_080_000_000 : 400_000_000,
    ),
    ...makeSeries('etcd_mvcc_db_total_size_in_use_in_bytes', (step) =>
      isWithin(step, 30, 80) ? 150_000_000 : 390_000_000,
    ),
    ...makeSeries('etcd_server_quota_backend_bytes', () => 2_147_483_648),
  ),
  makeScene(
    'steady growth, then none',
    ...makeSeries('etcd_mvcc_db_total_size_in_bytes', (step, instance) =>
      instance === 'a' ? 100_000_000 + Math.min(step, 70) * 4_000_000 : 100_000_000,
    ),
    ...makeSeries('etcd_server_quota_backend_bytes', () => 2_147_483_648),
  ),
  makeScene(
    'failing and slow calls; cancelled watches',
    ...makeSeries(
      'grpc_server_handled_total',
      (step, instance) => makeCounter((at) => (instance === 'a' && isWithin(at, 12, 40) ? 9 : 10), [50])(step),
      { ...grpc, grpc_code: 'OK' },
    ),
    ...makeSeries(
      'grpc_server_handled_total',
      (step, instance) =>
        instance === 'a' && step >= 20
          ? makeCounter((at) => (isWithin(at, 12, 30) ? 0.3 : isWithin(at, 30, 60) ? 1 : 0))(step)
          : undefined,
      { ...grpc, grpc_code: 'Unavailable' },
    ).filter(({ labels }) => labels.instance === 'a'),
    ...makeSeries('grpc_server_handled_total', (step) => makeCounter(() => 3)(step), {
      grpc_service: 'etcdserverpb.Watch',
      grpc_method: 'Watch',
      grpc_type: 'bidi_stream',
      grpc_code: 'Canceled',
    }),
    ...[0.1, 0.3, Number.POSITIVE_INFINITY].flatMap((upper) =>
      makeSeries(
        'grpc_server_handling_seconds_bucket',
        (step) => makeCounter((at) => (upper >= (isWithin(at, 20, 50) ? 0.3 : 0.1) ? 5 : 0))(step),
        { ...grpc, le: upper === Number.POSITIVE_INFINITY ? '+Inf' : String(upper) },
      ),
    ),
  ),
  makeScene('a backup that fails', {
    name: 'kube_job_status_failed',
    labels: { job: 'kube', job_name: 'etcd-backup-27' },
    values: makeValues(stepCount, (step) => (isWithin(step, 20, 30) ? 1 : 0)),
  }),
  makeScene(
    'an even number of members',
    ...['a', 'b', 'c', 'd'].map((instance) => ({
      name: 'etcd_server_id',
      labels: { job: 'etcd', instance, server_id: instance },
      values: makeValues(stepCount, (step) => (instance === 'd' && !isWithin(step, 10, 40) ? undefined : 1)),
    })),
  ),
];
