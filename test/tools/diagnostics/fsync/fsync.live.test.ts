import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { makeClusterView, makeMemberView, makeReadings } from '../../../../lab/samples/views.ts';
import { concludeFsync, fsyncDiagnostic } from '../../../../src/tools/diagnostics/fsync/fsync.ts';
import {
  findProbeTarget,
  maxProbeWrites,
  probeDisk,
  probeFileName,
  probeWriteBytes,
} from '../../../../src/tools/diagnostics/fsync/probe.ts';
import { needsRoot } from '../../../skips.ts';
import { makeFakeContext, runToCompletion } from '../fake-context.ts';

let root: string;
let dataDir: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-fsync-'));
  dataDir = join(root, 'etcd');
  mkdirSync(join(dataDir, 'member', 'wal'), { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const view = makeClusterView([makeMemberView('a', { role: 'leader' })]);

test("the test file is next to etcd's data, stays within its size and is removed on cancel", async () => {
  const cancel = new AbortController();
  let probeBytes = 0;
  const took = await probeDisk(root, cancel.signal, (count) => {
    probeBytes = statSync(join(root, probeFileName)).size;
    if (count === 20) cancel.abort();
  });
  expect(took).toHaveLength(20);
  expect(probeBytes).toBe(maxProbeWrites * probeWriteBytes);
  expect(readdirSync(root)).toEqual(['etcd']);
});

test('removes the test file after an error and does not follow a symlink at its path', async () => {
  const other = join(root, 'other');
  writeFileSync(other, 'mine');
  symlinkSync(other, join(root, probeFileName));
  const failing = probeDisk(root, new AbortController().signal, () => {
    throw new Error('broken');
  });
  await expect(failing).rejects.toThrow('broken');
  expect(existsSync(join(root, probeFileName))).toBe(false);
  expect(statSync(other).size).toBe(4);
});

test('without write permission, prints one line and does not prompt', async () => {
  const context = {
    ...makeFakeContext(view),
    confirmed: false,
    location: { root: '/', clientPorts: [], dataDir: join(root, 'no') },
  };
  expect(fsyncDiagnostic.needs === 'host' && (await fsyncDiagnostic.getPrompt?.(context))).toBeUndefined();
  const { result } = await runToCompletion(fsyncDiagnostic, context);
  expect(result).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(/no: it does not exist$/),
  });
});

const module = new URL('../../../../src/tools/diagnostics/fsync/probe.ts', import.meta.url);

test('advises a non-root user to run as root', needsRoot, () => {
  for (const path of [root, dataDir, join(dataDir, 'member'), join(dataDir, 'member', 'wal')]) chmodSync(path, 0o755);
  // The script drops privileges after the import, because the checkout can be readable only by root.
  const script = `import { findProbeTarget } from ${JSON.stringify(module.href)}; process.setgid(65534); process.setuid(65534); console.log((await findProbeTarget(${JSON.stringify({ dataDir })})).problem)`;
  const args = ['--disable-warning=ExperimentalWarning', '--input-type=module', '-e', script];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', cwd: '/' });
  expect(`${stdout}${stderr}`).toBe(
    `cannot write next to ${dataDir}: run as root, or mount the directory read-write in the container\n`,
  );
});

test('does not write to a nearly full disk', needsRoot, () => {
  const run = `import { findProbeTarget } from ${JSON.stringify(module.href)}; console.log((await findProbeTarget({ dataDir: process.argv[1] })).problem)`;
  const script = 'mount -t tmpfs -o size=8m none "$0" && mkdir -p "$0/etcd/member/wal" && exec "$@" "$0/etcd"';
  const command = [process.execPath, '--disable-warning=ExperimentalWarning', '--input-type=module', '-e', run];
  const { stdout, stderr } = spawnSync('unshare', ['-m', 'sh', '-c', script, root, ...command], { encoding: 'utf8' });
  expect(`${stdout}${stderr}`).toMatch(/^.* has only [78](\.\d)?M free, which etcd needs\n$/);
});

// If the WAL directory is a mount point, its parent is on another disk and cannot be used for the probe.
test.each([['etcd'], ['']])('tests a separate WAL disk, in its directory "%s"', needsRoot, (name) => {
  const [wal, sub] = [join(root, 'wal'), join(root, 'wal', name)];
  const place = { dataDir, walDir: sub };
  const probeScript = `import { findProbeTarget } from ${JSON.stringify(module.href)};
import { describeSeparateWal } from ${JSON.stringify(new URL('../../../../src/etcd/host/data-directory.ts', import.meta.url).href)};
const place = ${JSON.stringify(place)}; console.log((await findProbeTarget(place)).directory); console.log(await describeSeparateWal(place));`;
  const script = 'mkdir -p "$0" && mount -t tmpfs -o size=600m none "$0" && mkdir -p "$1" && shift && exec "$@"';
  const node = [process.execPath, '--disable-warning=ExperimentalWarning', '--input-type=module', '-e', probeScript];
  const { stdout, stderr } = spawnSync('unshare', ['-m', 'sh', '-c', script, wal, sub, ...node], {
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  const [directory, note] = stdout.split('\n');
  expect(directory).toBe(wal);
  expect(note).toBe(
    `This is the disk of the WAL, ${sub}, because etcd waits for that one. The data is on another disk, in ${dataDir}.`,
  );
});

test("never writes inside etcd's private directories", async () => {
  expect(await findProbeTarget({ dataDir })).toEqual({ directory: root });
  // Some users pass the `member` directory itself.
  expect(await findProbeTarget({ dataDir: join(dataDir, 'member') })).toEqual({ directory: dataDir });
});

test.each([
  [0.002, 'ok'],
  [0.02, 'warning'],
  [0.7, 'critical'],
])("rates a p99 of %d s as %s and shows etcd's own measurement", (seconds, level) => {
  const member = makeMemberView('a', { readings: makeReadings({ walFsyncP99: 0.004 }) });
  const result = concludeFsync(new Float64Array(1000).fill(seconds), { directory: '/var/lib', view, member });
  expect(result.level).toBe(level);
  expect(result.table?.rows[1]).toEqual(['etcd (a)', '-', '4 ms', '-', '-']);
});
