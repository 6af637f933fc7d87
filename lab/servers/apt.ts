import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { withLock } from '../lock.ts';
import { resolveCachePath } from './cache.ts';

const run = promisify(execFile);

export type Mirror = { readonly uri: string; readonly signedBy?: string | undefined };

/** Unpacks apt-verified packages of another Debian suite into `target`, without changing the system's apt state. */
export async function unpackFromSuite(suite: string, packages: readonly string[], target: string): Promise<void> {
  const mirror = findMirror(await readAptSources()) ?? findDefaultMirror();
  if (mirror === undefined) throw new Error('this needs Debian, or Ubuntu with debian-archive-keyring');
  const workDir = `${target}.${process.pid}`;
  // All downloads from a suite share its package index, which apt then fetches only if it has changed.
  const stateDir = resolveCachePath(`apt-${suite}`);
  const sources = join(stateDir, 'suite.sources');
  const settings = [
    `Dir::Etc::sourcelist=${sources}`,
    'Dir::Etc::sourceparts=-',
    'Dir::Etc::preferencesparts=-',
    `Dir::State::Lists=${join(stateDir, 'lists')}`,
    // Otherwise apt prefers a newer version that is installed, which this suite does not have.
    'Dir::State::status=/dev/null',
    `Dir::Cache=${join(stateDir, 'cache')}`,
    'Acquire::Languages=none',
    // apt's sandbox user has no access to these directories.
    ...(process.getuid?.() === 0 ? ['APT::Sandbox::User=root'] : []),
  ];
  const aptGet = (...args: readonly string[]) =>
    run('apt-get', ['-q', ...settings.flatMap((setting) => ['-o', setting]), ...args], { cwd: workDir });
  await rm(workDir, { recursive: true, force: true });
  try {
    await mkdir(join(workDir, 'root'), { recursive: true });
    await withLock(`${stateDir}.lock`, async () => {
      await mkdir(join(stateDir, 'lists/partial'), { recursive: true });
      await mkdir(join(stateDir, 'cache/archives/partial'), { recursive: true });
      await writeFile(sources, formatSources(mirror, suite));
      await aptGet('update');
      await aptGet('download', ...packages);
    });
    for (const file of await readdir(workDir)) {
      if (file.endsWith('.deb')) await run('dpkg', ['-x', join(workDir, file), join(workDir, 'root')]);
    }
    await rm(target, { recursive: true, force: true });
    await rename(join(workDir, 'root'), target);
  } finally {
    await rm(workDir, { recursive: true, force: true });
  }
}

/** Returns the first main Debian archive (not security or updates) in apt's sources, with its signing keyring. */
export function findMirror(files: readonly { readonly name: string; readonly text: string }[]): Mirror | undefined {
  const mirrors = files.flatMap((file) =>
    file.name.endsWith('.sources') ? parseDeb822Mirrors(file.text) : parseOneLineMirrors(file.text),
  );
  return mirrors.find((mirror) => /\/debian\/?$/.test(mirror.uri));
}

/** On a derivative such as Ubuntu, apt can verify Debian's own archive if its keyring is installed. */
function findDefaultMirror(): Mirror | undefined {
  const signedBy = '/usr/share/keyrings/debian-archive-keyring.gpg';
  return existsSync(signedBy) ? { uri: 'http://deb.debian.org/debian', signedBy } : undefined;
}

function formatSources(mirror: Mirror, suite: string): string {
  const signed = mirror.signedBy === undefined ? '' : `Signed-By: ${mirror.signedBy}\n`;
  return `Types: deb\nURIs: ${mirror.uri}\nSuites: ${suite}\nComponents: main\n${signed}`;
}

function parseDeb822Mirrors(text: string): Mirror[] {
  return text.split(/\n\s*\n/).flatMap((stanza) => {
    const lines = stanza
      .split('\n')
      .filter((line) => !line.startsWith('#'))
      .join('\n');
    const readField = (name: string) =>
      new RegExp(`^${name}:[ \\t]*((?:.*)(?:\\n[ \\t].*)*)`, 'im').exec(lines)?.[1]?.trim();
    if (/^enabled:\s*no/im.test(lines) || !/\bdeb\b(?!-)/.test(readField('Types') ?? '')) return [];
    // An embedded key keeps its continuation lines, which must be indented in deb822.
    const signedBy = readField('Signed-By');
    return (readField('URIs') ?? '')
      .split(/\s+/)
      .filter(Boolean)
      .map((uri) => ({ uri, signedBy }));
  });
}

function parseOneLineMirrors(text: string): Mirror[] {
  return text.split('\n').flatMap((line) => {
    const match = /^\s*deb\s+(?:\[([^\]]*)\]\s+)?(\S+)\s/.exec(line);
    if (match?.[2] === undefined) return [];
    const signedBy = /signed-by=(\S+)/i.exec(match[1] ?? '')?.[1]?.replaceAll(',', ' ');
    return [{ uri: match[2], signedBy }];
  });
}

async function readAptSources(): Promise<{ name: string; text: string }[]> {
  const parts = await readdir('/etc/apt/sources.list.d').catch(() => []);
  const names = [
    '/etc/apt/sources.list',
    ...parts.filter((part) => /\.(list|sources)$/.test(part)).map((part) => `/etc/apt/sources.list.d/${part}`),
  ];
  const files = await Promise.all(
    names.map(async (name) => ({ name, text: await readFile(name, 'utf8').catch(() => '') })),
  );
  return files.filter((file) => file.text !== '');
}
