import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { type Load, startLoad } from '../../../lab/clients/load.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { addLearner } from '../../../lab/cluster/membership.ts';
import type { ClusterOptions } from '../../../lab/cluster/options.ts';
import { restart } from '../../../lab/inject/signals.ts';
import { type EtcdVersion, filterTestable } from '../../../lab/servers/binaries.ts';
import { retryUntilPassing, runJsonCheck, writeLenientConfig } from './run-check.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-settings-'));
let cluster: LabCluster | undefined;
let load: Load | undefined;
afterEach(async () => {
  await load?.stop();
  await cluster?.stop();
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** The readings expected with a setting: a value, or the reason why there is none. */
type ExpectedReadings = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** Common etcd settings. With each, the cluster must be reported as healthy and the readings must be correct. */
const settings: readonly {
  readonly what: string;
  readonly version: EtcdVersion;
  readonly options?: ClusterOptions;
  readonly change?: (cluster: LabCluster) => Promise<unknown>;
  readonly told: ExpectedReadings;
}[] = [
  {
    what: 'a quota of 0, which is the usual one',
    version: '3.4',
    options: { extraArgs: ['--quota-backend-bytes=0'] },
    told: { quotaBytes: { value: 2 * 2 ** 30 }, peerRttP99: { unknown: 'no-peers' } },
  },
  {
    what: 'no quota',
    version: '3.7',
    options: { extraArgs: ['--quota-backend-bytes=-1'] },
    told: { quotaUsedRatio: { value: null, level: 'ok', unknown: 'no-quota' } },
  },
  {
    what: 'a huge quota',
    version: '3.6',
    options: { extraArgs: [`--quota-backend-bytes=${2 ** 40}`] },
    told: { quotaBytes: { value: 2 ** 40 } },
  },
  {
    what: 'the log on another disk',
    version: '3.5',
    options: { extraArgs: [`--wal-dir=${join(directory, 'log')}`] },
    told: { walFsyncP99: { value: expect.any(Number) } },
  },
  {
    what: 'HTTP on a port of its own, and no metrics listener',
    version: '3.7',
    options: { splitHttp: true, tls: 'mtls' },
    told: { walFsyncP99: { unknown: 'no-metrics' }, dbSizeBytes: { value: expect.any(Number) } },
  },
  {
    what: '--metrics=extensive',
    version: '3.4',
    options: { extraArgs: ['--metrics=extensive'] },
    told: { walFsyncP99: { value: expect.any(Number) } },
  },
  {
    what: 'other heartbeats and elections on one member than on the others',
    version: '3.7',
    options: { members: 3 },
    change: async (lab) => {
      const [slow] = lab.members;
      if (slow === undefined) throw new Error('the cluster has members');
      slow.flags = [...slow.flags, '--heartbeat-interval=500', '--election-timeout=5000'];
      await restart(lab, slow);
    },
    told: { raftIndexLag: { value: expect.any(Number) } },
  },
  {
    what: 'a learner',
    version: '3.6',
    options: { members: 3 },
    change: (lab) => addLearner(lab, 'learns'),
    told: { raftIndexLag: { value: expect.any(Number) } },
  },
];

test.each(settings.filter(({ version }) => filterTestable(version).length > 0))(
  'etcd $version with $what is reported healthy',
  async ({ version, options, change, told: expectedReadings }) => {
    const lab = await startCluster({ version, ...options });
    cluster = lab;
    await change?.(lab);
    const { tls } = lab;
    const files = tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
    const reach = [
      '--endpoints',
      lab.endpoints.join(),
      ...files,
      '--window',
      '1',
      '--config',
      writeLenientConfig(directory),
    ];
    load = startLoad(lab, { putsPerSecond: 20, seconds: 120 });
    await retryUntilPassing(async () => {
      const report = await runJsonCheck(...reach);
      expect(report).toMatchObject({ verdict: 'healthy', exitCode: 0 });
      for (const { readings } of report.members) expect(readings).toMatchObject(expectedReadings);
    });
  },
);
