import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { EtcdVersion } from '../servers/binaries.ts';
import { eventually } from '../wait.ts';
import { listMistakes, type Mistake, type Settings } from './mistakes.ts';
import { addresses, credentials, etcdctl, type Layout, startTlsNodes } from './tls-nodes.ts';

/** A member that serves within this time has come back. */
const restartMs = 12_000;

/** Starts three members with TLS, on whose last one mistakes can be tried one after the other. */
export async function openMistakeLab(layout: Layout, version: EtcdVersion) {
  const machines = await startTlsNodes(layout, version, 3);
  const { on, tryOn, files } = machines;
  const settings = machines.settings.m3 ?? {};
  const write = (texts: Record<string, string>) => {
    for (const [path, text] of Object.entries(texts)) {
      mkdirSync(dirname(machines.locate('m3', path)), { recursive: true });
      writeFileSync(machines.locate('m3', path), text);
    }
  };
  const writeSettings = (edit: Mistake['edit']) => {
    const entries = Object.entries({ ...settings, ...edit }).filter(([, value]) => value !== undefined);
    write(machines.listFiles(Object.fromEntries(entries) as Settings));
  };
  const isBack = async () => {
    const serves = await tryOn('m3', `${etcdctl} put probe 1 && ${etcdctl} get joined/m1 | grep yes`);
    const peerPort = `curl -fsS --http1.1 -m 2 --noproxy '*' ${credentials} https://${addresses[2]}:2380/version`;
    return serves.code === 0 && (await tryOn('m1', peerPort)).code === 0;
  };
  const findProcess = async () => (await tryOn('m3', 'pgrep -x -r R,S,D etcd')).stdout;
  const askGate = (flags = '') => tryOn('m3', `etcdoc check --can-drain m3 --window 2 ${flags}`);
  const moveLeader = `${etcdctl} move-leader $(${etcdctl} member list | sed -n 's/, started, m1.*//p')`;

  async function repair(): Promise<void> {
    await machines.powerOff('m3');
    const data = machines.dataDir;
    await on(
      'm3',
      `rm -rf ${data}2 /var/lib/*.etcd /var/lib/etcd.log; for d in ${data}/member ${data}/member/wal; do [ ! -e $d.moved ] || { rm -rf $d; mv $d.moved $d; }; done`,
    );
    write(files);
    writeSettings({});
    await machines.powerOn('m3');
  }

  await on('m1', `setsid -f sh -c 'while sleep 0.2; do ${etcdctl} put load 1; done' > /dev/null 2>&1`);
  return {
    // RKE2 renews an expired certificate at its start, which the stand-in does not.
    mistakes: listMistakes(settings, addresses[2]).filter(
      ({ command }) => layout !== 'rke2' || !command?.includes('expired'),
    ),
    /** Makes the mistake while etcd runs, asks the gate, reboots, asks `check`, and repairs the node. */
    async tryMistake({ kind, edit, command = 'true' }: Mistake) {
      await eventually(isBack, { label: 'the intact member' });
      await tryOn('m3', moveLeader);
      // Without this control, a gate that refuses everything would get every harmful mistake right.
      await eventually(async () => (await askGate('--wait 20s')).code === 0, { label: 'a yes', timeoutMs: 240_000 });
      // The kubelet would apply the edit before the gate is asked.
      await tryOn('m3', 'pkill -STOP -x kubelet');
      // On RKE2, users set values in its own config, which it copies to etcd's at its start.
      const args = Object.entries(edit ?? {}).map(([name, value]) => `${name}=${value}`);
      if (layout === 'rke2' && kind === 'value') write({ '/etc/rancher/rke2/config.yaml': `etcd-arg: [${args}]\n` });
      else if (edit) writeSettings(edit);
      const pid = await findProcess();
      await on('m3', command);
      const gate = await askGate();
      const hasExited = (await findProcess()) !== pid;
      await machines.powerOff('m3');
      if (edit) writeSettings(edit);
      await machines.powerOn('m3');
      const cameBack = await eventually(isBack, { label: 'the member', timeoutMs: restartMs }).catch(() => false);
      const check = cameBack ? undefined : await tryOn('m3', 'etcdoc check --window 2');
      await repair();
      return { isRefused: gate.code !== 0, gate: gate.stdout + gate.stderr, hasExited, cameBack, check: check?.stdout };
    },
    [Symbol.asyncDispose]: machines[Symbol.asyncDispose],
  };
}
