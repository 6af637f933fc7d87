import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveHostRuntime } from '../build/executable.ts';
import { planSuite, type Run } from './suites.ts';
import { type FileResult, mergeRetry, selectRetries, summarize } from './summary.ts';

// Runs a test suite: node scripts/test/main.ts default|slow|live|packaging|variants [arguments for vitest]

const [suite = '', ...vitestArgs] = process.argv.slice(2);
const isCi = Boolean(process.env.CI);
const { runs, leftOut } = await planSuite(suite, { isCi });

// Ctrl-C also reaches vitest. This process outlives it in order to remove the temporary files.
let isInterrupted = false;
process.once('SIGINT', () => {
  isInterrupted = true;
});

const results: FileResult[] = [];
for (const run of runs) results.push(...(await runVitest(run, vitestArgs, run.project)));
for (const first of isCi ? selectRetries(results) : []) {
  const run = runs.find(({ project }) => project === first.project);
  if (run !== undefined)
    results[results.indexOf(first)] = mergeRetry(first, await runVitest(run, [first.file], 'retry'));
}
if (isInterrupted) process.exit(130);
const { lines, isGreen } = summarize(results, { isCi, leftOut });
console.log(`\n${lines.join('\n')}`);
process.exitCode = isGreen ? 0 : 1;

async function runVitest(run: Run, filters: readonly string[], reportName: string): Promise<readonly FileResult[]> {
  if (isInterrupted) return [];
  const { project } = run;
  const report = `.reports/${reportName}.json`;
  rmSync(report, { force: true });
  const [file = '', ...args] = [
    ...(project === 'bun' ? [await resolveHostRuntime(), '--bun'] : [process.execPath]),
    ...['node_modules/vitest/vitest.mjs', 'run', '--reporter=minimal', '--reporter=./scripts/test/reporter.ts'],
    ...['--project', project],
    // A filter might match no files in this run.
    ...(filters.length > 0 ? ['--passWithNoTests', ...filters] : []),
  ];
  using temporary = createTemporaryDirectory();
  const env = {
    ...process.env,
    ...run.env,
    TMPDIR: temporary.path,
    // Vitest saves a token there.
    XDG_DATA_HOME: temporary.path,
    ETCDOC_TEST_REPORT: report,
    ETCDOC_TEST_VARIANTS: '1',
  };
  const [code] = await once(spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit'], env }), 'exit');
  const files: FileResult[] = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')) : [];
  if (code === 0 || files.some(({ failed }) => failed.length > 0)) return files;
  // An unhandled error or a crashed worker fails the run without failing a test.
  const failed = [`exit code ${code}`];
  return [
    ...files,
    { project, file: 'vitest', seconds: 0, cpuSeconds: 0, passed: 0, failed, skipped: [], canRetry: false },
  ];
}

/** Holds the temporary files of a run, so that a failed test leaves none behind. */
function createTemporaryDirectory(): Disposable & { readonly path: string } {
  // The name is short, because the path of a Unix socket has at most 107 bytes.
  // It has no upper case, because a path with two `mkdtemp` names can look like a token, which errors redact.
  const path = join(tmpdir(), `t${randomInt(100_000, 1_000_000)}`);
  mkdirSync(path);
  // Some tests run as another user.
  chmodSync(path, 0o1777);
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }) };
}
