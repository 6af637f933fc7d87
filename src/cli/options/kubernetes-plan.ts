import { delimiter, join, resolve } from 'node:path';
import type { KubernetesAccess } from '../../etcd/transport/connection.ts';
import { listKubeconfigs } from '../../model/commands/distributions.ts';
import { toUsageError, UsageError } from '../../text/errors.ts';
import { findSecrets, noteSecrets } from '../../text/secrets.ts';
import { getHomeDirectory } from '../process/environment.ts';
import type { DiscoveryResult } from './discovery.ts';
import { isFromFlag, parseSetting, type RawConnection } from './read-settings.ts';

/** Settings that point to an etcd. With one of them, a kubeconfig only adds the metrics that are unreachable. */
const etcdKeys = ['endpoints', 'discoverySrv', 'metricsUrls', 'hostRoot', 'dataDir'] as const;

/**
 * Whether the command line names a cluster by its kubeconfig. Variables, the config file and the local etcd are then
 * ignored, because they could belong to another cluster.
 */
export const selectsByKubeconfig = (raw: RawConnection, isPlugin: boolean): boolean =>
  (isPlugin || isFromFlag(raw.kubeconfig) || isFromFlag(raw.context)) && !etcdKeys.some((key) => isFromFlag(raw[key]));

/** Drops the settings that describe an etcd. */
export function keepKubernetesSettings(raw: RawConnection): RawConnection {
  const kept = ['kubeconfig', 'context', 'noKubeconfig', 'dialTimeout', 'commandTimeout'] as const;
  return Object.fromEntries(kept.flatMap((key) => (raw[key] ? [[key, raw[key]]] : [])));
}

/** Decides which kubeconfig is used, and whether it is the only way to the cluster. Reads no file. */
export function planKubernetes(
  raw: RawConnection,
  discovered: DiscoveryResult | undefined,
  isPlugin: boolean,
): KubernetesAccess | undefined {
  const { kubeconfig, context, noKubeconfig, hostRoot } = raw;
  for (const setting of [kubeconfig, context])
    if (setting?.value === '') throw new UsageError(setting.from, 'the value is empty');
  const isSelected = selectsByKubeconfig(raw, isPlugin);
  if (parseSetting(raw, 'noKubeconfig')) {
    if (isSelected && isFromFlag(noKubeconfig))
      throw new UsageError('--no-kubeconfig', 'a context needs a kubeconfig', 'pass --endpoints, or remove the flag');
    if (isFromFlag(noKubeconfig) || !(isPlugin || isFromFlag(kubeconfig) || isFromFlag(context))) return undefined;
  }
  if (kubeconfig === undefined && context === undefined && !isPlugin) {
    const files = listKubeconfigs(discovered?.distribution).map((path) => join(hostRoot?.value ?? '/', path));
    return files.length === 0 ? undefined : { files, isChosen: false, isOnlySource: false };
  }
  const hasEtcd =
    discovered?.found !== undefined || (raw.endpoints ?? raw.discoverySrv ?? raw.metricsUrls) !== undefined;
  const files = kubeconfig === undefined ? listDefaultFiles() : [resolve(kubeconfig.value)];
  return { files, context: context?.value, isChosen: true, isOnlySource: isSelected || !hasEtcd };
}

/** The files that kubectl reads. */
function listDefaultFiles(): readonly string[] {
  const listed = (process.env.KUBECONFIG ?? '').split(delimiter).filter((path) => path !== '');
  noteSecrets(listed.flatMap(findSecrets));
  return listed.length > 0
    ? listed.map((path) => resolve(path))
    : [join(getHomeDirectory(process.env), '.kube/config')];
}

/** Checks a kubeconfig that the user chose, and lets its credential plugin prompt before the screen opens. */
export async function logInToKubernetes(access: KubernetesAccess | undefined, canPrompt = true): Promise<void> {
  if (access?.isChosen !== true) return;
  const login = (await import('../../etcd/kubernetes/login.ts')).getLogin(access);
  try {
    await login.readContext();
  } catch (error) {
    throw toUsageError(error);
  }
  // The samples report a failed login.
  if (canPrompt) await login.getCredentials({ isInteractive: true }).catch(() => undefined);
}
