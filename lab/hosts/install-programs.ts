import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { resolveProgramCommand } from '../program/program.ts';
import { type EtcdVersion, resolveEtcdBinary } from '../servers/binaries.ts';

/** Writes an `etcdoc` wrapper and these shell scripts to `directory`/bin. Returns a PATH with them and etcdctl. */
export async function installPrograms(
  directory: string,
  version: EtcdVersion,
  scripts: Readonly<Record<string, string>> = {},
): Promise<string> {
  const programs = join(directory, 'bin');
  mkdirSync(programs);
  const etcdoc = `exec ${(await resolveProgramCommand()).join(' ')} "$@"`;
  for (const [name, script] of Object.entries({ etcdoc, ...scripts })) {
    writeFileSync(join(programs, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(programs, name), 0o755);
  }
  const { etcdctl } = await resolveEtcdBinary(version);
  return [programs, dirname(etcdctl), process.env.PATH].join(delimiter);
}
