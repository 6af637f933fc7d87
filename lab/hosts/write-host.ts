import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Authority,
  createAuthority,
  issueClientCert,
  issueServerCert,
  type Pem,
} from '../cluster/certificates.ts';
import type { HostFixture, HostProcess } from './host-trees.ts';

let certificates: Promise<{ readonly authority: Authority; readonly client: Pem; readonly server: Pem }> | undefined;

/** Copies a fixture's file tree to `root`, and adds its certificates and processes. */
export async function writeHost(
  root: string,
  { tree, ca, clients = [], servers = [], processes = [] }: HostFixture,
): Promise<void> {
  const fixture = fileURLToPath(new URL(`../../test/fixtures/hosts/${tree}`, import.meta.url));
  cpSync(fixture, root, { recursive: true });
  certificates ??= issueCertificates();
  const { authority, client, server } = await certificates;
  if (ca !== undefined) writeHostFile(join(root, ca), authority.pem);
  for (const [stems, pem] of [[clients, client] as const, [servers, server] as const]) {
    for (const stem of stems) {
      const [cert, key] = stem.endsWith('.pem')
        ? [stem, stem.replace(/\.pem$/, '-key.pem')]
        : [`${stem}.crt`, `${stem}.key`];
      writeHostFile(join(root, cert), pem.cert);
      writeHostFile(join(root, key), pem.key);
    }
  }
  if (processes.length > 0) writeProcess(root, { pid: 1, words: ['/sbin/init'] });
  for (const hostProcess of processes) writeProcess(root, hostProcess);
}

/** Writes the /proc entry of a process under `root`. */
export function writeProcess(root: string, { pid, words, environment = [], ns = 'host', uid = 0 }: HostProcess): void {
  const directory = join(root, 'proc', String(pid));
  const joinWithNul = (list: readonly string[]) => list.map((word) => `${word}\0`).join('');
  writeHostFile(join(directory, 'comm'), `${(words[0] ?? '').split('/').at(-1)?.slice(0, 15)}\n`);
  writeHostFile(join(directory, 'cmdline'), joinWithNul(words));
  writeHostFile(join(directory, 'environ'), joinWithNul(environment));
  writeHostFile(join(directory, 'status'), `Name:\tetcd\nUid:\t${uid}\t${uid}\t${uid}\t${uid}\n`);
  mkdirSync(join(directory, 'ns'), { recursive: true });
  symlinkSync(`mnt:[${ns}]`, join(directory, 'ns', 'mnt'));
}

export function writeHostFile(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

async function issueCertificates() {
  const authority = await createAuthority('etcdoc host CA');
  const server = await issueServerCert(authority, { usage: ['server'] });
  return { authority, server, client: await issueClientCert(authority) };
}
