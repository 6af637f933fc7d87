import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Load, startLoad } from '../../../lab/clients/load.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { kill9 } from '../../../lab/inject/signals.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { retryUntilPassing, runJsonCheck, runTextCheck, writeLenientConfig } from './run-check.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-check-'));
const file = join(directory, 'colleague.ndjson');
let cluster: LabCluster;
let load: Load;

beforeAll(async () => {
  cluster = await startCluster({ members: 3 });
  load = startLoad(cluster, { putsPerSecond: 20, seconds: 600 });
});
afterAll(async () => {
  await load?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

// biome-ignore lint/suspicious/noExplicitAny: runJsonCheck has validated it against the schema
const summarizeDiagnosis = (report: any) => ({
  verdict: report.verdict,
  exitCode: report.exitCode,
  findings: report.findings
    .filter(({ severity }: Record<string, string>) => severity !== 'info')
    .map(({ check, subject, severity }: Record<string, string>) => [check, subject, severity]),
  // The recording includes the start of the fault, so its confidence can differ from that of a live check.
  cause: [report.causes[0]?.cause, report.causes[0]?.subject],
});

test('a recording gets the same diagnosis as the live cluster, and --at selects the time', async () => {
  const flags = ['--config', writeLenientConfig(directory), '--window', '2'];
  const connectionFlags = ['--endpoints', cluster.endpoints.join(',')];
  const recorder = new AbortController();
  const recording = runProgram(['record', file, '-d', '1', ...connectionFlags], { signal: recorder.signal });
  onTestFinished(() => recorder.abort());
  await waitForSampleCount(3);
  const well = await retryUntilPassing(async () => {
    const report = await runJsonCheck('--replay', file, ...flags);
    expect(report.verdict).toBe('healthy');
    return report.at;
  });
  const gone = await pickFollower(cluster);
  await kill9(gone);
  const taken = await waitForSampleCount(0);
  // Waits until the member has been down long enough for a live check and the replay to agree.
  await waitForSampleCount(taken + 3);
  await retryUntilPassing(async () => {
    const live = await runJsonCheck(...connectionFlags, ...flags);
    expect(live.findings).toContainEqual(expect.objectContaining({ check: 'member-down', subject: gone.name }));
    expect(live.causes[0]).toMatchObject({ cause: 'member-down', subject: gone.name });
    const replayed = await runJsonCheck('--replay', file, ...flags);
    expect(summarizeDiagnosis(replayed)).toEqual(summarizeDiagnosis(live));
    expect(replayed.from).toMatchObject({ asked: [file], recorded: true });
    expect(replayed.from.samples).toBeGreaterThan(6);
  });
  recorder.abort();
  await recording;

  const before = await runJsonCheck('--replay', file, ...flags, '--at', well);
  expect(before).toMatchObject({ verdict: 'healthy', exitCode: 0, at: well });
  const { stdout } = await runTextCheck('-v', '--replay', file, ...flags);
  expect(stdout.replaceAll('\n', ' ')).toMatch(/: recording \S+colleague\.ndjson, \d+ samples, window 2 s /);

  const early = await runProgram(['check', '--replay', file, '--at', '2001-01-01T00:00:00Z']);
  expect(early).toMatchObject({ code: 2, stdout: '' });
  expect(early.stderr).toMatch(/^etcdoc: --at: the recording starts at 2\S+Z: choose a later time\n$/);
});

/** Waits until the recording has at least `least` samples, and returns their count. */
function waitForSampleCount(least: number): Promise<number> {
  const count = async () => {
    if (!readdirSync(directory).includes('colleague.ndjson')) return least === 0 ? 0 : undefined;
    let samples = 0;
    for await (const _ of readSamples(file)) samples += 1;
    return samples >= least ? samples : undefined;
  };
  return eventually(count, { label: `${least} samples`, intervalMs: 200 });
}
