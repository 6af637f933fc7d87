import { delimiter, dirname } from 'node:path';
import { expect, test } from 'vitest';
import { resolveEtcdBinary } from '../../lab/binaries.ts';
import { addLearner } from '../../lab/membership.ts';
import { eventually } from '../../lab/wait.ts';
import { commandOf } from '../../model/steps.ts';
import { runLine } from '../run-line.ts';
import { clustersHere, labOfFile } from './lab.ts';
import { rowOf } from './view-words.ts';

const lab = labOfFile();

test.each(clustersHere([{ version: '3.5' }, { version: '3.4' }]))(
  'the printed command removes an unstarted learner so that others can join ($version)',
  async ({ version }) => {
    const cluster = await lab.cluster({ members: 3, version });
    const watched = await lab.watch(cluster);
    const forgotten = await addLearner(cluster, 'forgotten', { start: false });
    const findingIn = (view: ReturnType<typeof watched.latest>) =>
      view.findings.find(({ check }) => check === 'member-unstarted');
    const view = await watched.untilView('it unstarted', (now) => findingIn(now) !== undefined);
    expect(findingIn(view)?.text).toContain(forgotten.peerUrl);
    const remove = commandOf(findingIn(view)?.remedy ?? '') ?? '';
    expect(remove).toMatch(new RegExp(` member remove ${forgotten.id}$`));
    const env = { PATH: [dirname((await resolveEtcdBinary(version)).etcdctl), process.env.PATH].join(delimiter) };
    await eventually(async () => (await runLine(remove, env)).code === 0, { label: 'it removed' });
    cluster.members.splice(cluster.members.indexOf(forgotten), 1);
    await addLearner(cluster, 'late');
    const joined = await watched.untilView('another learner', ({ members }) =>
      members.some(({ label, access }) => label === 'late' && access === 'full'),
    );
    expect(rowOf(joined, 'late')).toMatchObject({ role: 'learner' });
  },
);
