import { type ChildProcess, execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { killChild } from '../children.ts';
import {
  createAuthority,
  issueClientCert,
  issueServerCert,
  writeAuthority,
  writePem,
} from '../cluster/certificates.ts';
import { type ProcessResult, resolveProgramCommand } from '../program/program.ts';
import { resolveEtcdBinary } from '../servers/binaries.ts';
import { eventually } from '../wait.ts';
import { openHosts } from './hosts.ts';

type Layout = {
  /** The directory of etcd's certificates, and the client pair without its extension. */
  readonly pki: string;
  readonly client: string;
  readonly dataDir: string;
  readonly listen: (address: string) => string;
  readonly advertise: (address: string) => string;
  /** The file by which discovery finds the layout. */
  readonly describe: (flags: readonly string[]) => readonly [path: string, text: string];
};

const loopback = 'https://127.0.0.1:2379';

const service: Layout = {
  pki: '/etc/etcd/ssl',
  client: '/etc/etcd/ssl/client',
  dataDir: '/var/lib/etcd',
  listen: () => loopback,
  advertise: () => loopback,
  describe: (flags) => ['/etc/systemd/system/etcd.service', `[Service]\nExecStart=/usr/bin/etcd ${flags.join(' ')}\n`],
};

const layouts = {
  /** Each member serves clients only on its own host. */
  k0s: {
    ...service,
    pki: '/var/lib/k0s/pki/etcd',
    client: '/var/lib/k0s/pki/apiserver-etcd-client',
    dataDir: '/var/lib/k0s/etcd',
    describe: () => ['/etc/k0s/k0s.yaml', 'spec:\n  storage:\n    type: etcd\n'],
  },
  /** The same ports without a distribution. */
  private: service,
  /** The members listen on their addresses, but advertise loopback by mistake. */
  misadvertised: { ...service, listen: (address) => `${loopback},https://${address}:2379` },
  /** TLS on the host's address, and plain HTTP on loopback. */
  kubeasz: {
    ...service,
    listen: (address) => `https://${address}:2379,http://127.0.0.1:2379`,
    advertise: (address) => `https://${address}:2379`,
  },
} as const satisfies Readonly<Record<string, Layout>>;

export type LayoutCluster = Awaited<ReturnType<typeof startLayout>>;

/** Starts cp-1 to cp-3 on hosts of their own. Each has a root directory in which etcdoc finds it without flags. */
export async function startLayout(id: keyof typeof layouts, extraFlags: readonly string[] = []) {
  const layout: Layout = layouts[id];
  const { etcd, etcdctl } = await resolveEtcdBinary('3.5');
  const { hosts, directory, stop } = await openHosts(3);
  const authority = await createAuthority();
  const server = await issueServerCert(authority, { names: hosts.map(({ address }) => address) });
  const client = await issueClientCert(authority);
  const initialCluster = hosts.map(({ address }, index) => `cp-${index + 1}=https://${address}:2380`).join();
  const program = await resolveProgramCommand();

  const members = hosts.map((host, index) => {
    const [name, { address }] = [`cp-${index + 1}`, host];
    const root = join(directory, name);
    const listFlags = (prefix: string) => [
      `--name=${name}`,
      `--data-dir=${prefix}${layout.dataDir}`,
      `--listen-client-urls=${layout.listen(address)}`,
      `--advertise-client-urls=${layout.advertise(address)}`,
      `--listen-peer-urls=https://${address}:2380`,
      `--initial-advertise-peer-urls=https://${address}:2380`,
      `--initial-cluster=${initialCluster}`,
      ...['', 'peer-'].flatMap((side) => [
        `--${side}trusted-ca-file=${prefix}${layout.pki}/ca.crt`,
        `--${side}cert-file=${prefix}${layout.pki}/${side ? 'peer' : 'server'}.crt`,
        `--${side}key-file=${prefix}${layout.pki}/${side ? 'peer' : 'server'}.key`,
      ]),
      ...extraFlags,
    ];
    const ca = writeAuthority(root + layout.pki, authority);
    for (const role of ['server', 'peer']) writePem(root + layout.pki, role, server);
    const { cert, key } = writePem(root, layout.client, client);
    const [path, text] = layout.describe(listFlags(''));
    for (const file of [path, '/usr/bin/etcd']) mkdirSync(dirname(root + file), { recursive: true });
    writeFileSync(root + path, text);
    writeFileSync(`${root}/usr/bin/etcd`, '', { mode: 0o755 });
    const endpoint = layout.listen(address).split(',')[0];
    const ctl = [etcdctl, `--endpoints=${endpoint}`, `--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`];
    let child: ChildProcess;
    const start = () => {
      child = host.start('etcd', etcd, listFlags(root));
    };
    start();
    return {
      name,
      host,
      start,
      ctl,
      /** Runs etcdoc on this host. */
      command: [...host.commandPrefix, 'env', `ETCDOC_HOST_ROOT=${root}`, ...program],
      kill: () => killChild(child),
      signal: (signal: NodeJS.Signals) => child.kill(signal),
      etcdctl: (...args: readonly string[]) => run([...host.commandPrefix, ...ctl, ...args]),
      etcdoc(...args: readonly string[]) {
        return run([...this.command, ...args]);
      },
    };
  });

  const waitForWrites = () =>
    Promise.all(
      members.map(({ etcdctl: call }) =>
        eventually(async () => (await call('--command-timeout=2s', 'put', 'lab', 'x')).code === 0, {
          label: 'a write',
        }),
      ),
    );
  await waitForWrites().catch(async (error) => {
    await stop();
    throw error;
  });
  const loop = 'while :; do "$@" put lab x >/dev/null 2>&1; sleep 1; done';
  members[0]?.host.start('writer', 'sh', ['-c', loop, 'sh', ...members[0].ctl]);
  return { members, directory, waitForWrites, stop };
}

const run = ([file = '', ...args]: readonly string[]): Promise<ProcessResult> =>
  promisify(execFile)(file, args).then(
    ({ stdout, stderr }) => ({ code: 0, stdout, stderr }),
    ({ code, stdout, stderr }) => ({ code, stdout, stderr }),
  );
