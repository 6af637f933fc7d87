import { makeValues, type Scene, type Series } from '../evaluate-scene.ts';

const stepCount = 160;
const bounds = ['0.064', '0.256', '0.512', '1.024', '2.048', '+Inf'];

/** Creates a seeded generator of numbers in [0, 1). */
function createRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

/** Generates three members with random values, counter resets and failed scrapes. */
export function generateRandomScene(seed: number, stepSeconds: number): Scene {
  const random = createRandom(seed);
  const series = ['a', 'b', 'c'].flatMap((instance) => generateMemberSeries(instance, random, stepSeconds));
  return { name: `seed ${seed}, a step of ${stepSeconds} s`, stepSeconds, series };
}

function generateMemberSeries(instance: string, random: () => number, stepSeconds: number): Series[] {
  const labels = { job: 'etcd', instance };
  const scrapeFailures = generateRandomWalk(random, [0, 0, 0, 1], 0.1);
  const restarts = Array.from({ length: stepCount }, () => random() < 0.02);
  const makeGauge = (name: string, choices: readonly number[]): Series => {
    const levels = generateRandomWalk(random, choices, 0.06);
    return { name, labels, values: makeValues(stepCount, (step) => (scrapeFailures[step] ? undefined : levels[step])) };
  };
  const makeCounter = (name: string, rates: readonly number[], extraLabels = {}): Series => {
    const levels = generateRandomWalk(random, rates, 0.06);
    let value = 0;
    const values = Array.from({ length: stepCount }, (_, step) => {
      if (restarts[step]) value = 0;
      value += Math.floor((levels[step] ?? 0) * stepSeconds * (0.5 + random()));
      return scrapeFailures[step] ? undefined : value;
    });
    return { name, labels: { ...labels, ...extraLabels }, values };
  };
  const makeHistogram = (name: string): Series[] => {
    const levels = generateRandomWalk(random, [0, 1, 2, 3, 4, 5], 0.05);
    const totals = bounds.map(() => 0);
    const columns: (number | undefined)[][] = bounds.map(() => []);
    for (let step = 0; step < stepCount; step++) {
      if (restarts[step]) totals.fill(0);
      const observations = Math.floor(random() * 50);
      bounds.forEach((_, bucket) => {
        if (bucket >= (levels[step] ?? 0)) totals[bucket] = (totals[bucket] ?? 0) + observations;
        columns[bucket]?.push(scrapeFailures[step] ? undefined : totals[bucket]);
      });
    }
    return bounds.map((le, bucket) => ({
      name: `${name}_bucket`,
      labels: { ...labels, le },
      values: columns[bucket] ?? [],
    }));
  };
  const grpc = { grpc_service: 'etcdserverpb.KV', grpc_method: 'Put', grpc_type: 'unary' };
  return [
    { name: 'up', labels, values: makeValues(stepCount, (step) => (scrapeFailures[step] ? 0 : 1)) },
    makeGauge('etcd_server_has_leader', [1, 1, 1, 0]),
    makeGauge('etcd_server_id', [1]),
    makeGauge('etcd_mvcc_db_total_size_in_bytes', [1e8, 5e8, 9e8, 9.8e8, 1e9]),
    makeGauge('etcd_mvcc_db_total_size_in_use_in_bytes', [5e7, 2e8, 4e8, 9e8]),
    makeGauge('etcd_server_quota_backend_bytes', [1e9]),
    makeCounter('etcd_server_leader_changes_seen_total', [0, 0, 0.02]),
    makeCounter('etcd_server_proposals_failed_total', [0, 0, 0.1, 8]),
    makeCounter('etcd_network_peer_sent_failures_total', [0, 0, 0.3], { To: 'x' }),
    makeCounter('grpc_server_handled_total', [5, 20], { ...grpc, grpc_code: 'OK' }),
    makeCounter('grpc_server_handled_total', [0, 0.3, 3], { ...grpc, grpc_code: 'Unavailable' }),
    ...makeHistogram('etcd_disk_wal_fsync_duration_seconds'),
    ...makeHistogram('etcd_disk_backend_commit_duration_seconds'),
    ...makeHistogram('etcd_network_peer_round_trip_time_seconds'),
  ];
}

/** Picks one of the choices for each step. At each step, it picks again with probability `changeProbability`. */
function generateRandomWalk(random: () => number, choices: readonly number[], changeProbability: number): number[] {
  const pick = () => choices[Math.floor(random() * choices.length)] ?? 0;
  let current = pick();
  return Array.from({ length: stepCount }, () => {
    if (random() < changeProbability) current = pick();
    return current;
  });
}
