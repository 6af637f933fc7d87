import { expect, test } from 'vitest';
import { addLearner } from '../../../lab/cluster/membership.ts';
import { setUpLab } from '../lab.ts';
import { findSuggestedCommand, runUntilSuccess, waitForCause } from './member-advice.ts';

const lab = setUpLab();

test('the printed command promotes a learner that has caught up', async () => {
  const cluster = await lab.cluster({ version: '3.5' });
  const watched = await lab.watch(cluster);
  await addLearner(cluster, 'late');
  await runUntilSuccess(
    cluster,
    findSuggestedCommand(await waitForCause(watched, 'learner-not-promoted'), 'member promote'),
  );
  const view = await watched.untilView('two voters', ({ quorum }) => quorum.voters === 2);
  expect(view.causes.map(({ cause }) => cause)).not.toContain('learner-not-promoted');
});
