// @module-tag safety

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeAtExit } from '../../../../lab/children.ts';
import { startLoad } from '../../../../lab/clients/load.ts';
import { fillQuota } from '../../../../lab/clients/quota.ts';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import { pickFollower, waitForLeader } from '../../../../lab/cluster/leadership.ts';
import { findFreePort } from '../../../../lab/cluster/ports.ts';
import { kill9, pause, restart, resume } from '../../../../lab/inject/signals.ts';
import { slowDownDisk } from '../../../../lab/inject/slow-disk.ts';
import { resolveProgramCommand, runProgram } from '../../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../../lab/servers/binaries.ts';
import { bundleFiles } from '../../../../src/logs/sources/bundle-layout.ts';
import { retryUntilPassing, runJsonCheck } from '../../../cli/check/run-check.ts';
import { runWithShortTimings } from '../../../scenarios/with-short-timings.ts';
import { embedUnlabeled, labeledForms, unlabeledSecrets } from '../../../text/planted-secrets.ts';

runWithShortTimings();

function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-bundle-'));
  removeAtExit(directory);
  return directory;
}

const unpack = (path: string, name = '*'): string =>
  execFileSync('tar', ['xOf', path, '--wildcards', `*/${name}`], { encoding: 'utf8', maxBuffer: 2 ** 26 });

type Report = { readonly verdict: string; readonly causes: readonly { cause: string; subject: string }[] };
type Inspected = { readonly judgement: { headline: string }; readonly files: { recording?: { check: Report } }[] };
const pickCause = ({ verdict, causes: [first] }: Report) => ({ verdict, cause: first?.cause, subject: first?.subject });

test('a bundle of each of five faults names the same cause as check, after the cluster is gone', async () => {
  const cluster = await startCluster({ members: 3, version: '3.5', quotaBytes: 8 * 2 ** 20, inMemory: true });
  const load = startLoad(cluster, { putsPerSecond: 10, seconds: 600 });
  onTestFinished(() => load.stop().then(cluster.stop));
  const reach = ['--endpoints', cluster.endpoints.join()];
  const bundles = new Map<string, ReturnType<typeof pickCause>>();
  const collect = (cause: string) =>
    retryUntilPassing(async () => {
      const live = pickCause(await runJsonCheck(...reach));
      expect(live.cause).toBe(cause);
      const cwd = makeDirectory();
      const { code, stdout } = await runProgram(['bundle', ...reach], { cwd });
      expect(code, stdout).toBe(0);
      const path = join(cwd, readdirSync(cwd).join());
      expect(pickCause(JSON.parse(unpack(path, bundleFiles.checkJson)))).toEqual(live);
      bundles.set(path, live);
    });

  const follower = await pickFollower(cluster);
  const heal = await slowDownDisk(follower, 700);
  await collect('slow-disk').finally(heal);
  pause(follower);
  await collect('member-hung').finally(() => resume(follower));
  await kill9(follower);
  await collect('member-down');
  const leader = await waitForLeader(cluster);
  await kill9(leader);
  await collect('quorum-lost');
  await Promise.all([leader, follower].map((member) => restart(cluster, member)));
  await fillQuota(cluster);
  await collect('quota-exhausted');
  expect(unpack([...bundles.keys()].at(-1) ?? '', bundleFiles.diagnosticsText)).toMatch(/keyspace: .*etcdoc-#/s);
  await load.stop();
  await cluster.stop();

  const cwd = makeDirectory();
  for (const [path, live] of bundles) {
    const { stdout } = await runProgram(['check', '--replay', path, '-o', 'json'], { cwd });
    expect(pickCause(JSON.parse(stdout))).toEqual(live);
    const inspected: Inspected = JSON.parse((await runProgram(['inspect', path, '-o', 'json'], { cwd })).stdout);
    expect(inspected.files.flatMap(({ recording }) => (recording ? pickCause(recording.check) : []))).toEqual([live]);
    expect(inspected.judgement.headline).toContain(JSON.parse(stdout).diagnosis.headline);
  }
  const [path = ''] = bundles.keys();
  for (const args of [
    ['report', path],
    ['top', '-b', '-n', '1', '--replay', path],
  ])
    expect(await runProgram(args, { cwd })).toMatchObject({
      stderr: '',
      stdout: expect.stringContaining(follower.name),
    });
});

test('secrets in keys, values, flags, the environment and the log are in no file of the bundle', async () => {
  const [password, value, token] = ['zqpassword', 'zqvalue', 'zqtoken'];
  const [variable, inUrl, inLog] = ['zqvariable', 'zqurl', 'zqlogged'];
  const extraArgs = ['--log-level=debug', `--initial-cluster-token=${token}`];
  const cluster = await startCluster({ version: '3.5', auth: { password }, extraArgs });
  onTestFinished(cluster.stop);
  const [member = expect.fail('no member')] = cluster.members;
  const keys = ['/sessions/zqkey', '/sessions/zqkey/cart', '/zqkey1/cart', 'session:zqkey', 'zqkey'];
  // etcd logs its variables, and then exits because of the invalid flag.
  const variables = { ETCD_INITIAL_CLUSTER_TOKEN: variable, ETCD_UNKNOWN: variable };
  const { etcd } = await resolveEtcdBinary(member.version);
  const failedStart = spawnSync(etcd, ['--heartbeat-interval=0', `--listen-client-urls=${member.clientUrl}`], {
    env: variables,
  });
  appendFileSync(member.logFile, failedStart.stderr);
  const texts = [...labeledForms.map((form) => form(inLog)), ...unlabeledSecrets.map(embedUnlabeled)];
  // A repeated warning is also quoted in the recording and the report.
  const plant = () => {
    for (const key of keys) member.api.put(key, value).catch(() => undefined);
    const line = { level: 'warn', ts: new Date().toISOString(), caller: 'etcdserver/server.go:1' };
    appendFileSync(
      member.logFile,
      texts.map((error) => `${JSON.stringify({ ...line, msg: 'planted', error })}\n`).join(''),
    );
    const slow = { ...line, msg: 'apply request took too long', took: '1s', request: `key:"${keys[0]}"` };
    appendFileSync(member.logFile, `${JSON.stringify(slow)}\n`);
  };
  const timer = setInterval(plant, 1000);
  onTestFinished(() => clearInterval(timer));
  const logged = [token, variable, inLog, cluster.token ?? expect.fail('no token'), ...unlabeledSecrets];
  plant();
  for (const secret of logged) expect(readFileSync(member.logFile, 'utf8')).toContain(secret);

  const path = join(makeDirectory(), 'b.tar.gz');
  const env = {
    ETCDOC_HOST_ROOT: '/',
    ETCDCTL_PASSWORD: password,
    HTTPS_PROXY: `http://me:${inUrl}@${new URL(member.clientUrl).host}`,
  };
  const reach = ['--endpoints', member.clientUrl, '--user', 'root', '--data-dir', member.dataDir];
  const { code, stdout, stderr } = await runProgram(['bundle', path, ...reach], { env });
  expect([code, statSync(path).mode & 0o777]).toEqual([0, 0o600]);
  expect(stdout.split('\n').filter((line) => line.length > 80 && !line.includes(path))).toEqual([]);
  for (const name of Object.values(bundleFiles))
    expect([name, unpack(path, name) !== '', stdout.includes(name)]).toEqual([name, true, true]);
  for (const name of [bundleFiles.log, bundleFiles.recording, bundleFiles.diagnosticsJson])
    expect(unpack(path, name)).toContain('planted');
  const everything = unpack(path) + stdout + stderr;
  const [hashed = expect.fail('no key in the log')] = /\/sessions\/#\w+/.exec(unpack(path, bundleFiles.log)) ?? [];
  expect(unpack(path, bundleFiles.recording)).toContain(hashed);
  for (const secret of [...logged, 'zqkey', password, value, inUrl, btoa(value)])
    expect(everything).not.toContain(secret);
});

test('the bundle of a killed member has its snapshot and the verdict on its data directory', async () => {
  const cluster = await startCluster({ members: 1, version: '3.5' });
  onTestFinished(cluster.stop);
  const [member = expect.fail('no member')] = cluster.members;
  const root = makeDirectory();
  const reach = ['--endpoints', member.clientUrl];
  mkdirSync(join(root, 'var/backups/etcd'), { recursive: true });
  await runProgram(['snapshot', join(root, 'var/backups/etcd/nightly.db'), ...reach]);
  await member.api.put('/sessions/zqsession/cart', 'value');
  await kill9(member);
  const path = join(root, 'b.tar.gz');
  const { code, stdout } = await runProgram([
    'bundle',
    path,
    ...reach,
    '--data-dir',
    member.dataDir,
    '--host-root',
    root,
  ]);
  expect(code, stdout).toBe(0);
  expect(unpack(path, bundleFiles.host)).toContain('/sessions/');
  expect(unpack(path)).not.toContain('zqsession');
  expect(unpack(path, bundleFiles.host)).toMatch(/Free space: \d.*\nOK .*can start.*\nrevision /s);
  expect(unpack(path, bundleFiles.diagnosticsText)).toMatch(/ intact .*nightly\.db/);
});

const makeClosedPortFlags = async () => ['--endpoints', `http://127.0.0.1:${await findFreePort()}`];

test('with etcd down, a bundle on standard output says what is missing', async () => {
  const path = join(makeDirectory(), 'b.tar.gz');
  const [file, ...args] = await resolveProgramCommand(
    'bundle',
    '-',
    ...(await makeClosedPortFlags()),
    '--host-root',
    makeDirectory(),
  );
  const { status, stdout, stderr } = spawnSync(file, args);
  expect([status, String(stderr)]).toEqual([3, expect.stringContaining('The bundle is incomplete')]);
  writeFileSync(path, stdout);
  expect(unpack(path, bundleFiles.contents).replace(/\s+/g, ' ')).toMatch(/no member is reachable.*server log/);
});

test('an existing or unwritable path fails at once, and an interrupted run leaves no file', async () => {
  const [cwd, reach] = [makeDirectory(), await makeClosedPortFlags()];
  writeFileSync(join(cwd, 'taken'), 'mine');
  for (const path of ['taken', 'missing/b.tar.gz', '.']) {
    const ended = await runProgram(['bundle', path, ...reach], { cwd });
    expect(ended).toMatchObject({ code: 2, stderr: expect.stringMatching(/^etcdoc: cannot write .*\n$/) });
  }
  const [file, ...args] = await resolveProgramCommand('bundle', ...reach, '--host-root', cwd);
  const child = spawn(file, args, { cwd });
  child.stderr.once('data', () => child.kill('SIGINT'));
  expect(await once(child, 'exit')).toEqual([130, null]);
  expect([readdirSync(cwd), readFileSync(join(cwd, 'taken'), 'utf8')]).toEqual([['taken'], 'mine']);
});
