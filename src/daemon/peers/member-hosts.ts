import type { ClusterSample } from '../../model/sample/sample.ts';
import { resolveHostName } from '../../system/host-addresses.ts';
import { errorMessage } from '../../text/errors.ts';
import { parseUrlHost } from '../../util/address.ts';
import { isDue } from '../../util/time.ts';

type ResolveAddresses = (name: string) => Promise<readonly string[]>;

const refreshSeconds = 30;

/** Tracks the addresses of the members' hosts. */
export type MemberHosts = {
  /** Resolves the names if they have changed or are due. The caller need not wait. */
  readonly update: (sample: ClusterSample, peersName: string | undefined) => Promise<void>;
  readonly has: (address: string) => boolean;
  readonly problem: () => string | undefined;
};

/**
 * The addresses come from the member list or, without one, from the name of `--peers`. A name keeps its last addresses
 * while DNS fails, because cluster DNS depends on etcd.
 */
export function watchMemberHosts(resolveAddresses: ResolveAddresses = lookUpAddresses): MemberHosts {
  let addressesByName = new Map<string, readonly string[]>();
  let refreshedMono: number | undefined;
  let isResolving = false;
  let problem: string | undefined;

  async function resolve(name: string, isPeersName: boolean): Promise<readonly [string, readonly string[]]> {
    try {
      return [name, await resolveAddresses(name)];
    } catch (error) {
      const known = addressesByName.get(name) ?? [];
      if (isPeersName && known.length === 0)
        problem = `serve.peers: ${name} resolves to no hosts (${errorMessage(error)}), so /member is closed to them`;
      return [name, known];
    }
  }

  return {
    async update(sample: ClusterSample, peersName: string | undefined): Promise<void> {
      const names = listHostNames(sample, peersName);
      const hasChanged = names.length !== addressesByName.size || names.some((name) => !addressesByName.has(name));
      if (isResolving || !(hasChanged || isDue(sample.mono, refreshedMono, refreshSeconds, sample.intervalSeconds)))
        return;
      isResolving = true;
      refreshedMono = sample.mono;
      addressesByName = new Map(await Promise.all(names.map((name) => resolve(name, name === peersName))));
      if (addressesByName.get(peersName ?? '')?.length !== 0) problem = undefined;
      isResolving = false;
    },
    has: (address: string): boolean => addressesByName.values().some((addresses) => addresses.includes(address)),
    problem: (): string | undefined => problem,
  };
}

function listHostNames({ clusterId, members }: ClusterSample, peersName: string | undefined): readonly string[] {
  if (clusterId === undefined) return peersName === undefined ? [] : [peersName];
  const urls = members.flatMap(({ peerUrls, clientUrls }) => [...peerUrls, ...clientUrls]);
  return [...new Set(urls.flatMap((url) => parseUrlHost(URL.parse(url)?.href ?? '') ?? []))];
}

const lookUpAddresses: ResolveAddresses = async (name) => (await resolveHostName(name)).map(({ address }) => address);
