import { readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '../..');

/**
 * Returns the documentation that every package ships, as paths in the checkout. `files` in package.json decides it, so
 * the npm package has the same pages as the others.
 */
export const listDocuments = (): readonly string[] =>
  manifest.files.filter((path) => !path.startsWith('dist/')).flatMap(listCheckoutFiles);

/** Returns a file of the checkout, or the sorted files below a directory without dotfiles and editor backups. */
export function listCheckoutFiles(path: string): readonly string[] {
  if (!statSync(join(root, path)).isDirectory()) return [path];
  return readdirSync(join(root, path), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !/^\.|~$/.test(entry.name))
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)))
    .sort();
}
