import type { LookupAddress } from 'node:dns';
import { Resolver, lookup as systemLookup } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { isIP, type LookupFunction } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { createErrnoError } from './errno.ts';
import { tryOr } from './try-or.ts';

type NameSources = {
  readonly hostsFile: string;
  readonly resolvFile: string;
  /** Overrides the system's DNS servers. */
  readonly servers?: readonly string[] | undefined;
};

const systemSources: NameSources = { hostsFile: '/etc/hosts', resolvFile: '/etc/resolv.conf' };

/** Healthy DNS servers respond much sooner. */
const defaultTimeoutMs = 4000;

/** Creates a socket lookup function with a timeout. */
export function createDnsLookup(timeoutMs = defaultTimeoutMs, sources?: NameSources): LookupFunction {
  return (name, { all, family }, callback) => {
    resolveHostName(name, timeoutMs, sources).then(
      (addresses) => {
        const matching = addresses.filter((entry) => (family !== 4 && family !== 6) || entry.family === family);
        const [first] = matching;
        if (first === undefined) callback(createDnsError('ENOTFOUND', name), '');
        else if (all) callback(null, matching);
        else callback(null, first.address, first.family);
      },
      (error: NodeJS.ErrnoException) => callback(error, ''),
    );
  };
}

/**
 * Uses getaddrinfo only as a last resort, and only if the DNS servers respond. It blocks a thread until they do, so two
 * stuck names would delay all other lookups and the process exit.
 */
export async function resolveHostName(
  name: string,
  timeoutMs = defaultTimeoutMs,
  sources: NameSources = systemSources,
): Promise<readonly LookupAddress[]> {
  if (isIP(name) !== 0) return [isIP(name) === 4 ? toIpv4(name) : toIpv6(name)];
  const local = searchHostsFile(name, sources.hostsFile);
  if (local.length > 0) return local;
  if (/^(?:.*\.)?localhost\.?$/i.test(name)) return [toIpv4('127.0.0.1'), toIpv6('::1')];
  try {
    const addresses = await resolveWithDns(name, timeoutMs, sources);
    return addresses.length > 0 ? addresses : await resolveWithSystem(name);
  } catch (error) {
    const interfaces = name.toLowerCase() === hostname().toLowerCase() ? listLocalAddresses() : [];
    const usable = interfaces.filter(({ address }) => !address.startsWith('fe80:'));
    if (usable.length > 0) return usable;
    throw error;
  }
}

const toIpv4 = (address: string): LookupAddress => ({ address, family: 4 });
const toIpv6 = (address: string): LookupAddress => ({ address, family: 6 });

function searchHostsFile(name: string, file: string): LookupAddress[] {
  const target = name.toLowerCase().replace(/\.$/, '');
  return readConfigLines(file).flatMap(([address = '', ...names]) =>
    names.some((alias) => alias.toLowerCase() === target)
      ? [address.includes(':') ? toIpv6(address) : toIpv4(address)]
      : [],
  );
}

/** Splits each line into fields and strips comments. Returns no lines if the file is unreadable. */
function readConfigLines(file: string): string[][] {
  const lines = tryOr(() => readFileSync(file, 'utf8').split('\n'), []);
  return lines.map((line) => (line.split('#', 1)[0] ?? '').split(/\s+/).filter(Boolean));
}

/** Returns no addresses for an unknown name. Throws if the servers do not respond. */
async function resolveWithDns(name: string, timeoutMs: number, sources: NameSources): Promise<LookupAddress[]> {
  // Use a new resolver each time, because the host's servers can change. The timeout leaves time for a second server.
  const resolver = new Resolver({ timeout: Math.ceil(timeoutMs / 6), tries: 2 });
  if (sources.servers) resolver.setServers(sources.servers);
  // Give up before the caller's own timeout, so that the caller sees a DNS error.
  const timer = setTimeout(() => resolver.cancel(), timeoutMs * 0.8);
  try {
    for (const fullName of expandSearchDomains(name, readConfigLines(sources.resolvFile))) {
      const addresses = await queryAddresses(resolver, fullName);
      if (addresses.length > 0) return addresses;
    }
    return [];
  } finally {
    clearTimeout(timer);
  }
}

/** Applies the search domains and `ndots` of resolv.conf. */
function expandSearchDomains(name: string, settings: readonly string[][]): string[] {
  if (name.endsWith('.')) return [name];
  const domains = settings.findLast(([keyword]) => keyword === 'search' || keyword === 'domain')?.slice(1) ?? [];
  const options = settings.flatMap(([keyword, ...rest]) => (keyword === 'options' ? rest : []));
  const dots = Number(options.findLast((option) => option.startsWith('ndots:'))?.slice(6) ?? 1);
  const qualified = domains.filter((domain) => domain !== '.').map((domain) => `${name}.${domain}`);
  return name.split('.').length > dots ? [name, ...qualified] : [...qualified, name];
}

/** After the first response (A or AAAA), the time to wait for the other. */
const graceMs = 50;

async function queryAddresses(resolver: Resolver, name: string): Promise<LookupAddress[]> {
  const queries = [
    resolver.resolve4(name).then((addresses) => addresses.map(toIpv4)),
    resolver.resolve6(name).then((addresses) => addresses.map(toIpv6)),
  ];
  try {
    await Promise.any(queries);
  } catch (error) {
    const isTimeout = (error as AggregateError).errors.some(({ code }) => code === 'ETIMEOUT' || code === 'ECANCELLED');
    if (isTimeout) throw createDnsError('ETIMEOUT', name);
    return [];
  }
  const grace = new Promise<LookupAddress[]>((resolve) => setTimeout(resolve, graceMs, []));
  return (await Promise.all(queries.map((query) => Promise.race([query.catch(() => []), grace])))).flat();
}

/** Pending getaddrinfo calls. They run one at a time, because the thread pool is small. */
const pendingLookups = new Map<string, Promise<LookupAddress[]>>();

/** For names that only the system can look up, by mDNS or LDAP for example. */
function resolveWithSystem(name: string): Promise<LookupAddress[]> {
  const previous = [...pendingLookups.values()].at(-1);
  const lookUp = async () => {
    await previous?.catch(() => undefined);
    return systemLookup(name, { all: true });
  };
  return pendingLookups.getOrInsertComputed(name, () => lookUp().finally(() => pendingLookups.delete(name)));
}

/** Lists loopback last. Returns none if a sandbox forbids the netlink socket that this needs. */
export function listLocalAddresses(): LookupAddress[] {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
    return addresses
      .toSorted((a, b) => Number(a.internal) - Number(b.internal))
      .map(({ address, family }) => (family === 'IPv6' ? toIpv6(address) : toIpv4(address)));
  } catch {
    return [];
  }
}

const createDnsError = (code: string, name: string) => createErrnoError(code, `${name}: ${code}`);
