import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { printStatus, step } from '../shared/steps.ts';

// Prepares a release and stages it for a commit: npm run release -- major|minor|patch
// --again redoes the current version, if it is not published yet. scripts/release/publish.sh publishes a release.
// The work is done in a temporary clone, so a run that fails or is interrupted leaves the checkout unchanged.

const root = join(import.meta.dirname, '../..');
const unreleasedHeading = /^## Unreleased$/m;
const interrupted = new AbortController();

try {
  const increment = parseIncrement(process.argv.slice(2));
  assertReleasable(increment);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupted.abort());
  const patch = await prepareInClone(increment);
  execFileSync('git', ['apply', '--index', '--whitespace=nowarn'], { cwd: root, input: patch });
  const version = readVersion(root);
  printStatus(`etcdoc ${version} is staged. Commit it, run .ci/run, and push the tag v${version} to publish it.`);
} catch (error) {
  printStatus(`release: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
}

/** Returns the argument for `npm version`, or undefined for --again. */
function parseIncrement(args: readonly string[]): string | undefined {
  const text = args.join(' ');
  if (text === '--again') return undefined;
  if (['major', 'minor', 'patch'].includes(text)) return text;
  throw new Error('usage: npm run release -- major|minor|patch|--again');
}

function assertReleasable(increment: string | undefined): void {
  if (runGit(root, 'status', '--porcelain', '--untracked-files=normal') !== '')
    throw new Error('the checkout has uncommitted changes. Commit or stash them.');
  const version = readVersion(root);
  const hasUnreleased = unreleasedHeading.test(readFileSync(join(root, 'CHANGELOG.md'), 'utf8'));
  if (increment !== undefined) {
    if (hasUnreleased) return;
    throw new Error(`CHANGELOG.md has no section Unreleased. Add one, or pass --again to redo ${version}.`);
  }
  if (runGit(root, 'tag', '--list', `v${version}`) !== '')
    throw new Error(`the tag v${version} exists. Release a new version, or delete the tag if it was never pushed.`);
  if (hasUnreleased)
    throw new Error(`CHANGELOG.md has a section Unreleased. To redo ${version}, move its entries to that section.`);
}

/** Makes the release in a clone of HEAD, and returns its changes as a patch. */
async function prepareInClone(increment: string | undefined): Promise<string> {
  const clone = mkdtempSync(join(tmpdir(), 'etcdoc-release-'));
  try {
    runGit(root, '-c', 'advice.detachedHead=false', 'clone', '--quiet', '.', clone);
    symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'));
    writeFileSync(join(clone, '.git/info/exclude'), '/node_modules\n');
    if (increment !== undefined)
      await run(clone, 'npm', 'version', increment, '--ignore-scripts', '--no-git-tag-version');
    const version = readVersion(clone);
    const changelog = join(clone, 'CHANGELOG.md');
    writeFileSync(changelog, readFileSync(changelog, 'utf8').replace(unreleasedHeading, `## ${version}`));
    await run(clone, 'scripts/release/publish.sh', `v${version}`, '--notes');
    await step(`Setting version ${version}`, () => run(clone, 'npm', 'run', '--silent', 'generate'));
    await run(clone, process.execPath, 'scripts/release/record-release.ts');
    await run(clone, 'node_modules/.bin/biome', 'format', '--write', 'test/released');
    runGit(clone, 'add', '--all');
    return runGit(clone, 'diff-index', '--cached', '--binary', 'HEAD');
  } finally {
    rmSync(clone, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Runs a command and shows only its stderr. A signal stops the command and everything that it started. */
async function run(cwd: string, file: string, ...args: readonly string[]): Promise<void> {
  interrupted.signal.throwIfAborted();
  const child = spawn(file, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'], detached: true });
  const stopGroup = () => child.pid && process.kill(-child.pid, 'SIGTERM');
  interrupted.signal.addEventListener('abort', stopGroup);
  const [code] = await once(child, 'close');
  interrupted.signal.removeEventListener('abort', stopGroup);
  if (code !== 0) throw new Error(`${[file, ...args].join(' ')} failed. The checkout is unchanged.`);
}

function runGit(cwd: string, ...args: readonly string[]): string {
  return execFileSync('git', args, { cwd, encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY });
}

function readVersion(checkout: string): string {
  return JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).version;
}
