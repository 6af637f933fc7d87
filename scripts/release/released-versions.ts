import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import type { ProgramBundle } from '../bundle.ts';
import { printStatus } from '../steps.ts';
import { hashProgram, hashShippedParts } from './shipped-hashes.ts';

const file = join(import.meta.dirname, 'released-versions.json');

type Hashes = Readonly<Record<string, string>>;

export const { version } = manifest;

/** Returns the hashes of each released version, as written by `npm run release-version`. */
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

/** Exits if this checkout differs from what was already released under its version number. */
export async function refuseReusedVersion(): Promise<void> {
  const released = readReleasedVersions()[version];
  const changed = released === undefined ? [] : listChangedParts(released, await hashShippedParts());
  if (changed.length === 0) return;
  printStatus(`etcdoc ${version} is already released, and this checkout differs from it (${changed.join(', ')}).`);
  printStatus(
    'Run `npm version patch` to release it under a new number, or `npm run build:binary` for a development build.',
  );
  process.exit(1);
}

export const listChangedParts = (released: Hashes, current: Hashes): readonly string[] =>
  Object.keys(current).filter((part) => released[part] !== current[part]);
