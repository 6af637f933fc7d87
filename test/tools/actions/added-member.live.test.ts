// @module-tag safety

import { expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { moveLeader, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addMember } from '../../../lab/cluster/membership.ts';
import type { ActionEvent } from '../../../src/model/actions/outcome.ts';
import type { ActionPlan } from '../../../src/model/actions/plan.ts';
import { runPlan } from '../../../src/tools/actions/run-action.ts';

const plan: ActionPlan = {
  action: 'compact',
  title: 'compact, and write',
  steps: [{ kind: 'compact' }, { kind: 'try-write' }],
  skipped: [],
  cautions: [],
};

test('a step can use a member that joined after the first step and is now the leader', async () => {
  const cluster = await startCluster({ members: 3 });
  try {
    const { api } = await waitForLeader(cluster);
    await api.put('key', 'value');
    const connection = toLabConnection(cluster, { endpoints: [...cluster.endpoints] });
    const clusterId = (await api.status()).clusterId;
    const events: ActionEvent[] = [];
    for await (const event of runPlan(plan, clusterId, connection, {})(new AbortController().signal)) {
      events.push(event);
      if (event.kind === 'step' && event.outcome.step.kind === 'compact')
        await moveLeader(cluster, await addMember(cluster, 'm4'));
    }
    const steps = events.flatMap((event) => (event.kind === 'step' ? [event.outcome] : []));
    expect(steps).toMatchObject([
      { step: { kind: 'compact' }, status: 'done' },
      { step: { kind: 'try-write' }, status: 'done' },
    ]);
  } finally {
    await cluster.stop();
  }
});
