// @module-tag safety

import { expect, test } from 'vitest';
import { addLearner } from '../../lab/cluster/membership.ts';
import { getCommand } from '../model/steps.ts';
import { createRescueFollower } from './advice/follow-rescue.ts';
import { selectClusters, setUpLab } from './lab.ts';
import { getMemberRow } from './view-queries.ts';

const lab = setUpLab();

test.each(selectClusters([{ version: '3.5' }, { version: '3.4' }]))(
  'the printed command removes an unstarted learner so that others can join ($version)',
  async ({ version }) => {
    const cluster = await lab.cluster({ members: 3, version });
    const watched = await lab.watch(cluster);
    const forgotten = await addLearner(cluster, 'forgotten', { start: false });
    const findFinding = (view: ReturnType<typeof watched.latest>) =>
      view.findings.find(({ check }) => check === 'member-unstarted');
    const view = await watched.untilView('it unstarted', (now) => findFinding(now) !== undefined);
    expect(findFinding(view)?.text).toContain(forgotten.peerUrl);
    const follow = await createRescueFollower(cluster);
    await follow(getCommand(findFinding(view)?.remedy ?? '') ?? '', forgotten, ['snapshot', 'remove']);
    cluster.members.splice(cluster.members.indexOf(forgotten), 1);
    await addLearner(cluster, 'late');
    const joined = await watched.untilView('another learner', ({ members }) =>
      members.some(({ label, access }) => label === 'late' && access === 'full'),
    );
    expect(getMemberRow(joined, 'late')).toMatchObject({ role: 'learner' });
  },
);
