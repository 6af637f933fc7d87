import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { toLabConnection } from '../../../../lab/cluster/connection.ts';
import { hosts } from '../../../../lab/hosts/host-trees.ts';
import { writeHost } from '../../../../lab/hosts/write-host.ts';
import { discover } from '../../../../src/etcd/discovery/discover.ts';
import { findLocalEtcd } from '../../../../src/etcd/discovery/local-etcd.ts';
import { backupDiagnostic } from '../../../../src/tools/diagnostics/backup/backup.ts';
import { runWithConsent } from '../run-with-consent.ts';

const base = mkdtempSync(join(tmpdir(), 'etcdoc-backup-hosts-'));
afterAll(() => rmSync(base, { recursive: true, force: true }));

/** Each row has a directory that is searched on that host, and the verdict if no backup is found. */
test.each([
  ['rke2', '/var/lib/rancher/rke2/server/db/snapshots', 'critical'],
  ['rke2-moved', '/srv/rke2/server/db/snapshots', 'critical'],
  ['k3s', '/var/lib/rancher/k3s/server/db/snapshots', 'critical'],
  ['kubeadm', '/var/lib/etcd', 'critical'],
  ['kubespray', '/var/backups', 'critical'],
  ['k0s', '/root', 'critical'],
  ['openshift', '/home/core/assets/backup', 'unknown'],
  ['kops', undefined, 'unknown'],
  ['talos', undefined, 'unknown'],
  ['k8s-snap', '/backup', 'critical'],
])('on a %s host, searches for backups in %s', async (tree, directory, verdict) => {
  const root = join(base, tree);
  await writeHost(root, hosts.find((row) => row.tree === tree) ?? expect.fail('a tree of the fixtures'));
  const { endpoints, dataDir } = discover({ hostRoot: root }).chosen?.found ?? expect.fail('etcd is found there');
  const asked = { endpoints, dataDir, hostRoot: root };
  const searchLocal = () => findLocalEtcd({ ...asked, timeoutMs: 100 });
  const connection = toLabConnection({ endpoints: [...endpoints], tls: undefined }, { ...asked, searchLocal });
  const { result } = await runWithConsent(backupDiagnostic, { view: undefined, connection });
  expect(result?.verdict).toBe(verdict);
  if (directory !== undefined)
    expect(result?.data).toMatchObject({ directories: expect.arrayContaining([join(root, directory)]) });
});
