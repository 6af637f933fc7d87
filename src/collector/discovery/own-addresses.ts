import { isLoopback } from '../../model/basics/loopback.ts';
import { addressesOf, ownAddresses } from '../../system/host-addresses.ts';
import { portOf, withoutBrackets } from '../../text/host.ts';
import type { OwnAddress } from './etcd-server.ts';

/** Resolves a URL and returns only the addresses that belong to this machine. */
export async function ownAddressesOf(url: URL, timeoutMs: number): Promise<readonly OwnAddress[]> {
  const name = withoutBrackets(url.hostname);
  const port = portOf(url);
  // A connection to the wildcard address goes to loopback.
  if (name === '0.0.0.0' || name === '::') return [{ address: name === '::' ? '::1' : '127.0.0.1', port }];
  const local = ownAddresses().map(({ address }) => address);
  const resolved = await addressesOf(name, timeoutMs).catch(() => []);
  return resolved.flatMap(({ address }) => (isLoopback(address) || local.includes(address) ? [{ address, port }] : []));
}
