import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

// Renames the `prepare` script before `npm pack` and restores it afterwards. Only a checkout needs that script, and npm
// warns about it when installing a tarball.

const file = join(import.meta.dirname, '../../package.json');
const names = ['"prepare":', '"prepare-checkout":'] as const;
const [from, to] = process.argv[2] === 'packed' ? names : names.toReversed();

const text = readFileSync(file, 'utf8').replace(from ?? '', to ?? '');
// The atomic rename keeps concurrent readers from seeing a partial file.
writeFileSync(`${file}.new`, text);
renameSync(`${file}.new`, file);
