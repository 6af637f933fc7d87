import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { tryOr } from '../../system/try-or.ts';
import { quoteShellArg } from '../../util/strings.ts';
import type { HostPrograms } from './model/evidence.ts';

/** Asks the installed etcd tools for their versions. sudo often drops /usr/local/bin from the PATH. */
export async function readHostPrograms(hostRoot = '/'): Promise<HostPrograms> {
  const commands = ['etcdutl', '/usr/local/bin/etcdutl', 'etcdctl', '/usr/local/bin/etcdctl'];
  const tools = (await Promise.all(commands.map(readToolVersion))).flat();
  const isOnPath = (process.env.PATH ?? '').split(':').some((directory) => existsSync(join(directory, 'etcdoc')));
  const self = [process.execPath, ...(process.versions.bun ? [] : process.argv.slice(1, 2))];
  return {
    etcdoc: isOnPath ? 'etcdoc' : self.map(quoteShellArg).join(' '),
    isRoot: process.getuid?.() === 0,
    addresses: hostRoot === '/' ? listOwnAddresses() : undefined,
    hasEtcdctl: tools.some(({ command }) => command === 'etcdctl'),
    // etcdctl 3.6 no longer restores snapshots.
    restoreTools: tools.filter(({ command, version }) => command.endsWith('utl') || /^3\.[45]\./.test(version)),
    arch: process.arch === 'x64' ? 'amd64' : process.arch,
  };
}

/** IPv4 first. A link-local address has a scope, and so does not identify a host. */
const listOwnAddresses = (): string[] =>
  Object.values(tryOr(networkInterfaces, {}))
    .flatMap((items) => items ?? [])
    .filter(({ internal, scopeid }) => !internal && !scopeid)
    .toSorted((a, b) => a.family.localeCompare(b.family))
    .map(({ address }) => address);

async function readToolVersion(command: string): Promise<HostPrograms['restoreTools']> {
  try {
    const options = { timeout: 10_000, killSignal: 'SIGKILL', env: { PATH: process.env.PATH } } as const;
    const version = /version: (3\.\d+\.\d+)/.exec(
      (await promisify(execFile)(command, ['version'], options)).stdout,
    )?.[1];
    return version === undefined ? [] : [{ command, version }];
  } catch {
    return [];
  }
}
