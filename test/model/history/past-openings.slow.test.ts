import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { derivePast, type Past } from '../../../src/model/history/past/past.ts';
import { findMemberLabel } from '../../../src/model/sample/raft-status.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

// The oracle compares these openings with the injected faults, within ten seconds. This file shows any smaller change.

/** Times are in seconds before the first sample. */
function formatPast(
  { until, episodes, elections, electionsFrom, outages, notes, leaders }: Past,
  sample: ClusterSample,
) {
  const age = (at: number | undefined) => (at === undefined ? '?' : ((until - at) / 1000).toFixed(1));
  const name = (id: string | undefined) => (id === undefined ? '?' : findMemberLabel(sample, id));
  const flags = (item: object) => Object.entries(item).flatMap(([key, value]) => (value === true ? key : []));
  return [
    ...[...episodes].flatMap(([id, list]) =>
      list.map((one) => [
        name(id),
        one.kind,
        `${age(one.lastSeenAt)}..${age(one.end?.at)}`,
        one.outcome,
        ...one.restarts.map(({ at }) => age(at)),
        ...flags(one),
      ]),
    ),
    ...elections.map((one) => ['election', age(one.at), `${name(one.fromId)}>${name(one.toId)}`, ...flags(one)]),
    ...outages.map((one) => ['outage', `${age(one.from)}..${age(one.to)}`, one.reason, ...flags(one)]),
    ...notes.map(({ kind, memberId, at }) => [name(memberId), kind, age(at)]),
    [
      'leaders since',
      age(electionsFrom),
      ...leaders.map(({ value }) => (value.state === 'leader' ? value.name || '?' : 'none')),
    ],
  ].map((words) => `  ${words.join(' ')}`);
}

test('the past of real openings, from the log, the WAL and both', async () => {
  const fixtures = join(import.meta.dirname, '../../fixtures');
  // Each opening reaches back 15 minutes, so two rounds cover every fault of the run.
  const openings = readdirSync(join(fixtures, 'oracle-past'))
    .filter((file) => file.includes('-cp-'))
    .sort();
  const files = [
    ...[...openings.slice(15, 18), ...openings.slice(-3)].map((file) => `oracle-past/${file}`),
    ...readdirSync(join(fixtures, 'past'))
      .sort()
      .map((file) => `past/${file}`),
  ];
  const lines: string[] = [];
  for (const file of files) {
    const samples = await Array.fromAsync(readSamples(join(fixtures, file)));
    const [first = expect.fail()] = samples;
    const sample = samples.find(({ diagnostics }) => diagnostics?.past) ?? expect.fail();
    const { log, wal, ...rest } = sample.diagnostics?.past ?? {};
    for (const sources of [{ log, wal }, { log }, { wal }]) {
      const past = derivePast({ ...rest, ...sources }, sample, { sampleNumber: 0, at: first.at, mono: first.mono });
      lines.push(`${file}: ${Object.keys(sources).join(', ')}`, ...formatPast(past, sample));
    }
  }
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('../../goldens/past-openings.txt');
});
