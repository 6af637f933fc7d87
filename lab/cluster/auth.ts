import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeAtExit } from '../children.ts';
import { eventually } from '../wait.ts';
import type { LabCluster } from './lab-cluster.ts';
import { waitForLeader } from './leadership.ts';
import type { LabMember } from './member.ts';

/** Creates the root user and enables authentication. The lab's later calls use root's token. */
export async function enableAuth(cluster: LabCluster, password: string): Promise<void> {
  const { api } = await waitForLeader(cluster);
  await api.userAdd('root', password);
  await api.roleAdd('root');
  await api.grantRole('root', 'root');
  await api.authEnable();
  cluster.token = await api.authenticate('root', password);
}

/** Adds a user without roles. */
export async function addUser(cluster: LabCluster, user: string, password: string): Promise<void> {
  const { api } = await waitForLeader(cluster);
  await api.userAdd(user, password);
}

/** Returns the flag that makes etcd issue JWTs with a new key pair. Any user or role change invalidates them. */
export function createJwtFlag(): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-jwt-'));
  removeAtExit(directory);
  const pair = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
  });
  const [publicFile, privateFile] = [join(directory, 'jwt.pub'), join(directory, 'jwt.key')];
  writeFileSync(publicFile, pair.publicKey);
  writeFileSync(privateFile, pair.privateKey, { mode: 0o600 });
  return `--auth-token=jwt,pub-key=${publicFile},priv-key=${privateFile},sign-method=RS256,ttl=10m`;
}

export async function disableAuth(cluster: LabCluster): Promise<void> {
  const { api } = await waitForLeader(cluster);
  await api.authDisable();
  cluster.token = undefined;
}

/** A restarted member forgets earlier tokens, and etcd 3.7 serves no request that carries an unknown token. */
export async function renewToken(cluster: LabCluster, { api }: LabMember): Promise<void> {
  const password = cluster.options.auth?.password;
  if (cluster.token === undefined || password === undefined) return;
  const label = 'a new token for root';
  cluster.token = await eventually(() => api.authenticate('root', password), { label });
}
