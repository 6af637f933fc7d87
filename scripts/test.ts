import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { resolveHostRuntime } from './executable.ts';
import { prepareServers } from './test/prepare-servers.ts';
import { type FileResult, mergeRetry, selectRetries, summarize } from './test/summary.ts';

// Runs a test suite: node scripts/test.ts quick|slow|bun [arguments for vitest]

/** One vitest process. `projects` are defined in vitest.config.ts. */
type Run = { readonly projects: readonly string[]; readonly isBackground?: true; readonly onBun?: true };

const bun: Run = { projects: ['bun'], onBun: true };

/**
 * The lanes of a suite run in parallel, and the runs of a lane one after another. Tests that only compute run at low
 * priority, so they get the CPU time that the tests with servers and deadlines leave idle.
 */
const suites: Readonly<Record<string, readonly (readonly Run[])[]>> = {
  quick: [[{ projects: ['live'] }], [{ projects: ['unit'], isBackground: true }]],
  slow: [[{ projects: ['live-slow', 'newest', 'node'] }, bun], [{ projects: ['unit-slow'], isBackground: true }]],
  bun: [[bun]],
};

const [suite = '', ...vitestArgs] = process.argv.slice(2);
const lanes = suites[suite];
if (lanes === undefined) throw new Error(`unknown suite "${suite}": use ${Object.keys(suites).join(', ')}`);
const missingServers = suite === 'slow' ? await prepareServers() : [];

const results: FileResult[] = [];
await Promise.all(
  lanes.map(async (lane) => {
    for (const run of lane) results.push(...(await runVitest(run, vitestArgs)));
  }),
);
for (const first of process.env.CI ? selectRetries(results) : []) {
  const run = first.project === 'bun' ? bun : { projects: [first.project] };
  const second = await runVitest(run, [first.file], 'retry');
  results[results.indexOf(first)] = mergeRetry(first, second);
}
const { lines, isGreen } = summarize(results, { isCi: Boolean(process.env.CI) });
console.log(`\n${lines.join('\n')}`);
process.exitCode = isGreen ? 0 : 1;

async function runVitest(
  { projects, isBackground, onBun }: Run,
  filters: readonly string[],
  name = projects[0],
): Promise<readonly FileResult[]> {
  const [project = ''] = projects;
  const report = `.reports/${name}.json`;
  rmSync(report, { force: true });
  const [file = '', ...args] = [
    ...(isBackground ? ['nice', '-n', '12'] : []),
    ...(onBun ? [await resolveHostRuntime(), '--bun'] : [process.execPath]),
    ...['node_modules/vitest/vitest.mjs', 'run', '--reporter=minimal', '--reporter=./scripts/test/reporter.ts'],
    ...projects.flatMap((name) => ['--project', name]),
    // A filter might match no files in this run.
    ...(filters.length > 0 ? ['--passWithNoTests', ...filters] : []),
  ];
  const env = { ...process.env, ETCDOC_TEST_REPORT: report, ETCDOC_LAB_WITHOUT: missingServers.join() };
  const [code] = await once(spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit'], env }), 'exit');
  const files: FileResult[] = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')) : [];
  if (code === 0 || files.some(({ failed }) => failed.length > 0)) return files;
  // An unhandled error or a crashed worker fails the run without failing a test.
  const failed = [`exit code ${code}`];
  return [...files, { project, file: 'vitest', seconds: 0, cpuSeconds: 0, passed: 0, failed, skipped: [] }];
}
