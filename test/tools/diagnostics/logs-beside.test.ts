import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { writeHostFile } from '../../../lab/hosts/write-host.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { parseServiceEvent } from '../../../src/logs/exits.ts';
import { clientsDiagnostic } from '../../../src/tools/diagnostics/clients.ts';
import type { Diagnostic } from '../../../src/tools/diagnostics/diagnostic.ts';
import { logsDiagnostic } from '../../../src/tools/diagnostics/logs.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-beside-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const now = Math.floor(Date.now() / 1000) * 1000;
const ago = (seconds: number) => new Date(now - seconds * 1000).toISOString();
const makeEtcdLine = (rest: string, level = 'info') => `{"level":"${level}","ts":"${ago(90)}",${rest}}`;
const quiet = makeEtcdLine('"msg":"quiet"');

/** Runs the diagnostic on the files of a kubeadm host, or on a log file with these lines. */
async function run(lines?: readonly string[], diagnostic: Diagnostic = logsDiagnostic, dataDir?: string) {
  writeHostFile(join(root, '/var/log/pods/kube-system_etcd-cp-1_0a/etcd/0.log'), `${quiet}\n`);
  const file = lines && join(root, 'named.log');
  if (file !== undefined) writeHostFile(file, `${lines?.join('\n')}\n`);
  const location = { root, dataDir, distribution: 'kubeadm', clientPorts: [] } as const;
  return (
    await runToCompletion(diagnostic, {
      ...makeFakeContext(makeHealthyView()),
      location,
      log: { files: file === undefined ? undefined : [file] },
    })
  ).result;
}

const makeOomKillLine = (seconds: number, name = 'etcd') =>
  `${ago(seconds)} cp-1 kernel: Memory cgroup out of memory: Killed process 911 (${name}) total-vm:11731748kB, anon-rss:2097152kB, file-rss:0kB`;
const makeSystemdLine = (seconds: number, text: string) => `${ago(seconds)} cp-1 systemd[1]: ${text}`;

describe('the exit reason', () => {
  const id = 'a1'.repeat(32);
  const link = (container: string) =>
    writeHostFile(join(root, `/var/log/containers/etcd-cp-1_kube-system_${container}-${id}.log`), '');
  const containerd = `/var/lib/containerd/io.containerd.grpc.v1.cri/containers/${id}/status`;
  const status = (ExitCode: number, Reason: string, at = now - 60_000) =>
    JSON.stringify({ Version: 'v1', FinishedAt: at * 1e6, ExitCode, Reason });

  test.each([
    [containerd, status(137, 'OOMKilled')],
    [containerd.replace('/lib/', '/lib/rancher/rke2/agent/'), status(137, 'OOMKilled')],
    [
      `/var/lib/containers/storage/overlay-containers/${id}/userdata/state.json`,
      JSON.stringify({ finished: ago(60), exitCode: 137, oomKilled: true }),
    ],
    [
      `/var/lib/docker/containers/${id}/config.v2.json`,
      JSON.stringify({ State: { FinishedAt: ago(60), ExitCode: 137, OOMKilled: true } }),
    ],
  ])('is read from %s', async (file, text) => {
    link('etcd');
    writeHostFile(join(root, file), text);
    expect(await run()).toMatchObject({
      verdict: 'critical',
      summary: expect.stringMatching(/^OOM killed once; the process last exited with code 137 at /),
    });
  });

  test.each([
    ['that runs', 'etcd', status(0, '', 0), []],
    ['beside etcd', 'etcd-metrics', status(137, 'OOMKilled'), []],
    ['that ended two days ago', 'etcd', status(137, 'OOMKilled', now - 48 * 3_600_000), []],
    ['whose file is damaged', 'etcd', '{"FinishedAt":1e400,"ExitCode":1}', []],
    ['that was stopped', 'etcd', status(0, 'Completed'), [{ id: 'stopped' }]],
    ['whose host was restarted', 'etcd', status(255, 'Unknown'), [{ id: 'stopped' }]],
  ])('a container %s is not a problem', async (_, container, text, endings) => {
    link(container);
    writeHostFile(join(root, containerd), text);
    expect(await run()).toMatchObject({ verdict: 'ok', data: { endings } });
  });

  test('is read from a moved RKE2 data-dir', async () => {
    link('etcd');
    writeHostFile(join(root, containerd.replace('/var/lib/', '/data/rke2/agent/')), status(137, 'OOMKilled'));
    const result = await run(undefined, logsDiagnostic, join(root, '/data/rke2/server/db/etcd'));
    expect(result?.summary).toMatch(/^OOM killed once; /);
  });

  test.each([
    ['k3s', 'k3s.service - Lightweight Kubernetes', 'warning'],
    ['k3s', 'Lightweight Kubernetes', 'warning'],
    ['k0scontroller', 'k0s - Zero Friction Kubernetes', 'warning'],
    ['etcd', 'etcd', 'warning'],
    ['etcd', 'Etcd Server', 'warning'],
    ['etcd', 'etcd - highly-available key value store', 'warning'],
    ['snap.k8s.etcd', 'Service for snap application k8s.etcd', 'warning'],
    ['etcd', 'etcd backup', 'critical'],
    ['etcd', 'etcd-backup.service - etcd', 'critical'],
  ])('of %s, followed by "Started %s.", is %s', async (unit, description, verdict) => {
    const exit = makeSystemdLine(60, `${unit}.service: Main process exited, code=exited, status=1/FAILURE`);
    expect(await run([exit, makeSystemdLine(50, `Started ${description}.`)])).toMatchObject({ verdict });
  });

  test('exit code 137 is not reported as OOM without kernel evidence', async () => {
    link('etcd');
    writeHostFile(join(root, containerd), status(137, 'Error'));
    expect((await run())?.summary).toMatch(/^killed once; /);
    writeHostFile(join(root, '/var/log/kern.log'), `${makeOomKillLine(61)}\n${makeOomKillLine(30, 'java')}\n`);
    const result = await run();
    expect(result?.summary).toMatch(/^OOM killed once; /);
    expect(result?.notes[0]).toContain('the kernel: out of memory, killed process 911 (etcd), which held 2.0G;');
  });

  test('counts each exit once, however many sources report it', async () => {
    const failed = (seconds: number) => [
      makeSystemdLine(seconds, 'etcd.service: Main process exited, code=exited, status=1/FAILURE'),
      makeSystemdLine(seconds, "etcd.service: Failed with result 'exit-code'."),
    ];
    const result = await run([
      makeOomKillLine(60),
      makeSystemdLine(60, 'etcd.service: Main process exited, code=killed, status=9/KILL'),
      makeSystemdLine(60, "etcd.service: Failed with result 'oom-kill'."),
      ...[59, 58].flatMap(failed),
      makeSystemdLine(40, 'etcd-backup.service: Main process exited, code=exited, status=2/INVALIDARGUMENT'),
    ]);
    const once = { id: 'service-failed', exitCode: 1 };
    expect(result?.data).toMatchObject({ endings: [{ id: 'out-of-memory', exitCode: 137, at: ago(60) }, once, once] });
  });

  test('always has an integer exit code', async () => {
    const whole = fc.constantFrom(makeOomKillLine(1), 'etcd.service: Main process exited, code=killed, status=9/KILL');
    const damaged = fc
      .tuple(whole, fc.nat(150), fc.string())
      .map(([line, at, put]) => line.slice(0, at) + put + line.slice(at + 1));
    const hasIntegerExitCodes = (lines: readonly string[]) =>
      lines
        .map((text) => parseServiceEvent({ text }))
        .every((news) => news?.type !== 'exit' || Number.isInteger(news.report.exitCode));
    await fc.assert(fc.property(fc.array(damaged), hasIntegerExitCodes));
  });
});

test('counts and shows each unclassified error', async () => {
  const broken = (peer: string) =>
    `${ago(90).replace('T', ' ').slice(0, -1)} E | rafthttp: failed to read ${peer} on stream Message (unexpected EOF)`;
  const disk = makeEtcdLine('"msg":"failed to purge","error":"input/output error"', 'error');
  const result = await run([broken('12f01534567f2fe5'), broken('ca784cf8e4e20c0b'), disk]);
  expect(result?.data).toMatchObject({
    kinds: [{ id: 'other-error', count: 3 }],
    otherErrors: [{ count: 2 }, { count: 1 }],
  });
  expect(result?.notes.slice(0, 2)).toEqual([
    'etcd logged 2 times: rafthttp: failed to read ca784cf8e4e20c0b on stream Message (unexpected EOF)',
    'etcd logged once: failed to purge, error input/output error',
  ]);
  expect(await run([disk])).toMatchObject({
    verdict: 'warning',
    summary: 'etcd logged "failed to purge: input/output error" once',
  });
});

test('a client disconnect is not a rejection', async () => {
  const error = 'read tcp 127.0.0.1:2379->127.0.0.1:45176: read: connection reset by peer';
  const line = makeEtcdLine(`"msg":"rejected connection on client endpoint","error":"${error}"`, 'warn');
  expect(await run([line])).toMatchObject({ verdict: 'ok' });
});

test('labels a full-keyspace read and gives the version-specific reason for an unknown client', async () => {
  const request = String.raw`"prefix":"read-only range ","request":"key:\"\\000\" range_end:\"\\000\" "`;
  const result = await run(
    [makeEtcdLine(`"msg":"apply request took too long","took":"200ms",${request}`, 'warn')],
    clientsDiagnostic,
  );
  expect(result?.summary).toMatch(/1 slow request in the log, most for all keys$/);
  expect(result?.notes.join()).toMatch(/for more than 300 ms\./);
});

describe('slow API server requests', () => {
  const trace = (seconds: number, name: string, ms: number) =>
    `${ago(seconds)} stderr F I1222 07:19:19.631000 1 trace.go:236] Trace[7]: ${name} (22-Dec-2026 07:19:17.131) (total time: ${ms}ms):`;
  const list = '"List" url:/api/v1/pods,user-agent:shop-operator/v0.0.0 (linux/amd64) kubernetes/$Format,verb:LIST';
  const lines = [trace(80, list, 900), trace(70, '"List etcd3" key:/pods,limit:0', 2000), trace(70, list, 2500)];
  const apiServer = [{ verb: 'List', resource: 'pods', client: 'shop-operator', count: 2, longestSeconds: 2.5 }];

  test('are read from a file without etcd lines', async () => {
    expect(await run(lines)).toMatchObject({
      verdict: 'warning',
      summary: 'slow API server request 2 times, longest 2.5 s',
      data: { apiServer },
    });
  });

  test('are found on the host for the last day and identify the client', async () => {
    const log = join(root, '/var/log/pods/kube-system_kube-apiserver-cp-1_0b/kube-apiserver/0.log');
    writeHostFile(log, `${[trace(48 * 3600, list, 9000), ...lines].join('\n')}\n`);
    expect(await run()).toMatchObject({ verdict: 'warning', data: { apiServer } });
    expect((await run(undefined, clientsDiagnostic))?.summary).toMatch(/requests are List pods by shop-operator$/);
  });
});
