import { statfsSync, utimesSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findLaunchChanges } from '../../../src/collector/local-node/changed-files.ts';
import { checkRoomForCopy } from '../../../src/collector/local-node/rancher-start.ts';
import { type HostFiles, openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readNextStart } from '../../../src/etcd/discovery/next-start.ts';
import type { Visibility } from '../../../src/etcd/discovery/visibility.ts';
import { describeFault } from '../../../src/model/commands/fault-advice.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const visibility: Visibility = { kind: 'host' };

function makeServer(distribution: 'rke2' | 'k3s', config = '') {
  const server = `/var/lib/rancher/${distribution}/server`;
  const names = ['tls/service.key', 'tls/dynamic-cert.json', 'cred/passwd', 'db/etcd/member/snap/db'];
  const host = openHost(
    makeTempDirectory({
      [`etc/rancher/${distribution}/config.yaml`]: config,
      ...Object.fromEntries(names.map((name) => [`${server.slice(1)}/${name}`, ''])),
      [`${server.slice(1)}/db/etcd/config`]: JSON.stringify({ 'data-dir': `${server}/db/etcd` }),
    }),
  );
  return { host, server, next: readNextStart(host, { distribution }) };
}

/** Gives the database, and an earlier copy if there is one, the size of the whole file system plus 1 GiB. */
function enlarge(host: HostFiles, pattern: RegExp): HostFiles {
  const { blocks, bsize } = statfsSync(host.root);
  const stat = { uid: 0, mode: 0o600, size: blocks * bsize + 2 ** 30 };
  return { ...host, stat: (path) => (pattern.test(path) ? stat : host.stat(path)) };
}

test.each([
  ['rke2', '', 'no'],
  ['k3s', 'cluster-init: true', 'no'],
  ['rke2', 'server: https://10.0.0.1:9345', 'unknown'],
] as const)('%s with the config "%s" and no room for the copy gets the answer %s', async (product, config, answer) => {
  const { host, server, next } = makeServer(product, config);
  expect(await checkRoomForCopy({ host, visibility }, next?.configured)).toBeUndefined();
  const fault = await checkRoomForCopy({ host: enlarge(host, /etcd.member.snap.db$/), visibility }, next?.configured);
  expect(fault).toMatchObject({ answer, fact: { directory: `${server}/db/etcd-tmp` } });
});

test('the space of an earlier copy counts as free', async () => {
  const { host, next } = makeServer('k3s');
  expect(await checkRoomForCopy({ host: enlarge(host, /snap.db$/), visibility }, next?.configured)).toBeUndefined();
});

test('a pod that mounts only the data directory does not measure its own root', async () => {
  const { host, server, next } = makeServer('rke2');
  const volumes = [host.path(`${server}/db/etcd`)];
  const pod: Visibility = { kind: 'pod', volumes, seesJournal: false, seesProcesses: false };
  const place = { host: enlarge(host, /etcd.member.snap.db$/), visibility: pod };
  expect(await checkRoomForCopy(place, next?.configured)).toBeUndefined();
});

test('the remedy rounds the missing space up', () => {
  const sizes = { databaseBytes: String(175.2 * 2 ** 20), freeBytes: String(132.9 * 2 ** 20) };
  const fact = { kind: 'no-room-for-copy', directory: '/db/etcd-tmp', ...sizes } as const;
  expect(describeFault({ effect: 'exit', answer: 'no', fact })).toMatchObject({
    text: 'its start copies the database (176 MiB) to /db/etcd-tmp, but only 132 MiB is free',
    remedy: 'Free or add at least 44 MiB of space on the file system of /db/etcd-tmp',
  });
});

test('a shared file is named if it was written after the server generated its config', () => {
  const { host, server, next } = makeServer('rke2');
  const process = { pid: undefined, startedAt: Date.now() + 60_000 };
  const listChanged = () => findLaunchChanges({ host, visibility, next, process, unit: undefined }).shared;
  expect(listChanged()).toEqual([]);
  const later = new Date(Date.now() + 10_000);
  for (const name of ['tls/service.key', 'tls/dynamic-cert.json', 'cred/passwd'])
    utimesSync(host.path(`${server}/${name}`), later, later);
  expect(listChanged()).toEqual([`${server}/tls/service.key`, `${server}/cred/passwd`]);
});
