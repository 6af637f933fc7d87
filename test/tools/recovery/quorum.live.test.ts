// @module-tag safety

import { describe, expect, test } from 'vitest';
import { type Machines, startMachines } from '../../../lab/hosts/machines.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { createOperator } from './operator.ts';

const rescue = 'etcdoc rescue quorum';

async function loseQuorum(machines: Machines, survivor: string) {
  await machines.retryOn('m1', 'etcdctl put last write');
  const keys = await createOperator(machines, 'm1').readKeys('m1');
  await Promise.all(['m2', 'm3'].map(machines.powerOff));
  await machines.retryOn('m1', "etcdctl endpoint status -w json | grep 'no leader'");
  if (survivor === 'restarted') {
    await machines.powerOff('m1');
    await machines.powerOn('m1');
    await machines.retryOn('m1', "ss -ltn | grep ':2379 '");
  }
  return keys;
}

/** Covers every pair of version, token and survivor state. */
const cases = filterTestable('3.5', '3.6', '3.7').flatMap((version) => [
  { version, token: version === '3.6' ? 'prod' : '', survivor: 'running' },
  { version, token: version === '3.6' ? '' : 'prod', survivor: 'restarted' },
]);

describe.concurrent('rescue quorum', () => {
  test.each(cases)('keeps every write on $version, token $token, survivor $survivor', async (options) => {
    await using machines = await startMachines(options);
    const { expectNext, paste, readKeys } = createOperator(machines, 'm1');
    const keys = await loseQuorum(machines, options.survivor);
    await paste((await expectNext(rescue, options.survivor === 'running' ? 'snapshot' : 'fence')).stages);
    expect(await readKeys('m1')).toBe(keys);

    await Promise.all(['m2', 'm3'].map(machines.powerOn));
    await machines.retryOn('m2', 'etcdctl put stray write');
    expect((await expectNext(rescue, 'refused')).summary).toMatch(/^The old cluster on m2 and m3 is at revision/);
    await machines.retryOn('m1', 'etcdctl put new write');
    expect(await readKeys('m1')).toBe(`${keys}new\nwrite\n`);
  });
});

test.concurrent('rescue quorum notices an empty majority that has overtaken the old revision and compacted it', async () => {
  await using machines = await startMachines({ version: '3.5', isStatic: true });
  const { expectNext, follow, readKeys } = createOperator(machines, 'm1');
  const lost = ['m2', 'm3'];
  await machines.on('m1', 'mkdir /var/lib/etcd-backup && etcdctl snapshot save /var/lib/etcd-backup/a.db');
  const keys = await loseQuorum(machines, 'running');
  await machines.on('m1', 'systemctl stop etcd');
  await Promise.all(lost.map((name) => machines.on(name, `rm -r ${machines.dataDir} && systemctl start etcd`)));
  await machines.retryOn('m2', 'for n in $(seq 20); do etcdctl put stray write || exit; done; etcdctl compact 20');

  expect((await expectNext('etcdoc rescue member m1', 'refused')).summary).toMatch(
    /^The data on m2 and m3 .* a different history/,
  );
  await machines.retryOn('m1', "etcdoc check --brief | grep 'lacks the data of m1'");
  await createOperator(machines, 'm2').expectNext(rescue, 'unknown');
  // Without the local data, only the backup is left to contradict the cluster.
  await machines.on('m1', `mv ${machines.dataDir} /var/lib/away`);
  expect((await expectNext(rescue, 'unknown')).summary).toContain('possibly not the right data');
  await machines.on('m1', `mv /var/lib/away ${machines.dataDir}`);

  const giveUp =
    (await expectNext(rescue, 'refused')).advice.find(({ where }) => where === 'on m2 and m3')?.command ?? '';
  expect((await machines.tryOn('m1', giveUp)).stdout).toContain('Not run');
  await Promise.all(lost.map((name) => machines.on(name, giveUp)));
  await follow(rescue, 'fence', 'copy', 'restore', 'install', 'start');
  expect(await readKeys('m1')).toBe(keys);
});

test.concurrent('a block of --undo stops if the cluster has changed', async () => {
  await using machines = await startMachines({ version: '3.5' });
  const { expectNext, follow, readKeys } = createOperator(machines, 'm1');
  const undo = `${rescue} --undo`;
  const keys = await loseQuorum(machines, 'running');
  await follow(rescue, 'snapshot', 'fence', 'copy', 'restore', 'install', 'start');
  await expectNext(rescue, 'rejoin');
  const expectLatePasteToStop = async (host: string) => {
    const block = (await expectNext(undo, 'put-back')).stages[0]?.steps[0]?.command ?? '';
    await machines.retryOn('m1', `etcdctl put late-${host} write`);
    expect((await machines.tryOn(host, block)).stdout).toContain('Not run: the cluster has changed');
    expect(await readKeys(host)).toContain(`late-${host}`);
  };
  await expectLatePasteToStop('m1');
  await follow('etcdoc rescue member m2', 'add', 'join', 'promote');
  await expectLatePasteToStop('m2');
  await follow(undo, 'put-back', 'put-back', 'start');
  expect(await readKeys('m1')).toBe(keys);
});

test.concurrent('a first server that has started without its data does not pass for the cluster', async () => {
  await using machines = await startMachines({ version: '3.5' });
  await machines.retryOn('m2', 'etcdctl put last write');
  await Promise.all(['m1', 'm3'].map(machines.powerOff));
  await machines.retryOn('m2', "etcdctl endpoint status -w json | grep 'no leader'");
  // m2 is paused until m1 has elected itself. Otherwise m1 can vote for m2 first, and rejoin the old cluster.
  await machines.on('m2', 'pkill -STOP -x etcd');
  await machines.on('m1', `rm -r ${machines.dataDir} && systemctl start etcd`);
  await machines.retryOn('m1', 'etcdctl put stray write');
  await machines.on('m2', 'pkill -CONT -x etcd');
  for (const command of [rescue, 'etcdoc rescue member m1'])
    expect((await createOperator(machines, 'm2').expectNext(command, 'refused')).summary).toContain(
      'a different history',
    );
  await machines.retryOn('m2', "etcdoc check --brief | grep '^UNHEALTHY: .*The cluster .* lacks the data'");
});

describe.concurrent('rescue quorum on a distribution', () => {
  test('notices each step on kubeadm, up to equal hashes', async () => {
    await using machines = await startMachines({ version: '3.5', installation: 'kubeadm' });
    const { expectNext, follow, paste, readKeys } = createOperator(machines, 'm1');
    await expectNext(rescue, 'nothing');
    const keys = await loseQuorum(machines, 'running');
    await expectNext('etcdoc rescue member m2', 'refused');
    await follow(rescue, 'snapshot');
    // The lost hosts are off, so only the confirmation is pasted.
    const fences = (await expectNext(rescue, 'fence')).stages.filter(({ id }) => id === 'fence');
    await paste(fences.map((stage) => ({ ...stage, steps: stage.steps.slice(-1) })));
    await follow(rescue, 'copy', 'restore', 'install', 'start');

    await Promise.all(['m2', 'm3'].map(machines.powerOn));
    for (const name of ['m2', 'm3']) await readKeys(name);
    await createOperator(machines, 'm2').expectNext(rescue, 'refused');
    await follow(rescue, 'fence');
    await expectNext(rescue, 'rejoin');
    for (const name of ['m2', 'm3']) await follow(`etcdoc rescue member ${name}`, 'add', 'join', 'promote');
    expect((await expectNext(rescue, 'done')).stages.at(-1)).toMatchObject({ id: 'hash', state: 'done' });
    expect(await readKeys('m3')).toBe(keys);
  });

  test("gives RKE2's reset a valid snapshot of a restarted survivor", async () => {
    await using machines = await startMachines({ version: '3.5', installation: 'rke2' });
    const { expectNext, follow, readKeys } = createOperator(machines, 'm1');
    const keys = await loseQuorum(machines, 'restarted');
    await follow(rescue, 'fence', 'copy', 'install', 'start');
    expect(await readKeys('m1')).toBe(keys);
    expect((await expectNext(rescue, 'rejoin')).notes[0]?.text).toContain('restart every kube-apiserver');
  });

  test('restores a backup on a wiped RKE2 server only if the others have no quorum', async () => {
    await using machines = await startMachines({ version: '3.5', installation: 'rke2' });
    const { expectNext } = createOperator(machines, 'm1');
    const snapshots = `${machines.dataDir}/../snapshots`;
    await machines.on(
      'm1',
      `mkdir ${snapshots} && etcdctl get joined && etcdctl snapshot save ${snapshots}/etcd-snapshot-1`,
    );
    await machines.on('m1', `rke2-killall.sh && rm -r ${machines.dataDir}`);
    // Depending on the patch release, the snapshot has the client URLs or only the peer URLs.
    await machines.retryOn('m1', `${rescue} -o json | grep 'cluster .*has quorum'`);
    await Promise.all(['m2', 'm3'].map(machines.powerOff));
    await expectNext(`${rescue} --peer-url http://10.77.0.11:2380`, 'fence');
  });

  test('recovers writes that are only in the WAL', async () => {
    await using machines = await startMachines({ version: '3.5' });
    const { expectNext, follow, readKeys } = createOperator(machines, 'm1');
    const database = `${machines.dataDir}/member/snap/db`;
    await machines.on('m1', `systemctl stop etcd && cp ${database} /var/lib/older && systemctl start etcd`);
    const keys = await loseQuorum(machines, 'running');
    await machines.on('m1', `systemctl stop etcd && cp /var/lib/older ${database}`);
    await follow(rescue, 'fence', 'replay', 'copy', 'restore');
    const install = (await expectNext(rescue, 'install')).stages.find(({ id }) => id === 'install')?.steps[0]?.command;
    await machines.on('m1', `printf '%4096s' >> ${database} && touch -d '+1 minute' ${database}`);
    expect((await machines.tryOn('m1', install ?? '')).code, 'a stale copy must not be installed').toBe(1);
    await follow(rescue, 'archive', 'fence', 'copy', 'restore', 'install', 'start');
    expect(await readKeys('m1')).toBe(keys);
  });

  test('restores the backup of a single 3.4 member whose database is damaged', async () => {
    await using machines = await startMachines({ version: '3.4', size: 1 });
    const { expectNext, follow, readKeys } = createOperator(machines, 'm1');
    await expectNext('etcdoc rescue member m1', 'refused');
    await machines.on('m1', 'mkdir /var/lib/etcd-backup && etcdctl snapshot save /var/lib/etcd-backup/a.db');
    const keys = await readKeys('m1');
    await machines.on('m1', 'systemctl stop etcd');
    await expectNext(rescue, 'refused');
    await machines.on('m1', `truncate -s 100 ${machines.dataDir}/member/snap/db`);
    await follow(rescue, 'copy', 'restore', 'install', 'start');
    await expectNext(rescue, 'done');
    expect(await readKeys('m1')).toBe(keys);
  });
});
