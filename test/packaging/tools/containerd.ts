import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killChild, removeAtExit, removeDirectory, startChild } from '../../../lab/children.ts';
import { unpackFromSuite } from '../../../lab/servers/apt.ts';
import { resolveCachePath } from '../../../lab/servers/cache.ts';
import { eventually } from '../../../lab/wait.ts';
import { runProcess } from './run-process.ts';

/** containerd 1.7, as bundled with RKE2 and K3s. Debian 12's version is too old: its `ctr run` has no --user. */
export type Containerd = {
  /** The command prefix that runs `ctr` against this containerd. It replaces RKE2's `ctr`. */
  readonly ctr: readonly string[];
  readonly stop: () => Promise<void>;
};

const unpacked = resolveCachePath('containerd');

/** Starts containerd with its own directories and socket. */
export async function startContainerd(): Promise<Containerd> {
  const programs = join(unpacked, 'usr/bin');
  if (!existsSync(programs)) await unpackFromSuite('trixie', ['containerd'], unpacked);
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-ctr-'));
  removeAtExit(directory);
  const config = join(directory, 'config.toml');
  const socket = join(directory, 'containerd.sock');
  const lines = [
    'version = 2',
    `root = ${JSON.stringify(join(directory, 'root'))}`,
    `state = ${JSON.stringify(join(directory, 'state'))}`,
    'disabled_plugins = ["io.containerd.grpc.v1.cri"]',
    '[grpc]',
    `address = ${JSON.stringify(socket)}`,
    '',
  ];
  mkdirSync(join(directory, 'root'));
  writeFileSync(config, lines.join('\n'));
  // containerd looks up its shim in PATH.
  const path = `PATH=${programs}:${process.env.PATH}`;
  const child = startChild('env', [path, 'containerd', '--config', config], join(directory, 'log'));
  const ctr = [join(programs, 'ctr'), '--address', socket, '--namespace', 'k8s.io'];
  const stop = async () => {
    await killChild(child, 'SIGTERM');
    removeDirectory(directory);
  };
  const [file = '', ...args] = ctr;
  const isResponding = async () => (await runProcess(file, [...args, 'version'])).code === 0;
  try {
    await eventually(isResponding, { label: 'a response from containerd' });
  } catch (error) {
    await stop();
    throw error;
  }
  return { ctr, stop };
}
