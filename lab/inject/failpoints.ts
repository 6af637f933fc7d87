import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { LabMember } from '../cluster/member.ts';
import { findFreePort } from '../cluster/ports.ts';
import { withLock } from '../lock.ts';
import { resolveCachePath } from '../servers/cache.ts';
import { readPinnedVersion } from '../servers/go-servers.ts';

/** An etcd 3.6 that was built with its own failpoints, and the address at which one member takes them. */
export type FailpointServer = { readonly program: string; readonly address: string };

/** Builds the server once. Needs Go. */
export async function prepareFailpointServer(): Promise<FailpointServer> {
  const program = resolveCachePath(`${readPinnedVersion('3.6')}-failpoints/etcd`);
  await mkdir(dirname(program), { recursive: true });
  await withLock(`${dirname(program)}.lock`, async () => {
    if (existsSync(program)) return;
    await promisify(execFile)('sh', [join(import.meta.dirname, '../servers/failpoints.sh'), `${program}.new`]);
    await rename(`${program}.new`, program);
  });
  return { program, address: `127.0.0.1:${await findFreePort()}` };
}

/**
 * Activates a failpoint with a gofail term such as `sleep(700)`, and returns what deactivates it. A sleep that has
 * begun cannot be ended early.
 */
export async function setFailpoint(member: LabMember, name: string, term: string): Promise<() => Promise<unknown>> {
  const url = `http://${member.failpoints?.address}/${name}`;
  const response = await fetch(url, { method: 'PUT', body: term });
  if (!response.ok) throw new Error(`lab: cannot set the failpoint ${name}: ${await response.text()}`);
  return () => fetch(url, { method: 'DELETE' });
}
