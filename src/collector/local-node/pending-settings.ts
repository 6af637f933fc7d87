import { isIP } from 'node:net';
import { type FileFailure, getFileFailure } from '../../etcd/discovery/candidate.ts';
import { readK0sConfig } from '../../etcd/discovery/distributions/embedded.ts';
import {
  getEtcdDirectory,
  listEtcdArgValues,
  type RancherProduct,
  readRancherSettings,
} from '../../etcd/discovery/distributions/rancher.ts';
import type { EtcdSettings } from '../../etcd/discovery/evaluate-settings.ts';
import { existsOnHost, type HostFiles } from '../../etcd/discovery/host-files.ts';
import type { Launch } from '../../etcd/discovery/next-start.ts';
import { splitUrls } from '../../etcd/discovery/urls.ts';
import { findRejectedValues, type RejectedValue } from '../../model/releases/rejected-values.ts';
import {
  findInvalidValues,
  findUnknownFlags,
  findWrongTexts,
  findWrongTypes,
} from '../../model/releases/setting-faults.ts';
import { isLoopback } from '../../util/address.ts';

/** A value that RKE2, K3s or k0s passes to etcd at its next start. `key` is what the user wrote in `file`. */
type PendingSetting = {
  readonly name: string;
  readonly value: string;
  readonly key: string;
  readonly file: string;
};

/** The config of a distribution that generates etcd's settings. */
type SupervisorConfig = {
  readonly path: string;
  /** Its files, and the directories from which one can have been removed. */
  readonly files: readonly string[];
  readonly settings: readonly PendingSetting[];
  /** Why a file cannot be parsed. */
  readonly failure?: FileFailure | undefined;
  /** Applies the rules for the form in which the distribution passes values to etcd. */
  readonly reject: (values: EtcdSettings, version: string | undefined) => readonly RejectedValue[];
};

export function readSupervisorConfig(host: HostFiles, launch: Launch): SupervisorConfig | undefined {
  if (launch.id === 'rke2' || launch.id === 'k3s') return readRancherConfig(host, launch, launch.id);
  if (launch.id !== 'k0s') return undefined;
  const { config: file, read, extraArgs } = readK0sConfig(host);
  return {
    path: file,
    files: read.state === 'absent' ? [] : [file],
    settings: Object.entries(extraArgs).map(([name, value]) => ({ name, value, key: `extraArgs ${name}`, file })),
    failure: read.state === 'unusable' ? { file, problem: read.reason } : undefined,
    reject: (values, version) => [
      ...findUnknownFlags(values, version),
      ...findWrongTexts(values, version),
      ...findInvalidValues({ ...launch.server.settings, ...values }),
      ...(version ? findRejectedValues({ values, isConfigFile: false }, version) : []),
    ],
  };
}

function readRancherConfig(host: HostFiles, launch: Launch, product: RancherProduct): SupervisorConfig {
  const rancher = readRancherSettings(host, product);
  const { config, files, settings, findOrigin, failure, unit } = rancher;
  const derive = (key: string, name: string, value: string): PendingSetting => {
    const file = findOrigin(key)?.file ?? unit?.execStart.file ?? config;
    return { name, value, key, file };
  };
  const [address = ''] = settings['node-ip']?.split(',') ?? [];
  const listeners = isIP(address) === 0 ? [] : ['listen-peer-urls', 'listen-client-urls'];
  const paths = [...files.map(({ path }) => path), failure?.path, `${config}.d`];
  return {
    path: config,
    files: paths.flatMap((path) => (path !== undefined && existsOnHost(host, path) ? path : [])),
    settings: [
      derive('data-dir', 'data-dir', getEtcdDirectory(product, settings)),
      ...listeners.map((name) => derive('node-ip', name, replaceAddress(launch.server.settings[name], address))),
      ...listEtcdArgValues(rancher).map((arg) => ({ ...arg, key: `etcd-arg ${arg.name}` })),
    ],
    failure: failure && getFileFailure(failure.outcome),
    reject: (values, version) => [
      ...findWrongTypes(guessTypes(values), version),
      ...findInvalidValues({ ...launch.server.settings, ...values }),
    ],
  };
}

const replaceAddress = (urls: string | undefined, address: string): string =>
  splitUrls(urls)
    .map(({ protocol, hostname, port }) => {
      const own = isIP(address) === 6 ? `[${address}]` : address;
      return `${protocol}//${isLoopback(hostname) ? hostname : own}:${port}`;
    })
    .join();

/** RKE2 and K3s guess the type of each `etcd-arg` from its text. How they write a duration depends on the release. */
const guessTypes = (values: EtcdSettings): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => {
      if (/^[+-]?\d+$/.test(value)) return [[name, Number(value)] as const];
      if (/^\[|^$/.test(value) || (/\d[mun]?[smh]$/.test(value) && !/^(?:heartbeat|election)/.test(name))) return [];
      return [[name, /^(?:true|false)$/i.test(value) || value] as readonly [string, unknown]];
    }),
  );
