import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findOwnerMismatch } from '../../../src/tools/inspect/data-owner.ts';
import { inspectPath } from '../../../src/tools/inspect/inspect.ts';
import { assessInspection } from '../../../src/tools/inspect/model/assess.ts';
import type { OwnerMismatch } from '../../../src/tools/inspect/model/inspection.ts';
import { makeDataDirectory } from './data-directory.ts';

function createHost(files: Record<string, string> = {}) {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-owner-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
  }
  const data = join(root, 'var/lib/etcd');
  makeDataDirectory(data, { applied: 20 });
  chmodSync(data, 0o700);
  return { root, paths: { data, snap: join(data, 'member/snap'), wal: join(data, 'member/wal') } };
}

const toUnit = (user: string) => ({
  '/etc/systemd/system/etcd.service': `[Service]\nUser=${user}\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd\n`,
  '/etc/passwd': 'etcd:x:54321:54321::/:/bin/false\n',
});
const toPod = (securityContext: object) => ({
  '/etc/kubernetes/manifests/etcd.yaml': JSON.stringify({
    spec: { securityContext, containers: [{ command: ['etcd', '--data-dir=/var/lib/etcd'] }] },
  }),
});

test.each([
  ['unit', toUnit('etcd')],
  ['pod', toPod({ runAsUser: 54321 })],
])('compares the owner with the user of the %s', async (_, files) => {
  const { root, paths } = createHost(files);
  expect(await findOwnerMismatch(paths, root)).toMatchObject({ uid: 54321, configuredIn: Object.keys(files)[0] });
});

test.each([
  ['root', toPod({})],
  ['the owner', toUnit(String(process.getuid?.()))],
  ['an unknown user', {}],
])('accepts files with one owner if etcd runs as %s', async (_, files) => {
  const { root, paths } = createHost(files);
  expect(await findOwnerMismatch(paths, root)).toBeUndefined();
});

test('words a guessed user as a guess, and advises a new owner instead of a recovery', async () => {
  const { paths } = createHost();
  const inspection = await inspectPath(paths.data);
  if (inspection?.kind !== 'member') throw new Error('not a data directory');
  const assess = (ownerMismatch: OwnerMismatch) =>
    assessInspection({ ...inspection, member: { ...inspection.member, ownerMismatch } });
  const mismatch = { path: paths.snap, owner: 'root', user: 'etcd', uid: 54321 };
  expect(assess(mismatch)).toMatchObject({ level: 'warning', headline: expect.stringContaining('probably cannot') });
  const known = assess({ ...mismatch, configuredIn: 'etcd.service' });
  expect(known.level).toBe('critical');
  expect(known.notes[0]?.steps).toMatchObject([{ command: `chown -R 54321 ${paths.data}` }]);
});
