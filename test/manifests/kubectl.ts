import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { withLock } from '../../lab/lock.ts';
import { unpackFromSuite } from '../../lab/servers/apt.ts';
import { resolveCachePath } from '../../lab/servers/cache.ts';

const run = promisify(execFile);
const root = join(import.meta.dirname, '../..');
const cacheDirectory = resolveCachePath('kubectl');

/** Returns the YAML that `kubectl kustomize` renders for a directory of the checkout. It contacts no cluster. */
export function kustomize(directory: string): Promise<string> {
  const text = rendered.get(directory) ?? runKustomize(directory);
  rendered.set(directory, text);
  return text;
}

const rendered = new Map<string, Promise<string>>();

async function runKustomize(directory: string): Promise<string> {
  const { stdout, stderr } = await run(await resolveKubectl(), ['kustomize', join(root, directory)], {
    maxBuffer: 1e7,
  });
  if (stderr !== '') throw new Error(`kubectl kustomize ${directory}: ${stderr}`);
  return stdout;
}

/** Returns the path of a kubectl that supports Kustomize components (1.21 or later). */
export function resolveKubectl(): Promise<string> {
  kubectlPath ??= findKubectl();
  return kubectlPath;
}

let kubectlPath: Promise<string> | undefined;

/** Prefers KUBECTL_BIN or PATH. Debian 12 has only 1.20, so the fallback unpacks Debian 13's package into the cache. */
async function findKubectl(): Promise<string> {
  const candidates = [process.env.KUBECTL_BIN || 'kubectl', join(cacheDirectory, 'usr/bin/kubectl')];
  for (const candidate of candidates) if (await isNewEnough(candidate)) return candidate;
  const unpacked = join(cacheDirectory, 'usr/bin/kubectl');
  await withLock(`${cacheDirectory}.lock`, async () => {
    if (!(await isNewEnough(unpacked))) await unpackFromSuite('trixie', ['kubectl/trixie'], cacheDirectory);
  });
  if (await isNewEnough(unpacked)) return unpacked;
  throw new Error('kubectl 1.21 or later is not installed and not available from apt; set KUBECTL_BIN to its path');
}

async function isNewEnough(kubectl: string): Promise<boolean> {
  const output = await run(kubectl, ['version', '--client']).then(
    ({ stdout }) => stdout,
    () => '',
  );
  const minor = /v1\.(\d+)\./.exec(output)?.[1];
  return minor !== undefined && Number(minor) >= 21;
}
