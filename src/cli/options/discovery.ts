import type { Found } from '../../collector/discovery/candidate.ts';
import type { DistributionId } from '../../model/commands/distributions.ts';
import { runBlockingReads } from '../../system/guarded-fs/blocking-reads.ts';
import { portOf } from '../../text/host.ts';
import type { GivenConnection } from './read-settings.ts';
import { checkedDirectory } from './readable-files.ts';
import { listOf } from './typed-text.ts';

/** The result of searching this host for etcd. `origin` describes where it was found. */
export type Discovered = {
  readonly found: Found | undefined;
  /** The id of the distribution, for the commands in remedies. */
  readonly distribution?: DistributionId | undefined;
  readonly origin: string;
};

/** Runs if no endpoint is set, or if `etcdoc env` set it, which exports no distribution or metrics URLs. */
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
  const byDataDir = settings.dataDir && (await search({ dataDir: settings.dataDir.value }));
  // `--data-dir` can belong to an etcd that discovery cannot find.
  const { chosen, candidates } = byDataDir?.chosen ? byDataDir : await search();
  if (chosen === undefined)
    return { found: undefined, origin: `the default, because discovery found no etcd: ${whatToDo(candidates)}` };
  const { found, id: distribution, path } = chosen;
  return { found, distribution, origin: `discovery: ${chosen.distribution}, ${path}` };
}

/** Matches the etcd that `etcdoc env` exported. Clusters on one host can share a certificate, but not a port. */
const isExported =
  (endpoints: string, cert: string) =>
  ({ tls, endpoints: found }: Found): boolean => {
    const listPorts = (texts: readonly string[]) => texts.flatMap((text) => URL.parse(text) ?? []).map(portOf);
    const ports = listPorts(listOf(endpoints));
    return tls.cert === cert && listPorts(found).some((port) => ports.includes(port));
  };

export function checkedHostRoot({ hostRoot }: GivenConnection): string {
  return hostRoot === undefined ? '/' : checkedDirectory(hostRoot, "the directory where the host's / is mounted");
}
