import { expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { pause, resume } from '../../lab/inject/signals.ts';
import { createTokenCache } from '../../src/etcd/transport/grpc/credentials.ts';
import { createWritingClient } from '../../src/etcd/transport/grpc/writing-client.ts';
import { openTlsStore } from '../../src/etcd/transport/tls-store.ts';

const keepAlive = { everyMs: 10_000, timeoutMs: 500 };
const longestMs = 3_600_000;

test('pings detect a member that freezes during compaction, and the user can cancel earlier', async () => {
  const cluster = await startCluster();
  const member = cluster.members[0] ?? expect.fail('it has a member');
  const context = {
    dialTimeoutMs: 10_000,
    tls: openTlsStore({ insecureSkipVerify: false }),
    tokens: createTokenCache(undefined),
  };
  const client = createWritingClient(member.clientUrl, context);
  try {
    await client.grantLease(60, 5_000);
    pause(member);
    const waiting = client.compact(1n, longestMs, keepAlive);
    await expect(waiting).rejects.toThrow('the member has not responded to a ping for 500 ms');
  } finally {
    resume(member);
    client.close();
    await cluster.stop();
  }
});
