import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { writeHostFile, writeProcess } from '../../../lab/hosts/write-host.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import {
  canSeeJournal,
  canSeePath,
  canSeeProcesses,
  detectVisibility,
  explainInvisible,
} from '../../../src/etcd/discovery/visibility.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-visibility-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const podEnv = { KUBERNETES_SERVICE_HOST: '10.96.0.1', PATH: '/bin' };
const podFiles = ['/bin/sh', '/dev/termination-log'];

/** Creates the file system of a container with an overlay root. */
function createContainer(files: readonly string[], volumes: readonly string[] = []): void {
  for (const file of files) writeHostFile(join(root, file), '');
  const mounts = ['/', '/proc', ...volumes].map((path, id) => `${id} 0 0:${id} / ${path} rw - overlay overlay rw`);
  writeHostFile(join(root, 'proc/self/mountinfo'), mounts.join('\n'));
}

const detect = (env = {}, hostRoot?: string, isElsewhere = false) =>
  detectVisibility({ hostRoot }, { isElsewhere, own: { files: openHost(root), env } });

test.each([
  ['a kind node', ['/bin/sh', '/.dockerenv'], {}, 'host'],
  ['a host that was entered from a pod with nsenter', ['/bin/sh'], podEnv, 'host'],
  ['a pod with a shell', podFiles, podEnv, 'pod'],
  ["etcdoc's image under any runtime", [], {}, 'pod'],
])('classifies %s', (_, files, env, kind) => {
  createContainer(files);
  expect(detect(env).kind).toBe(kind);
});

test.each([
  ['pod', 'host'],
  ['other', 'pod'],
])('a pod is the host only if etcd shares its mount namespace: %s', (ns, kind) => {
  createContainer(podFiles);
  writeProcess(root, { pid: 7, words: ['etcdoc'], ns: 'pod' });
  renameSync(join(root, 'proc/7/ns'), join(root, 'proc/self/ns'));
  writeProcess(root, { pid: 8, words: ['etcd'], ns });
  expect(detect(podEnv).kind).toBe(kind);
  expect(canSeeProcesses(detect(podEnv))).toBe(true);
});

test('a connection without endpoints and metrics URLs is remote, even without /proc', () => {
  const own = { files: openHost(root), env: {} };
  expect(detectVisibility({ endpoints: [], metricsUrls: [] }, { own })).toEqual({ kind: 'remote' });
  expect(detectVisibility({ endpoints: [], metricsUrls: ['http://a/metrics'] }, { own }).kind).toBe('host');
});

describe('a pod', () => {
  test('sees only the paths that are mounted', () => {
    createContainer([], ['/var/lib/etcd/member/wal']);
    const visibility = detect();
    const paths = ['/var/lib/etcd/member/wal/0.wal', '/var/lib/etcd/member/wal2', '/var/lib/etcd', '/'];
    expect(paths.map((path) => canSeePath(visibility, path))).toEqual([true, false, false, false]);
    expect([canSeeProcesses(visibility), canSeeJournal(visibility)]).toEqual([false, false]);
  });

  test("sees the host's files below --host-root, and its journal only with chroot", () => {
    createContainer([], ['/host']);
    expect(canSeePath(detect(podEnv, '/host'), '/host/var/backups')).toBe(true);
    expect(canSeeJournal(detect(podEnv, '/host'))).toBe(false);
    writeHostFile(join(root, 'bin/chroot'), '');
    expect(canSeeJournal(detect(podEnv, '/host'))).toBe(true);
    expect(explainInvisible(detect(), 'x')).toBe(
      'this pod cannot see x: run etcdoc on the node, or pass --host-root /host',
    );
  });

  test("can rule out a local member only if it sees the host's processes", () => {
    createContainer([]);
    expect(detect({}, undefined, true).kind).toBe('pod');
    writeProcess(root, { pid: 2, words: ['kthreadd'] });
    expect(detect({}, undefined, true).kind).toBe('remote');
  });
});
