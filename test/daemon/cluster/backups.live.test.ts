import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { saveSnapshot } from '../../../lab/cluster/snapshots.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { type RunningDaemon, startDaemon } from '../../../lab/program/start-daemon.ts';
import { eventually } from '../../../lab/wait.ts';
import { type FileVerdicts, scanBackups } from '../../../src/tools/diagnostics/backup/scan-backups.ts';
import { createBackupScanner } from '../../../src/tools/diagnostics/backup/scan-process.ts';
import { makeStoredRecord } from '../../tools/diagnostics/backup/stored-records.ts';
import { listAlertOccasions, waitForSamples } from './daemons.ts';

let cluster: LabCluster;
let snapshot: Buffer;
let root: string;

beforeAll(async () => {
  cluster = await startCluster();
  snapshot = readFileSync(await saveSnapshot(cluster, 'snapshot.db'));
});
beforeEach(() => {
  root = mkdtempSync(join(cluster.directory, 'host-'));
});
afterAll(() => cluster?.stop());

/** Returns the modification time. */
function write(name: string, content: Buffer | string, ageHours = 0): number {
  const [path, seconds] = [join(root, name), Math.floor(Date.now() / 1000) - ageHours * 3600];
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  utimesSync(path, seconds, seconds);
  return seconds * 1000;
}

const truncate = (bytes: Buffer) => bytes.subarray(0, bytes.length / 2);

describe('the daemon', () => {
  async function serve(...flags: string[]) {
    const args = ['--endpoints', cluster.endpoints.join(), '--interval', '0.5', '--daemon-port', '0', ...flags];
    const daemon = await startDaemon(args, { NODE_NAME: 'cp-1', ETCDOC_HOST_ROOT: root });
    onTestFinished(async () => void (await daemon.stop()));
    return daemon;
  }
  const readMetrics = async ({ url }: RunningDaemon) => (await fetch(`${url}/metrics`)).text();
  async function readAgeHours(daemon: RunningDaemon) {
    const [, seconds] = /^etcdoc_backup_age_seconds\{.*\} (\S+)$/m.exec(await readMetrics(daemon)) ?? [];
    return seconds === undefined ? undefined : Math.round(Number(seconds) / 3600);
  }
  const waitForAlert = (daemon: RunningDaemon, state: string) =>
    daemon.until(`a ${state} alert`, (line) => line.check === 'backup-age' && line.state === state);

  test('ignores a common directory until a reload names it, then alerts until a new snapshot arrives', async () => {
    const [config, directory] = [join(root, 'config.yaml'), join(root, 'backup')];
    write('backup/etcd-1.db', snapshot, 3);
    write('backup/etcd-2.db', truncate(snapshot), 1);
    const thresholds = 'thresholds: { checks: { backup-age: { warning: 7200 } } }\n';
    write('config.yaml', thresholds);
    const daemon = await serve('--config', config);
    await waitForSamples(daemon, 3);
    expect(await readMetrics(daemon)).not.toMatch(/^etcdoc_(backup_age|(check_blind|alert_active).*backup-age)/m);

    write('config.yaml', `${thresholds}serve: { backups: backup }\n`);
    const { message } = await waitForAlert(daemon, 'firing');
    expect(message).toMatch(/the newest intact snapshot is 3h\d\dm old; etcd-2.db is damaged/);
    expect(await readAgeHours(daemon)).toBe(3);
    const flags = ['--config', config, '--endpoints', cluster.endpoints.join(), '--window', '0.5'];
    const { stdout } = await runProgram(['diagnose', 'backup', '--backups', directory, ...flags]);
    expect(stdout).toMatch(/^WARN backup: the newest intact snapshot is 3h/);

    write('backup/etcd-3.db.gz', gzipSync(snapshot));
    await waitForAlert(daemon, 'resolved');
    expect(await readAgeHours(daemon)).toBe(0);
    expect(listAlertOccasions(daemon, 'backup-age', `cp-1:${directory}`)).toEqual(['raised', 'cleared']);
  });

  test('finds the directory and schedule of RKE2', async () => {
    const [db, url] = ['/var/lib/rancher/rke2/server/db', cluster.endpoints[0]];
    write(`${db}/etcd/config`, `data-dir: ${db}/etcd\nlisten-client-urls: ${url}\nadvertise-client-urls: ${url}\n`);
    write('etc/rancher/rke2/config.yaml', 'etcd-snapshot-schedule-cron: "0 */6 * * *"\n');
    mkdirSync(join(root, db, 'snapshots'));
    const fresh = await serve();
    expect((await fresh.until('the reason', ({ msg }) => msg === 'ETCD_BACKUP')).message).toMatch(/is due yet$/);
    expect(fresh.lines.filter(({ check }) => check === 'backup-age')).toEqual([]);

    write(`${db}/snapshots/etcd-snapshot-cp-1-1766390400`, snapshot, 8);
    expect((await waitForAlert(await serve(), 'firing')).message).toContain('one is due every 6h');

    rmSync(join(root, 'etc'), { recursive: true });
    write(`${db}/snapshots/etcd-snapshot-cp-1-1766390400`, snapshot, 50);
    const withoutConfig = await serve();
    expect(await eventually(() => readAgeHours(withoutConfig))).toBe(50);
    expect(await readMetrics(withoutConfig)).not.toMatch(/^etcdoc_finding_active.*backup-age/m);
  });

  test('alerts on a failed S3 upload of RKE2 until a later one is recorded', async () => {
    const [db, url] = ['/var/lib/rancher/rke2/server/db', cluster.endpoints[0]];
    write(`${db}/etcd/config`, `data-dir: ${db}/etcd\nlisten-client-urls: ${url}\nadvertise-client-urls: ${url}\n`);
    write('etc/rancher/rke2/config.yaml', 'etcd-s3: true\n');
    write(`${db}/snapshots/etcd-snapshot-cp-1-1766390400`, snapshot, 1);
    const { name: node, api } = cluster.members[0] ?? expect.fail('no member');
    const put = ({ key, value }: ReturnType<typeof makeStoredRecord>) => api.put(key, Buffer.from(value));
    await put(makeStoredRecord(node, 2, { s3: true, nodeName: 's3', error: 'bucket safe does not exist' }));
    const daemon = await serve();
    expect((await waitForAlert(daemon, 'firing')).message).toMatch(/upload failed 2h\d\dm ago: bucket safe does not/);
    await put(makeStoredRecord(node, 0, { s3: true }));
    await waitForAlert(daemon, 'resolved');
  });

  test('alerts if a named directory is missing', async () => {
    const daemon = await serve('--backups', join(root, 'unmounted'));
    expect((await waitForAlert(daemon, 'firing')).message).toContain('backups cannot be checked');
    expect(await readAgeHours(daemon)).toBeUndefined();
  });
});

const createRequest = () => ({
  location: { root, clientPorts: [] },
  backups: root,
  memberIds: cluster.members.map(({ id }) => id),
});

describe('a scan', () => {
  async function scan(verdicts: FileVerdicts = {}, request = createRequest()) {
    const events = await Array.fromAsync(scanBackups({ ...request, verdicts, verifyMs: 600_000 }));
    const last = events.at(-1) ?? expect.fail('no result');
    return { ...last.backups, verdicts: last.verdicts, reads: events.filter(({ verifying }) => verifying).length };
  }

  test('verifies a file once, again after a change, and forgets it once it is gone', async () => {
    const [older, newer] = [write('1.db', snapshot, 2), write('2.db', snapshot, 1)];
    const first = await scan();
    expect(first).toMatchObject({ intactAt: newer, reads: 1 });
    expect(await scan(first.verdicts)).toMatchObject({ intactAt: newer, reads: 0 });
    write('2.db', Buffer.from(snapshot).fill(1, snapshot.length - 8), 1.5);
    const damaged = await scan(first.verdicts);
    expect(damaged).toMatchObject({ intactAt: older, reads: 2, rejected: { text: '2.db is damaged' } });
    rmSync(join(root, '2.db'));
    expect(Object.keys((await scan(damaged.verdicts)).verdicts)).toHaveLength(1);
  });

  test('counts the files beyond its limit, unless a newer one is intact', async () => {
    for (let hours = 2; hours < 25; hours += 1) write(`${hours}.db`, snapshot, hours);
    expect(await scan({}, { ...createRequest(), memberIds: ['abc'] })).toMatchObject({ reads: 20, uncheckedFiles: 3 });
    expect(await scan()).toMatchObject({ reads: 1, uncheckedFiles: undefined });
  });

  test("rejects another cluster's snapshot, and one from the future", async () => {
    write('1.db', snapshot, 1);
    const foreign = await scan({}, { ...createRequest(), memberIds: ['abc'] });
    expect([foreign.intactAt, foreign.rejected?.text]).toEqual([undefined, '1.db is from another cluster']);
    write('1.db', snapshot, -48);
    const future = await scan();
    expect([future.intactAt, future.rejected?.text]).toEqual([undefined, '1.db is dated in the future']);
  });

  test('looks past other archives, but limits the reads of damaged snapshots', async () => {
    const intactAt = write('etcd.db', snapshot, 3);
    for (let index = 0; index < 21; index += 1) write(`${index}.yaml.gz`, gzipSync('kind: List\n'), 2);
    expect(await scan()).toMatchObject({ intactAt });
    for (let index = 0; index < 21; index += 1) write(`${index}.db`, '', 1);
    expect(await scan()).toMatchObject({ reads: 20 });
  });

  test('does not count a file that is being written or is encrypted', async () => {
    write('2.db', truncate(snapshot));
    expect((await scan()).unverified?.text).toBe('2.db is still being written');
    const older = write('1.db', snapshot, 30);
    const { intactAt, unverified, rejected } = await scan();
    expect([intactAt, unverified, rejected]).toEqual([older, undefined, undefined]);
    const at = write('3.db.age', 'age-encryption.org/v1\n-> X25519 abc\n', 1);
    expect(await scan()).toMatchObject({ intactAt: older, unverified: { at } });
  });
});

describe('the scan process', () => {
  const { signal } = new AbortController();

  test('is killed if it hangs', async () => {
    const scan = createBackupScanner(signal, ['-e', 'setInterval(() => {}, 1000)'], { searchMs: 50, verifyMs: 0 });
    const first = await scan(createRequest());
    expect(first.problem).toBe('the file system is not responding');
    // The result is repeated until the process has exited.
    expect(await scan(createRequest())).toBe(first);
    await eventually(async () => (await scan(createRequest())) !== first);
  });

  test('is not given a file again that crashed it', async () => {
    const script = `const { verdicts } = JSON.parse(fs.readFileSync(0, 'utf8'));
      const event = verdicts.a ? { isDone: true, backups: { problem: verdicts.a.state } } : { verifying: 'a' };
      fs.writeSync(1, JSON.stringify({ verdicts, ...event }) + '\\n');
      process.kill(process.pid, 'SIGKILL');`;
    const scan = createBackupScanner(signal, ['-e', script]);
    expect((await scan(createRequest())).problem).toBe('the scan exited with SIGKILL');
    expect((await scan(createRequest())).problem).toBe('unread');
  });
});
