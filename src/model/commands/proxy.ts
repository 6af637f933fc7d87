import { isLoopback } from '../basics/loopback.ts';
import { hostIn, portOf } from './endpoint.ts';

/** The proxy of a shell, as gRPC in etcdctl reads it. Its address is not kept: there may be a password in it. */
export type ShellProxy = {
  /** The variable that names it. */
  readonly variable: string;
  /** The list of NO_PROXY. */
  readonly exceptions: string;
};

/** gRPC reads the variables of HTTPS, also for an endpoint without TLS. The one in capitals counts first. */
export function proxyIn(env: Readonly<Record<string, string | undefined>>): ShellProxy | undefined {
  const variable = ['HTTPS_PROXY', 'https_proxy'].find((name) => env[name]);
  return variable === undefined ? undefined : { variable, exceptions: env.NO_PROXY || env.no_proxy || '' };
}

/** The hosts of those endpoints that etcdctl asks through the proxy, by the rules of Go. */
export function proxiedHosts(proxy: ShellProxy | undefined, endpoints: readonly string[]): readonly string[] {
  if (proxy === undefined) return [];
  const exceptions = proxy.exceptions.split(',').map((entry) => entry.trim().toLowerCase());
  const hosts = endpoints.flatMap((endpoint) => {
    const host = /^https?:/i.test(endpoint) ? hostIn(endpoint)?.toLowerCase() : undefined;
    // Go does not know that a connection to the address 0 stays on this host.
    if (host === undefined || (isLoopback(host) && addressOf(host)?.value !== 0n)) return [];
    return exceptions.some((entry) => covers(entry, host, portOf(endpoint, 2379))) ? [] : host;
  });
  return [...new Set(hosts)];
}

/** An entry is `*`, a network, or an address or a domain with or without a port. A dot before a domain leaves the domain itself out. */
function covers(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  const address = addressOf(host);
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return isIn(address, addressOf(network), Number(bits));
  const [, bracketed, plain, onlyPort = port] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(entry) ?? [];
  const name = bracketed ?? plain ?? entry;
  if (name === '' || onlyPort !== port) return false;
  if (address !== undefined) return isIn(address, addressOf(name), address.bits);
  const domain = name.replace(/^\*\./, '.');
  return domain.startsWith('.') ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

type Address = { readonly value: bigint; readonly bits: number };

function isIn(address: Address | undefined, network: Address | undefined, fixedBits: number): boolean {
  if (address === undefined || address.bits !== network?.bits || fixedBits > address.bits) return false;
  const free = BigInt(address.bits - fixedBits);
  return address.value >> free === network.value >> free;
}

/** Undefined for a name. */
function addressOf(text: string): Address | undefined {
  const joined = (parts: readonly number[], each: number): Address => ({
    value: parts.reduce((value, part) => (value << BigInt(each)) | BigInt(part), 0n),
    bits: parts.length * each,
  });
  if (/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) return joined(text.split('.').map(Number), 8);
  const normal = text.includes(':') ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined;
  if (normal === undefined) return undefined;
  const [head = [], tail = []] = normal.split('::').map((half) => half.match(/[^:]+/g) ?? []);
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill('0'), ...tail];
  return joined(
    groups.map((group) => Number.parseInt(group, 16)),
    16,
  );
}
