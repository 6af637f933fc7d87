import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { toMemberId } from '../../../../lab/samples/samples.ts';
import type { DistributionId } from '../../../../src/model/commands/distributions.ts';
import { findNextStage, type StageId } from '../../../../src/tools/recovery/model/guide.ts';
import { planEveryStage } from './distribution-stages.ts';
import { listPendingCommands } from './evidence.ts';

const newClusterId = 'fedcba9876543210';

/** Shell functions that replace the programs, so that the blocks touch only a temporary directory. */
const stubs = `
  ip() { echo found; }
  etcdoc() { echo "\\"next\\": \\"$NEXT\\""; echo "\\"clusterState\\": \\"$STATE\\""; }
  systemctl() { echo "systemctl $*" >> calls; }
  reboot() { echo reboot >> calls; }
  k0s() { echo "k0s $*" >> calls; }
  k3s() { echo "k3s $*" >> calls; }
  restore() { ls "$1" >> calls; cat "$1"/snapshot.db >> calls; rm -r var/lib/etcd/member; }
  talosctl() {
    case $3 in
    cp) cp -r node/. "$5" ;;
    read) cat node/member/snap/db ;;
    get) cat volume ;;
    etcd) cat members ;;
    *) echo "talosctl $*" >> calls ;;
    esac
  }`;

/** A command that creates a data directory whose WAL starts with this id. */
function writeData(directory: string, id: string): string {
  let bytes = '';
  for (let rest = BigInt(`0x${id}`); rest > 0n; rest >>= 7n)
    bytes += `\\${((rest & 127n) | (rest > 127n ? 128n : 0n)).toString(8)}`;
  const member = `${directory}/member`;
  return `mkdir -p ${member}/snap ${member}/wal && printf '${bytes}' > ${member}/wal/0.wal && echo ${id} | tee ${member}/snap/db > ${directory}/name`;
}

function openHost(distribution: DistributionId) {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdoc-blocks-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const guides = planEveryStage(distribution, cwd);
  const run = (command: string, next = '') =>
    spawnSync('sh', {
      cwd,
      input: `NEXT=${next} STATE=${guides.undo?.clusterState}\n${stubs}\n${command}`,
      encoding: 'utf8',
    }).stdout;
  /** Runs a block of a stage. The etcdoc stub reports `next` as the next stage. */
  function paste(name: string, { index = 0, stage, next }: { index?: number; stage?: StageId; next?: string } = {}) {
    const guide = guides[name] ?? expect.fail(name);
    const chosen = guide.stages?.find(({ id }) => id === stage) ?? findNextStage(guide) ?? expect.fail(name);
    const command = listPendingCommands({ ...guide, stages: [chosen] })[index] ?? expect.fail(name);
    return run(command.replace('/usr/local/bin/cluster-restore.sh', 'restore'), next ?? chosen.id);
  }
  return { cwd, guides, run, paste };
}

test('K3s stops a server before its removal, and neither block harms it after the rejoin', () => {
  const { run, paste } = openHost('k3s');
  const data = 'var/lib/rancher/k3s/server/db/etcd';
  run(`${writeData(data, toMemberId('c'))} && touch ${data}/tombstone ${data}/config ${data}/../../token`);
  paste('remove');
  paste('remove', { index: 1 });
  expect(run('cat calls; rm calls')).toMatch(/^systemctl stop k3s\nk3s kubectl delete node cp-3/);
  expect(run('cat etc/rancher/k3s/config.yaml.d/*')).toContain('server: https://192.168.100.101:6443\ntoken-file: /');
  paste('join');
  expect(run(`rm calls; ls ${data}`)).toMatch(/^config\nold-\d+\n$/);

  run(writeData(data, newClusterId));
  expect(paste('join') + paste('remove')).toMatch(/^(Not run: it has already rejoined\n){2}$/);
  expect(paste('remove', { index: 1, next: 'hash' })).toContain('Not run');
  expect(run('cat calls')).toBe('');
});

test('K3s goes back to the newest data of the old cluster, with its name', () => {
  const { run, paste } = openHost('k3s');
  const data = 'var/lib/rancher/k3s/server/db/etcd';
  run(writeData(data, newClusterId));
  expect(paste('undo')).toContain('Not run: the rebuild has ended');
  run(`mkdir ${data}-rescue`);
  expect(paste('undo')).toContain('No old data');
  run(`${writeData(`${data}-old-1`, toMemberId('b'))}; ${writeData(`${data}/old-2`, toMemberId('a'))}`);
  run(writeData(`${data}/old-3`, newClusterId));
  paste('undo');
  expect(run(`cat ${data}/name ${data}/new-old-*/name`)).toBe(`${toMemberId('a')}\n${newClusterId}\n`);
  expect(paste('undo')).toContain('Not run');
});

test('k0s restores into its own data directory, and only an archive of this controller', () => {
  const { cwd, run, paste } = openHost('k0s');
  const data = 'var/lib/k0s/etcd';
  const pack = (address: string) =>
    run(`mkdir -p root; echo ' peerAddress: ${address}' > k0s.yaml; tar -czf root/k0s_backup_1.tar.gz k0s.yaml`);
  run(`${writeData(data, toMemberId('a'))} && cp -r ${data} ${data}-rescue`);
  pack('192.168.100.102');
  expect(paste('restore a backup')).toContain('another controller');
  pack('192.168.100.101');
  paste('restore a backup');
  expect(run(`ls ${data}; cat calls`)).toMatch(new RegExp(`^k0s restore .* --data-dir ${cwd}/var/lib/k0s\n$`));
  run(writeData(data, newClusterId));
  expect(paste('restore a backup')).toContain('Not run');
  paste('undo');
  expect(run(`cat ${data}/member/snap/db`)).toBe(`${toMemberId('a')}\n`);
});

test('k0s gets the data of a stopped survivor as an archive, with the checksum that it verifies', () => {
  const { run, paste } = openHost('k0s');
  const data = 'var/lib/k0s/etcd';
  run(`${writeData(data, toMemberId('a'))} && cp -r ${data} ${data}-rescue`);
  paste('restore the data');
  const archive = `${data}-rescue/restore.tar.gz`;
  expect(run(`tar -tzf ${archive}`)).toBe('etcd-snapshot.db\nk0s.yaml\n');
  const checksum = run(`tar -xzOf ${archive} etcd-snapshot.db | tail -c 32 | od -An -v -tx1`).replace(/\s/g, '');
  expect(checksum).toBe(run(`sha256sum < ${data}-rescue/member/snap/db`).slice(0, 64));
  expect(run('cat calls')).toMatch(new RegExp(`^k0s config create\nk0s restore /\\S+/${archive} `));
});

test('OpenShift restores the chosen backup, once', () => {
  const { run, paste } = openHost('openshift');
  run(`${writeData('var/lib/etcd', toMemberId('a'))} && cp -r var/lib/etcd var/lib/etcd-rescue`);
  run('mkdir backup; for n in 1 2; do echo $n > backup/snapshot_$n.db; done');
  expect(paste('restore a backup')).toContain('Not run: the archive');
  run('for n in 1 2; do tar -czf backup/static_kuberesources_$n.tar.gz var; done');
  paste('restore a backup');
  expect(paste('restore a backup')).toContain('Not run');
  expect(run('cat calls')).toBe('snapshot.db\nstatic_kuberesources_1.tar.gz\n1\n');
});

test('Talos wipes the volume of etcd, and only data that was copied', () => {
  const { run, paste } = openHost('talos');
  const wipe = () => paste('copy', { stage: 'install' });
  run(`${writeData('node', toMemberId('a'))}; echo '    location: /dev/sdb1' > volume`);
  expect(wipe()).toContain('Not run');
  paste('copy');
  wipe();
  paste('copy', { stage: 'start' });
  expect(run('cat calls; rm calls')).toMatch(/wipe=ETCD\n.*bootstrap/);

  run(`${writeData('node', newClusterId)}; echo https://192.168.100.103:2380 > members; echo > volume`);
  for (const output of [paste('copy'), wipe(), paste('copy', { stage: 'start' }), paste('join')])
    expect(output).toContain('Not run');
  run('echo > members');
  paste('join');
  expect(run('cat etcd-cp-3*/name calls')).toMatch(/^fedcba\w+\n.*wipe=EPHEMERAL\n$/);
});

test.each(['talos', 'openshift', 'microshift'] as const)('--undo on %s prints no block that moves data', (id) => {
  const { undo } = planEveryStage(id);
  expect(undo).toMatchObject({ result: 'refused' });
  expect(undo?.stages).toBeUndefined();
});
