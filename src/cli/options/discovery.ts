import type { DiscoveredEtcd } from '../../etcd/discovery/candidate.ts';
import type { Discovery } from '../../etcd/discovery/discover.ts';
import type { DistributionId } from '../../model/commands/distributions.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { getUrlPort } from '../../util/address.ts';
import type { RawConnection } from './read-settings.ts';
import { requireDirectory } from './readable-files.ts';
import { splitCommaList } from './user-input.ts';

/** The result of searching this host for etcd. `origin` describes where it was found. */
export type DiscoveryResult = {
  readonly found: DiscoveredEtcd | undefined;
  /** The id of the distribution, for the commands in remedies. */
  readonly distribution?: DistributionId | undefined;
  readonly origin: string;
  /** The file with which the API server on this host connects to that etcd. */
  readonly apiServerCertificate?: string | undefined;
  /** Set if an unusable etcd was skipped. */
  readonly warning?: string | undefined;
  /** Why the default addresses are used although this host has an etcd, and what to do. */
  readonly fallbackReason?: string | undefined;
  /** Whether this host has no trace of an etcd. */
  readonly isEtcdAbsent?: boolean | undefined;
  /** Set if the skipped etcd is running, so that maintenance could target the wrong cluster. */
  readonly maintenanceError?: string | undefined;
  /** Set if this node is not meant to run etcd, so that polling the default endpoint would report a false outage. */
  readonly noEtcdError?: string | undefined;
};

/** Runs if no endpoint is set, or if `etcdoc env` set it, which exports no distribution or metrics URLs. */
export async function discoverIfNeeded(settings: RawConnection): Promise<DiscoveryResult | undefined> {
  const { endpoints, cert, discoverySrv } = settings;
  const isExported = endpoints?.from === 'ETCDCTL_ENDPOINTS' && cert?.from === 'ETCDCTL_CERT';
  if ((endpoints !== undefined && !isExported) || discoverySrv !== undefined) return undefined;
  const hostRoot = await runDeferredReads(() => resolveHostRoot(settings));
  const { discover, explainSkippedEtcd, formatFallbackWarning } = await import('../../etcd/discovery/discover.ts');
  const search = (options: Parameters<typeof discover>[0] = {}) =>
    runDeferredReads(() => discover({ hostRoot, acceptsDamaged: true, ...options }));
  const describe = async ({ found, id }: NonNullable<ReturnType<typeof discover>['chosen']>) => {
    const { findApiServerCertificate } = await import('../../etcd/discovery/api-server-client.ts');
    const apiServerCertificate = await runDeferredReads(() => findApiServerCertificate(hostRoot, id, found));
    return { found, distribution: id, apiServerCertificate };
  };
  if (isExported) {
    const { chosen } = await search({ filter: matchExported(endpoints.value, cert.value) });
    if (chosen === undefined || chosen.found.owner?.trusted === false) return undefined;
    return { ...(await describe(chosen)), origin: endpoints.from };
  }
  const byDataDir = settings.dataDir && (await search({ dataDir: settings.dataDir.value }));
  // `--data-dir` can belong to an etcd that discovery cannot find.
  const discovery = byDataDir?.chosen ? byDataDir : await search();
  const { chosen, skipped } = discovery;
  const problems = skipped && {
    warning: formatFallbackWarning(discovery),
    maintenanceError: skipped.outcome.unreadEtcd === 'running' ? explainSkippedEtcd(skipped) : undefined,
  };
  if (chosen === undefined) return { ...problems, ...(await describeFailure(discovery, settings, hostRoot)) };
  return { ...problems, ...(await describe(chosen)), origin: `discovery: ${chosen.distribution}, ${chosen.path}` };
}

async function describeFailure(
  discovery: Discovery,
  settings: RawConnection,
  hostRoot: string,
): Promise<DiscoveryResult> {
  const { explainFailedDiscovery, explainNodeWithoutEtcd, explainSkippedEtcd, isEtcdAbsent } = await import(
    '../../etcd/discovery/discover.ts'
  );
  const { candidates, skipped } = discovery;
  const { cert, dataDir, metricsUrls } = settings;
  const reason = skipped && (skipped.outcome.state === 'denied' ? needsRoot : explainSkippedEtcd(skipped));
  const expectsEtcd = (dataDir ?? metricsUrls) !== undefined;
  return runDeferredReads(() => ({
    found: undefined,
    // A user who passes a certificate or a metrics page does not depend on etcd's own files.
    fallbackReason: (cert ?? metricsUrls) ? undefined : reason,
    noEtcdError: expectsEtcd ? undefined : explainNodeWithoutEtcd(discovery, hostRoot),
    isEtcdAbsent: !expectsEtcd && isEtcdAbsent(discovery, hostRoot),
    origin: `the default, because discovery found no etcd: ${explainFailedDiscovery(candidates, hostRoot)}`,
  }));
}

const needsRoot = "run as root to read etcd's settings";

/** Matches the etcd that `etcdoc env` exported. Clusters on one host can share a certificate, but not a port. */
const matchExported =
  (endpoints: string, cert: string) =>
  ({ tls, endpoints: found }: DiscoveredEtcd): boolean => {
    const listPorts = (texts: readonly string[]) => texts.flatMap((text) => URL.parse(text) ?? []).map(getUrlPort);
    const ports = listPorts(splitCommaList(endpoints));
    return tls.cert === cert && listPorts(found).some((port) => ports.includes(port));
  };

export function resolveHostRoot({ hostRoot }: RawConnection): string {
  return hostRoot === undefined ? '/' : requireDirectory(hostRoot, "the directory where the host's / is mounted");
}
