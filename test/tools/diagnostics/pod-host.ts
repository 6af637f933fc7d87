import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { makeMember, makePage } from '../../../lab/samples/samples.ts';
import { createAutoDiagnostics } from '../../../src/collector/background/auto-diagnostics.ts';
import { trackLocalEtcd } from '../../../src/etcd/host/local-runs.ts';
import type { LocalConnection } from '../../../src/etcd/wal/local-connection.ts';
import type { ClusterSample, MemberSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { makeView } from '../../model/causes/views.ts';
import { toStepTexts } from '../../model/steps.ts';
import { makeDataDirectory } from '../inspect/data-directory.ts';
import { makeTempDirectory } from './log-files.ts';

export const podDirectory = 'var/log/pods/kube-system_etcd-c_1/etcd';

/** The `/proc` of a host that booted a day ago. Without `self`, etcdoc reads that of the machine that runs the test. */
export const procOfOldBoot = {
  'proc/self/stat': '',
  'proc/1/stat': `1 (init) S${' 0'.repeat(18)} 0 0`,
  'proc/uptime': '86400 0',
};

/** Formats an etcd log line in the CRI format of the container runtime. */
export function makePodLine(secondsAgo: number, level: string, msg: string, fields = {}) {
  const ts = new Date(Date.now() - secondsAgo * 1000).toISOString();
  return `${ts} stderr F ${JSON.stringify({ level, ts, caller: 'etcdmain/etcd.go:1', msg, ...fields })}\n`;
}

/** Builds a member with this uptime. The local member is `c`. */
export function makeRunningMember(name: string, uptimeSeconds = 3600): MemberSample {
  const page = makePage(0, { process_start_time_seconds: Date.now() / 1000 - uptimeSeconds });
  return { ...makeMember(name, { page }, 0), ...(name === 'c' && { id: 'abc' }) };
}

export const makeStoppedMember = (name: string): MemberSample => ({
  ...makeRunningMember(name),
  status: undefined,
  metrics: undefined,
  statusError: { kind: 'refused', code: 'port-closed', text: 'connection refused' },
});

/** Creates a kubeadm node with these files, and runs the automatic diagnostics on it. */
export function createPodHost(files: Record<string, string>) {
  const root = makeTempDirectory(files);
  mkdirSync(join(root, podDirectory), { recursive: true });
  const dataDir = makeDataDirectory(join(root, 'data'));
  const longAgo = Date.now() / 1000 - 86_400;
  utimesSync(join(dataDir, 'member/wal/0000000000000001-000000000000000b.wal'), longAgo, longAgo);
  const searchLocal = async () => ({ found: [{ dataDir, distribution: 'kubeadm' }] });
  const auto = createAutoDiagnostics({ hostRoot: root, searchLocal } as unknown as LocalConnection, 60_000);
  onTestFinished(auto.close);
  const addLocalEtcd = trackLocalEtcd({});
  const samples: ClusterSample[] = [];
  async function poll(local: MemberSample, { b = makeRunningMember('b'), intervalSeconds = 10 } = {}) {
    for (let count = 0; count < 3; count++) {
      const mono = (samples.at(-1)?.mono ?? performance.now()) + intervalSeconds * 1000;
      const members = [makeRunningMember('a'), b, local];
      samples.push(
        await auto.add(addLocalEtcd({ at: Date.now(), mono, intervalSeconds, clusterId: '7', members, endpoints: [] })),
      );
    }
    const view = makeView(samples, { distribution: 'kubeadm' });
    const diagnosis = getDiagnosis(view);
    const checks = view.findings.filter(({ severity }) => severity !== 'info').map(({ check }) => check);
    return { ...diagnosis, checks, view, steps: toStepTexts(diagnosis.do), diagnostics: samples.at(-1)?.diagnostics };
  }
  return { root, poll, auto };
}
