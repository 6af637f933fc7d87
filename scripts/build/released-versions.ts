import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { printStatus } from '../shared/steps.ts';
import type { ProgramBundle } from './bundle.ts';
import { hashProgram, hashShippedParts } from './shipped-hashes.ts';

const file = join(import.meta.dirname, '../release/released-versions.json');

type Hashes = Readonly<Record<string, string>>;

export const { version } = manifest;

/** Returns the hashes of each released version, as written by `npm run release`. */
export const readReleasedVersions = (): Readonly<Record<string, Hashes>> => JSON.parse(readFileSync(file, 'utf8'));

export function writeReleased(version: string, hashes: Hashes): void {
  writeFileSync(file, `${JSON.stringify({ ...readReleasedVersions(), [version]: hashes }, null, 2)}\n`);
}

/**
 * The version that a build reports. Only the recorded program of a release gets the plain number. Any other build is
 * stamped with a hash of its code, as in 1.2.3+dev.1a2b3c4.
 */
export async function resolveBuildVersion(bundle?: ProgramBundle): Promise<string> {
  const program = await hashProgram(bundle);
  return readReleasedVersions()[version]?.program === program ? version : `${version}+dev.${program.slice(0, 7)}`;
}

/** Exits unless test/released records this version, and the checkout ships exactly what was recorded. */
export async function requireRecordedRelease(): Promise<void> {
  const released = readReleasedVersions()[version];
  if (released === undefined || !existsSync(join(import.meta.dirname, '../../test/released', version, 'contract.json')))
    refuse(`etcdoc ${version} is not recorded in test/released.`);
  const current = await hashShippedParts();
  const changed = Object.keys(current).filter((part) => released[part] !== current[part]);
  if (changed.length > 0)
    refuse(`etcdoc ${version} is already released, and this checkout differs from it (${changed.join(', ')}).`);
}

function refuse(reason: string): never {
  printStatus(reason);
  printStatus('Run `npm run release` to make a release, or `npm run build:binary` for a development build.');
  process.exit(1);
}
