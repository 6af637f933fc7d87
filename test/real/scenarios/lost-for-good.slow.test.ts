import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { kill9 } from '../../lab/faults.ts';
import { pickFollower } from '../../lab/leadership.ts';
import { getMessages } from '../../lab/protobuf.ts';
import { restartWithData, startAndPromote } from '../../lab/restore.ts';
import { eventually } from '../../lab/wait.ts';
import { commandOf } from '../../model/steps.ts';
import { programsInPath } from '../programs-in-path.ts';
import { runLine } from '../run-line.ts';
import { clustersHere, labOfFile, othersOf } from './lab.ts';

const lab = labOfFile();

test.each(clustersHere([{ version: '3.5' }, { version: '3.4' }]))(
  'the printed steps keep every key after two of three members lose their disks ($version)',
  async ({ version }) => {
    const cluster = await lab.cluster({ members: 3, version });
    const left = await pickFollower(cluster);
    const keys = Array.from({ length: 20 }, (_, index) => `key/${index}`);
    for (const key of keys) await left.api.put(key, 'x');
    const watched = await lab.watch(cluster);
    for (const gone of othersOf(cluster, left)) {
      await kill9(gone);
      rmSync(gone.dataDir, { recursive: true });
    }
    const view = await watched.untilView('the lost quorum', ({ causes }) =>
      causes.some(
        ({ cause, next }) => cause === 'quorum-lost' && next.some((step) => commandOf(step)?.includes('snapshot')),
      ),
    );
    const steps = view.causes.find(({ cause }) => cause === 'quorum-lost')?.next ?? [];
    const commands = steps.flatMap((step) => commandOf(step) ?? []).filter((command) => command.includes('snapshot'));
    expect(commands).toHaveLength(2);
    const path = await programsInPath(cluster.directory, version);
    for (const command of commands) {
      const ended = await runLine(`cd ${cluster.directory}; ${command}`, { PATH: path, HOME: cluster.directory });
      expect(ended, ended.stderr).toMatchObject({ code: 0 });
    }
    const { revision } = await left.api.status();
    await restartWithData(left, join(cluster.directory, 'restored.etcd'));
    for (const key of keys) expect(getMessages(await left.api.range(key), 2)).toHaveLength(1);
    await left.api.put('written/again', 'x');
    const bump = commands.some((command) => command.includes('--bump-revision')) ? 1_000_000_000n : 0n;
    expect((await left.api.status()).revision).toBeGreaterThan(revision + bump);

    const add = steps.map(commandOf).find((command) => command?.includes(' member add ')) ?? expect.fail();
    const next = cluster.members.find(({ peerUrl }) => add.endsWith(peerUrl)) ?? expect.fail();
    const added = async () => (await runLine(add, { PATH: path })).stdout.includes('INITIAL_CLUSTER_STATE="existing"');
    await eventually(added, { label: 'the first of the others added' });
    await startAndPromote(cluster, next);
    for (const key of keys) expect(getMessages(await next.api.range(key), 2)).toHaveLength(1);
  },
);
