import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { startKubernetesLoad, type Workload } from '../clients/kubernetes-load.ts';
import { startCluster } from '../cluster/cluster.ts';
import { labIgnoredReasons } from '../cluster/ignored-reasons.ts';
import type { ClusterOptions } from '../cluster/options.ts';
import { openHosts } from '../hosts/hosts.ts';
import { resolveEtcdBinary } from '../servers/binaries.ts';
import { eventually, sleep } from '../wait.ts';
import type { OracleScore } from './judge.ts';

/** A cluster with a lasting fault, and the command line that reaches it. */
type Scene = {
  readonly prefix: readonly string[];
  readonly flags: readonly string[];
  readonly stop: () => Promise<void>;
};

const run = (command: readonly string[]) => promisify(execFile)(command[0] ?? '', command.slice(1));

async function startScene(options: ClusterOptions, workload?: Workload, delayMs?: number): Promise<Scene> {
  const cluster = await startCluster({ members: 3, names: ['cp-1', 'cp-2', 'cp-3'], version: '3.5', ...options });
  const [first, second, third] = cluster.members;
  if (!first || !second || !third) throw new Error('the cluster has too few members');
  for (const other of delayMs === undefined ? [] : [first, second]) {
    cluster.links?.link(third, other).delay(delayMs ?? 0);
    cluster.links?.link(other, third).delay(delayMs ?? 0);
  }
  const loads = [startKubernetesLoad(cluster), ...(workload ? [startKubernetesLoad(cluster, [workload])] : [])];
  const stop = () => Promise.all(loads.map((load) => load.stop())).then(() => cluster.stop());
  return { prefix: [], flags: ['--endpoints', first.clientUrl, '--data-dir', first.dataDir], stop };
}

/** Only separate hosts can lose packets. */
async function startLossyScene(): Promise<Scene> {
  const { hosts, directory, stop } = await openHosts(3);
  const { etcd, etcdctl } = await resolveEtcdBinary('3.6');
  const peers = hosts.map(({ address }, index) => `cp-${index + 1}=http://${address}:2380`).join();
  const pids: (number | undefined)[] = [];
  for (const [index, { address, start }] of hosts.entries()) {
    const flags = {
      name: `cp-${index + 1}`,
      'data-dir': join(directory, `data-${index}`),
      'listen-client-urls': `http://${address}:2379`,
      'advertise-client-urls': `http://${address}:2379`,
      'listen-peer-urls': `http://${address}:2380`,
      'initial-advertise-peer-urls': `http://${address}:2380`,
      'initial-cluster': peers,
      'heartbeat-interval': 500,
      'election-timeout': 5000,
    };
    // Each host sees only its own processes, so that etcdoc finds one local member.
    const isolated = ['--pid', '--fork', '--mount-proc', '--kill-child', etcd];
    pids.push(
      start('etcd', 'unshare', [...isolated, ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)])
        .pid,
    );
  }
  const [{ address = '' } = {}, , lossy] = hosts;
  const findEtcd = () => readFileSync(`/proc/${pids[0]}/task/${pids[0]}/children`, 'utf8').trim() || undefined;
  const prefix = [
    'nsenter',
    '--net',
    '--pid',
    '--mount',
    `--wdns=${process.cwd()}`,
    '--target',
    await eventually(findEtcd, { label: 'etcd' }),
  ];
  const flags = ['--endpoints', `http://${address}:2379`];
  const put = () => run([...prefix, etcdctl, ...flags, 'put', 'key', randomBytes(100).toString('hex')]);
  await eventually(put, { label: 'a write' });
  const timer = setInterval(() => put().catch(() => {}), 500);
  const rule = '-A INPUT -i eth0 -m statistic --mode random --probability 0.15 -j DROP';
  await run([...(lossy?.commandPrefix ?? []), 'iptables', ...rule.split(' ')]);
  return { prefix, flags, stop: () => Promise.resolve(clearInterval(timer)).then(stop) };
}

const rewrite = {
  writer: 'argocd-application-controller',
  kind: 'Application',
  keyPath: 'applications/argocd',
  objects: 1,
};

const scenes: Readonly<Record<string, () => Promise<Scene>>> = {
  'distant-member': () => startScene({ proxyPeers: true }, undefined, 95),
  'lossy-link': startLossyScene,
  'growing-memory': () => startScene({ quotaBytes: 8 * 2 ** 30 }, { ...rewrite, perSecond: 12, bytes: 100_000 }),
  'filling-database': () => startScene({ quotaBytes: 256 * 2 ** 20 }, { ...rewrite, perSecond: 10, bytes: 50_000 }),
  'no-fault': () => startScene({}),
};

/** Records an etcdoc that watches each fault for two minutes, and a `top` and a `check` that open after that. */
export async function recordSteadyFaults(
  program: string,
  directory: string,
  names = Object.keys(scenes),
): Promise<void> {
  for (const name of names) {
    const scene = await scenes[name]?.();
    if (scene === undefined) continue;
    const { prefix, flags, stop } = scene;
    const toPath = (file: string) => join(directory, name, file);
    const record = (file: string, seconds: number) =>
      run([...prefix, program, 'record', toPath(file), '--duration', `${seconds}s`, ...flags]);
    try {
      mkdirSync(toPath(''), { recursive: true });
      await sleep(10_000);
      const watching = record('watched.ndjson.gz', 136);
      await sleep(120_000);
      const checking = run([...prefix, program, 'check', '-o', 'json', ...flags]).catch((error) => error);
      await Promise.all([watching, record('opened.ndjson.gz', 15)]);
      const { badge, headline, subject } = JSON.parse((await checking).stdout).diagnosis;
      writeFileSync(toPath('check.json'), `${JSON.stringify({ badge, headline, subject })}\n`);
    } finally {
      await stop();
    }
  }
}

/** Figures differ from one moment to the next, and so do the members whose memory has just been collected. */
const toVerdict = (badge: string, headline: string): string =>
  `${badge} ${headline.replace(/memory on [^:]+/, 'memory').replaceAll(/(?<!cp-)\d[\d.]*/g, 'N')}`;

async function replayVerdict(file: string): Promise<string> {
  const monitor = createMonitor({ ...screenOptions, ignoredReasons: labIgnoredReasons });
  let verdict = '';
  for await (const sample of readSamples(file)) {
    const { badge, headline } = getDiagnosis(monitor.push(sample));
    verdict = toVerdict(badge.label, headline);
  }
  return verdict;
}

/** The live answer of `check` is stored, so only `top` is judged again. */
export async function judgeSteadyFaults(directory: string): Promise<OracleScore> {
  const errors: string[] = [];
  const names = readdirSync(directory);
  for (const name of names) {
    const watched = await replayVerdict(join(directory, name, 'watched.ndjson.gz'));
    const check = JSON.parse(readFileSync(join(directory, name, 'check.json'), 'utf8'));
    const answers = {
      top: await replayVerdict(join(directory, name, 'opened.ndjson.gz')),
      check: toVerdict(check.badge, check.headline),
    };
    if (watched.startsWith('HEALTHY') !== (name === 'no-fault')) errors.push(`${name}: after two minutes: ${watched}`);
    for (const [command, answer] of Object.entries(answers))
      if (answer !== watched) errors.push(`${name}: ${command} says "${answer}" instead of "${watched}"`);
  }
  return { samples: 2 * names.length, errors, hasPassed: errors.length === 0 };
}
