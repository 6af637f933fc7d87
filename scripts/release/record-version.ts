import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { printStatus } from '../steps.ts';
import { listChangedParts, readReleasedVersions, version, writeReleased } from './released-versions.ts';
import { hashShippedParts } from './shipped-hashes.ts';

// Records the hashes of the version in package.json: npm run release-version [-- --again]
// Use --again only if that version has not been distributed yet.

const root = join(import.meta.dirname, '../..');
const run = (file: string, ...args: readonly string[]) => execFileSync(file, args, { cwd: root, stdio: 'inherit' });

try {
  execFileSync(join(root, 'scripts/release.sh'), [`v${version}`, '--notes'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  run('npm', 'run', 'generate');
} catch {
  // The failed command has already printed its error.
  process.exit(1);
}
const hashes = await hashShippedParts();
const released = readReleasedVersions()[version];
const changed = released === undefined ? [] : listChangedParts(released, hashes);
if (changed.length > 0 && !process.argv.includes('--again')) {
  printStatus(`etcdoc ${version} is recorded already, and this is something else (${changed.join(', ')}).`);
  printStatus(
    '`npm version patch` gives it the next number. While nobody has that version: `npm run release-version -- --again`',
  );
  process.exit(1);
}
writeReleased(version, hashes);
run(process.execPath, 'scripts/build.ts');
printStatus(`etcdoc ${version} is recorded: commit scripts/release/released-versions.json with the rest`);
