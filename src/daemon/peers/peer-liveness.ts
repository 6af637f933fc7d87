import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { resolveHostName } from '../../system/host-addresses.ts';
import { sendHttpRequest } from '../../system/http-request.ts';
import { errorMessage } from '../../text/errors.ts';
import { isLoopback, joinHostPort, stripBrackets } from '../../util/address.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { memberHeader, serverName, silentHeader } from '../http/page.ts';
import type { ListenAddress } from '../state/settings.ts';
import { isLocalName } from './local-member.ts';

export type PeerLiveness = ReturnType<typeof watchPeerLiveness>;

/** All daemons of a cluster are assumed to use the same port and TLS setting. */
type PeerProbeOptions = {
  readonly listen: ListenAddress;
  readonly secure: boolean;
  /** The names and addresses of this host. */
  readonly localNames: ReadonlySet<string>;
  readonly timeoutMs?: number | undefined;
};

export type DnsPeersOptions = PeerProbeOptions & {
  readonly intervalMs?: number | undefined;
  readonly resolveHosts?: ((name: string) => Promise<readonly string[]>) | undefined;
};

type PeerLivenessOptions = PeerProbeOptions &
  Pick<DnsPeersOptions, 'intervalMs' | 'resolveHosts'> & {
    /** A DNS name for all daemons, used if the member list cannot be read. */
    readonly getDnsName: () => string | undefined;
  };

type PeerState = { isAlive?: boolean | undefined; failures: number; probedMono: number };

/** A peer counts as down after this many failures in a row. One failure would cause premature takeovers. */
const failureThreshold = 2;
export const probeIntervalMs = 4000;

/** No etcd cluster is larger, so more addresses indicate a wrong name. */
const maxHosts = 16;

/** Probes `/livez` on the other members' hosts, at this daemon's own port. */
export function watchPeerLiveness(options: PeerLivenessOptions) {
  const { intervalMs = probeIntervalMs } = options;
  const peers = new Map<string, PeerState>();
  const inFlight = new Set<string>();
  const dnsPeers = watchDnsPeers(options);
  let usesDns = false;

  async function probePeer(id: string, host: string): Promise<void> {
    const previous = peers.get(id);
    const responded = (await probeDaemon(host, options)) !== undefined;
    const failures = responded ? 0 : (previous?.failures ?? 0) + 1;
    const isDown = previous?.isAlive !== true || failures >= failureThreshold;
    peers.set(id, { isAlive: responded || !isDown, failures, probedMono: performance.now() });
    inFlight.delete(id);
  }

  return {
    /** Starts the probes that are due in the background. */
    probe(view: ClusterView, localId: string | undefined): void {
      const name = options.getDnsName();
      usesDns = view.clusterId === undefined && name !== undefined;
      if (view.clusterId === undefined && name !== undefined) dnsPeers.probe(name);
      const others = view.members.filter(({ id, role }) => id !== localId && role !== 'unstarted');
      dropUnlistedIds(peers, others);
      for (const member of others) {
        const host = getMemberHost(member);
        const last = peers.get(member.id)?.probedMono ?? Number.NEGATIVE_INFINITY;
        if (host === undefined || inFlight.has(member.id) || performance.now() - last < intervalMs) continue;
        if (isSelf(host, options)) {
          peers.set(member.id, { isAlive: false, failures: 0, probedMono: performance.now() });
          continue;
        }
        inFlight.add(member.id);
        void probePeer(member.id, host);
      }
    },
    /** Returns undefined if the daemon has not been probed yet or its host is unknown. */
    isAlive: (id: string) => peers.get(id)?.isAlive ?? (usesDns ? dnsPeers.isAlive(id) : undefined),
    problem: () => (usesDns ? dnsPeers.problem() : undefined),
    hasResolved: dnsPeers.hasResolved,
  };
}

/** Prefers peer URLs, which are never loopback addresses because other members use them. */
function getMemberHost({ sample }: MemberView): string | undefined {
  return [...sample.peerUrls, ...sample.clientUrls].map((url) => URL.parse(url)?.hostname).find(Boolean);
}

/** Probes the daemons behind a DNS name, such as a headless Service. Keeps the last addresses if DNS fails. */
function watchDnsPeers(options: DnsPeersOptions) {
  const { intervalMs = probeIntervalMs, resolveHosts = lookUpAddresses } = options;
  /** Consecutive failures of each daemon that has responded before, by member id. */
  const failures = new Map<string, number>();
  let hosts: readonly string[] = [];
  let probedMono = Number.NEGATIVE_INFINITY;
  let resolving = false;
  let problem: string | undefined;

  async function resolve(name: string): Promise<void> {
    try {
      hosts = (await resolveHosts(name)).slice(0, maxHosts);
      problem = undefined;
    } catch (error) {
      problem = `serve.peers: ${name} resolves to no hosts (${errorMessage(error)}), so each daemon reports cluster alerts`;
    }
    resolving = false;
  }

  async function probeAll(): Promise<void> {
    const others = hosts.filter((host) => !isSelf(host, options));
    const responses = await Promise.all(others.map((host) => probeDaemon(host, options)));
    const ids = new Set(responses.flatMap((response) => response?.memberId ?? []));
    for (const [id, count] of failures) {
      if (ids.has(id)) continue;
      if (count + 1 >= failureThreshold) failures.delete(id);
      else failures.set(id, count + 1);
    }
    for (const id of ids) failures.set(id, 0);
  }

  return {
    /** Starts the probes in the background if they are due. */
    probe(name: string) {
      if (performance.now() - probedMono < intervalMs) return;
      probedMono = performance.now();
      if (hosts.length > 0) void probeAll();
      // A lookup can hang, so only one runs at a time.
      if (resolving) return;
      resolving = true;
      const isFirst = hosts.length === 0;
      void resolve(name).then(() => (isFirst ? probeAll() : undefined));
    },
    isAlive: (memberId: string) => failures.has(memberId),
    problem: () => (hosts.length === 0 ? problem : undefined),
    hasResolved: (): boolean => hosts.length > 0,
  };
}

const lookUpAddresses = async (name: string): Promise<readonly string[]> =>
  (await resolveHostName(name)).map(({ address }) => address);

/** Whether this daemon itself listens on that host, so that no peer can. */
function isSelf(host: string, { listen, localNames }: PeerProbeOptions): boolean {
  const name = stripBrackets(host).toLowerCase();
  if (listen.host === '::' || listen.host === '0.0.0.0') return isLocalName(name, localNames);
  return name === listen.host || (isLoopback(name) && listen.host === 'localhost');
}

/** Returns the peer's member id, if known. Returns undefined if the peer is absent, stalled or unable to log. */
async function probeDaemon(
  host: string,
  { listen, secure, timeoutMs = 1000 }: PeerProbeOptions,
): Promise<{ readonly memberId: string | undefined } | undefined> {
  try {
    const { status, headers } = await sendHttpRequest({
      method: 'GET',
      url: new URL(`${secure ? 'https' : 'http'}://${joinHostPort(stripBrackets(host), listen.port)}/livez`),
      // The certificate need not name the member's address, and nothing in the response has to be trusted.
      checkCertificate: false,
      maxBodyBytes: 0,
      signal: AbortSignal.timeout(timeoutMs),
    });
    if (status !== 200 || headers.server !== serverName || headers[silentHeader] !== undefined) return undefined;
    return { memberId: [headers[memberHeader]].flat()[0] };
  } catch {
    return undefined;
  }
}
