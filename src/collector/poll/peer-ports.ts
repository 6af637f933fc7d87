import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { isLoopback } from '../../model/basics/loopback.ts';
import { seesLeader } from '../../model/sample/access.ts';
import { seriesOf } from '../../model/sample/metric-set.ts';
import type { PeerPortSample } from '../../model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { endsWithin, timeLeft } from '../../system/deadline.ts';
import { withoutBrackets } from '../../text/host.ts';
import { describeClosed } from '../wire/error-text.ts';
import { askBothPorts, askPeerPort, guessPeerPort, isOfEtcd, type PeerPortOptions } from '../wire/peer-port.ts';
import type { ConnectionHere } from '../write-log/connection-here.ts';

/** Kept for as long as the reason for the probe lasts. Times are monotonic ms. */
type ProbeState = { readonly since: number; dueAt: number; isAsked?: boolean; port?: PeerPortSample | undefined };

/** Lets the symptoms of a restart or an election pass before the first probe. */
const initialDelayMs = { unresponsive: 0, partitioned: 1500, comparison: 3000 } as const;
/** etcd logs each handshake without a certificate, so the pause grows with the age of the problem. */
const pauseMs = { least: 4000, most: 30_000 };
const silenceMs = { first: 100, later: 1000 };
/** An overdue sample waits only briefly, unless it is the only sample. */
const waitMs = { most: 1200, late: 200 };

/**
 * Adds peer port probes to a sample. They run in the background, and their results go into later samples. Only the
 * first sample waits for them, because it can be the only one.
 */
export function createPeerPorts({ dialTimeoutMs, tls }: ConnectionHere, closing: AbortSignal, isOnlySample = false) {
  const states = new Map<string, ProbeState>();
  let isFirst = true;

  const runIfDue = async (probe: PeerQuestion): Promise<void> => {
    const now = performance.now();
    const dueAt = isFirst ? now : now + initialDelayMs[probe.reason];
    const state = getOrCreate(states, toProbeKey(probe), (): ProbeState => ({ since: now, dueAt }));
    if (state.isAsked || now < state.dueAt) return;
    state.isAsked = true;
    const silence = isFirst ? silenceMs.first : silenceMs.later;
    const options = { timeoutMs: dialTimeoutMs, silenceMs: silence, caFile: tls.ca, signal: closing };
    state.port = await probe.ask(options).catch(() => undefined);
    state.isAsked = false;
    state.dueAt = performance.now() + Math.min(pauseMs.most, Math.max(pauseMs.least, now - state.since));
  };

  const getResult = (probe: PeerQuestion | undefined) => probe && states.get(toProbeKey(probe))?.port;

  return async (polled: ClusterSample): Promise<ClusterSample> => {
    const sample = dropFalseTlsHints(polled);
    const waitsUntil = isFirst ? computeWaitDeadline(sample, isOnlySample) : undefined;
    const runAll = async (probes: readonly PeerQuestion[]) => {
      const running = Promise.all(probes.map(runIfDue));
      if (waitsUntil !== undefined && probes.length > 0) await endsWithin(running, timeLeft(waitsUntil));
      return probes;
    };
    const unhealthy = await runAll(peerQuestions(sample));
    const others = unhealthy.some((probe) => getResult(probe)?.certificate) ? comparedQuestions(sample) : [];
    const compared = await runAll(
      others.filter(({ about: target }) => !unhealthy.some((probe) => probe.about === target)),
    );
    const probes = [...unhealthy, ...compared];
    isFirst = false;
    for (const key of states.keys()) if (!probes.some((probe) => toProbeKey(probe) === key)) states.delete(key);
    if (probes.length === 0) return sample;
    const addResult = <T>(entry: T, target: string): T => {
      const peerPort = getResult(probes.find((probe) => probe.about === target));
      return peerPort === undefined ? entry : { ...entry, peerPort };
    };
    return {
      ...sample,
      members: sample.members.map((member) => addResult(member, member.id)),
      endpoints: sample.endpoints.map((endpoint) => addResult(endpoint, endpoint.endpoint)),
    };
  };
}

const toProbeKey = ({ about: target, reason, url }: PeerQuestion): string => `${target} ${reason} ${url}`;

/** Returns a time shortly before the next sample is due, unless that has already passed. */
function computeWaitDeadline({ mono, intervalSeconds }: ClusterSample, isOnlySample: boolean): number {
  const [now, next] = [performance.now(), mono + intervalSeconds * 1000];
  if (now < next) return Math.min(now + waitMs.most, next - 40);
  return now + (isOnlySample ? waitMs.most : waitMs.late);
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

export type PeerQuestion = {
  /** A member ID or an endpoint. */
  readonly about: string;
  /** A partitioned member lacks a leader or a peer. A healthy member is probed for comparison. */
  readonly reason: 'unresponsive' | 'partitioned' | 'comparison';
  readonly url: string;
  readonly ask: (options: PeerPortOptions) => Promise<PeerPortSample | undefined>;
};

/** Returns no probes for a healthy cluster. */
export function peerQuestions({ clusterId, members, endpoints }: ClusterSample): PeerQuestion[] {
  if (clusterId === undefined)
    return endpoints.flatMap(({ endpoint, error }): PeerQuestion | [] => {
      const url = error.kind === 'timeout' ? parseHttpUrl(endpoint) : undefined;
      // A URL with a path is a metrics page.
      if (url?.pathname !== '/') return [];
      const run = (options: PeerPortOptions) => askBothPorts(url, () => guessPeerPort(url, options), options);
      return { about: endpoint, reason: 'unresponsive', url: endpoint, ask: run };
    });
  return members.flatMap((member): PeerQuestion | [] => {
    const hasTimedOut = member.statusError?.kind === 'timeout';
    if (!hasTimedOut && !isPartitioned(member, members)) return [];
    const [url, endpoint] = [parseHttpUrl(member.peerUrls[0]), parseHttpUrl(member.endpoint)];
    if (url === undefined || endpoint === undefined) return [];
    const run = (options: PeerPortOptions) =>
      hasTimedOut
        ? askBothPorts(endpoint, () => askPeerPort(url, options), options)
        : probeEither(url, findFallbackUrl(member, url, members), options);
    return { about: member.id, reason: hasTimedOut ? 'unresponsive' : 'partitioned', url: url.origin, ask: run };
  });
}

/** The certificates of reachable members can be why another is rejected, and show what its own should look like. */
export const comparedQuestions = ({ members }: ClusterSample): PeerQuestion[] =>
  members.flatMap(({ id, status, peerUrls }): PeerQuestion | [] => {
    const url = status && parseHttpUrl(peerUrls[0]);
    if (url?.protocol !== 'https:') return [];
    return { about: id, reason: 'comparison', url: url.origin, ask: (options) => askPeerPort(url, options) };
  });

/** Whether a reachable member has no leader, or has lost its connection to another reachable member. */
function isPartitioned(member: MemberSample, members: readonly MemberSample[]): boolean {
  if (member.status === undefined) return false;
  return (
    seesLeader(member) === false ||
    members.some((other) => other !== member && other.status && (hasLost(other, member) || hasLost(member, other)))
  );
}

/** A peer that was never reached has no series. */
function hasLost({ metrics }: MemberSample, { id }: MemberSample): boolean {
  const links = metrics ? seriesOf(metrics.set, 'etcd_network_active_peers') : [];
  return links.length > 0 && !links.some(({ labels, value }) => labels.Remote === id && value > 0);
}

async function probeEither(listed: URL, other: URL | undefined, options: PeerPortOptions): Promise<PeerPortSample> {
  const port = await askPeerPort(listed, options);
  if (port.state === 'answers' || other === undefined) return port;
  return isOfEtcd(await askPeerPort(other, options)) ? { ...port, foundAt: other.origin } : port;
}

/** Returns the listed peer port on the member's API host, if that is a different host that its peers could use. */
function findFallbackUrl(member: MemberSample, listed: URL, members: readonly MemberSample[]): URL | undefined {
  const isLocal = ({ hostname }: URL) => isLoopback(withoutBrackets(hostname));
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
