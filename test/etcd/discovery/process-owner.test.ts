import { describe, expect, test } from 'vitest';
import { type HostFiles, openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readProcessOwner } from '../../../src/etcd/discovery/process-owner.ts';

const etcdUser = 4_000_001;
const mallory = 4_000_002;
const directories: Readonly<Record<string, { readonly uid: number; readonly mode: number }>> = {
  '/var': { uid: 0, mode: 0o755 },
  '/var/lib': { uid: 0, mode: 0o755 },
  '/var/lib/etcd': { uid: etcdUser, mode: 0o700 },
  '/var/lib/etcd/default': { uid: etcdUser, mode: 0o700 },
  '/home': { uid: 0, mode: 0o755 },
  '/home/mallory': { uid: mallory, mode: 0o755 },
  '/home/mallory/etcd': { uid: mallory, mode: 0o755 },
  '/opt/netcdf': { uid: mallory, mode: 0o755 },
  '/opt': { uid: 0, mode: 0o755 },
  '/tmp': { uid: 0, mode: 0o1777 },
  '/tmp/etcd': { uid: mallory, mode: 0o755 },
};

/** Fakes a host with these directories and one process in /proc. */
function createFakeHost({ uid, program }: { readonly uid: number; readonly program?: string }): HostFiles {
  return {
    ...openHost('/nonexistent'),
    text: (path) => (path.endsWith('/status') ? `Uid:\t${uid}\t0\t0\t0\n` : undefined),
    stat: (path) => directories[path],
    readLink: (path) => (path.endsWith('/exe') ? program : undefined),
  };
}

describe('trusts the owner of the etcd process', () => {
  test.each([
    ['root', 0, undefined, true],
    ['the user to whom root gave the data directory', etcdUser, '/var/lib/etcd', true],
    ['the same, with a directory of its own below it', etcdUser, '/var/lib/etcd/default', true],
    ['another user who names that directory', mallory, '/var/lib/etcd', false],
    ['a user with a directory at home', mallory, '/home/mallory/etcd', false],
    ['a user with a directory where everybody may make one', mallory, '/tmp/etcd', false],
    ['a user with a directory that is not there', mallory, '/var/lib/etcd-2', false],
    ['a user with a directory for something else', mallory, '/opt/netcdf', false],
    ['a user without a directory', mallory, undefined, false],
  ])('%s', (_, uid, dataDir, trusted) => {
    expect(readProcessOwner(createFakeHost({ uid }), { pid: 7, args: ['/usr/bin/etcd'] }, dataDir)).toEqual({
      name: `uid ${uid}`,
      uid,
      trusted,
    });
  });

  test('but not a setuid program named etcd', () => {
    const args = ['./etcd', '-S', '--listen-client-urls=http://127.0.0.1:6666'];
    expect(readProcessOwner(createFakeHost({ uid: 0, program: '/usr/bin/sudo' }), { pid: 7, args }).trusted).toBe(
      false,
    );
    expect(readProcessOwner(createFakeHost({ uid: 0, program: '/opt/etcd (deleted)' }), { pid: 7, args }).trusted).toBe(
      true,
    );
  });
});

test('the owner of our own process is trusted', () => {
  const { name, trusted } = readProcessOwner(openHost(), { pid: process.pid, args: [process.execPath] });
  expect(name).toMatch(new RegExp(`uid ${process.getuid?.()}\\b`));
  expect(trusted).toBe(true);
});
