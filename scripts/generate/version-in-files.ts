import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../../src/cli/process/version.ts';
import { listCheckoutFiles } from '../package/documents.ts';

const root = join(import.meta.dirname, '../..');

/** Matches the version in an image tag, a package file name or a label. */
const versionPattern = /(?<=\betcdoc[:_-]|app\.kubernetes\.io\/version: |image\.version=")\d+\.\d+\.\d+/g;

/** Returns every file that mentions the version, with its current text and the text updated from package.json. */
export function regenerateVersionedFiles() {
  return [
    ...['README.md', 'Dockerfile', 'docker-compose.yml'],
    ...listCheckoutFiles('docs').filter((path) => path.endsWith('.md')),
    ...listCheckoutFiles('manifests').filter((path) => path.endsWith('.yaml')),
  ]
    .sort()
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }))
    .filter(({ text }) => text.search(versionPattern) !== -1)
    .map(({ path, text }) => ({ path, text, generated: text.replace(versionPattern, version) }));
}
