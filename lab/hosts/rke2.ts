import { type ChildProcess, execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  createAuthority,
  issueClientCert,
  issueServerCert,
  type PemFiles,
  writeAuthority,
  writePem,
} from '../cluster/certificates.ts';
import { resolveEtcdBinary } from '../servers/binaries.ts';
import { eventually } from '../wait.ts';
import { type LabHost, openHosts } from './hosts.ts';

const run = promisify(execFile);

/** Three hosts set up like RKE2: only gRPC on 2379 with mTLS, and plain HTTP metrics on each host's loopback. */
export type Rke2Cluster = {
  readonly hosts: readonly LabHost[];
  /** The etcd process of each host. */
  readonly etcds: readonly ChildProcess[];
  /** Connection flags for the local member, valid on any of the hosts. */
  readonly flags: readonly string[];
  /** A scratch directory. It also holds `ca` and `server`, a certificate for the hosts' addresses. */
  readonly directory: string;
  readonly ca: string;
  readonly server: PemFiles;
  /** Starts about ten writes per second. */
  readonly write: () => void;
  readonly stop: () => Promise<void>;
};

/** Starts etcd 3.5 on every host and waits until each member accepts a write. */
export async function startRke2(): Promise<Rke2Cluster> {
  const { etcd, etcdctl } = await resolveEtcdBinary('3.5');
  const { hosts, directory, stop } = await openHosts(3);
  const pki = join(directory, 'pki');
  const authority = await createAuthority();
  const ca = writeAuthority(pki, authority);
  const names = hosts.map(({ address }) => address);
  const server = writePem(pki, 'server', await issueServerCert(authority, { names }));
  const client = writePem(pki, 'client', await issueClientCert(authority));
  const flags = ['--endpoints', 'https://127.0.0.1:2379', '--cacert', ca, '--cert', client.cert, '--key', client.key];
  const toMemberName = (index: number) => `cp-${index + 1}`;
  const initialCluster = hosts.map(({ address }, index) => `${toMemberName(index)}=https://${address}:2380`).join(',');
  const etcds = hosts.map(({ address, start }, index) =>
    start('etcd', etcd, [
      `--name=${toMemberName(index)}`,
      `--data-dir=${join(directory, toMemberName(index))}`,
      `--listen-client-urls=https://127.0.0.1:2379,https://${address}:2379`,
      '--listen-client-http-urls=https://127.0.0.1:2382',
      '--listen-metrics-urls=http://127.0.0.1:2381',
      `--advertise-client-urls=https://${address}:2379`,
      `--listen-peer-urls=https://${address}:2380`,
      `--initial-advertise-peer-urls=https://${address}:2380`,
      `--initial-cluster=${initialCluster}`,
      '--client-cert-auth',
      '--peer-client-cert-auth',
      `--trusted-ca-file=${ca}`,
      `--peer-trusted-ca-file=${ca}`,
      `--cert-file=${server.cert}`,
      `--key-file=${server.key}`,
      `--peer-cert-file=${server.cert}`,
      `--peer-key-file=${server.key}`,
    ]),
  );
  const serving = hosts.map(({ commandPrefix: [nsenter = '', ...nsenterArgs] }) =>
    eventually(
      () =>
        run(nsenter, [
          ...nsenterArgs,
          etcdctl,
          '--dial-timeout=1s',
          '--command-timeout=2s',
          ...flags,
          'put',
          'lab',
          'x',
        ]),
      {
        label: 'a successful write',
      },
    ),
  );
  await Promise.all(serving).catch(async (error) => {
    await stop();
    throw error;
  });
  const write = () => {
    const loop = 'while :; do "$@" put lab x >/dev/null 2>&1; sleep 0.1; done';
    hosts[0]?.start('writer', 'sh', ['-c', loop, 'sh', etcdctl, ...flags]);
  };
  return { hosts, etcds, flags, directory, ca, server, write, stop };
}
