import { expect, test } from 'vitest';
import { createTokens } from '../../src/collector/wire/grpc/tokens.ts';
import { createWritingClient } from '../../src/collector/wire/grpc/writing-client.ts';
import { openTlsStore } from '../../src/collector/wire/tls-store.ts';
import { startCluster } from '../lab/cluster.ts';
import { pause, resume } from '../lab/faults.ts';

const keepAlive = { everyMs: 10_000, timeoutMs: 500 };
const longestMs = 3_600_000;

test('a member that freezes during a compaction is noticed by its pings, and a person can end the wait before', async () => {
  const cluster = await startCluster();
  const member = cluster.members[0] ?? expect.fail('it has a member');
  const context = {
    dialTimeoutMs: 10_000,
    tls: openTlsStore({ insecureSkipVerify: false }),
    tokens: createTokens(undefined),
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
