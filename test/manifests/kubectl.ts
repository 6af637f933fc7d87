import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { unpackFromSuite } from '../lab/apt.ts';
import { resolveCachePath } from '../lab/cache.ts';
import { withLock } from '../lab/lock.ts';

const run = promisify(execFile);
const root = join(import.meta.dirname, '../..');
const fetched = resolveCachePath('kubectl');

/** What `kubectl kustomize` makes of a directory of the checkout, as YAML. Asks no cluster. */
export function kustomize(directory: string): Promise<string> {
  const text = rendered.get(directory) ?? runKustomize(directory);
  rendered.set(directory, text);
  return text;
}

const rendered = new Map<string, Promise<string>>();

async function runKustomize(directory: string): Promise<string> {
  const { stdout, stderr } = await run(await kubectlFile(), ['kustomize', join(root, directory)], { maxBuffer: 1e7 });
  if (stderr !== '') throw new Error(`kubectl kustomize ${directory}: ${stderr}`);
  return stdout;
}

/** The path of a kubectl that knows components. */
export function kubectlFile(): Promise<string> {
  found ??= findKubectl();
  return found;
}

let found: Promise<string> | undefined;

/** The one on PATH when it knows components (1.21), else the one of Debian 13, unpacked beside the system: Debian 12 has 1.20. */
async function findKubectl(): Promise<string> {
  const here = [process.env.KUBECTL_BIN || 'kubectl', join(fetched, 'usr/bin/kubectl')];
  for (const candidate of here) if (await isNewEnough(candidate)) return candidate;
  const unpacked = join(fetched, 'usr/bin/kubectl');
  await withLock(`${fetched}.lock`, async () => {
    if (!(await isNewEnough(unpacked))) await unpackFromSuite('trixie', ['kubectl/trixie'], fetched);
  });
  if (await isNewEnough(unpacked)) return unpacked;
  throw new Error('no kubectl 1.21 or newer here and none from apt; set KUBECTL_BIN to its path');
}

async function isNewEnough(kubectl: string): Promise<boolean> {
  const said = await run(kubectl, ['version', '--client']).then(
    ({ stdout }) => stdout,
    () => '',
  );
  const minor = /v1\.(\d+)\./.exec(said)?.[1];
  return minor !== undefined && Number(minor) >= 21;
}
