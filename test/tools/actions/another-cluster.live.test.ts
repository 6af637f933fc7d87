// @module-tag safety

import { expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { startTcpProxy } from '../../../lab/inject/forward.ts';
import type { ActionResult } from '../../../src/model/actions/outcome.ts';
import { planCompaction } from '../../../src/model/actions/single-step.ts';
import { prepareAction } from '../../../src/tools/actions/run-action.ts';

test('a plan confirmed for one cluster does not run on another at the same address', async () => {
  const [first, second] = await Promise.all([startCluster(), startCluster()]);
  const address = await startTcpProxy(first.endpoints[0] ?? '');
  try {
    const other = second.members[0]?.api ?? expect.fail('it has a member');
    for (const value of ['1', '2', '3']) await other.put('often', value);
    await first.members[0]?.api.put('often', '1');
    const connection = toLabConnection({ endpoints: [address.url], tls: undefined }, { expand: false });
    const { signal } = new AbortController();
    const prepared = await prepareAction((view) => planCompaction(view, undefined), connection, signal);
    if (!('plan' in prepared)) throw new Error(prepared.reason);
    const run = await prepared.confirm(async () => true);
    address.retarget(second.endpoints[0] ?? '');
    let result: ActionResult | undefined;
    for await (const event of run?.(signal) ?? []) if (event.kind === 'result') result = event.result;
    expect(result).toMatchObject({
      status: 'stopped',
      summary: expect.stringContaining('a different cluster is responding now'),
    });
    // Nothing was compacted: the first revision can still be read.
    await expect(other.compact(2n)).resolves.toBeDefined();
  } finally {
    await address.close();
    await Promise.all([first.stop(), second.stop()]);
  }
});
