import { execFileSync, spawnSync } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { parseBuildArguments } from '../build/arguments.ts';
import { requireRecordedRelease } from '../build/released-versions.ts';
import { parseOrExit, printStatus } from '../shared/steps.ts';
import { formats } from './formats.ts';
import { makeRelease } from './release.ts';

// Builds the release files in dist/ for the architectures in the arguments (default: all).
// --no-aot builds without Bun's experimental ahead-of-time compiler, in dist/no-aot/.

const request = parseOrExit('package', () => parseBuildArguments(process.argv.slice(2), process.env));
const missing = formats.filter(({ tool: [program] }) => spawnSync(program, ['--version']).error !== undefined);
if (missing.length > 0) fail(`missing: apt-get install ${missing.map(({ tool: [, name] }) => name).join(' ')}`);
await requireRecordedRelease();

const directory = join(import.meta.dirname, '../..', request.directory);
for (const file of await makeRelease(directory, request.architectures, readCommitDate(), request))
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
