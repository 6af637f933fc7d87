import { isLoopback, parseUrlHost, parseUrlPort } from '../../util/address.ts';

/** A shell's proxy settings, as etcdctl reads them. The address is omitted because it can contain a password. */
export type ShellProxy = {
  /** The name of the environment variable that sets the proxy. */
  readonly variable: string;
  readonly noProxy: string;
};

/** gRPC reads the HTTPS variables even for an endpoint without TLS. The uppercase one takes precedence. */
export function readShellProxy(env: Readonly<Record<string, string | undefined>>): ShellProxy | undefined {
  const variable = ['HTTPS_PROXY', 'https_proxy'].find((name) => env[name]);
  return variable === undefined ? undefined : { variable, noProxy: env.NO_PROXY || env.no_proxy || '' };
}

/** The hosts that etcdctl would contact through the proxy, following Go's rules. */
export function listProxiedHosts(proxy: ShellProxy | undefined, endpoints: readonly string[]): readonly string[] {
  if (proxy === undefined) return [];
  const exceptions = proxy.noProxy.split(',').map((entry) => entry.trim().toLowerCase());
  const hosts = endpoints.flatMap((endpoint) => {
    const host = /^https?:/i.test(endpoint) ? parseUrlHost(endpoint)?.toLowerCase() : undefined;
    // Go does not treat the unspecified address (0.0.0.0 or ::) as local.
    if (host === undefined || (isLoopback(host) && parseIp(host)?.value !== 0n)) return [];
    return exceptions.some((entry) => matchesNoProxy(entry, host, parseUrlPort(endpoint, 2379))) ? [] : host;
  });
  return [...new Set(hosts)];
}

/** An entry is `*`, a CIDR, or an address or domain with an optional port. A leading dot matches only subdomains. */
function matchesNoProxy(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  const address = parseIp(host);
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return isInNetwork(address, parseIp(network), Number(bits));
  const [, bracketed, plain, entryPort = port] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(entry) ?? [];
  const name = bracketed ?? plain ?? entry;
  if (name === '' || entryPort !== port) return false;
  if (address !== undefined) return isInNetwork(address, parseIp(name), address.bits);
  const domain = name.replace(/^\*\./, '.');
  return domain.startsWith('.') ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

type IpAddress = { readonly value: bigint; readonly bits: number };

function isInNetwork(address: IpAddress | undefined, network: IpAddress | undefined, prefixBits: number): boolean {
  if (address === undefined || address.bits !== network?.bits || prefixBits > address.bits) return false;
  const hostBits = BigInt(address.bits - prefixBits);
  return address.value >> hostBits === network.value >> hostBits;
}

/** Returns undefined for a hostname. */
function parseIp(text: string): IpAddress | undefined {
  const fromParts = (parts: readonly number[], partBits: number): IpAddress => ({
    value: parts.reduce((value, part) => (value << BigInt(partBits)) | BigInt(part), 0n),
    bits: parts.length * partBits,
  });
  if (/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) return fromParts(text.split('.').map(Number), 8);
  const normalized = text.includes(':') ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined;
  if (normalized === undefined) return undefined;
  const [head = [], tail = []] = normalized.split('::').map((half) => half.match(/[^:]+/g) ?? []);
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill('0'), ...tail];
  const parts = groups.map((group) => Number.parseInt(group, 16));
  return fromParts(parts, 16);
}
