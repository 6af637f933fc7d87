import { constants } from 'node:fs';
import { resolve } from 'node:path';
import { distributionProfiles } from '../../../model/commands/distributions.ts';
import { type ForcedStart, isTrueSetting } from '../../../model/sample/next-start.ts';
import { getOwn } from '../../../util/json.ts';
import {
  type DiscoveryOutcome,
  type DistributionProbe,
  notEtcd,
  type ProbedLocation,
  toConfigFailure,
  withConfigFailure,
} from '../candidate.ts';
import { listConfiguredPair, toClientPair } from '../client-pairs.ts';
import { readFlags } from '../command-line.ts';
import { evaluateRead, evaluateSettings, readEtcdConfigFile, toMissingConfig } from '../evaluate-settings.ts';
import { existsOnHost, type HostFiles } from '../host-files.ts';
import { findTrustedEtcd } from '../process-owner.ts';
import { readUnit } from '../systemd/read-unit.ts';
import { isPortClosed } from '../tcp-table.ts';
import { parseClientEndpoints } from '../urls.ts';
import { readHostYaml, toFlagValues } from '../yaml-values.ts';
import { listEnvironmentLayers, type SettingsLayer } from './rancher-environment.ts';

/** RKE2: etcd in a static pod, described by the config file that RKE2 writes. */
export const rke2: DistributionProbe = { id: 'rke2', probe: (host) => probeRancher(host, 'rke2') };

/** K3s writes the same file, but uses etcd only if configured to. */
export const k3s: DistributionProbe = { id: 'k3s', probe: (host) => probeRancher(host, 'k3s') };

export type RancherProduct = 'rke2' | 'k3s';
type Settings = Readonly<Record<string, string>>;

function probeRancher(host: HostFiles, product: RancherProduct): ProbedLocation[] {
  const { settings, config, failure } = readRancherSettings(host, product);
  return withConfigFailure(probeDatastore(host, product, config, settings), failure);
}

function probeDatastore(host: HostFiles, product: RancherProduct, config: string, settings: Settings): ProbedLocation {
  const { name } = distributionProfiles[product];
  const dataDir = findDataDir(host, product, settings);
  const external = settings['datastore-endpoint'];
  if (external) {
    const outcome = evaluateDatastore(host, external, settings, name);
    const distribution = `${name} with external etcd`;
    return { path: config, outcome, distribution, isExternal: true };
  }
  if (settings['disable-etcd'] === 'true') {
    // Without a server to join, RKE2 takes this setting as a request for SQLite.
    const isSqlite = product === 'rke2' && !settings.server && existsOnHost(host, `${dataDir}/server/db/state.db`);
    if (!isSqlite) return probeProxy(host, dataDir, config, name);
  }
  const path = dataDir + generatedConfig;
  if (hasOnlyCertificates(host, dataDir)) return probeCertificates(host, dataDir);
  return { path, outcome: evaluateEmbedded(host, path, dataDir, name) };
}

const getDataDir = (product: RancherProduct, settings: Settings): string =>
  settings['data-dir'] || `/var/lib/rancher/${product}`;

/** Where the next start of the server looks for etcd's data. */
export const getEtcdDirectory = (product: RancherProduct, settings: Settings): string =>
  resolve('/', getDataDir(product, settings), 'server/db/etcd');

const generatedConfig = '/server/db/etcd/config';

/** An edit of `data-dir` does not move the etcd that RKE2 has already started. */
function findDataDir(host: HostFiles, product: RancherProduct, settings: Settings): string {
  const configured = getDataDir(product, settings);
  const canBeMoved = product === 'rke2' && existsOnHost(host, '/etc/rancher/rke2');
  if (!canBeMoved || existsOnHost(host, configured + generatedConfig)) return configured;
  const running = readFlags(findTrustedEtcd(host, generatedConfig)?.args ?? [])['config-file'];
  return running?.endsWith(generatedConfig) && existsOnHost(host, running)
    ? running.slice(0, -generatedConfig.length)
    : configured;
}

const getCertDir = (dataDir: string): string => `${dataDir}/server/tls/etcd`;
const listPairs = (dataDir: string) =>
  ['client', 'server-client'].map((name) => toClientPair(`${getCertDir(dataDir)}/${name}`));

/** True in a container that mounts only the certificate directory. A real server has other directories next to it. */
const hasOnlyCertificates = (host: HostFiles, dataDir: string): boolean =>
  host.list(`${dataDir}/server`).join() === 'tls' && existsOnHost(host, getCertDir(dataDir));

/** Both products always make etcd listen at these addresses. */
function probeCertificates(host: HostFiles, dataDir: string): ProbedLocation {
  const settings = { 'listen-metrics-urls': 'http://127.0.0.1:2381' };
  return { path: getCertDir(dataDir), outcome: evaluateSettings(host, settings, getLoopbackOptions(dataDir)) };
}

/** A server without etcd runs a TCP proxy to the members on etcd's client port. */
function probeProxy(host: HostFiles, dataDir: string, config: string, name: string): ProbedLocation {
  const outcome = isPortClosed(host, 2379)
    ? notEtcd(
        `this ${name} server has disable-etcd set, and its proxy to etcd is not running: run etcdoc on a server that runs etcd`,
      )
    : evaluateSettings(host, {}, getLoopbackOptions(dataDir));
  return { path: config, outcome, distribution: `${name} etcd proxy`, isExternal: true };
}

const getLoopbackOptions = (dataDir: string) => ({
  endpoints: ['https://127.0.0.1:2379'],
  ca: `${getCertDir(dataDir)}/server-ca.crt`,
  pairs: listPairs(dataDir),
});

function evaluateEmbedded(host: HostFiles, path: string, dataDir: string, name: string): DiscoveryOutcome {
  const read = readEtcdConfigFile(host, path);
  if (read.state === 'settings') return evaluateRead(host, read, { pairs: listPairs(dataDir) });
  if (read.outcome.state !== 'absent') return read.outcome;
  if (existsOnHost(host, `${dataDir}/server/db/state.db`)) return notEtcd(`${name} uses SQLite instead of etcd`);
  if (existsOnHost(host, `${dataDir}/server`)) {
    const reason = `this ${name} server has no ${path}: run etcdoc on a server that runs etcd, or mount that file into the container`;
    return { ...notEtcd(reason), couldBeWiped: true };
  }
  if (existsOnHost(host, `${dataDir}/agent`)) return notEtcd(`this is a ${name} agent: run etcdoc on a server`);
  return read.outcome;
}

/** An external datastore: etcd, or another database through kine. */
function evaluateDatastore(host: HostFiles, endpoint: string, settings: Settings, name: string): DiscoveryOutcome {
  if (!/^https?:/.test(endpoint)) {
    const kind = /^(\w+):/.exec(endpoint)?.[1] ?? 'another database';
    return notEtcd(`${name} uses ${kind} through kine instead of etcd`);
  }
  const pairs = listConfiguredPair(settings['datastore-certfile'], settings['datastore-keyfile']);
  const endpoints = parseClientEndpoints(endpoint, 'https');
  return evaluateSettings(host, {}, { endpoints, ca: settings['datastore-cafile'], pairs });
}

/** Merges the environment, config.yaml, the sorted files of config.yaml.d and the unit's flags. The last one wins. */
export function readRancherSettings(host: HostFiles, product: RancherProduct) {
  const unit = readUnit(host, product === 'rke2' ? 'rke2-server.service' : 'k3s.service');
  const variables = listEnvironmentLayers(host, product, unit);
  const args = unit?.args ?? [];
  const flags = readFlags(args);
  // A `-c` before `server` belongs to a shell.
  const named = mergeLayers(variables).config || flags.config || readFlags(args.slice(args.indexOf('server'))).c;
  // A URL is not fetched, and could hold a token.
  const config = named?.startsWith('/') ? named : `/etc/rancher/${product}/config.yaml`;
  const dropIns = host
    .list(`${config}.d`)
    .filter((file) => /\.ya?ml$/i.test(file) && !isDirectory(host, `${config}.d/${file}`));
  const isMissing = config === named && dropIns.length === 0 && !existsOnHost(host, config);
  let failure: ProbedLocation | undefined = isMissing ? { path: config, outcome: toMissingConfig(config) } : undefined;
  const files: { readonly path: string; readonly values: Settings }[] = [];
  for (const path of [config, ...dropIns.toSorted().map((file) => `${config}.d/${file}`)]) {
    const read = readHostYaml(host, path);
    if (read.state === 'value') files.push({ path, values: expandAliases(toFlagValues(read.value)) });
    else if (read.state !== 'absent') failure ??= { path, outcome: toConfigFailure(path, read) };
  }
  const layers: readonly SettingsLayer[] = [
    ...variables,
    ...files.map(({ path, values }) => ({ origin: { kind: 'config-key', file: path } as const, values })),
    { origin: { kind: 'flag', file: unit?.execStart.file, isInUnit: true }, values: expandAliases(flags) },
  ];
  const findOrigin = (name: string) => layers.findLast(({ values }) => name in values)?.origin;
  return { settings: mergeLayers(layers), findOrigin, config, failure, files, unit };
}

const mergeLayers = (layers: readonly SettingsLayer[]): Settings =>
  Object.assign({}, ...layers.map(({ values }) => values));

const isDirectory = (host: HostFiles, path: string): boolean =>
  ((host.stat(path)?.mode ?? 0) & constants.S_IFMT) === constants.S_IFDIR;

const aliases: Settings = { d: 'data-dir', s: 'server', t: 'token' };

const expandAliases = (values: Settings): Settings =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [getOwn(aliases, name) ?? name, value]));

/** Finds a `cluster-reset`, or an `etcd-arg` with force-new-cluster, that the next start of the server would apply. */
export function findRancherForcedStart(host: HostFiles, product: RancherProduct): ForcedStart | undefined {
  const { settings, findOrigin, files, unit } = readRancherSettings(host, product);
  const args = unit?.args ?? [];
  const inUnit = { kind: 'flag', file: unit?.execStart.file, isInUnit: true } as const;
  const reset = findOrigin('cluster-reset');
  if (reset && isTrueSetting(settings['cluster-reset'])) return { ...reset, option: 'cluster-reset' };
  if (args.some(hasForcingArg)) return { ...inUnit, option: 'etcd-arg' };
  const forcing = listEtcdArgs(files).find(({ text }) => hasForcingArg(text));
  return forcing && { kind: 'config-key', file: forcing.file, option: 'etcd-arg' };
}

/** The `etcd-arg` of each file. A later file replaces the list, unless its key ends with a plus sign. */
function listEtcdArgs(files: ReturnType<typeof readRancherSettings>['files']) {
  const first = files.findLastIndex(({ values }) => values['etcd-arg'] !== undefined);
  return files
    .slice(Math.max(first, 0))
    .map(({ path, values }) => ({ file: path, text: [values['etcd-arg'], values['etcd-arg+']].join() }));
}

/** The last value of each setting. An `--etcd-arg` in the unit replaces those of the files. */
export function listEtcdArgValues({ files, unit }: ReturnType<typeof readRancherSettings>) {
  const inUnit = (unit?.args ?? []).flatMap((arg, index, all) => {
    const text = arg === '--etcd-arg' ? all[index + 1] : /^--etcd-arg=(.*)/s.exec(arg)?.[1];
    return text === undefined || unit === undefined ? [] : { file: unit.execStart.file, text };
  });
  // A list arrives joined by commas, and a value can have commas too.
  const args = (inUnit.length > 0 ? inUnit : listEtcdArgs(files)).flatMap(({ file, text }) =>
    [...text.matchAll(/(?:^|,)-*([a-z-]+)=(.*?)(?=,+-*[a-z-]+=|,*$)/gs)].map(([, name = '', value = '']) => ({
      name,
      file,
      value,
    })),
  );
  return [...new Map(args.map((arg) => [arg.name, arg])).values()];
}

const hasForcingArg = (text: string): boolean => /(^|[,=])-*force-new-cluster=true(,|$)/i.test(text);
