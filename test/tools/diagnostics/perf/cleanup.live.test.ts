// @module-tag safety

import { afterEach, expect, test } from 'vitest';
import { getInteger } from '../../../../lab/clients/protobuf.ts';
import { fillQuota } from '../../../../lab/clients/quota.ts';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../../lab/cluster/member.ts';
import type { ClusterOptions } from '../../../../lab/cluster/options.ts';
import { kill9, pause, resume } from '../../../../lab/inject/signals.ts';
import { runProgram } from '../../../../lab/program/program.ts';
import { openProgram } from '../../../../lab/terminal/program.ts';
import { eventually } from '../../../../lab/wait.ts';
import { createPoller } from '../../../../src/collector/poll/poller.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { diagnostics } from '../../../../src/tools/diagnostics/diagnostics.ts';
import { perfDiagnostic } from '../../../../src/tools/diagnostics/perf/perf.ts';
import type { DiagnosticInput } from '../../../../src/tools/diagnostics/run.ts';
import { runWithConsent } from '../run-with-consent.ts';

let cluster: LabCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

const start = async (options: ClusterOptions = {}) => {
  cluster = await startCluster({ members: 3, ...options });
  return cluster;
};

/** Counts the keys on this member that any perf run has written. */
const countPerfKeys = async ({ api }: LabMember) => Number(getInteger(await api.range('etcdoc/', { prefix: true }), 4));

const makePerfArgs = ({ endpoints }: LabCluster, ...more: readonly string[]) => [
  ...['diagnose', 'perf', '--endpoints', endpoints.join(','), '--window', '0.5', ...more],
];

async function makeDiagnosticInput(of: LabCluster, seconds: number): Promise<DiagnosticInput> {
  const connection = toLabConnection(of);
  const monitor = createMonitor({ windowSeconds: 1 });
  const poller = createPoller(connection, { intervalSeconds: 0.5 });
  for await (const sample of poller) if (monitor.push(sample) && monitor.newest > 0) break;
  poller.close();
  return { view: monitor.latest, connection, load: { size: 's', seconds } };
}

test('runs and evaluates a load, leaving no keys', async () => {
  const on = await start();
  const [member] = on.members as [LabMember];
  const { revision } = await member.api.status();
  const run = runProgram([...makePerfArgs(on), '--duration', '4', '--yes', '-o', 'json']);
  await eventually(async () => (await countPerfKeys(member)) > 0, { label: 'keys of the load' });
  const { stdout, stderr } = await run;
  expect(stderr).toMatch(/^Writes 150 times per second for 4 s to keys under etcdoc\/perf\/, \S+ in total\. This/);
  const [{ summary, data, table }] = JSON.parse(stdout).results;
  expect(summary).toMatch(/^(PASS|FAIL) for load s: \d+ of 150 writes\/s, p50 .*, p99 /);
  expect(data.errors).toEqual({});
  expect(data.left).toBeNull();
  expect(data.writesPerSecond).toBeGreaterThan(10);
  expect(table.rows).toHaveLength(3);
  // The run never writes more than it announced.
  const written = (await member.api.status()).revision - revision;
  expect(written).toBeGreaterThan(40n);
  expect(written).toBeLessThanOrEqual(4n * 150n + 1n);
  for (const one of on.members) await eventually(async () => (await countPerfKeys(one)) === 0, { label: 'no key' });
});

test('Ctrl-C midway removes the keys before exiting', async () => {
  const on = await start();
  const [member] = on.members as [LabMember];
  const interrupt = new AbortController();
  const run = runProgram([...makePerfArgs(on), '--yes'], { signal: interrupt.signal });
  await eventually(async () => (await countPerfKeys(member)) > 50, { label: 'keys of the load' });
  interrupt.abort();
  expect(await run).toMatchObject({ code: 130, stdout: '' });
  for (const one of on.members) await eventually(async () => (await countPerfKeys(one)) === 0, { label: 'no key' });
});

test('killing a member midway stops the load and leaves no keys', async () => {
  const on = await start();
  // Without a leader, the load can stop for the election before the member counts as unreachable.
  const [killed, member] = [await pickFollower(on), await waitForLeader(on)];
  const run = runWithConsent(perfDiagnostic, await makeDiagnosticInput(on, 60));
  await eventually(async () => (await countPerfKeys(member)) > 50, { label: 'keys of the load' });
  await kill9(killed);
  const { result } = await run;
  expect(result).toMatchObject({ verdict: 'critical', data: { passes: false, left: null } });
  expect(result?.summary).toContain(`stopped early, ${killed.name} is unreachable`);
  expect(await countPerfKeys(member)).toBe(0);
});

test('reports leftover keys with a cleanup command, and they are gone once quorum returns', async () => {
  const on = await start();
  const [member, ...others] = on.members as [LabMember, LabMember, LabMember];
  const cancel = new AbortController();
  const subject = await makeDiagnosticInput(on, 1);
  const connection = { ...subject.connection, commandTimeoutMs: 1500 };
  const run = runWithConsent(
    perfDiagnostic,
    { ...subject, connection, load: { size: 's', seconds: 30 } },
    cancel.signal,
  );
  await eventually(async () => (await countPerfKeys(member)) > 50, { label: 'keys of the load' });
  for (const other of others) pause(other);
  cancel.abort();
  const { result } = await run;
  for (const other of others) resume(other);
  expect(result?.summary).toMatch(
    /keys are left under (etcdoc\/perf\/\w+\/), .* etcdctl del --prefix \1, or etcd deletes them/,
  );
  await eventually(async () => (await countPerfKeys(member)) === 0, { timeoutMs: 150_000, label: 'no key' });
});

test('in top Enter confirms, Esc removes the keys, and quitting removes them first', async () => {
  const on = await start({ members: 1 });
  const [member] = on.members as [LabMember];
  const terminal = await openProgram(['top', '--endpoints', on.endpoints.join(',')], { columns: 120 });
  try {
    await terminal.until((screen) => screen.includes(member.name), 'the member');
    // A slow disk on the test machine would preselect another diagnostic, so `g` jumps to the top.
    terminal.send('Dg');
    await terminal.until((screen) => screen.includes('> h  health'), 'the list');
    terminal.send('j'.repeat(diagnostics.findIndex(({ id }) => id === 'perf')));
    await terminal.until((screen) => screen.includes('> p  perf'), 'perf in the list');
    terminal.send('\r');
    await terminal.until((screen) => /Writes 150 times[\s\S]*Enter runs it/.test(screen), 'the question');
    expect(await countPerfKeys(member)).toBe(0);
    terminal.send('\r');
    await eventually(async () => (await countPerfKeys(member)) > 50, { label: 'keys of the load' });
    terminal.send('\u001b');
    await eventually(async () => (await countPerfKeys(member)) === 0, { label: 'no key after Esc' });
    terminal.send('\r');
    await terminal.until((screen) => screen.includes('Enter runs it'), 'the question again');
    terminal.send('\r');
    await eventually(async () => (await countPerfKeys(member)) > 50, { label: 'keys of the second load' });
    terminal.send('q');
    expect((await terminal.exited).code).toBe(0);
    expect(await countPerfKeys(member)).toBe(0);
  } finally {
    await terminal.close();
  }
});

test('refuses without prompting during an alarm or near the quota', async () => {
  const on = await start({ members: 1, quotaBytes: 16 * 1024 * 1024 });
  // Two minutes of this load would exceed 70% of the quota.
  const tooLong = await runProgram(makePerfArgs(on, '--duration', '2m'));
  expect(tooLong).toMatchObject({ code: 3, stderr: '' });
  expect(tooLong.stdout.replace(/\s+/g, ' ')).toMatch(
    /no load was written: with \S+ more, the database would use \d+%/,
  );
  await fillQuota(on);
  const full = await runProgram(makePerfArgs(on));
  expect(full).toMatchObject({ code: 3, stderr: '' });
  expect(full.stdout.replace(/\s+/g, ' ')).toContain('no load was written: alarm NOSPACE of');
  const [member] = on.members as [LabMember];
  expect(await countPerfKeys(member)).toBe(0);
});
