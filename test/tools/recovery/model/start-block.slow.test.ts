import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findNextStage } from '../../../../src/tools/recovery/model/guide.ts';
import { planEveryStage } from './distribution-stages.ts';
import { host, planQuorum } from './evidence.ts';

type Host = { start?: number; active?: number; otherHistory?: boolean; hasWal?: boolean; isMasked?: boolean };

/** Pastes the block that starts a member with its data. `start` and `active` are the exit codes of systemctl. */
function pasteStart({ start = 0, active = 0, otherHistory = false, hasWal = true, isMasked = false }: Host) {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-start-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const directory of ['snap', 'wal']) mkdirSync(join(root, 'member', directory), { recursive: true });
  for (const file of ['calls', 'member/snap/db', ...(hasWal ? ['member/wal/0.wal'] : [])])
    writeFileSync(join(root, file), '');
  const programs = {
    systemctl: `echo $1 >> ${root}/calls; case $1 in start) exit ${start} ;; is-active) exit ${active} ;; esac`,
    etcdoc: `echo '"otherHistory": ${otherHistory}'`,
    sleep: '',
  };
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(root, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const connection = { unit: { name: 'etcd', isMasked } };
  const step = planQuorum({}, { host: { ...host, dataDir: root }, connection }).advice?.[1];
  const input = typeof step === 'object' ? step.command : expect.fail();
  const { status } = spawnSync('sh', { input, env: { PATH: `${root}:${process.env.PATH}` } });
  return { succeeds: status === 0, calls: readFileSync(join(root, 'calls'), 'utf8').trim().replaceAll('\n', ' ') };
}

const timeoutExitCode = 124;

test.each<[string, Host, boolean, string]>([
  ['etcd starts', {}, true, 'reset-failed start is-active'],
  ['etcd waits for quorum', { start: timeoutExitCode }, true, 'reset-failed start'],
  ['systemd refuses the start', { start: 1 }, false, 'reset-failed start'],
  ['etcd exits right after the start', { active: 3 }, false, 'reset-failed start is-active'],
  ['the unit is masked', { isMasked: true }, true, 'unmask reset-failed start is-active'],
  ['a failed start has left only a database', { hasWal: false }, false, ''],
  ['an empty cluster has formed since', { otherHistory: true }, false, ''],
])('the start block, if %s', (_, given, succeeds, calls) => expect(pasteStart(given)).toEqual({ succeeds, calls }));

test.each(['systemd', 'kubeadm', 'rke2', 'k3s'] as const)('on %s, each block that starts etcd names its log', (id) => {
  const stages = Object.values(planEveryStage(id)).flatMap((guide) => guide.stages ?? []);
  const blocks = stages.flatMap(({ steps }) => steps).filter((step) => typeof step === 'object');
  const starts = blocks.filter(({ command }) => /systemctl (start|enable)|stopped manifests/.test(command));
  expect(new Set(starts.map(({ remark }) => remark?.includes('etcdoc diagnose logs')))).toEqual(new Set([true]));
});

test.each(['rke2', 'k3s', 'talos', 'k0s', 'openshift', 'kubespray', 'microshift', 'systemd'] as const)(
  'on %s, each change says whether it is untested',
  (id) => {
    const steps = Object.values(planEveryStage(id)).flatMap((guide) => findNextStage(guide)?.steps ?? []);
    const remarks = steps.flatMap((step) => (typeof step === 'object' && 'effect' in step ? (step.remark ?? '') : []));
    expect(new Set(remarks.map((remark) => remark.includes('untested on')))).toEqual(new Set([id !== 'systemd']));
  },
);
