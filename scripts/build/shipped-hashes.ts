import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import runtimes from '../runtimes/package.json' with { type: 'json' };
import { bundleProgram, type ProgramBundle } from './bundle.ts';
import { debianScripts, rpmScripts } from './maintainer-scripts.ts';

const root = join(import.meta.dirname, '../..');

/** Users deploy the files in these folders unchanged. */
export const shippedFolders = ['manifests', 'schema', 'systemd'];

/** A hash for each part that users get. It is the same on every machine, and ignores tests, docs and comments. */
export async function hashShippedParts(): Promise<Readonly<Record<string, string>>> {
  return {
    program: await hashProgram(),
    'scripts of the packages': sha256(Object.entries({ ...debianScripts, ...rpmScripts }).flat()),
    ...Object.fromEntries(shippedFolders.map((name) => [`${name}/`, sha256(readFolder(name))])),
  };
}

/** Hashes the bundled code and the version of the runtime in the executable. */
export async function hashProgram(bundle?: ProgramBundle): Promise<string> {
  const { code } = bundle ?? (await bundleProgram());
  // Normalizes paths, because node_modules can be a symlink to another location.
  const normalized = code.replace(/"[\w./@-]*?\bnode_modules\//g, '"node_modules/');
  return sha256([normalized, runtimes.optionalDependencies['@oven/bun-linux-x64']]);
}

/** Returns the path and text of each file, skipping dotfiles and editor backups. */
function readFolder(folder: string): readonly string[] {
  const entries = readdirSync(join(root, folder), { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && !/^\.|~$/.test(entry.name));
  const paths = files.map(({ parentPath, name }) => join(parentPath, name)).sort();
  return paths.flatMap((path) => [path.slice(root.length), readFileSync(path, 'utf8')]);
}

const sha256 = (texts: readonly string[]) => createHash('sha256').update(JSON.stringify(texts)).digest('hex');
