import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../../lab/cluster/member.ts';
import { runProgram } from '../../../../lab/program/program.ts';
import { createRecordingSwitch } from '../../../../src/cli/run/recording/recording-switch.ts';
import { createScreenHost } from '../../../../src/cli/run/top/screen-host.ts';
import { createSession } from '../../../../src/loop/session.ts';
import { startWatch } from '../../../scenarios/watch.ts';

let clusters: readonly LabCluster[] = [];
let member: LabMember;
beforeAll(async () => {
  clusters = await Promise.all([startCluster(), startCluster()]);
  const [first] = clusters[0]?.members ?? [];
  if (first === undefined) throw new Error('the cluster has a member');
  member = first;
});
afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

const put = (resource: string, from: number, to: number) =>
  member.api.putAll(
    Array.from(
      { length: to - from },
      (_, at) => [`/registry/${resource}/shop/o-${from + at}`, 'x'.repeat(500)] as const,
    ),
  );
const runKeyspace = async (...args: string[]) => {
  const asked = ['diagnose', 'keyspace', '--window', '0.5', '-o', 'json', '--endpoints', member.clientUrl, ...args];
  const { stdout, stderr } = await runProgram(asked);
  expect(stderr).toBe('');
  return { stdout, result: JSON.parse(stdout).results[0] };
};
const resolveFile = (name: string) => join(clusters[0]?.directory ?? '', name);

test('a count is compared with an earlier one', async () => {
  await put('pods', 0, 100);
  await put('jobs', 0, 8);
  writeFileSync(resolveFile('before.json'), (await runKeyspace()).stdout);
  await put('pods', 100, 110);
  await put('events', 0, 120);
  await member.api.deleteRange('/registry/jobs/');
  const { result } = await runKeyspace('--compare', resolveFile('before.json'));
  expect(result.summary).toMatch(/^\+122 keys and .* since the earlier count; events grew most: \+120 keys, /);
  expect(result.table.columns.slice(5, 7)).toEqual(['KEY DELTA', 'SIZE DELTA']);
  expect(result.table.rows.map((row: string[]) => [row[0], row[1], row[5]])).toEqual([
    ['events', '120', '+120'],
    ['pods', '110', '+10'],
    ['jobs', '0', '-8'],
  ]);
});

test('a count is compared with a recording, which shows the writes made during it', async () => {
  const writing = setInterval(() => void put('leases', 0, 1).catch(() => undefined), 200);
  const args = ['record', resolveFile('r.ndjson'), '-d', '1', '-n', '4', '--endpoints', member.clientUrl];
  const { code } = await runProgram([...args, '--data-dir', member.dataDir]).finally(() => clearInterval(writing));
  expect(code).toBe(0);
  writeFileSync(resolveFile('r.ndjson.gz'), gzipSync(readFileSync(resolveFile('r.ndjson'))));
  await put('pods', 110, 130);
  const { result } = await runKeyspace('--compare', resolveFile('r.ndjson.gz'));
  expect(result.summary).toMatch(/^\+20 keys and .* since the recording ended\. Now /);
  const [leases] = result.table.rows;
  expect([leases[0], leases[6]]).toEqual(['leases', '0']);
  expect(Number(leases[5])).toBeGreaterThan(4);
});

test('in top the second count is compared with the first', async () => {
  const cluster = clusters[0] ?? expect.fail('there is a cluster');
  const watched = startWatch(cluster);
  try {
    await watched.nextSamples(1);
    const { monitor } = watched;
    const session = createSession({
      monitor,
      open: () => Promise.reject(new Error('not opened')),
      getRecorder: () => undefined,
    });
    const recording = { get: async () => createRecordingSwitch(undefined), current: undefined };
    const options = {
      session,
      monitor,
      endpoints: [],
      intervalSeconds: 1,
      recording,
      config: undefined,
      actionsDisabledReason: undefined,
    };
    const host = createScreenHost({
      ...options,
      connect: async () => toLabConnection(cluster),
    });
    const count = async () => {
      for await (const event of host.runDiagnostic('keyspace', new AbortController().signal, async () => false))
        if (event.kind === 'result') return event.result.headline;
      return undefined;
    };
    expect(await count()).toMatch(/^\d+ keys, /);
    await put('endpointslices', 0, 5);
    await watched.nextSamples(1);
    expect(await count()).toMatch(/^\+5 keys .* since the earlier count; endpointslices grew most: /);
  } finally {
    await watched.stop();
  }
});

test('does not compare counts from different clusters', async () => {
  const other = clusters[1]?.endpoints[0] ?? '';
  const { stdout } = await runProgram([
    'diagnose',
    'keyspace',
    '--compare',
    resolveFile('before.json'),
    '--endpoints',
    other,
  ]);
  expect(stdout).toContain('- Not compared: the given file is from another cluster.');
});
