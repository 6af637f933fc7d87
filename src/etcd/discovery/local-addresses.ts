import { listLocalAddresses, resolveHostName } from '../../system/host-addresses.ts';
import { getUrlPort, isLoopback, stripBrackets } from '../../util/address.ts';
import type { TcpAddress } from './tcp-table.ts';

/** Resolves a URL and returns only the addresses that belong to this machine. */
export async function resolveToLocalAddresses(url: URL, timeoutMs: number): Promise<readonly TcpAddress[]> {
  const name = stripBrackets(url.hostname);
  const port = getUrlPort(url);
  // A connection to the wildcard address goes to loopback.
  if (name === '0.0.0.0' || name === '::') return [{ address: name === '::' ? '::1' : '127.0.0.1', port }];
  const local = listLocalAddresses().map(({ address }) => address);
  const resolved = await resolveHostName(name, timeoutMs).catch(() => []);
  return resolved.flatMap(({ address }) => (isLoopback(address) || local.includes(address) ? [{ address, port }] : []));
}
