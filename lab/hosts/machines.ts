import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { quoteShellArg } from '../../src/util/strings.ts';
import type { EtcdVersion } from '../servers/binaries.ts';
import { resolveEtcdBinary } from '../servers/binaries.ts';
import { eventually } from '../wait.ts';
import { type LabHost, openHosts } from './hosts.ts';
import { installPrograms } from './install-programs.ts';
import { fakeSupervisors, type Installation, installations } from './installations.ts';
import { runShellLine } from './run-shell-line.ts';

type Options = {
  version: EtcdVersion;
  installation?: keyof typeof installations;
  token?: string;
  size?: number;
  /** As with kubespray, all members bootstrap the cluster together, and keep `initial-cluster-state=new`. */
  isStatic?: boolean;
  /** Extra etcd flags, without the leading dashes. */
  flags?: Record<string, string>;
  adjustSettings?: (settings: Record<string, string>, address: string) => Record<string, string>;
  /** Further files of each machine, by path. */
  files?: Record<string, string>;
  /** The command that reaches the local member of a static cluster. */
  etcdctl?: string;
  /** Environment variables for every command. */
  env?: Record<string, string>;
};

export type Machines = Awaited<ReturnType<typeof startMachines>>;

/**
 * Starts the members m1, m2, ... on machines with their own network, processes, /etc and /var/lib. By default, as with
 * kubeadm, m1 bootstraps the cluster alone, so it would bootstrap a new cluster if it lost its data.
 */
export async function startMachines(options: Options) {
  const { version, installation: kind = 'systemd', token, size = 3, isStatic = false, flags, env } = options;
  const { adjustSettings, files, etcdctl = 'etcdctl' } = options;
  const { hosts, directory, stop } = await openHosts(size);
  const installation: Installation = installations[kind];
  const PATH = await installPrograms(directory, version, fakeSupervisors);
  const names = hosts.map((_, index) => `m${index + 1}`);
  const peers = hosts.map(({ address }, index) => `${names[index]}=http://${address}:2380`);
  const pids = await Promise.all(hosts.map((host, index) => boot(host, join(directory, `m${index + 1}`))));

  const tryOn = (name: string, command: string) =>
    runShellLine(`nsenter -t ${pids[names.indexOf(name)]} -n -m -p sh -c ${quoteShellArg(command)}`, { ...env, PATH });
  const on = async (name: string, command: string) => {
    const { code, stdout, stderr } = await tryOn(name, command);
    assert.equal(code, 0, `on ${name}: ${command}\n${stdout}${stderr}`);
    return stdout;
  };
  const retryOn = async (name: string, command: string) =>
    (await eventually(async () => ({ stdout: await on(name, command) }), { label: command, intervalMs: 500 })).stdout;
  const powerOn = (name: string) => on(name, installation.powerOn);
  const powerOff = (name: string) => on(name, 'kill -KILL -1; while pgrep -x etcd; do sleep 0.1; done');

  const binary = await resolveEtcdBinary(version);
  const listFiles = (values: Record<string, string>) => installation.listFiles(values, binary);
  const settings: Record<string, Record<string, string>> = {};
  for (const [index, name] of names.entries()) {
    const address = hosts[index]?.address ?? '';
    const plain = {
      name,
      'data-dir': installation.dataDir,
      'listen-client-urls': 'http://0.0.0.0:2379',
      'advertise-client-urls': `http://${address}:2379`,
      'listen-peer-urls': `http://${address}:2380`,
      'initial-advertise-peer-urls': `http://${address}:2380`,
      'initial-cluster': (isStatic ? peers : peers.slice(0, index + 1)).join(),
      ...(index > 0 && !isStatic && { 'initial-cluster-state': 'existing' }),
      // With a low count, the membership is stored partly in a raft snapshot and partly in the WAL.
      'snapshot-count': '8',
      ...(token && { 'initial-cluster-token': token }),
      ...flags,
    };
    settings[name] = adjustSettings?.(plain, address) ?? plain;
    for (const [path, text] of Object.entries({ ...listFiles(settings[name]), ...files })) {
      mkdirSync(dirname(join(directory, name, path)), { recursive: true });
      writeFileSync(join(directory, name, path), text);
    }
    if (isStatic) continue;
    const add = `etcdctl member add ${name} --peer-urls=http://${address}:2380`;
    if (index > 0) await retryOn('m1', `${add} || etcdctl member list | grep ${address}`);
    await powerOn(name);
    await retryOn(name, `etcdctl put joined/${name} yes`);
  }
  if (isStatic) {
    await Promise.all(names.map(powerOn));
    for (const name of names) await retryOn(name, `${etcdctl} put joined/${name} yes`);
  }
  /** Maps a path under a machine's /etc or /var/lib to its path on the test host. */
  const locate = (name: string, path: string) => join(directory, name, path);
  const { dataDir } = installation;
  return {
    names,
    on,
    tryOn,
    retryOn,
    powerOn,
    powerOff,
    locate,
    dataDir,
    settings,
    listFiles,
    [Symbol.asyncDispose]: stop,
  };
}

/** Returns the PID of the machine's init process. */
async function boot(host: LabHost, root: string): Promise<string> {
  mkdirSync(join(root, 'var/lib'), { recursive: true });
  for (const file of ['/etc/passwd', '/etc/group']) cpSync(file, join(root, file));
  const mounts = `mount --bind ${root}/etc /etc && mount --bind ${root}/var/lib /var/lib`;
  const init = `${mounts} && touch ${root}/up && while :; do sleep infinity; done`;
  const { pid } = host.start('init', 'unshare', ['--mount-proc', '--pid', '--kill-child', 'sh', '-c', init]);
  await eventually(() => existsSync(join(root, 'up')), { label: 'the machine booting' });
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
}
