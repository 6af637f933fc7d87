import { rmSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import {
  encodeEncryptedObject,
  encodeJsonObject,
  encodeProtobufObject,
} from '../../../lab/clients/kubernetes-object.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { eventually } from '../../../lab/wait.ts';
import { createWalSampler } from '../../../src/etcd/wal/wal-sampler.ts';
import type { WritesSample } from '../../../src/model/sample/writes-sample.ts';
import { startPolling } from '../../collector/polling.ts';

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

async function startTestCluster(options: Parameters<typeof startCluster>[0]): Promise<LabCluster> {
  const started = await startCluster(options);
  closers.push(started.stop);
  return started;
}

/** Starts counting the writes in the member's WAL. */
async function countFrom({ dataDir }: LabMember) {
  const log = createWalSampler({ dataDir });
  closers.push(log.close);
  const samples: WritesSample[] = [await log.read(60, undefined)];
  const counts = () => {
    const sum: Record<string, number> = {};
    for (const { resource, namespace, writer, puts, deletes } of samples.flatMap(({ writers }) => writers)) {
      const label = [resource, namespace ?? '-', writer ?? '?'].join(' ');
      if (puts > 0) sum[label] = (sum[label] ?? 0) + puts;
      if (deletes > 0) sum[`${label} deleted`] = (sum[`${label} deleted`] ?? 0) + deletes;
    }
    return sum;
  };
  return {
    counts,
    samples,
    /** Reads the WAL up to the member's current Raft index. */
    readAll: async ({ api }: LabMember) => {
      const { raftIndex } = await api.status();
      await eventually(async () => {
        samples.push(await log.read(60, undefined));
        return (samples.at(-1)?.index ?? 0) >= Number(raftIndex);
      });
      return counts();
    },
  };
}

const buildManagers = (name: string) => [{ name, seconds: 1_766_000_000 }];
const planted = 'planted-password-4711';

/** The test writes: how many, the key, the value, and the label under which they must be counted. */
const writes: readonly (readonly [times: number, key: string, value: string | Uint8Array, as: string])[] = [
  [
    40,
    '/registry/pods/web/p',
    encodeProtobufObject({ kind: 'Pod', name: 'p', managers: buildManagers('kubelet') }),
    'pods web kubelet',
  ],
  [
    25,
    '/registry/configmaps/ci/c',
    encodeProtobufObject({ kind: 'ConfigMap', name: 'c', managers: buildManagers('label-sync'), data: { a: planted } }),
    'configmaps ci label-sync',
  ],
  [
    9,
    '/registry/example.com/widgets/ci/w',
    encodeJsonObject({ kind: 'Widget', name: 'w', managers: buildManagers('operator') }),
    'widgets.example.com ci operator',
  ],
  [
    7,
    '/registry/secrets/ci/s',
    encodeProtobufObject({ kind: 'Secret', name: 's', managers: buildManagers('helm'), data: { password: planted } }),
    'secrets ci ?',
  ],
  [5, '/registry/configmaps/web/e', encodeEncryptedObject(300), 'configmaps web ?'],
  [11, '/service/postgres/leader', planted, '/service/postgres/ - ?'],
];
const written = Object.fromEntries(writes.map(([times, , , as]) => [as, times]));

async function writeAll({ api }: LabMember) {
  for (const [times, key, value] of writes)
    for (let time = 0; time < times; time += 1) await api.put(`${key}${time % 5}`, value);
}

describe.each(['3.4', '3.5'] as const)('the WAL of a member of etcd %s', (version) => {
  test('shows every cluster write, whichever member received it, without values', async () => {
    const { members } = await startTestCluster({ members: 3, version });
    const [first, second, third] = members as [LabMember, LabMember, LabMember];
    const log = await countFrom(first);
    await writeAll(second);
    await third.api.deleteRange('/registry/pods/web/');
    expect(await log.readAll(third)).toEqual({ ...written, 'pods web ? deleted': 1 });
    expect(JSON.stringify(log.samples)).not.toContain(planted);
  });

  test('is not double-counted across leader loss and a restart', async () => {
    const lab = await startTestCluster({ members: 3, version });
    const leader = await waitForLeader(lab);
    const [read, other] = lab.members.filter((member) => member !== leader) as [LabMember, LabMember];
    const log = await countFrom(read);
    await writeAll(other);
    await kill9(leader);
    await eventually(() => other.api.put('/after/a', 'x').then(() => true));
    await log.readAll(other);
    await restart(lab, read);
    await eventually(() => other.api.put('/after/b', 'x').then(() => true));
    const counts = await log.readAll(other);
    // A write that failed while there was no leader can still be in the WAL.
    expect(counts['/after/ - ?']).toBeGreaterThanOrEqual(2);
    delete counts['/after/ - ?'];
    expect(counts).toEqual(written);
  });
});

test('a poller adds WAL data to its samples and continues when the WAL is gone', async () => {
  const { members, endpoints } = await startTestCluster({ members: 1 });
  const [only] = members as [LabMember];
  const polling = startPolling(toLabConnection({ endpoints, tls: undefined }, { dataDir: only.dataDir }));
  closers.push(polling.stop);
  await polling.until('the log is open', ({ writes: found }) => found !== undefined && found.seconds > 0);
  for (let time = 0; time < 20; time += 1) await only.api.put('/app/a/1', 'x');
  const count = () =>
    polling.samples
      .flatMap((sample) => sample.writes?.writers ?? [])
      .reduce((sum, { resource, puts }) => sum + (resource === '/app/a/' ? puts : 0), 0);
  await polling.until('20 writes', () => count() === 20);
  const sample = polling.samples.at(-1);
  expect(sample?.writes?.memberId).toBe(sample?.members[0]?.id);
  rmSync(only.dataDir, { recursive: true });
  const after = await polling.until('the log is gone', ({ writes: found }) => found?.problem !== undefined);
  expect(after.writes?.problem).toMatch(/^there is no WAL in /);
});
