import { execFile } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'undici';
import { hasExited, killChild, startChild } from '../../../lab/children.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { eventually } from '../../../lab/wait.ts';
import { resolveKubectl } from '../../manifests/kubectl.ts';
import { canFetchCondaProgram, fetchCondaProgram } from './conda-forge.ts';

const run = promisify(execFile);
const kubeApiServer = { name: 'kube-apiserver', version: '1.34', packageName: 'kubernetes-server' };

/** A real kube-apiserver with its own etcd. It validates and stores objects, but no controller or kubelet runs. */
export type ApiServer = {
  /** Runs kubectl and returns its stdout. Rejects if kubectl fails. */
  readonly kubectl: (...args: readonly string[]) => Promise<string>;
  /** Deletes the object at an API path, which is much cheaper than starting kubectl. */
  readonly deletePath: (path: string) => Promise<void>;
  /** A temporary directory that `stop` removes. */
  readonly directory: string;
  readonly stop: () => Promise<void>;
};

/** Returns the reason why kube-apiserver is unavailable on this machine, or undefined if it is available. */
export async function findApiServerSkipReason(): Promise<string | undefined> {
  return (await canFetchCondaProgram(kubeApiServer)) ? undefined : 'kube-apiserver needs micromamba';
}

/** Startup takes a few seconds, and the server needs 250 MB. */
export async function startApiServer(): Promise<ApiServer> {
  const program = await fetchCondaProgram(kubeApiServer);
  const cluster = await startCluster({ members: 1, version: '3.5' });
  const [port, token] = [await findFreePort(), 'of-this-test'];
  const toPath = (name: string) => join(cluster.directory, name);
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  writeFileSync(toPath('accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(toPath('accounts.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
  writeFileSync(toPath('tokens'), `${token},admin,1,system:masters\n`);
  const flags = {
    'etcd-servers': cluster.endpoints.join(','),
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': toPath('certificates'),
    'token-auth-file': toPath('tokens'),
    'authorization-mode': 'RBAC',
    'service-account-issuer': 'https://127.0.0.1',
    'service-account-key-file': toPath('accounts.pub'),
    'service-account-signing-key-file': toPath('accounts.key'),
    'service-cluster-ip-range': '10.0.0.0/24',
  };
  const serverArgs = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = startChild(program, serverArgs, toPath('kube-apiserver.log'));
  const kubectlProgram = await resolveKubectl();
  const connectionArgs = [`--server=https://127.0.0.1:${port}`, `--token=${token}`, '--insecure-skip-tls-verify'];
  const kubectl = async (...args: readonly string[]) =>
    (
      await run(kubectlProgram, [...connectionArgs, ...args], {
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
      label: 'a response from the API server',
      intervalMs: 2000,
      failFast: () => {
        if (hasExited(child)) throw new Error(readFileSync(toPath('kube-apiserver.log'), 'utf8').slice(-2000));
      },
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { kubectl, deletePath, directory: cluster.directory, stop };
}
