import { execFile } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'undici';
import { resolveCachePath } from '../lab/cache.ts';
import { hasExited, killChild, removeDirectory, startChild } from '../lab/children.ts';
import { startCluster } from '../lab/cluster.ts';
import { findFreePort } from '../lab/ports.ts';
import { eventually } from '../lab/wait.ts';
import { kubectlFile } from '../manifests/kubectl.ts';

const run = promisify(execFile);
const program = resolveCachePath('kube-apiserver-1.34');
const cache = dirname(program);

/** An API server of Kubernetes on an etcd of its own: it takes and keeps objects, and nothing is run for them. */
export type ApiServer = {
  /** What kubectl prints. It has to succeed. */
  readonly kubectl: (...args: readonly string[]) => Promise<string>;
  /** Deletes the object at an API path, which is much cheaper than starting kubectl. */
  readonly deletePath: (path: string) => Promise<void>;
  /** A temporary directory that `stop` removes. */
  readonly directory: string;
  readonly stop: () => Promise<void>;
};

/** Why there is no API server on this machine; undefined where there is one. */
export async function apiServerMissing(): Promise<string | undefined> {
  if (existsSync(program)) return undefined;
  return run('micromamba', ['--version']).then(
    () => undefined,
    () => 'micromamba, which brings kube-apiserver, is not installed',
  );
}

/** Starts it in a few seconds; it needs 250 MB. */
export async function startApiServer(): Promise<ApiServer> {
  if (!existsSync(program)) await fetchProgram();
  const cluster = await startCluster({ members: 1, version: '3.5' });
  const [port, token] = [await findFreePort(), 'of-this-test'];
  const file = (name: string) => join(cluster.directory, name);
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  writeFileSync(file('accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(file('accounts.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
  writeFileSync(file('tokens'), `${token},admin,1,system:masters\n`);
  const flags = {
    'etcd-servers': cluster.endpoints.join(','),
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': file('certificates'),
    'token-auth-file': file('tokens'),
    'authorization-mode': 'RBAC',
    'service-account-issuer': 'https://127.0.0.1',
    'service-account-key-file': file('accounts.pub'),
    'service-account-signing-key-file': file('accounts.key'),
    'service-cluster-ip-range': '10.0.0.0/24',
  };
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = startChild(program, words, file('kube-apiserver.log'));
  const kubectlProgram = await kubectlFile();
  const access = [`--server=https://127.0.0.1:${port}`, `--token=${token}`, '--insecure-skip-tls-verify'];
  const kubectl = async (...args: readonly string[]) =>
    (
      await run(kubectlProgram, [...access, ...args], {
        maxBuffer: 1e8,
        env: { ...process.env, HOME: cluster.directory },
      })
    ).stdout;
  const client = new Client(`https://127.0.0.1:${port}`, { connect: { rejectUnauthorized: false } });
  const deletePath = async (path: string) => {
    const headers = { authorization: `Bearer ${token}` };
    const { statusCode, body } = await client.request({ method: 'DELETE', path, headers });
    const text = await body.text();
    if (statusCode !== 200) throw new Error(`DELETE ${path}: ${text}`);
  };
  const stop = async () => {
    await client.destroy();
    await killChild(child);
    await cluster.stop();
  };
  try {
    await eventually(() => kubectl('get', 'namespace', 'kube-system'), {
      label: 'the API server answers',
      intervalMs: 2000,
      failFast: () => {
        if (hasExited(child)) throw new Error(readFileSync(file('kube-apiserver.log'), 'utf8').slice(-2000));
      },
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { kubectl, deletePath, directory: cluster.directory, stop };
}

/** Takes the program out of conda-forge's package, which has five times as much. */
async function fetchProgram(): Promise<void> {
  mkdirSync(cache, { recursive: true });
  const directory = mkdtempSync(join(cache, 'kubernetes-'));
  try {
    const root = ['--root-prefix', join(directory, 'root'), '--prefix', join(directory, 'all')];
    await run('micromamba', [
      'create',
      '--yes',
      '--no-deps',
      ...root,
      '--channel',
      'conda-forge',
      'kubernetes-server=1.34',
    ]);
    renameSync(join(directory, 'all/bin/kube-apiserver'), program);
  } finally {
    removeDirectory(directory);
  }
}
