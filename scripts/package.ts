import { execFileSync, spawnSync } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type Architecture, architectures } from './executable.ts';
import { formats } from './package/formats.ts';
import { makeRelease } from './package/release.ts';
import { refuseReusedVersion } from './release/released-versions.ts';
import { printStatus } from './steps.ts';

// Builds the release files in dist/ for the architectures in the arguments (default: all).

const supported = Object.keys(architectures) as Architecture[];
const requested = process.argv.slice(2) as Architecture[];
const unknown = requested.filter((name) => !supported.includes(name));
if (unknown.length > 0) fail(`no such architecture: ${unknown.join(', ')}; there are ${supported.join(', ')}`);
const missing = formats.filter(({ tool: [program] }) => spawnSync(program, ['--version']).error !== undefined);
if (missing.length > 0) fail(`missing: apt-get install ${missing.map(({ tool: [, name] }) => name).join(' ')}`);
await refuseReusedVersion();

const directory = join(import.meta.dirname, '../dist');
for (const file of await makeRelease(directory, requested.length > 0 ? requested : supported, readCommitDate()))
  printStatus(`${((await stat(file)).size / 1e6).toFixed(1).padStart(6)} MB  ${basename(file)}`);

/** Using the commit date as the timestamp makes the build reproducible. */
function readCommitDate(): Date {
  const { SOURCE_DATE_EPOCH: epochSeconds } = process.env;
  try {
    return new Date(
      Number(epochSeconds ?? execFileSync('git', ['log', '-1', '--format=%ct'], { stdio: 'pipe' })) * 1000,
    );
  } catch {
    return fail('git knows no commit here: set SOURCE_DATE_EPOCH to the seconds since 1970 that the files shall carry');
  }
}

function fail(line: string): never {
  printStatus(line);
  process.exit(2);
}
