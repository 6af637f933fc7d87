// @module-tag safety

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addLearner, promote, removeMember } from '../../../lab/cluster/membership.ts';
import { kill9, restart, terminate } from '../../../lab/inject/signals.ts';
import { type EtcdVersion, filterTestable, resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { inspectPath } from '../../../src/tools/inspect/inspect.ts';
import { assessInspection } from '../../../src/tools/inspect/model/assess.ts';
import { getReadableParts } from '../../../src/tools/inspect/model/inspection.ts';

// The files of healthy members must not produce any finding.

const upgrades: readonly (readonly [before: EtcdVersion, version: EtcdVersion])[] = [
  ['3.4', '3.5'],
  ['3.5', '3.6'],
  ['3.6', '3.7'],
];

describe.each(upgrades.filter(([, version]) => filterTestable(version).length > 0))(
  'members upgraded from etcd %s to %s',
  (before, version) => {
    let cluster: LabCluster;

    beforeAll(async () => {
      cluster = await startCluster({ version: before, members: 3, snapshotCount: 50 });
    });
    afterAll(() => cluster?.stop());

    const write = async () => {
      const { api } = await waitForLeader(cluster);
      for (let at = 0; at < 120; at += 1) await api.put(`/registry/pods/shop/web-${at % 30}`, 'v'.repeat(300));
    };

    const expectHealthyFiles = async (path: string) => {
      const inspected = (await inspectPath(path)) ?? expect.fail('nothing was found');
      const { level, notes, headline } = assessInspection(inspected);
      expect({ path, level, notes }, headline).toEqual({ path, level: 'ok', notes: [] });
      return getReadableParts(inspected);
    };

    test('can start mid-upgrade', async () => {
      const [first, second] = cluster.members;
      if (first === undefined || second === undefined) throw new Error('the cluster has three members');
      await write();
      await restart(cluster, first, { version });
      await write();
      for (const member of [first, second]) {
        await terminate(member);
        const { wal } = await expectHealthyFiles(member.dataDir);
        expect(wal?.kinds.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['put', 'member attributes']));
        expect(wal?.kinds.map(({ kind }) => kind)).not.toContain('transaction');
        await restart(cluster, member, { version });
      }
      for (const member of cluster.members.slice(2)) await restart(cluster, member, { version });
    });

    test('can start after a defragmentation, a learner and a change of members', async () => {
      const { api } = await waitForLeader(cluster);
      await api.compact((await api.status()).revision);
      for (const member of cluster.members) await member.api.defragment();
      const learner = await addLearner(cluster, 'learner', { version });
      await write();
      await terminate(learner);
      const { database } = await expectHealthyFiles(learner.dataDir);
      expect(database?.members.filter((member) => member.learner)).toHaveLength(1);
      await restart(cluster, learner);
      await promote(cluster, learner);
      const leader = await waitForLeader(cluster);
      const follower = cluster.members.find((member) => member !== leader && member !== learner);
      if (follower !== undefined) await removeMember(cluster, follower);
      await write();
      for (const [at, member] of cluster.members.entries()) {
        await (at === 0 ? kill9(member) : terminate(member));
        await expectHealthyFiles(member.dataDir);
        await restart(cluster, member);
      }
    });

    test('can start after a restore, with the new revisions', async () => {
      const { etcdctl } = await resolveEtcdBinary(version);
      const etcdutl = join(dirname(etcdctl), 'etcdutl');
      if (!existsSync(etcdutl)) return;
      const [member] = cluster.members;
      const snapshot = join(cluster.directory, 'snapshot.db');
      // etcdctl retries forever if the endpoint is unreachable.
      const save = ['--endpoints', member?.clientUrl ?? '', 'snapshot', 'save', snapshot];
      await promisify(execFile)(etcdctl, save, { timeout: 20_000 });
      const { database: saved } = await expectHealthyFiles(snapshot);
      const restored = join(cluster.directory, 'restored');
      const bump = version === '3.5' ? [] : ['--bump-revision', '1000', '--mark-compacted'];
      await promisify(execFile)(etcdutl, ['snapshot', 'restore', snapshot, '--data-dir', restored, ...bump]);
      const { database } = await expectHealthyFiles(restored);
      expect(database?.revision).toBe((saved?.revision ?? 0) + (bump.length === 0 ? 0 : 1000));
    });
  },
);
