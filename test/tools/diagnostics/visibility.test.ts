import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { writeHostFile } from '../../../lab/hosts/write-host.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import type { EtcdLocation } from '../../../src/etcd/discovery/etcd-location.ts';
import type { LocalConnection } from '../../../src/etcd/wal/local-connection.ts';
import { formatStep, isPresent } from '../../../src/model/core/step.ts';
import { backupDiagnostic } from '../../../src/tools/diagnostics/backup/backup.ts';
import { clientsDiagnostic } from '../../../src/tools/diagnostics/clients.ts';
import type { Diagnostic } from '../../../src/tools/diagnostics/diagnostic.ts';
import { diagnostics } from '../../../src/tools/diagnostics/diagnostics.ts';
import { concludeDisk, diskDiagnostic } from '../../../src/tools/diagnostics/disk.ts';
import { fsyncDiagnostic } from '../../../src/tools/diagnostics/fsync/fsync.ts';
import { logsDiagnostic } from '../../../src/tools/diagnostics/logs.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';
import { runWithConsent } from './run-with-consent.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-visibility-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const view = makeHealthyView();
const writeLog = () =>
  writeHostFile(
    join(root, 'var/log/pods/kube-system_etcd-cp-1_0a/etcd/0.log'),
    `{"level":"info","ts":"${new Date().toISOString()}","caller":"etcdserver/server.go:1","msg":"quiet"}\n`,
  );

describe('in a pod', () => {
  /** `volumes` are relative to the host root. */
  async function run(diagnostic: Diagnostic, volumes: readonly string[], etcd: Partial<EtcdLocation> = {}) {
    const mounted = volumes.map((path) => root + path);
    const visibility = { kind: 'pod', volumes: mounted, seesProcesses: false, seesJournal: false } as const;
    const location = { root, visibility, clientPorts: [], ...etcd };
    return (await runToCompletion(diagnostic, { ...makeFakeContext(view), location })).result;
  }

  test.each([logsDiagnostic, clientsDiagnostic, diskDiagnostic, fsyncDiagnostic, backupDiagnostic])(
    '$id is unknown without mounts, and says what to do',
    async (diagnostic) => {
      const result = await run(diagnostic, []);
      expect(result?.verdict).toBe('unknown');
      expect(result?.summary).toMatch(/this pod cannot see .*: run etcdoc on the node, or mount/);
      expect(JSON.stringify(result)).not.toMatch(/report no exit|journalctl|No log was found/);
    },
  );

  test('reads mounted pod logs, and claims nothing about the journal', async () => {
    writeLog();
    const notes = (await run(logsDiagnostic, ['/var/log/pods'], { distribution: 'kubeadm' }))?.notes.join('\n');
    expect(notes).toContain('1 line from etcd');
    expect(notes).toContain("this pod cannot read the host's journal");
    expect(notes).not.toContain('report no exit');
  });

  test('does not call a log in the journal missing', async () => {
    expect((await run(logsDiagnostic, [''], { distribution: 'k3s' }))?.summary).toBe(
      "this pod cannot read the host's journal: run etcdoc on the node",
    );
  });

  test('having no snapshot is critical only if the directory and its settings are mounted', async () => {
    const snapshots = '/var/lib/rancher/rke2/server/db/snapshots';
    const partly = await run(backupDiagnostic, [snapshots], { distribution: 'rke2' });
    expect(partly).toMatchObject({ verdict: 'unknown', data: { settings: null } });
    const fully = await run(backupDiagnostic, [snapshots, '/etc/rancher'], { distribution: 'rke2' });
    expect(fully?.verdict).toBe('critical');
  });

  test('does not blame a slow disk while other writers are not visible', () => {
    const device = { name: 'sda', label: 'sda', lowerDevices: [] };
    const layer = { label: 'sda', writesPerSecond: 9, bytesPerSecond: 9, writeSeconds: 1, queue: 1, busy: 1 };
    const evidence = { dataDir: '/d', device, seconds: 5, layers: [layer], writers: [], deniedProcesses: 0, view };
    const { headline, steps } = concludeDisk({ ...evidence, hiddenProcesses: 'not visible' });
    expect(headline).toMatch(/other writers are unknown$/);
    expect(steps.filter(isPresent).map(formatStep).join()).not.toContain('the disk itself is slow');
  });
});

describe.each([
  ['without endpoints and metrics URLs', {}],
  ['through a tunnel', { endpoints: ['http://127.0.0.1:1'], searchLocal: async () => ({ found: [] }) }],
  [
    'through a tunnel, beside an unused etcd package',
    {
      endpoints: view.members.map(({ sample }) => sample.endpoint),
      searchLocal: async () => ({ found: [{ dataDir: join(root, 'var/lib/etcd/default') }] }),
    },
  ],
])('%s', (_, settings: Partial<LocalConnection>) => {
  const connect = () => ({ ...makeFakeContext(view).connection, hostRoot: root, ...settings });
  const remote = {
    verdict: 'unknown',
    summary: 'no member was found on this host: run etcdoc in a shell on an etcd node',
  };

  test.each(diagnostics.filter(({ needs }) => needs === 'host'))('$id ignores this machine', async (diagnostic) => {
    writeLog();
    expect((await runWithConsent(diagnostic, { view, connection: connect() })).result).toMatchObject(remote);
  });

  test('--backups enables only the backup diagnostic', async () => {
    writeLog();
    const input = { view, connection: connect(), backups: root };
    expect((await runWithConsent(logsDiagnostic, input)).result).toMatchObject(remote);
    expect((await runWithConsent(backupDiagnostic, input)).result?.verdict).toBe('critical');
  });
});

test('having no snapshot is unknown on a host without etcd', async () => {
  const { result } = await runToCompletion(backupDiagnostic, {
    ...makeFakeContext(view),
    location: { root, clientPorts: [] },
  });
  expect(result).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('neither etcd nor a snapshot') });
});
