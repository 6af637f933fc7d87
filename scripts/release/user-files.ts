import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { startKubernetesLoad } from '../../lab/clients/kubernetes-load.ts';
import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { locateOwnFiles } from '../../lab/contract/own-files.ts';
import { restart, terminate } from '../../lab/inject/signals.ts';
import { runProgram } from '../../lab/program/program.ts';
import { openProgram } from '../../lab/terminal/program.ts';
import { eventually } from '../../lab/wait.ts';

/** The part of the config file that users write by hand. */
const customConfig = `metrics:
  keysStored: { gauge: etcd_debugging_mvcc_keys_total }
  leases: { rate: etcd_debugging_lease_granted_total }
thresholds:
  metrics:
    keysStored: { warning: 1, for: 1s }
    walFsyncP99: { warning: 1, critical: 5 }
    backendCommitP99: { warning: 1, critical: 5 }
  checks:
    member-down: { for: 5m }
    learner: false
`;

/** Has the program under test write each kind of file that users keep, on a real cluster. */
export async function writeUserFiles(releaseFolder: string): Promise<void> {
  const { recording, config } = locateOwnFiles(releaseFolder);
  writeFileSync(config, customConfig);
  const cluster = await startCluster({ members: 3, version: '3.5', names: ['cp-1', 'cp-2', 'cp-3'] });
  const load = startKubernetesLoad(cluster);
  try {
    writeFileSync(recording, gzipSync(await recordNodeReboot(cluster, config)));
    await saveBundleAndBaseline(cluster, releaseFolder);
  } finally {
    await load.stop();
    await cluster.stop();
  }
  writeFileSync(config, `${customConfig}${await saveView(recording, config)}\n`);
}

async function recordNodeReboot(cluster: LabCluster, config: string): Promise<string> {
  const [local, , rebooted] = cluster.members;
  if (local === undefined || rebooted === undefined) throw new Error('the cluster needs three members');
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes();
  await kubernetes.putPod('web', rebooted.name);
  await kubernetes.holdLease('kube-scheduler', { holder: `${local.name}_1`, renewedAt: Date.now(), seconds: 600 });

  const file = join(cluster.directory, 'recording.ndjson');
  const stop = new AbortController();
  const source = ['--endpoints', cluster.endpoints.join(), '--data-dir', local.dataDir, '--host-root', '/'];
  const recorder = runProgram(['record', file, '--interval', '1', '--config', config, ...source], {
    signal: stop.signal,
  });
  const countLines = () => readFileSync(file, 'utf8').split('\n').length;
  const steps = [
    () => kubernetes.putNode(rebooted.name, 'cordoned', { cordonedAt: Date.now() }),
    () => kubernetes.deletePod('web'),
    () => terminate(rebooted),
    () => restart(cluster, rebooted),
    () => kubernetes.addNodes(),
    async () => stop.abort(),
  ];
  for (const step of steps) {
    const before = await eventually(countLines);
    await eventually(() => countLines() >= before + 6, { label: 'six more samples' });
    await step();
  }
  await recorder;
  return readFileSync(file, 'utf8');
}

async function saveBundleAndBaseline({ endpoints, members }: LabCluster, releaseFolder: string): Promise<void> {
  const { bundle, baseline } = locateOwnFiles(releaseFolder);
  const source = ['--endpoints', endpoints.join(), '--data-dir', members[0]?.dataDir ?? '', '--host-root', '/'];
  const { stderr } = await runProgram(['bundle', bundle, ...source]);
  if (!existsSync(bundle)) throw new Error(`no bundle was written: ${stderr}`);
  writeFileSync(baseline, (await runProgram(['diagnose', 'keyspace', '-o', 'json', ...source])).stdout);
}

/** Changes the sort order, window and layout, and returns the `view:` section that the key V shows. */
async function saveView(recording: string, config: string): Promise<string> {
  const args = ['top', '--replay', recording, '--speed', '100000', '--config', config];
  const terminal = await openProgram(args, { columns: 120, rows: 40 });
  try {
    await terminal.until((screen) => /replay ended/i.test(screen), 'the end of the recording');
    for (const key of 'sIwAvV') terminal.send(key);
    const section = /^view:(?:\n {2}.*)+/m;
    await terminal.until((screen) => section.test(screen), 'the view section');
    return section.exec(terminal.screen())?.[0] ?? '';
  } finally {
    await terminal.close();
  }
}
