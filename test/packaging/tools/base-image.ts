import { execFile } from 'node:child_process';
import { copyFile, cp, mkdir, realpath, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** A file on this machine and its path in the image. */
type ImageFile = { readonly from: string; readonly to: string };

/**
 * The contents of a base image. `programs` are copied with their shared libraries. `librariesFor` is a program that is
 * added later, so only its libraries are copied.
 */
export type BaseImage = {
  readonly programs: readonly ImageFile[];
  readonly librariesFor?: string;
  readonly env: Readonly<Record<string, string>>;
};

/** Replaces the distroless image: two users and no shell. The caller adds the C library through `librariesFor`. */
export const runtimeBase: BaseImage = {
  programs: [],
  env: { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' },
};

/** Replaces the official Node.js image: Node.js, a shell and the tools that the Dockerfile uses. See also `addNpm`. */
export const nodeBase: BaseImage = {
  programs: [
    { from: process.execPath, to: '/usr/local/bin/node' },
    { from: '/bin/sh', to: '/bin/sh' },
    { from: '/usr/bin/env', to: '/usr/bin/env' },
    ...['cp', 'mkdir'].map((name) => ({
      from: `/bin/${name}`,
      to: `/bin/${name}`,
    })),
  ],
  env: { PATH: '/usr/local/bin:/usr/bin:/bin' },
};

/** Writes a base image's files and a `FROM scratch` Dockerfile to the build context. */
export async function writeBaseImage({ programs, librariesFor, env }: BaseImage, context: string): Promise<void> {
  const root = join(context, 'root');
  for (const directory of ['etc', 'tmp', 'proc', 'sys', 'dev', 'usr/local/bin'])
    await mkdir(join(root, directory), { recursive: true });
  const users = ['root:x:0:0:root:/root:/sbin/nologin', 'nonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin'];
  await writeFile(join(root, 'etc/passwd'), `${users.join('\n')}\n`);
  // The loader needs its cache to find a library outside the default directories.
  await copyIntoImage(root, { from: '/etc/ld.so.cache', to: '/etc/ld.so.cache' });
  for (const { from, to } of programs) {
    await copyIntoImage(root, { from, to });
    for (const library of await listSharedLibraries(from)) await copyIntoImage(root, { from: library, to: library });
  }
  if (librariesFor !== undefined)
    for (const library of await listSharedLibraries(librariesFor))
      await copyIntoImage(root, { from: library, to: library });
  const lines = Object.entries(env).map(([name, value]) => `ENV ${name}=${JSON.stringify(value)}`);
  await writeFile(join(context, 'Dockerfile'), ['FROM scratch', 'COPY root/ /', ...lines, ''].join('\n'));
}

/** Adds this machine's npm and the CA certificates in NODE_EXTRA_CA_CERTS. */
export async function addNpm(context: string): Promise<void> {
  const root = join(context, 'root');
  const { stdout } = await run('sh', ['-c', 'command -v npm']);
  const npm = '/usr/local/lib/node_modules/npm';
  await cp(dirname(dirname(await realpath(stdout.trim()))), join(root, npm), { recursive: true });
  await symlink(join(npm, 'bin/npm-cli.js'), join(root, 'usr/local/bin/npm'));
  const extraCaFile = process.env.NODE_EXTRA_CA_CERTS;
  if (extraCaFile !== undefined && extraCaFile !== '')
    await copyIntoImage(root, { from: extraCaFile, to: '/etc/trusted.pem' });
}

async function copyIntoImage(root: string, { from, to }: ImageFile): Promise<void> {
  await mkdir(dirname(join(root, to)), { recursive: true });
  await copyFile(from, join(root, to));
}

async function listSharedLibraries(program: string): Promise<string[]> {
  const { stdout } = await run('ldd', [program]);
  return [...stdout.matchAll(/(?:=> |^\s*)(\/\S+) \(/gm)].map(([, path = '']) => path);
}
