// @module-tag safety

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { addUser, enableAuth } from '../../../../lab/cluster/auth.ts';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../../lab/cluster/member.ts';
import { kill9, pause, restart, resume } from '../../../../lab/inject/signals.ts';
import { resolveEtcdBinary } from '../../../../lab/servers/binaries.ts';
import type { Connection } from '../../../../src/etcd/transport/connection.ts';
import { type SaveOptions, saveSnapshot } from '../../../../src/tools/actions/snapshot-transfer.ts';
import { createTestClient } from './test-client.ts';

describe.each([
  ['3.4', 'none'],
  ['3.5', 'mtls'],
] as const)('a snapshot of etcd %s, TLS: %s', (version, tls) => {
  let cluster: LabCluster;
  let member: LabMember;
  let directory = '';
  let path = '';

  beforeAll(async () => {
    cluster = await startCluster({ version, tls });
    [member] = cluster.members as [LabMember];
    // The data exceeds the network buffers, so the member is still sending when the fault occurs.
    for (let at = 0; at < 40; at += 1) await member.api.put(`/large/${at}`, randomBytes(1_000_000));
    directory = join(cluster.directory, 'backups');
    path = join(directory, 'backup.db');
  });
  beforeEach(() => {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory);
  });
  afterAll(() => cluster?.stop());

  function save(change: SaveOptions = {}, user?: Connection['user']) {
    const client = createTestClient(member.clientUrl, { tls: { insecureSkipVerify: false, ...cluster.tls }, user });
    onTestFinished(() => client.close());
    return saveSnapshot(client, path, change);
  }

  /** Returns the error of a failed save, and checks that the save left no file behind. */
  async function expectSaveToFail(change: SaveOptions, user?: Connection['user']): Promise<string> {
    const error = await save(change, user).then(
      () => 'saved',
      ({ message }) => message,
    );
    expect(readdirSync(directory)).toEqual([]);
    return error.replace(new URL(member.clientUrl).host, 'HOST');
  }

  /** Returns a progress callback that calls `act` once, after part of the snapshot has arrived. */
  const callOnceMidway = (act: () => void) => {
    let isDone = false;
    return (done: number) => {
      if (isDone || done < 4_000_000) return;
      isDone = true;
      act();
    };
  };

  test('matches an etcdctl snapshot and can be restored', async () => {
    const { etcdctl } = await resolveEtcdBinary(version);
    const run = async (program: string, ...args: string[]) => {
      const env: NodeJS.ProcessEnv = { PATH: process.env.PATH, ETCDCTL_API: '3' };
      const { stdout } = await promisify(execFile)(program, args, { env });
      return stdout;
    };
    const theirs = join(directory, 'theirs.db');
    const { ca = '', cert = '', key = '' } = cluster.tls ?? {};
    const files = cluster.tls ? ['--cacert', ca, '--cert', cert, '--key', key] : [];
    const saved = await save();
    await run(etcdctl, '--endpoints', member.clientUrl, ...files, 'snapshot', 'save', theirs);
    const etcdutl = join(dirname(etcdctl), 'etcdutl');
    const tool = existsSync(etcdutl) ? etcdutl : etcdctl;
    const status = async (file: string) => JSON.parse(await run(tool, 'snapshot', 'status', file, '-w', 'json'));
    expect(await status(path)).toEqual(await status(theirs));
    expect(saved).toMatchObject({ revision: (await status(path)).revision, memberId: member.id });
    expect(await run('sha256sum', path)).toBe(`${saved.sha256}  ${path}\n`);
    await run(tool, 'snapshot', 'restore', path, '--data-dir', join(directory, 'restored'));
    expect(existsSync(join(directory, 'restored/member/snap/db'))).toBe(true);
  });

  test('is discarded when canceled midway', async () => {
    const stopping = new AbortController();
    const onProgress = callOnceMidway(() => stopping.abort());
    expect(await expectSaveToFail({ signal: stopping.signal, onProgress })).toBe('stopped');
  });

  test('is discarded when the member hangs midway', async () => {
    const onProgress = callOnceMidway(() => pause(member));
    try {
      expect(await expectSaveToFail({ silenceMs: 1_000, onProgress })).toMatch(
        /^HOST sent nothing for 1s after \S+M of its \S+M snapshot$/,
      );
    } finally {
      resume(member);
    }
  });

  test('is discarded when the member is killed midway', async () => {
    const onProgress = callOnceMidway(() => void kill9(member));
    expect(await expectSaveToFail({ onProgress })).toMatch(
      /^HOST closed the connection after \S+M of its \S+M snapshot$/,
    );
    await restart(cluster, member);
  });

  test('requires root when authentication is enabled', async () => {
    const password = 'lab';
    await enableAuth(cluster, password);
    await addUser(cluster, 'ann', password);
    expect(await expectSaveToFail({}, { name: 'ann', password })).toMatch(
      /^a snapshot requires the root role \(.*permission denied\)$/,
    );
    expect(await expectSaveToFail({})).toMatch(/user name is empty|user (name )?not found/);
    expect(await save({}, { name: 'root', password })).toMatchObject({ memberId: member.id });
  });
});
