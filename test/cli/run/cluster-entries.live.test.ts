import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster, TlsFiles } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { addLearner } from '../../../lab/cluster/membership.ts';
import { terminate } from '../../../lab/inject/signals.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { createPoller } from '../../../src/collector/poll/poller.ts';
import { toDisposable } from '../../../src/system/disposable.ts';

describe.each(filterTestable('3.4', '3.5', '3.6', '3.7'))('etcd %s', (version) => {
  let cluster: LabCluster;
  let member: LabMember;
  beforeAll(async () => {
    cluster = await startCluster({ version, tls: 'mtls' });
    member = cluster.members[0] as LabMember;
  });
  afterAll(() => cluster?.stop());

  /** etcd records its own certificate only for a request without an Accept header. */
  const putOverHttp = (key: string) => {
    const { ca, cert, key: keyFile } = cluster.tls as TlsFiles;
    const tls = ['--cacert', ca, '--cert', cert, '--key', keyFile];
    const request = ['-H', 'Accept:', '-d', JSON.stringify({ key: btoa(key) }), `${member.clientUrl}/v3/kv/put`];
    return promisify(execFile)('curl', ['-fsS', '--noproxy', '*', ...tls, ...request]);
  };

  test('polling, entries and inspect agree on the writer behind the HTTP gateway', async () => {
    const expected = { '/http/': 'possible HTTP client', '/grpc/': 'etcdoc-lab' };
    const byResource = (rows: readonly { resource: string; writer?: string | undefined }[] = []) =>
      Object.fromEntries(rows.map(({ resource, writer }) => [resource, writer]));
    const connection = { ...toLabConnection(cluster), dataDir: member.dataDir };
    using poller = toDisposable(createPoller(connection, { intervalSeconds: 0.2 }));
    const polled = {};
    for await (const { writes } of poller) {
      if (Object.keys(Object.assign(polled, byResource(writes?.writers))).length === 2) break;
      await putOverHttp('/http/a');
      await member.api.put('/grpc/a', '');
    }
    expect(polled).toEqual(expected);
    for (const command of ['entries', 'inspect']) {
      const lines = (await runProgram([command, member.dataDir])).stdout.split('\n');
      for (const [resource, writer] of Object.entries(expected))
        expect(lines.filter((line) => line.includes(resource)).join()).toContain(writer);
    }
  });

  test('entries and buckets name the member, revision, alarm and lease', async () => {
    const { api, id, name, dataDir } = member;
    const learner = await addLearner(cluster, 'new', { start: false });
    await api.memberRemove(learner.id);
    await api.put('/a', '');
    await api.compact(2n);
    await api.userAdd('ann', 'hidden');
    await api.leaseGrant(600);
    await api.raiseAlarm(id, 'NOSPACE');
    await terminate(member);
    const { stdout } = await runProgram(['entries', dataDir]);
    for (const text of [
      `member attributes: member ${id} (${name}), client URLs ${member.clientUrl}`,
      `member change: add learner ${learner.id}, peer URLs ${learner.peerUrl}`,
      `member change: remove member ${learner.id}`,
      'cluster version: version 3.',
      'compaction: revision 2',
      'users and roles: user add\n',
      `alarm: raise NOSPACE on member ${id} (${name})`,
    ])
      expect(stdout).toContain(text);
    for (const [bucket, text] of Object.entries({
      meta: /scheduledCompactRev +revision 2\n/,
      members: `member ${id} (${name}), peer URLs`,
      lease: 'TTL 600s',
      alarm: `NOSPACE on member ${id}`,
    }))
      expect((await runProgram(['keys', '--file', dataDir, '--bucket', bucket])).stdout).toMatch(text);
  });
});
