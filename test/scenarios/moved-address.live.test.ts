import { delimiter, dirname } from 'node:path';
import { expect, test } from 'vitest';
import { pickFollower } from '../../lab/cluster/leadership.ts';
import { launchMember, waitUntilReady } from '../../lab/cluster/member.ts';
import { findFreePort } from '../../lab/cluster/ports.ts';
import { runShellLine } from '../../lab/hosts/run-shell-line.ts';
import { terminate } from '../../lab/inject/signals.ts';
import { resolveEtcdBinary } from '../../lab/servers/binaries.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { getCommand } from '../model/steps.ts';
import { setUpLab } from './lab.ts';
import { getMemberRow, isClusterHealthy } from './view-queries.ts';

const lab = setUpLab();

test('the printed command reconnects a member whose peer address changed', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.6' });
  const watched = await lab.watch(cluster);
  const moved = await pickFollower(cluster);
  await terminate(moved);
  const port = await findFreePort();
  const url = `http://127.0.0.1:${port}`;
  const again = { ...moved, listenPeerUrl: url, peerUrl: url };
  cluster.members.splice(cluster.members.indexOf(moved), 1, again);
  await launchMember(again, { initialCluster: `${again.name}=${url}`, state: 'existing' });
  await waitUntilReady([again]);
  const findCause = ({ causes }: ClusterView) =>
    causes.find(({ next }) => next.some((step) => / member update /.test(getCommand(step) ?? '')));
  const view = await watched.untilView('its address', (now) => findCause(now) !== undefined);
  expect(findCause(view)).toMatchObject({ cause: 'partition', subjectName: moved.name });
  const update =
    findCause(view)
      ?.next.flatMap((step) => getCommand(step) ?? [])
      .at(-1) ?? '';
  expect(update).toContain(`member update ${getMemberRow(view, moved.name).id} `);
  const env = { PATH: [dirname((await resolveEtcdBinary('3.5')).etcdctl), process.env.PATH].join(delimiter) };
  expect(await runShellLine(update.replace('PEER_URL', url).replace(':PORT', `:${port}`), env)).toMatchObject({
    code: 0,
  });
  await watched.untilView('a cluster that is well', (now) => isClusterHealthy(now, 3));
});
