import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { locateClusterSettings } from '../../etcd/discovery/cluster-settings.ts';
import { readFlags } from '../../etcd/discovery/command-line.ts';
import { readK0sConfig } from '../../etcd/discovery/distributions/embedded.ts';
import { type RancherProduct, readRancherSettings } from '../../etcd/discovery/distributions/rancher.ts';
import { existsOnHost, type HostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import { type LocalEtcdSearch, listServerEntries } from '../../etcd/discovery/local-etcd.ts';
import { readNextStart } from '../../etcd/discovery/next-start.ts';
import { readUnit } from '../../etcd/discovery/systemd/read-unit.ts';
import { canSeePath, detectVisibility } from '../../etcd/discovery/visibility.ts';
import { findQueriedEtcd, type LocalConnection } from '../../etcd/wal/local-connection.ts';
import { type DistributionId, getRancherRoot } from '../../model/commands/distributions.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { findHungPath } from '../../system/guarded-fs/guarded-fs.ts';
import { UsageError } from '../../text/errors.ts';
import { getRescuePaths, type RancherSetup, type RescueHost } from './model/evidence.ts';

/** The local member. Its own `dataDir` and `walDir` include the host root. */
export type LocalMember = {
  readonly hostRoot: string;
  readonly dataDir: string;
  readonly walDir: string | undefined;
  readonly distribution: DistributionId | undefined;
  readonly host: RescueHost;
};

/** Printed commands run on the host, so their paths lose the `--host-root` prefix. */
export function stripHostRoot(path: string, hostRoot = '/'): string {
  const inside = relative(hostRoot, path);
  return inside.startsWith('../') ? resolve(path) : join('/', inside);
}

export async function readLocalMember(connection: LocalConnection): Promise<LocalMember | undefined> {
  const { hostRoot = '/' } = connection;
  const { found } = await findQueriedEtcd(connection, undefined);
  const hung = await findHungPath(found.flatMap(({ dataDir, walDir }) => [dataDir, walDir]));
  if (hung) throw new UsageError(hung, 'its file system is not responding', "run this on another member's host");
  const has = (toPath: (dataDir: string) => string) =>
    found.find(({ dataDir }) => dataDir && existsSync(toPath(dataDir)));
  const isIdle =
    !connection.hasExplicitEndpoints && found.every(({ pid }) => pid === undefined) && !has((dataDir) => dataDir);
  const [wiped] = isIdle ? [...findWipedServers(openHost(hostRoot)), ...findOrphanedData(openHost(hostRoot))] : [];
  const etcd = wiped ?? (found.length === 1 ? found[0] : has((dataDir) => getRescuePaths(dataDir).workDir));
  // A path through /proc leads into a container, and disappears when etcd stops.
  if (etcd?.dataDir === undefined || stripHostRoot(etcd.dataDir, hostRoot).startsWith('/proc/')) return undefined;
  // Data that is not mounted would look lost.
  if (!canSeePath(detectVisibility(connection), join(etcd.dataDir, 'member'))) return undefined;

  const dataDir = resolve(etcd.dataDir).replace(/\/member$/, '');
  const { walDir, distribution, pid, logs = [] } = etcd;
  const files = openHost(hostRoot);
  const next = await runDeferredReads(() => readNextStart(files, { dataDir }));
  // Some distributions build their settings in, and only discovery knows those.
  const { settings = {} } = (next?.launch ?? (await listServerEntries(hostRoot, dataDir))[0])?.server ?? {};
  const host: RescueHost = {
    dataDir: stripHostRoot(dataDir, hostRoot),
    walDir: walDir && stripHostRoot(walDir, hostRoot),
    name: settings.name,
    peerUrls: settings['initial-advertise-peer-urls']?.split(',') ?? [],
    initialMembers: parseInitialCluster(settings['initial-cluster'] ?? ''),
    pid,
    // A process that was started by hand can be in any unit, such as that of sshd.
    unit:
      next?.configured?.unit?.name ??
      logs.flatMap((log) => ('unit' in log && log.unit.includes('etcd') ? log.unit : []))[0],
    clusterSettings: next && (await runDeferredReads(() => locateClusterSettings(files, next))),
    rancher: distribution === 'rke2' || distribution === 'k3s' ? readRancherSetup(files, distribution) : undefined,
    ...(distribution === 'k0s' && { k0sConfig: await runDeferredReads(() => findK0sConfig(files)) }),
  };
  return { hostRoot, dataDir, walDir, distribution, host };
}

/** RKE2 and K3s keep etcd's config in its data directory, so discovery misses a server that has lost it. */
const findWipedServers = (files: HostFiles): LocalEtcdSearch['found'] =>
  (['rke2', 'k3s'] as const).flatMap((distribution) => {
    const { settings } = readRancherSettings(files, distribution);
    const server = `${settings['data-dir'] || getRancherRoot(distribution, undefined)}/server`;
    const usesOtherStore =
      settings['datastore-endpoint'] ||
      settings['disable-etcd'] === 'true' ||
      existsOnHost(files, `${server}/db/state.db`);
    return existsOnHost(files, `${server}/token`) && !usesOtherStore
      ? { distribution, dataDir: files.path(`${server}/db/etcd`) }
      : [];
  });

/** Operators stop a static pod by moving its manifest anywhere, and its data then stays in the default directory. */
const findOrphanedData = (files: HostFiles): LocalEtcdSearch['found'] =>
  existsOnHost(files, '/var/lib/etcd/member') ? [{ dataDir: files.path('/var/lib/etcd') }] : [];

function findK0sConfig(files: HostFiles): string | undefined {
  const { config, read } = readK0sConfig(files);
  return read.state === 'absent' ? undefined : config;
}

function parseInitialCluster(text: string): RescueHost['initialMembers'] {
  const pairs = [...text.matchAll(/([^,=\s][^,=]*)=([^,\s]+)/g)];
  return [...Map.groupBy(pairs, ([, name = '']) => name)].map(([name, matches]) => ({
    name,
    peerUrls: matches.map(([, , url = '']) => url),
  }));
}

function readRancherSetup(files: HostFiles, product: RancherProduct): RancherSetup {
  const { config } = readRancherSettings(files, product);
  const { args = [], environment = {} } =
    readUnit(files, product === 'rke2' ? 'rke2-server.service' : 'k3s.service') ?? {};
  const defaults = ['/usr/local/bin', '/usr/bin', '/opt/rke2/bin', '/opt/bin'].map((dir) => `${dir}/${product}`);
  const program = [...args.slice(0, 1), ...defaults].find(
    (path) => path.endsWith(`/${product}`) && existsOnHost(files, path),
  );
  return {
    config,
    binDir: program === undefined ? '' : `${dirname(program)}/`,
    hasUnitSettings:
      Object.keys(readFlags(args)).some((flag) => !['server', 'token', 'cluster-init'].includes(flag)) ||
      Object.keys(environment).some((name) => /^(RKE2|K3S)_(?!URL$|TOKEN$)/.test(name)),
    isProvisioned: existsOnHost(files, `${config}.d/50-rancher.yaml`),
  };
}
