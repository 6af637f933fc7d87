import { afterAll, expect, test } from 'vitest';
import { createEtcdClient } from '../../src/collector/wire/grpc/etcd-client.ts';
import { createWritingClient } from '../../src/collector/wire/grpc/writing-client.ts';
import { clientContextOf } from '../../src/collector/wire/member-clients.ts';
import { jwtFlag } from '../lab/auth.ts';
import { startCluster } from '../lab/cluster.ts';
import { connectionTo } from '../lab/connection-to.ts';

const closers: (() => unknown)[] = [];
afterAll(async () => {
  for (const close of closers.reverse()) await close();
});

test('no call fails when a user change invalidates all JSON Web Tokens', async () => {
  const cluster = await startCluster({ auth: { password: 'secret' }, extraArgs: [jwtFlag()] });
  closers.push(cluster.stop);
  const [member] = cluster.members;
  if (member === undefined) throw new Error('the cluster has a member');
  const context = clientContextOf(connectionTo(cluster, { user: { name: 'root', password: 'secret' } }));
  const reader = createEtcdClient(member.clientUrl, context);
  const writer = createWritingClient(member.clientUrl, context);
  closers.push(reader.close, writer.close);
  const key = Buffer.from('k');
  const lease = await writer.grantLease(60, 5_000);
  expect((await reader.getLatest(key, 5_000)).found).toBeUndefined();
  await member.api.userAdd('somebody', 'x');
  await writer.put({ key, value: Buffer.from('v'), lease }, 5_000);
  await member.api.userAdd('somebody-else', 'x');
  expect(Buffer.from((await reader.getLatest(key, 5_000)).found?.value ?? []).toString()).toBe('v');
});
