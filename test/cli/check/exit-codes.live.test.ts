import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Load, startLoad } from '../../../lab/clients/load.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { pickRefusedUrl, startSilentTcp } from '../../../lab/fakes/hostile-tcp.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { checkUntilVerdict, retryUntilPassing, runJsonCheck, runTextCheck, writeLenientConfig } from './run-check.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-check-'));
let cluster: LabCluster;
let load: Load;
let connectionFlags: string[];

beforeAll(async () => {
  cluster = await startCluster({ members: 3 });
  load = startLoad(cluster, { putsPerSecond: 20, seconds: 600 });
  connectionFlags = [
    '--endpoints',
    cluster.endpoints.join(','),
    '--window',
    '1',
    '--config',
    writeLenientConfig(directory),
  ];
});
afterAll(async () => {
  await load?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

describe('0: healthy', () => {
  test('is short by default, and ends with the endpoints and the window under -v', async () => {
    const { code, stdout } = await checkUntilVerdict('HEALTHY', ...connectionFlags);
    expect(code).toBe(0);
    for (const { name } of cluster.members) expect(stdout).toMatch(new RegExp(`^${name} `, 'm'));
    expect(stdout.match(/^Not checked: /gm)).toHaveLength(1);
    expect(stdout).not.toContain('NOT MEASURED');
    const verbose = await checkUntilVerdict('HEALTHY', '-v', ...connectionFlags);
    expect(verbose.stdout.replaceAll('\n', ' ')).toMatch(
      /etcdoc \d+\.\d+\.\d+\S* on \S+: asked http:.*, \d+ samples, window 1 s $/,
    );
  });

  test('as JSON: two samples, every member measured', async () =>
    retryUntilPassing(async () => {
      const report = await runJsonCheck(...connectionFlags);
      expect(report).toMatchObject({ verdict: 'healthy', exitCode: 0, windowSeconds: 1 });
      expect(report.from).toMatchObject({ asked: cluster.endpoints, recorded: false, samples: 2 });
      expect(report.cluster).toMatchObject({ members: 3, voters: 3, reachable: 3, quorum: 2, canLose: 1 });
      for (const member of report.members) {
        expect(member).toMatchObject({ source: 'full', error: null });
        expect(member.readings.putsPerSecond.value).toBeGreaterThan(0);
      }
    }));

  test('-v prints each check with its measured value', async () =>
    retryUntilPassing(async () => {
      const { stdout } = await runTextCheck('-v', ...connectionFlags);
      expect(stdout).toMatch(/^ {2}PASS wal-fsync-p99; .* m1 [\d.]+ m?s, m2 [\d.]+ m?s, m3/m);
      expect(stdout).toMatch(/^ {2}PASS quorum-lost; /m);
      expect(stdout).toMatch(/^ {2}\? {4}growth-forecast; /m);
    }));

  test.each(['--once', '-once'])('%s from the Go tool is an alias', async (once) =>
    retryUntilPassing(async () => {
      const { code, stdout } = await runProgram([once, ...connectionFlags]);
      expect(code).toBe(0);
      expect(stdout).toMatch(/^HEALTHY: /);
    }),
  );
});

describe('--fail-on', () => {
  test("warning turns a warning's exit code from 0 to 1", async () =>
    retryUntilPassing(async () => {
      const config = writeLenientConfig(directory, { dbSizeBytes: { warning: 1 } });
      const degraded = await runJsonCheck(...connectionFlags, '--config', config);
      expect(degraded).toMatchObject({ verdict: 'degraded', exitCode: 0 });
      expect(degraded.findings).toContainEqual(
        expect.objectContaining({ check: 'db-size', severity: 'warning', threshold: 1 }),
      );
      const failed = await runTextCheck(...connectionFlags, '--config', config, '--fail-on', 'warning');
      expect(failed.code).toBe(1);
      expect(failed.stdout).toMatch(/^DEGRADED/);
    }));
});

describe('1: a critical finding', () => {
  test('a member that is gone', async () => {
    const gone = await pickFollower(cluster);
    await kill9(gone);
    try {
      await retryUntilPassing(async () => {
        const report = await runJsonCheck(...connectionFlags);
        expect(report).toMatchObject({ verdict: 'unhealthy', exitCode: 1 });
        expect(report.findings).toContainEqual(
          expect.objectContaining({ check: 'member-down', severity: 'critical', subject: gone.name }),
        );
        expect(report.causes[0]).toMatchObject({ cause: 'member-down', subject: gone.name });
      });
      const { code, stdout } = await checkUntilVerdict('UNHEALTHY', '-v', ...connectionFlags);
      expect(code).toBe(1);
      expect(stdout).toMatch(/^UNHEALTHY: .*^Exit code 1\.$/ms);
      expect(stdout.indexOf('CAUSES')).toBeLessThan(stdout.indexOf('FINDINGS'));
      expect(stdout.indexOf('FINDINGS')).toBeGreaterThan(stdout.indexOf('MEMBER '));
    } finally {
      await restart(cluster, gone);
    }
  });
});

describe('2: wrong usage or configuration', () => {
  test('prints one line and sends no request', async () => {
    const silent = await startSilentTcp();
    const config = join(directory, 'bad.yaml');
    writeFileSync(config, 'thresholds:\n  metrics:\n    walFsyncP99: { warning: fast }\n');
    try {
      const endpoint = ['--endpoints', silent.url];
      for (const [args, said] of [
        [['--windw', '2'], /unknown option/],
        [['--window', '0.1'], /--window: 0.1 is too short/],
        [['--fail-on', 'info'], /--fail-on: unknown value info/],
        [['--at', '2026-11-21T14:00:00Z'], /--at: it applies only to a replay/],
        [['--config', config], /bad\.yaml line 3/],
        [['--cacert', '/nope'], /cannot read \/nope/],
      ] as const) {
        const { code, stdout, stderr } = await runProgram(['check', ...endpoint, ...args]);
        expect({ args, code, stdout }).toEqual({ args, code: 2, stdout: '' });
        expect(stderr).toMatch(/^etcdoc: [^\n]*\n$/);
        expect(stderr).toMatch(said);
      }
      expect(silent.accepted()).toBe(0);
    } finally {
      await silent.close();
    }
  });
});

describe('3: nothing could be measured', () => {
  test('nothing is listening', async () => {
    const url = await pickRefusedUrl();
    const { code, stdout } = await runTextCheck('--endpoints', url, '--window', '0.5');
    expect(code).toBe(3);
    expect(stdout).toMatch(/^UNKNOWN: /);
    expect(stdout).toContain(new URL(url).host);
    expect(await runJsonCheck('--endpoints', url, '--window', '0.5')).toMatchObject({
      verdict: 'unknown',
      exitCode: 3,
    });
  });

  test('no sample arrives before the timeout', async () => {
    const silent = await startSilentTcp();
    try {
      const args = ['--endpoints', silent.url, '--window', '0.5', '--command-timeout', '500ms'];
      expect((await runTextCheck(...args)).code).toBe(3);
      expect(await runJsonCheck(...args)).toMatchObject({ verdict: 'unknown', exitCode: 3, members: [] });
    } finally {
      await silent.close();
    }
  });
});
