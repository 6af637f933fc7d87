import type { Machines } from '../../../lab/hosts/machines.ts';
import { createSeededRandom, type Scenario } from '../../../lab/seeded-scenario.ts';
import { eventually } from '../../../lab/wait.ts';

/** A host's state, read from etcd's API and the file system rather than from etcdoc. */
export type HostState = {
  readonly name: string;
  /** The PID of the service, or '' if it is stopped. */
  readonly service: string;
  /** The inode of member/, which identifies the data across renames. */
  readonly data: string;
  readonly isListening: boolean;
  /** The cluster ID, `emptyCluster`, or undefined if etcd does not respond. */
  readonly cluster: string | undefined;
  readonly revision: number;
  readonly hasLeader: boolean;
  readonly isLearner: boolean;
};

/** A write that `cluster` has acknowledged. */
export type LedgerEntry = { readonly key: string; readonly cluster: string; readonly revision: number };

export type Outage = Awaited<ReturnType<typeof causeOutage>>;

export const isServingVoter = ({ hasLeader, isLearner }: HostState): boolean => hasLeader && !isLearner;

export const listServingClusters = (hosts: readonly HostState[]): string[] => [
  ...new Set(hosts.filter(isServingVoter).flatMap(({ cluster }) => cluster ?? [])),
];

/** Stands for the cluster that members without data have created. It has the old ID, but lacks the first key. */
export const emptyCluster = 'empty';

const curlRefusedExitCode = 7;

/** Takes two hosts down. The returned object simulates the clients and the hosts that come back. */
export async function causeOutage(machines: Machines, scenario: Scenario, log: (line: string) => void) {
  const { names } = machines;
  const { chance, pick } = createSeededRandom(scenario.seed, 'clients');
  const ledger: LedgerEntry[] = [];
  const powered = new Set(names);
  const returned: string[] = [];
  /** The host on which each rebuilt cluster first served. */
  const origins = new Map<string, string>();
  const actions = { outage: 0, restore: -1 };
  let attempts = 0;
  let lastDescription = '';
  let latest: HostState[] = [];
  let oldCluster: string | undefined;
  let hasSeenEmptyCluster = false;

  async function write(host: string): Promise<boolean> {
    const key = `ledger/${++attempts}/key`;
    const { stdout } = await machines.tryOn(host, buildApiCommand('kv/put', { key: btoa(key) }, 3));
    const { header } = JSON.parse(stdout || '{}');
    if (header === undefined) return false;
    const isEmpty = latest.some(({ name, cluster }) => name === host && cluster === emptyCluster);
    ledger.push({ key, cluster: isEmpty ? emptyCluster : header.cluster_id, revision: Number(header.revision) });
    log(`  ${host} acknowledges ${key} at revision ${header.revision}`);
    return true;
  }

  /** An etcd that started without quorum never responds, so only hosts that responded last time get a long timeout. */
  async function readHosts(): Promise<HostState[]> {
    const getSeconds = (name: string) => (latest.some((host) => host.name === name && host.cluster) ? 2 : 0.4);
    latest = await Promise.all(
      [...powered].sort().map((name) => readHost(machines, name, getSeconds(name)).then(markIfEmpty)),
    );
    return latest;
  }

  async function markIfEmpty(host: HostState): Promise<HostState> {
    if (!scenario.wiped.includes(host.name) || host.isLearner || !host.cluster || host.cluster !== oldCluster)
      return host;
    const request = { key: btoa('joined/m1'), serializable: true };
    const { stdout } = await machines.tryOn(host.name, buildApiCommand('kv/range', request, 3));
    const { header, kvs } = JSON.parse(stdout || '{}');
    if (header === undefined) return { ...host, cluster: undefined, hasLeader: false };
    hasSeenEmptyCluster ||= kvs === undefined;
    return kvs === undefined ? { ...host, cluster: emptyCluster } : host;
  }

  const before = await eventually(async () => {
    const hosts = await readHosts();
    return hosts.every(isServingVoter) && hosts;
  });
  oldCluster = before[0]?.cluster;
  const hasOldData = ({ name, data }: HostState) =>
    !scenario.wiped.includes(name) && before.some((host) => host.name === name && host.data === data);

  /** Whether all running members have finished starting. The old cluster needs two of them to elect a leader. */
  function hasSettled(hosts: readonly HostState[]): boolean {
    const running = hosts.filter(({ service }) => service !== '');
    const canOldServe = running.filter(hasOldData).length >= 2;
    const isWaiting = (host: HostState) => hasOldData(host) && !canOldServe;
    // A member without data keeps exiting while one with the old data runs. Otherwise it waits for a second one.
    const empty = running.filter(({ name, hasLeader }) => scenario.wiped.includes(name) && !hasLeader);
    const areEmptyStuck = empty.length < 2 || running.some(hasOldData);
    return running.every((host) => {
      if (empty.includes(host)) return areEmptyStuck;
      return isWaiting(host) ? host.isListening && !host.hasLeader : host.hasLeader;
    });
  }

  /** Waits for a start or stop to take effect. After a mistake a member can stay down, so a timeout is only logged. */
  async function observe(): Promise<HostState[]> {
    let hosts = await readHosts();
    const describe = () => hosts.map(({ service, data }) => `${service}/${data}`).join();
    const readUntilUp = async () => {
      hosts = await readHosts();
      return hasSettled(hosts);
    };
    if (describe() !== lastDescription && !hasSettled(hosts))
      await eventually(readUntilUp, { timeoutMs: 12_000, intervalMs: 250 }).catch(() =>
        log('  not all members are up'),
      );
    if (describe() !== lastDescription) log(`  ${hosts.map(formatHost).join('; ')}`);
    lastDescription = describe();
    for (const { name, cluster } of hosts)
      if (cluster !== undefined && cluster !== oldCluster && cluster !== emptyCluster && !origins.has(cluster))
        origins.set(cluster, name);
    return hosts;
  }

  function formatHost(host: HostState): string {
    if (host.service === '') return `${host.name} stopped`;
    if (host.cluster === undefined) return `${host.name} silent`;
    const cluster =
      { [oldCluster ?? '']: 'old', [emptyCluster]: 'empty' }[host.cluster] ?? `new-${host.cluster.slice(-4)}`;
    return `${host.name} ${cluster}@${host.revision}${host.hasLeader ? '' : ' no leader'}${host.isLearner ? ' learner' : ''}`;
  }

  async function boot(host: string) {
    log(`${host} boots`);
    powered.add(host);
    await machines.powerOn(host);
  }

  /**
   * Boots hosts and writes keys before each operator action. No writes happen during one, so the revisions are exact.
   */
  async function advance(): Promise<HostState[]> {
    actions.outage++;
    if (origins.size > 0) actions.restore++;
    for (const { host, since, actions: due } of scenario.returns) {
      if (powered.has(host) || actions[since] < due) continue;
      returned.push(`${host} ${origins.size > 0 ? 'after' : 'before'} the restore`);
      await boot(host);
    }
    const hosts = await observe();
    for (const cluster of listServingClusters(hosts)) {
      const voters = hosts.filter((host) => host.cluster === cluster && isServingVoter(host));
      if (chance(0.5)) await write(pick(voters).name);
    }
    const findNewest = ({ cluster }: HostState) => ledger.findLast((entry) => entry.cluster === cluster)?.revision ?? 0;
    return hosts.map((host) =>
      host.hasLeader ? { ...host, revision: Math.max(host.revision, findNewest(host)) } : host,
    );
  }

  const { survivor, isBehind, state } = scenario;
  const lost = names.filter((name) => name !== survivor);
  for (const name of [...lost, survivor]) await eventually(() => write(name), { label: 'a write' });
  if (isBehind) {
    // Closing the connections keeps the kernel from delivering the missed entries once the link is up again.
    await machines.on(survivor, 'ip link set eth0 down; ss -K dst 10.77.0.0/24 || true');
    for (const name of lost) await eventually(() => write(name), { label: 'a write without the survivor' });
  }
  if (state === 'killed') await machines.powerOff(survivor);
  await Promise.all(lost.map(machines.powerOff));
  for (const name of lost) powered.delete(name);
  await machines.on(survivor, 'ip link set eth0 up');
  if (state === 'stopped' || state === 'restarted') await machines.on(survivor, 'systemctl stop etcd');
  if (state === 'restarted') await machines.powerOn(survivor);
  log(`${lost.join(' and ')} are lost`);
  for (const name of scenario.wiped) await machines.on(name, `rm -r ${machines.dataDir}`);
  if (state === 'restarted') await machines.retryOn(survivor, "ss -ltn | grep ':2380 '");
  if (scenario.isLooping) for (const name of scenario.wiped) await boot(name);

  const isPowered = (host: string) => powered.has(host);
  return {
    ledger,
    returned,
    origins,
    oldCluster,
    isPowered,
    boot,
    observe,
    advance,
    hasSeenEmptyCluster: () => hasSeenEmptyCluster,
  };
}

/** curl costs a fraction of the CPU time of etcdctl. */
export const buildApiCommand = (path: string, request: object, seconds: number): string =>
  `curl -s -m ${seconds} -d '${JSON.stringify(request)}' http://127.0.0.1:2379/v3/${path}`;

async function readHost(machines: Machines, name: string, seconds: number): Promise<HostState> {
  const files = `echo "$(pgrep -ox supervise)"; echo "$(stat -c %i ${machines.dataDir}/member)"`;
  const { code, stdout } = await machines.tryOn(
    name,
    `${files}; ${buildApiCommand('maintenance/status', {}, seconds)}`,
  );
  const [service = '', data = '', json] = stdout.split('\n');
  const { header, leader = '0', isLearner = false } = JSON.parse((code === 0 && json) || '{}');
  return {
    ...{ name, service, data, isListening: code !== curlRefusedExitCode, isLearner, hasLeader: leader !== '0' },
    cluster: header?.cluster_id,
    revision: Number(header?.revision ?? 0),
  };
}
