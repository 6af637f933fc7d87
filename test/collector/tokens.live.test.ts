import { afterAll, expect, test } from 'vitest';
import { createJwtFlag } from '../../lab/cluster/auth.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import { createEtcdClient } from '../../src/etcd/transport/grpc/etcd-client.ts';
import { createWritingClient } from '../../src/etcd/transport/grpc/writing-client.ts';
import { createClientContext } from '../../src/etcd/transport/member-clients.ts';

const closers: (() => unknown)[] = [];
afterAll(async () => {
  for (const close of closers.reverse()) await close();
});

test('no call fails when a user change invalidates all JSON Web Tokens', async () => {
  const cluster = await startCluster({ auth: { password: 'secret' }, extraArgs: [createJwtFlag()] });
  closers.push(cluster.stop);
  const [member] = cluster.members;
  if (member === undefined) throw new Error('the cluster has a member');
  const context = createClientContext(toLabConnection(cluster, { user: { name: 'root', password: 'secret' } }));
  const reader = createEtcdClient(member.clientUrl, context);
  const writer = createWritingClient(member.clientUrl, context);
  closers.push(reader.close, writer.close);
  const key = Buffer.from('k');
  const lease = await writer.grantLease(60, 5_000);
  expect((await reader.getLinearizable(key, 5_000)).found).toBeUndefined();
  await member.api.userAdd('somebody', 'x');
  await writer.put({ key, value: Buffer.from('v'), lease }, 5_000);
  await member.api.userAdd('somebody-else', 'x');
  expect(Buffer.from((await reader.getLinearizable(key, 5_000)).found?.value ?? []).toString()).toBe('v');
});
