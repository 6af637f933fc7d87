import { isIP } from 'node:net';
import { openKernelFiles } from '../../etcd/host/kernel-files.ts';
import { findStoppedListener } from '../../etcd/host/member-process.ts';
import { describeClosed } from '../../etcd/transport/connection-errors.ts';
import {
  guessPeerPort,
  isEtcdPeerPort,
  type PeerPortOptions,
  probeBothPorts,
  probePeerPort,
} from '../../etcd/transport/port-probe.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import { hasPrivatePort, hasResponded, seesLeader } from '../../model/sample/access.ts';
import { listSeries } from '../../model/sample/metric-set.ts';
import type { PeerPortSample, UnresolvedNames } from '../../model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { getRemainingMs, waitAtMost } from '../../system/deadline.ts';
import { listLocalAddresses, resolveHostName } from '../../system/host-addresses.ts';
import { getUrlPort, isLoopback, parseUrlHost, stripBrackets } from '../../util/address.ts';
import { clamp } from '../../util/math.ts';
import { shortenAll } from '../../util/shorten.ts';

type PeerProbe = {
  /** A member ID or an endpoint. */
  readonly target: string;
  /**
   * A closed member accepts no client connection. A partitioned one lacks a leader or a peer. A healthy one is probed
   * for comparison. One with a private client port is probed while its peers do not hear it.
   */
  readonly reason: 'unresponsive' | 'closed' | 'partitioned' | 'comparison' | 'unheard' | 'disconnected';
  readonly url: string;
  readonly run: (options: PeerPortOptions) => Promise<PeerPortSample | undefined>;
};

/** Kept for as long as the reason for the probe lasts. Times are monotonic ms. */
type ProbeState = { readonly since: number; dueAt: number; isRunning?: boolean; port?: PeerPortSample | undefined };

/** Lets the symptoms of a restart or an election pass before the first probe. */
const initialDelayMs = {
  unresponsive: 0,
  closed: 3000,
  partitioned: 1500,
  comparison: 3000,
  unheard: 0,
  disconnected: 0,
} as const;
/** etcd logs each handshake without a certificate, so the pause grows with the age of the problem. */
const pauseMs = { min: 4000, max: 30_000 };
const clientWaitMs = { first: 100, later: 1000 };
/** An overdue sample waits only briefly, unless it is the only sample. */
const waitMs = { max: 1200, overdue: 200 };

/**
 * Adds peer port probes to a sample. They run in the background, and their results go into later samples. Only the
 * first sample waits for them, because one-shot commands take no other.
 */
export function createPeerPorts(connection: LocalConnection, signal: AbortSignal, isOnlySample = false) {
  const { dialTimeoutMs, tls } = connection;
  const states = new Map<string, ProbeState>();
  let isFirst = true;

  const runIfDue = async (probe: PeerProbe, sample: ClusterSample): Promise<void> => {
    const now = performance.now();
    const dueAt = isFirst ? now : now + initialDelayMs[probe.reason];
    const state = states.getOrInsertComputed(toProbeKey(probe), (): ProbeState => ({ since: now, dueAt }));
    if (state.isRunning || now < state.dueAt) return;
    state.isRunning = true;
    const clientWait = isFirst ? clientWaitMs.first : clientWaitMs.later;
    const options = { timeoutMs: dialTimeoutMs, clientWaitMs: clientWait, caFile: tls.ca, signal };
    const port = await probe.run(options).catch(() => undefined);
    // A slow name server must not delay the result of the probe.
    const previous = state.port?.unresolved;
    state.port = port && previous ? { ...port, unresolved: previous } : port;
    const unresolved = port && (await findUnresolvedNames(sample, port, connection));
    state.port = port && unresolved ? { ...port, unresolved } : port;
    state.isRunning = false;
    state.dueAt = performance.now() + clamp(now - state.since, pauseMs.min, pauseMs.max);
  };

  const getResult = (probe: PeerProbe | undefined) => probe && states.get(toProbeKey(probe))?.port;

  return async (polled: ClusterSample): Promise<ClusterSample> => {
    const sample = dropFalseTlsHints(polled);
    const waitsUntil = isFirst ? computeWaitDeadline(sample, isOnlySample) : undefined;
    const runAll = async (probes: readonly PeerProbe[]) => {
      const running = Promise.all(probes.map((probe) => runIfDue(probe, sample)));
      // The verdict does not depend on the peer port of a closed member.
      if (waitsUntil !== undefined && probes.some(({ reason }) => reason !== 'closed'))
        await waitAtMost(running, getRemainingMs(waitsUntil));
      return probes;
    };
    const unhealthy = await runAll(planPeerProbes(sample, connection.hostRoot));
    const others = unhealthy.some((probe) => getResult(probe)?.certificate) ? planComparisonProbes(sample) : [];
    const compared = await runAll(others.filter(({ target }) => !unhealthy.some((probe) => probe.target === target)));
    const probes = [...unhealthy, ...compared];
    isFirst = false;
    for (const key of states.keys()) if (!probes.some((probe) => toProbeKey(probe) === key)) states.delete(key);
    if (probes.length === 0) return sample;
    const addResult = <T>(entry: T, target: string): T => {
      const peerPort = getResult(probes.find((probe) => probe.target === target));
      return peerPort === undefined ? entry : { ...entry, peerPort };
    };
    return {
      ...sample,
      members: sample.members.map((member) => addResult(member, member.id)),
      endpoints: sample.endpoints.map((endpoint) => addResult(endpoint, endpoint.endpoint)),
    };
  };
}

const toProbeKey = ({ target, reason, url }: PeerProbe): string => `${target} ${reason} ${url}`;

/** Returns a time shortly before the next sample is due, unless that has already passed. */
function computeWaitDeadline({ mono, intervalSeconds }: ClusterSample, isOnlySample: boolean): number {
  const [now, next] = [performance.now(), mono + intervalSeconds * 1000];
  if (now < next) return Math.min(now + waitMs.max, next - 40);
  return now + (isOnlySample ? waitMs.max : waitMs.overdue);
}

/**
 * A starting or exiting member also closes connections. If it advertises http and another member responds over http,
 * TLS is not the reason.
 */
function dropFalseTlsHints(sample: ClusterSample): ClusterSample {
  const { members } = sample;
  const isPlain = (url: string) => url.startsWith('http:');
  const isPlainFailure = ({ statusError, clientUrls }: MemberSample) =>
    statusError !== undefined && clientUrls.every(isPlain);
  if (!members.some(isPlainFailure) || !members.some(({ status, endpoint }) => status && isPlain(endpoint)))
    return sample;
  const dropHint = (member: MemberSample): MemberSample => {
    const { statusError, metricsError } = member;
    if (statusError?.code !== 'maybe-tls' && !metricsError?.attempts?.some(({ code }) => code === 'maybe-tls'))
      return member;
    const closed = { kind: 'reset', text: describeClosed(new URL(member.endpoint)) } as const;
    return {
      ...member,
      statusError: statusError?.code === 'maybe-tls' ? closed : statusError,
      metricsError: metricsError && { ...closed, attempts: metricsError.attempts },
    };
  };
  return { ...sample, members: members.map((member) => (isPlainFailure(member) ? dropHint(member) : member)) };
}

/** Returns no probes for a healthy cluster. */
function planPeerProbes({ clusterId, members, endpoints }: ClusterSample, hostRoot: string | undefined): PeerProbe[] {
  if (clusterId === undefined)
    return endpoints.flatMap(({ endpoint, error }): PeerProbe | [] => {
      const url = error.kind === 'timeout' ? parseHttpUrl(endpoint) : undefined;
      // A URL with a path is a metrics page.
      if (url?.pathname !== '/') return [];
      const run = async (options: PeerPortOptions) =>
        (await findStoppedEtcd(url, hostRoot)) ?? probeBothPorts(url, () => guessPeerPort(url, options), options);
      return { target: endpoint, reason: 'unresponsive', url: endpoint, run };
    });
  return members.flatMap((member): PeerProbe | [] => {
    if (member.witness) return planWitnessProbe(member);
    const hasTimedOut = member.statusError?.kind === 'timeout';
    if (isClosed(member)) return planStateProbe(member, 'closed');
    if (!hasTimedOut && !isPartitioned(member, members)) return [];
    const [url, endpoint] = [parseHttpUrl(member.peerUrls[0]), parseHttpUrl(member.endpoint)];
    if (url === undefined || endpoint === undefined) return [];
    const run = (options: PeerPortOptions) =>
      hasTimedOut
        ? probeBothPorts(endpoint, () => probePeerPort(url, options), options)
        : probeWithFallback(url, findFallbackUrl(member, url, members), options);
    return { target: member.id, reason: hasTimedOut ? 'unresponsive' : 'partitioned', url: url.origin, run };
  });
}

/** A stopped process is silent on both ports, so it needs no probe. */
async function findStoppedEtcd(endpoint: URL, hostRoot: string | undefined): Promise<PeerPortSample | undefined> {
  const stoppedPid = await findStoppedListener(openKernelFiles(hostRoot), endpoint.origin);
  if (stoppedPid === undefined) return undefined;
  const url = `${endpoint.protocol}//${endpoint.hostname}:${getUrlPort(endpoint) + 1}`;
  return { at: Date.now(), url, state: 'silent', clientState: 'silent', stoppedPid };
}

const isClosed = (member: MemberSample): boolean =>
  !hasResponded(member) && (member.statusError?.kind === 'refused' || member.statusError?.code === 'connect-timeout');

function planWitnessProbe(member: MemberSample): PeerProbe | [] {
  const traffic = member.witness?.traffic;
  if (traffic === 'heard' || !hasPrivatePort(member)) return [];
  return planStateProbe(member, traffic === 'disconnected' ? traffic : 'unheard');
}

/** Keeps only the state, because the other details are evidence about members that accept clients. */
function planStateProbe({ id, peerUrls }: MemberSample, reason: PeerProbe['reason']): PeerProbe | [] {
  const url = parseHttpUrl(peerUrls[0]);
  if (url === undefined) return [];
  const run = async (options: PeerPortOptions) => {
    const { at, state } = await probePeerPort(url, options);
    return { at, url: url.origin, state };
  };
  return { target: id, reason, url: url.origin, run };
}

/** Probes reachable members, because comparing their certificates can explain why a peer is rejected. */
const planComparisonProbes = ({ members }: ClusterSample): PeerProbe[] =>
  members.flatMap(({ id, status, peerUrls }): PeerProbe | [] => {
    const url = status && parseHttpUrl(peerUrls[0]);
    if (url?.protocol !== 'https:') return [];
    return { target: id, reason: 'comparison', url: url.origin, run: (options) => probePeerPort(url, options) };
  });

/** Whether a reachable member has no leader, or has lost its connection to another reachable member. */
function isPartitioned(member: MemberSample, members: readonly MemberSample[]): boolean {
  if (member.status === undefined) return false;
  if (seesLeader(member) === false) return true;
  const reachable = members.filter((other) => other !== member && other.status);
  return reachable.some((other) => hasLostPeer(other, member) || hasLostPeer(member, other));
}

/** A peer that was never reached has no series. */
function hasLostPeer({ metrics }: MemberSample, { id }: MemberSample): boolean {
  const links = metrics ? listSeries(metrics.set, 'etcd_network_active_peers') : [];
  return links.length > 0 && !links.some(({ labels, value }) => labels.Remote === id && value > 0);
}

async function probeWithFallback(
  listed: URL,
  fallback: URL | undefined,
  options: PeerPortOptions,
): Promise<PeerPortSample> {
  const port = await probePeerPort(listed, options);
  if (port.state === 'answers' || fallback === undefined) return port;
  return isEtcdPeerPort(await probePeerPort(fallback, options)) ? { ...port, foundAt: fallback.origin } : port;
}

/** Returns the listed peer port on the member's API host, if that is a different host that its peers could use. */
function findFallbackUrl(member: MemberSample, listed: URL, members: readonly MemberSample[]): URL | undefined {
  const isLocal = ({ hostname }: URL) => isLoopback(stripBrackets(hostname));
  const api = [...member.clientUrls, member.endpoint]
    .flatMap((url) => parseHttpUrl(url) ?? [])
    .find((url) => url.hostname !== listed.hostname && isLocal(url) === isLocal(listed));
  if (api === undefined) return undefined;
  const other = new URL(listed);
  other.hostname = api.hostname;
  return members.some(({ peerUrls }) => peerUrls.includes(other.origin)) ? undefined : other;
}

function parseHttpUrl(text: string | undefined): URL | undefined {
  const url = URL.parse(text ?? '');
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? url : undefined;
}

const maxResolvedNames = 15;

/** Resolves the names in all known peer URLs. Returns undefined if they all resolve, or if there are none. */
async function findUnresolvedNames(
  { members, endpoints }: ClusterSample,
  port: PeerPortSample,
  { member, distribution, dialTimeoutMs }: Pick<LocalConnection, 'member' | 'distribution' | 'dialTimeoutMs'>,
): Promise<UnresolvedNames | undefined> {
  const listed = [...members, ...(port.members ?? [])].flatMap(({ peerUrls }) => peerUrls);
  const names = listRemoteHosts(listed.length > 0 ? listed : [member?.peerUrl ?? ''])
    .filter((host) => isIP(host) === 0)
    .toSorted()
    .slice(0, maxResolvedNames);
  const results = await Promise.all(names.map((name) => resolveHostName(name, dialTimeoutMs).catch(() => [])));
  const failed = names.filter((_, index) => results[index]?.length === 0);
  if (failed.length === 0) return undefined;
  // A discovered process can run in a container, which has its own resolver.
  const isInstalledHere = distribution !== undefined && distribution !== 'process';
  const polledHosts = listRemoteHosts([...members, ...endpoints].map(({ endpoint }) => endpoint));
  const isMemberHost = isInstalledHere || listLocalAddresses().some(({ address }) => polledHosts.includes(address));
  return { names: shortenAll(failed), isConclusive: isMemberHost || failed.length < names.length };
}

/** A loopback address can be a tunnel to anywhere. */
const listRemoteHosts = (urls: readonly string[]): string[] =>
  [...new Set(urls.flatMap((url) => parseUrlHost(url) ?? []))].filter((host) => !isLoopback(host));
