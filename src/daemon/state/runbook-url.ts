import { hostname } from 'node:os';
import { getCheckRunbook } from '../../model/checks/custom-thresholds.ts';
import type { CheckId } from '../../model/core/check-id.ts';
import { listLocalAddresses } from '../../system/host-addresses.ts';
import { isLoopback, joinHostPort } from '../../util/address.ts';
import type { ListenAddress } from './settings.ts';

export const runbooksPath = '/runbooks';

/** The page that alerts link to. A URL from the setting works even while no daemon is running. */
export type RunbookPage = { readonly url: string; readonly source: 'daemon' | 'setting' };

type HostIdentity = { readonly name: string; readonly addresses: readonly string[] };

export const formatRunbookLink = ({ url }: RunbookPage, check: CheckId): string => `${url}#${getCheckRunbook(check)}`;

/** The URL of this daemon's own page, as other hosts reach it. `bound` has the actual port. */
export function buildOwnRunbookUrl(bound: ListenAddress, isSecure: boolean, host: HostIdentity = readHost()): string {
  return `${isSecure ? 'https' : 'http'}://${joinHostPort(pickHost(bound.host, host), bound.port)}${runbooksPath}`;
}

const readHost = (): HostIdentity => ({
  name: hostname(),
  addresses: listLocalAddresses().map(({ address }) => address),
});

/** Prefers an address, because node names often resolve only inside the cluster. */
function pickHost(boundHost: string, { name, addresses }: HostIdentity): string {
  // A URL cannot contain the zone of an IPv6 address.
  if (boundHost !== '0.0.0.0' && boundHost !== '::') return boundHost.replace(/%.*/, '');
  const routable = addresses.filter((address) => !isLoopback(address) && !isLinkLocal(address));
  const ipv4 = routable.find((address) => !address.includes(':'));
  const ipv6 = boundHost === '::' ? routable[0] : undefined;
  return ipv4 ?? ipv6 ?? name;
}

const isLinkLocal = (address: string): boolean => /^(169\.254\.|fe80:)/i.test(address);
