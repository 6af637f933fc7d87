import type { Found } from '../../collector/discovery/candidate.ts';
import type { DistributionId } from '../../model/commands/distributions.ts';
import { runBlockingReads } from '../../system/guarded-fs/blocking-reads.ts';
import { portOf } from '../../text/host.ts';
import type { GivenConnection } from './read-settings.ts';
import { checkedDirectory } from './readable-files.ts';
import { listOf } from './typed-text.ts';

/** What discovery found of etcd on this host, and where, in words. */
export type Discovered = {
  readonly found: Found | undefined;
  /** The id of the distribution, for the commands in remedies. */
  readonly distribution?: DistributionId | undefined;
  readonly origin: string;
};

/**
 * Searches the host for etcd when no endpoint is given. It also does when `etcdoc env` has exported what is found here:
 * the endpoints are then known, but not the distribution and where the metrics are.
 */
export async function discoverUnlessGiven(settings: GivenConnection): Promise<Discovered | undefined> {
  const { endpoints, cert, discoverySrv } = settings;
  const exported = endpoints?.from === 'ETCDCTL_ENDPOINTS' && cert?.from === 'ETCDCTL_CERT';
  if ((endpoints !== undefined && !exported) || discoverySrv !== undefined) return undefined;
  const hostRoot = checkedHostRoot(settings);
  const { discover, whatToDo } = await import('../../collector/discovery/discover.ts');
  const search = (options: Parameters<typeof discover>[0] = {}) =>
    runBlockingReads(() => discover({ hostRoot, ...options }));
  if (exported) {
    const { chosen } = await search({ isMeant: isExported(endpoints.value, cert.value) });
    if (chosen === undefined || chosen.found.owner?.trusted === false) return undefined;
    return { found: chosen.found, distribution: chosen.id, origin: endpoints.from };
  }
  const named = settings.dataDir && (await search({ dataDir: settings.dataDir.value }));
  // The directory that a person names may belong to an etcd that nothing on the host describes.
  const { chosen, candidates } = named?.chosen ? named : await search();
  if (chosen === undefined)
    return { found: undefined, origin: `the default, because discovery found no etcd: ${whatToDo(candidates)}` };
  const { found, id: distribution, path } = chosen;
  return { found, distribution, origin: `discovery: ${chosen.distribution}, ${path}` };
}

/** Whether it is what `etcdoc env` has exported: two clusters of a host may have one certificate, but not one port. */
const isExported =
  (endpoints: string, cert: string) =>
  ({ tls, endpoints: found }: Found): boolean => {
    const portsIn = (texts: readonly string[]) => texts.flatMap((text) => URL.parse(text) ?? []).map(portOf);
    const ports = portsIn(listOf(endpoints));
    return tls.cert === cert && portsIn(found).some((port) => ports.includes(port));
  };

/** The directory that is the host's `/`; one that is none is an error of usage. */
export function checkedHostRoot({ hostRoot }: GivenConnection): string {
  return hostRoot === undefined ? '/' : checkedDirectory(hostRoot, "the directory where the host's / is mounted");
}
