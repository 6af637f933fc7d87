import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { buildLogRows } from '../../../src/logs/assess.ts';
import { readLogEvidence } from '../../../src/logs/evidence.ts';
import { findOngoingLoop } from '../../../src/model/history/episodes/crash-loop.ts';
import { runToEnd } from '../../../src/system/progress.ts';
import { diagnoseLogs, makeTempDirectory } from '../../tools/diagnostics/log-files.ts';
import {
  createPodHost,
  makePodLine,
  makeRunningMember,
  makeStoppedMember,
  podDirectory,
  procOfOldBoot,
} from '../../tools/diagnostics/pod-host.ts';

const makeStartLines = (at: number) =>
  makePodLine(at, 'info', 'starting an etcd server') + makePodLine(at, 'info', 'ready to serve client requests');
const makeStopLine = (at: number) => makePodLine(at, 'info', 'received signal; shutting down');
const makeFailureLine = (at: number) =>
  makePodLine(at, 'warn', 'failed to verify flags', { error: 'flag provided but not defined: -x' });
const makeFailedCheckLines = (at: number) =>
  [30, 20, 10].map((before) => makePodLine(at + before, 'error', 'Health check error')).join('');
/** The container's log files by restart count. The host booted long ago. */
const toFiles = (logs: Record<number, string>) => ({
  ...procOfOldBoot,
  ...Object.fromEntries(Object.entries(logs).map(([count, text]) => [`${podDirectory}/${count}.log`, text])),
});

const id = 'a'.repeat(64);
const makeKilledContainer = (secondsAgo: number, reason = 'Error') => ({
  [`var/log/containers/etcd-c_kube-system_etcd-${id}.log`]: '',
  [`var/lib/containerd/io.containerd.grpc.v1.cri/containers/${id}/status`]: JSON.stringify({
    FinishedAt: (Date.now() - secondsAgo * 1000) * 1e6,
    ExitCode: 137,
    Reason: reason,
  }),
});

describe('a pod that the kubelet keeps stopping', () => {
  const headline = 'c keeps being stopped (4 restarts): SIGTERM, without an error of its own.';

  test('has the same headline while it runs and while it is down', async () => {
    const up = await createPodHost(toFiles({ 3: makeStartLines(30) + makeStopLine(15), 4: makeStartLines(5) })).poll(
      makeRunningMember('c', 5),
    );
    const down = await createPodHost(
      toFiles({ 3: makeStartLines(45) + makeStopLine(30), 4: makeStartLines(20) + makeStopLine(5) }),
    ).poll(makeStoppedMember('c'));
    for (const diagnosis of [up, down]) {
      expect(diagnosis).toMatchObject({ headline, others: [] });
      expect(diagnosis.why.join()).toMatch(/after running for 15s.*CrashLoopBackOff/);
      expect(diagnosis.steps.join()).toMatch(/^on c: journalctl -u kubelet.*cgroup driver/);
    }
    expect(up.checks).toContain('repeated-failure');
  });

  test('is a warning of diagnose logs', async () => {
    const { verdict, summary } = await diagnoseLogs(
      toFiles({ 3: makeStartLines(30) + makeStopLine(15), 4: makeStartLines(5) }),
    );
    expect(verdict).toBe('warning');
    expect(summary).toMatch(/^etcd keeps being stopped and reports no error \(CrashLoopBackOff, restart count 4\)/);
  });

  test('points to the probes if it failed health checks before each stop', async () => {
    const files = toFiles({
      3: makeStartLines(90) + makeFailedCheckLines(45) + makeStopLine(45),
      4: makeStartLines(5),
    });
    const { headline, steps } = await createPodHost(files).poll(makeRunningMember('c', 5));
    expect(headline).toMatch(/^c keeps being stopped.*health checks failed/);
    expect(steps.join()).not.toContain('cgroup');
  });

  test.each([
    ['its previous run was long', { 8: makeStartLines(9000) + makeStopLine(15), 9: makeStartLines(5) }, 5],
    ['it was stopped twice', { 1: makeStartLines(60) + makeStopLine(30), 2: makeStartLines(20) }, 20],
    [
      'it was stopped twice after many reboots',
      { 8: makeStartLines(60) + makeStopLine(30), 9: makeStartLines(20) },
      20,
    ],
    ['it has restarted once', { 0: makeStartLines(30) + makeStopLine(15), 1: makeStartLines(5) }, 5],
    ['it has run much longer since', { 3: makeStartLines(125) + makeStopLine(110), 4: makeStartLines(100) }, 100],
  ])('is not reported if %s', async (_, logs, uptime) => {
    expect((await createPodHost(toFiles(logs)).poll(makeRunningMember('c', uptime))).checks).toEqual([]);
  });
});

test.each([{ 1: makeFailureLine(25), 2: makeFailureLine(5) }, { 2: makeFailureLine(5) }])(
  'an error in a loop is named with CrashLoopBackOff: %#',
  async (logs) => {
    const { headline } = await createPodHost(toFiles(logs as Record<number, string>)).poll(makeStoppedMember('c'));
    expect(headline).toBe('c keeps exiting (CrashLoopBackOff, 2 restarts): unknown flag --x.');
  },
);

test('a loop without any logged exit is still reported', async () => {
  const { headline } = await createPodHost(toFiles({ 3: makeStartLines(30), 4: makeStartLines(5) })).poll(
    makeRunningMember('c', 5),
  );
  expect(headline).toMatch(/^c keeps restarting \(.*4 restarts\): it logs no error/);
});

test.each([
  ['Error', 'c was killed: SIGKILL, without an OOM.'],
  ['OOMKilled', 'c exited: OOM killed.'],
])('a container that was killed with the reason %s', async (reason, headline) => {
  const host = createPodHost({ ...toFiles({ 0: makeStartLines(9000) }), ...makeKilledContainer(5, reason) });
  expect((await host.poll(makeStoppedMember('c'))).headline).toBe(headline);
});

test('a kill by the probe ranks above the slow requests and the client exit before it', async () => {
  const slow = makePodLine(150, 'warn', 'apply request took too long', { took: '1s' }).repeat(4);
  const exit =
    'F1230 20:00:00.000000 1 instance.go:232] Error creating leases: error creating storage factory: context deadline exceeded';
  const root = makeTempDirectory({
    ...toFiles({ 0: makeStartLines(9000) + slow, 1: makeStartLines(2) }),
    ...makeKilledContainer(5),
    'var/log/pods/kube-system_kube-apiserver-c_1/kube-apiserver/0.log': `${new Date(Date.now() - 140_000).toISOString()} stderr F ${exit.replace(/\d{4} [\d:]{8}/, new Date(Date.now() - 140_000).toISOString().replace(/^\d+-(\d+)-(\d+)T(.{8}).*/, '$1$2 $3'))}\n`,
  });
  const location = { root, distribution: 'kubeadm', clientPorts: [] } as const;
  const evidence = await runToEnd(readLogEvidence({ location, log: {}, signal: new AbortController().signal }));
  const rows = buildLogRows(evidence ?? expect.fail('not read'), Date.now(), []);
  expect(rows.map(({ severity }) => severity)).toContain('critical');
  expect(rows[0]?.description).toMatch(/^etcd was killed without an OOM/);
});

test('a new log file is read at once, however long etcd has been down', async () => {
  const host = createPodHost(toFiles({ 0: makeStartLines(9000) + makeStopLine(100) }));
  for (let count = 0; count < 5; count++) await host.poll(makeStoppedMember('c'));
  const directory = join(host.root, podDirectory.replace('_1', '_2'));
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, '0.log'), makeFailureLine(0));
  expect((await host.poll(makeStoppedMember('c'), { intervalSeconds: 1 })).headline).toBe(
    'c exited: unknown flag --x.',
  );
});

describe('runs that are no loop', () => {
  const run = (from: number, to: number, kind = 'stopped') => ({ endedAt: to * 1000, seconds: to - from, kind });
  const isLoop = (history: Parameters<typeof findOngoingLoop>[0]) => findOngoingLoop(history, 1_005_000) !== undefined;

  test('a reboot after a short run, although the pod has restarted often in its life', () => {
    const history = { runs: [run(800, 900)], startedAt: 1_000_000, containerRestarts: 7 };
    expect([0, 950_000].map((bootedAt) => isLoop({ ...history, bootedAt }))).toEqual([true, false]);
  });

  test('one restart right after a boot', () => {
    expect(isLoop({ runs: [run(900, 999)], startedAt: 1_000_000, containerRestarts: 7, bootedAt: 850_000 })).toBe(
      false,
    );
  });

  test('edits of the manifest, each of which makes a new pod', () => {
    expect(isLoop({ runs: [run(900, 940), run(950, 990)], startedAt: 1_000_000, containerRestarts: 0 })).toBe(false);
  });

  test('a few deliberate restarts of a service, unlike as many failures', () => {
    const toRuns = (kind: string) => [run(850, 890, kind), run(900, 940, kind), run(950, 990, kind)];
    expect(['stopped', 'fatal'].map((kind) => isLoop({ runs: toRuns(kind), startedAt: 1_000_000 }))).toEqual([
      false,
      true,
    ]);
  });
});
