import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type EtcdVersion, filterTestable, resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import type { StartContext } from '../../../src/collector/local-node/start-context.ts';
import { findStartFaults } from '../../../src/collector/local-node/start-faults.ts';
import { resolveEtcdSettings } from '../../../src/etcd/discovery/evaluate-settings.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { knownFlags } from '../../../src/model/releases/setting-faults.ts';
import { type SettingKind, toVariableName } from '../../../src/model/sample/next-start.ts';
import { listRejectedValues } from '../../../src/tools/inspect/upgrade/collect-evidence.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const anyPort = 'http://127.0.0.1:0';
const base = `listen-client-urls=${anyPort} listen-peer-urls=${anyPort} advertise-client-urls=${anyPort} heartbeat-interval=5 election-timeout=25`;
const newer: readonly EtcdVersion[] = ['3.6', '3.7'];

test.for<[SettingKind, string, (readonly EtcdVersion[])?]>([
  ['flag', 'discovery-fallback=proxy', ['3.5', ...newer]],
  ['variable', 'discovery-fallback=proxy'],
  ['config-key', 'discovery-fallback=proxy'],
  ['flag', 'auto-compaction-mode=', ['3.5', ...newer]],
  ['variable', 'auto-compaction-mode='],
  ['config-key', 'auto-compaction-mode='],
  ['config-key', 'auto-compaction-mode=""'],
  ['variable', 'log-format=text'],
  ['variable', 'compact-hash-check-time=0s'],
  ['variable', 'experimental-compact-hash-check-time=0s', ['3.5', ...newer]],
  ['variable', 'enable-distributed-tracing=true distributed-tracing-sampling-rate=-1'],
  ['variable', 'discovery-token=a'],
  ['config-key', 'discovery-token=a'],
  ['variable', `discovery-endpoints=${anyPort}`],
  ['variable', `discovery-endpoints=${anyPort} discovery-token=a initial-cluster=default=http://localhost:2380`],
  ['variable', `discovery-proxy=${anyPort} discovery-user=a`],
  ['variable', 'enable-v2=true v2-deprecation=write-only', ['3.5', '3.6']],
  ['variable', 'tls-max-version=1.2', ['3.5', '3.6']],
  ['flag', 'log-level=warning'],
  ['variable', 'advertise-client-urls=unix:///none'],
  ['variable', 'feature-gates=Unknown=true'],
  ['variable', 'feature-gates=LeaseCheckpointPersist=true experimental-enable-lease-checkpoint=true'],
  ['variable', 'feature-gates=LeaseCheckpointPersist=true,LeaseCheckpoint=true'],
  ['variable', 'feature-gates=InitialCorruptCheck=true experimental-initial-corrupt-check=true'],
  ['config-key', 'experimental-compaction-batch-limit=5 compaction-batch-limit=5'],
  ['variable', 'experimental-warning-unary-request-duration=1s warning-unary-request-duration=1s'],
  ['config-key', 'experimental-initial-corrupt-check='],
  ['config-key', 'corrupt-check-time=5m'],
  ['config-key', 'corrupt-check-time=300000000000'],
])('the gate agrees with etcd on the %s %s', async ([kind, text, versions = newer]) => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-values-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const { etcd, version } of await Promise.all(filterTestable(...versions).map(resolveEtcdBinary))) {
    const pairs = `${base} data-dir=${directory}/${version} ${text}`.split(' ').map((pair) => pair.split(/=(.*)/, 2));
    const { flags, env } = passSettings(kind, Object.fromEntries(pairs), join(directory, 'config'));
    const read = resolveEtcdSettings(openHost(), flags, env);
    if (read.state !== 'settings') expect.fail('the settings cannot be read');
    const server = { ...read, listenUrls: [], advertiseUrls: [], sameNetwork: true, logFiles: [] };
    const launch = { id: 'process', path: '', server, isComplete: true, variableSources: [] } as const;
    const rejected = listRejectedValues({ launch, running: launch, configured: undefined }, undefined, version);
    expect.soft(rejected?.length === 0, version).toBe(await canStart(etcd, flags, env));
  }
});

test.for<[SettingKind, string]>([
  ['flag', 'quota-backend-bytes=8G'],
  ['variable', 'quota-backend-bytes=0x1000000'],
  ['variable', 'enable-pprof=yes'],
  ['flag', 'grpc-keepalive-timeout=20'],
  ['flag', 'election-timeout=24'],
  ['flag', 'auto-compaction-retention=1d'],
  ['flag', 'auto-compaction-retention=1h30m'],
  ['flag', 'auto-compaction-mode=hourly'],
  ['flag', 'advertise-client-urls=http://a:1/'],
  ['flag', 'snapshot-countx=1'],
  ['flag', 'max-result-buffer=1'],
  ['variable', 'snapshot-countx=1'],
  ['config-key', 'auto-compaction-retention=1'],
  ['config-key', 'auto-compaction-retention=1h auto-compaction-mode=periodic'],
  ['config-key', 'snapshot-count="5"'],
  ['config-key', 'enable-pprof=yes'],
  ['config-key', 'name=1'],
  ['config-key', 'grpc-keepalive-timeout=20s'],
])('the next start is judged as etcd does with the %s %s', async ([kind, text]) => {
  const directory = makeTempDirectory({});
  for (const { etcd, version } of await Promise.all(filterTestable('3.5', '3.7').map(resolveEtcdBinary))) {
    const pairs = `${base} data-dir=${directory}/${version} ${text}`.split(' ').map((pair) => pair.split(/=(.*)/, 2));
    const { flags, env } = passSettings(kind, Object.fromEntries(pairs), join(directory, 'config'));
    const server = resolveEtcdSettings(openHost(), flags, env);
    const launch = { id: 'systemd', path: '', server, variableSources: [] };
    const context = { host: openHost(), visibility: { kind: 'host' }, launch, version } as unknown as StartContext;
    expect.soft(findStartFaults(context).length === 0, version).toBe(await canStart(etcd, flags, env));
  }
});

test.for(filterTestable('3.4', '3.5', '3.6', '3.7'))('every flag of etcd %s is known', async (release) => {
  const { stdout, stderr } = spawnSync((await resolveEtcdBinary(release)).etcd, ['--help'], { encoding: 'utf8' });
  const flags = (stdout + stderr).match(/(?<=^ +--)[\w-]+/gm) ?? [];
  expect(flags.length).toBeGreaterThan(50);
  expect(flags.filter((flag) => !knownFlags.includes(flag))).toEqual([]);
});

type Settings = Readonly<Record<string, string>>;

function passSettings(kind: SettingKind, settings: Settings, file: string): { flags: Settings; env: Settings } {
  const entries = Object.entries(settings);
  if (kind === 'flag') return { flags: settings, env: {} };
  if (kind === 'variable')
    return { flags: {}, env: Object.fromEntries(entries.map(([name, value]) => [toVariableName(name), value])) };
  writeFileSync(file, entries.map(([name, value]) => `${name}: ${value}\n`).join(''));
  return { flags: { 'config-file': file }, env: {} };
}

async function canStart(etcd: string, flags: Settings, env: Settings): Promise<boolean> {
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(etcd, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  // A higher log level hides the line about serving. A warning then shows that the level was accepted.
  const started = flags['log-level'] === undefined ? /serving client traffic/ : /"level":"warn"/;
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
    if (started.test(log)) child.kill('SIGKILL');
  });
  await once(child, 'close');
  return child.killed;
}
