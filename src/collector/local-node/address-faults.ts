import { isIP } from 'node:net';
import { splitUrls } from '../../etcd/discovery/urls.ts';
import { listListeners } from '../../etcd/host/member-process.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { isPresent } from '../../model/core/step.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { getUrlPort, isLoopback, stripBrackets } from '../../util/address.ts';
import { areSettingsProven, isExpandedLater, isGenerated, type StartContext } from './start-context.ts';

type Port = 'client' | 'peer';

/** Compares the URLs that etcd would listen on with the host's addresses, the member list and the API server. */
export function findAddressFaults(context: StartContext): readonly StartFault[] {
  const { launch, addresses, member, apiServer, isApiServerFailing } = context;
  const isProven = areSettingsProven(context);
  // A container that a unit runs can have a network of its own.
  if (addresses === undefined || (launch.unit !== undefined && launch.program === undefined)) return [];
  return [
    findForeignAddress(context),
    findMovedMember(context),
    !isProven && findUnservedUrl(context, 'peer', member?.peerUrls),
    (!isProven || isApiServerFailing) && findUnservedUrl(context, 'client', apiServer?.endpoints),
  ].filter(isPresent);
}

export const isWildcard = (host: string): boolean => host === '0.0.0.0' || host === '::';
const toHost = ({ hostname }: URL): string => (hostname === 'localhost' ? '127.0.0.1' : stripBrackets(hostname));

const isOwn = (context: StartContext, host: string): boolean =>
  isWildcard(host) || isLoopback(host) || context.addresses?.includes(host) === true || hasLocalRoute(context, host);

/** The list of interfaces omits a link without a carrier, such as an idle bridge, but its address can be bound. */
const hasLocalRoute = ({ host }: StartContext, address: string): boolean =>
  isIP(address) === 4 &&
  new RegExp(`-- ${address.replaceAll('.', '\\.')}\\n(?: +/.*\\n)*? +/32 host LOCAL`).test(
    host.text('/proc/net/fib_trie') ?? '',
  );

const isForeign = (context: StartContext, url: URL): boolean => isIP(toHost(url)) > 0 && !isOwn(context, toHost(url));

const locateSettings = ({ launch }: StartContext): string =>
  getDistributionProfile(launch.id).configFile ?? launch.configFile ?? launch.path;

function findForeignAddress(context: StartContext): StartFault | undefined {
  const { host, launch } = context;
  for (const flag of ['listen-peer-urls', 'listen-client-urls', 'listen-client-http-urls', 'listen-metrics-urls']) {
    const [address] = splitUrls(launch.server.settings[flag])
      .filter((url) => isForeign(context, url) && isConfirmedByProcess(context, url))
      .map(toHost);
    // Hosts with a floating address let programs bind to one that they lack.
    if (!address || host.text(`/proc/sys/net/ipv${isIP(address)}/ip_nonlocal_bind`)?.trim() === '1') continue;
    return {
      effect: 'exit',
      answer: 'no',
      fact: { kind: 'foreign-address', address, flag, config: locateSettings(context) },
    };
  }
  return undefined;
}

/** If unchanged files name an address on which the working etcd does not listen, etcdoc has misread them. */
function isConfirmedByProcess(context: StartContext, url: URL): boolean {
  const pid = areSettingsProven(context) ? context.process?.pid : undefined;
  const listeners = pid === undefined ? undefined : listListeners(context.host, pid);
  return listeners?.some(({ address }) => address === toHost(url)) ?? true;
}

/**
 * RKE2 and K3s insist on finding their own address in the member list. Otherwise, only peers use it, and an address
 * that the host lacks can be NAT.
 */
function findMovedMember(context: StartContext): StartFault | undefined {
  const { launch, member, hasPeers } = context;
  const listed = splitUrls(member?.peerUrls.join());
  const flag = isGenerated(launch) ? 'listen-peer-urls' : 'initial-advertise-peer-urls';
  const own = splitUrls(launch.server.settings[flag])
    .map(toHost)
    .find((host) => !isLoopback(host) && context.addresses?.includes(host));
  if (own === undefined || listed[0] === undefined || !listed.every((url) => isForeign(context, url))) return undefined;
  const addresses = { listed: toHost(listed[0]), address: own };
  if (isGenerated(launch)) {
    const kind = hasPeers ? 'server-moved' : 'only-server-moved';
    return { effect: 'identity', answer: 'unknown', fact: { kind, ...addresses } };
  }
  return hasPeers ? { effect: 'peers', answer: 'unknown', fact: { kind: 'member-moved', ...addresses } } : undefined;
}

const getListenSetting = ({ launch }: StartContext, port: Port): string =>
  launch.server.settings[`listen-${port}-urls`] || `http://localhost:${port === 'peer' ? 2380 : 2379}`;

const accepts = (context: StartContext, host: string, port: number, url: URL): boolean =>
  port === getUrlPort(url) && (host === toHost(url) || (isWildcard(host) && isOwn(context, toHost(url))));

/** The configured URL that would receive connections to `url`, whatever its scheme. */
export const findListenUrl = (context: StartContext, port: Port, url: URL): URL | undefined =>
  splitUrls(getListenSetting(context, port)).find((own) => accepts(context, toHost(own), getUrlPort(own), url));

/** A proxy can serve a URL that etcd does not listen on, so it counts only if it fails, or if etcd serves it now. */
function findUnservedUrl(context: StartContext, port: Port, used: readonly string[] = []): StartFault | undefined {
  const { host, process, isApiServerFailing } = context;
  const urls = splitUrls(used.join()).filter((url) => isOwn(context, toHost(url)));
  const [url] = urls;
  if (url === undefined || isExpandedLater(getListenSetting(context, port))) return undefined;
  if (urls.some((one) => findListenUrl(context, port, one)?.protocol === one.protocol)) return undefined;
  const isServedNow = (pid: number) =>
    listListeners(host, pid)?.some((own) => accepts(context, own.address, own.port, url));
  const isDirect = findListenUrl(context, port, url) || (process?.pid !== undefined && isServedNow(process.pid));
  if (!isDirect && !(port === 'client' && isApiServerFailing)) return undefined;
  return {
    effect: `${port}s`,
    answer: 'no',
    fact: { kind: `${port}-url-unserved`, url: url.origin, config: locateSettings(context) },
  };
}
