import type { X509Certificate } from 'node:crypto';
import { connect as connectTcp } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { maxPolledMembers } from '../../model/sample/field-values.ts';
import type { KnownPeer, PeerPortSample, PortState } from '../../model/sample/peer-port-sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { getUrlPort } from '../../util/address.ts';
import { shorten, shortenAll } from '../../util/shorten.ts';
import { toSocketTarget } from './open-socket.ts';
import { describeCertificate } from './peer-certificate.ts';
import { pickServerName } from './server-name.ts';

export type PeerPortOptions = {
  readonly timeoutMs: number;
  /** Minimum wait for the client port after the peer port has responded. */
  readonly clientWaitMs: number;
  readonly caFile: string | undefined;
  readonly signal: AbortSignal;
};

/** Reads what a peer port shows to an unauthenticated client. */
export async function probePeerPort(url: URL, { timeoutMs, caFile, signal }: PeerPortOptions): Promise<PeerPortSample> {
  const { state, certificate, isClosed, text } = await probePort(new URL('/members', url), timeoutMs, signal);
  return {
    at: Date.now(),
    url: url.origin,
    state,
    certificate: await runDeferredReads(() => certificate && describeCertificate(certificate, url, caFile)),
    wantsCertificate: url.protocol === 'https:' && state === 'answers' ? isClosed && text === '' : undefined,
    members: parseMembers(text),
  };
}

/**
 * Probes both ports of an unresponsive member. One that is merely busy or waiting for its disk still speaks HTTP and
 * TLS on both. Returns undefined if the client port accepts no connection, or `probePeer` finds nothing.
 */
export async function probeBothPorts(
  endpoint: URL,
  probePeer: () => Promise<PeerPortSample | undefined>,
  { timeoutMs, clientWaitMs, signal }: PeerPortOptions,
): Promise<PeerPortSample | undefined> {
  const done = new AbortController();
  const connected = Promise.withResolvers<boolean>();
  const stop = AbortSignal.any([signal, done.signal]);
  const client = probePort(new URL('/version', endpoint), 3 * timeoutMs, stop, () => connected.resolve(true));
  if (!(await Promise.race([connected.promise, client.then(() => false)]))) return undefined;
  const startedAt = performance.now();
  const port = await probePeer();
  // A process that is short of CPU time is slow on both ports.
  if (port?.state === 'answers') await waitAtMost(client, Math.max(clientWaitMs, 2 * (performance.now() - startedAt)));
  done.abort();
  return port && { ...port, clientState: (await client).state };
}

/** Probes the client port plus one, the conventional peer port. Returns undefined unless it looks like etcd. */
export async function guessPeerPort(endpoint: URL, options: PeerPortOptions): Promise<PeerPortSample | undefined> {
  const url = URL.parse(`${endpoint.protocol}//${endpoint.hostname}:${getUrlPort(endpoint) + 1}`);
  if (url === null) return undefined;
  let port = await probePeerPort(url, options);
  // The client port and the peer port can differ in whether they use TLS.
  if (port.state === 'closes' || (port.state === 'answers' && url.protocol === 'http:' && !isEtcdPeerPort(port))) {
    const other = new URL(`${url.protocol === 'http:' ? 'https' : 'http'}://${url.hostname}:${getUrlPort(url)}`);
    port = await probePeerPort(other, options);
  }
  return isEtcdPeerPort(port) ? port : undefined;
}

/** Over TLS an anonymous client sees only the certificate, which must be signed by our CA or mention etcd. */
export const isEtcdPeerPort = ({ members, certificate, wantsCertificate }: PeerPortSample): boolean =>
  members !== undefined ||
  (wantsCertificate === true &&
    certificate !== undefined &&
    (certificate.isOfOurCa === true || /etcd/i.test(`${certificate.subject} ${certificate.issuer}`)));

/** Parses a raw HTTP response to /members. Returns undefined for anything else. */
function parseMembers(response: string): readonly KnownPeer[] | undefined {
  const bodyAt = response.indexOf('\r\n\r\n');
  if (bodyAt < 0 || !/^x-etcd-cluster-id:/im.test(response.slice(0, bodyAt))) return undefined;
  try {
    const listed: readonly Readonly<Record<string, unknown>>[] = JSON.parse(response.slice(bodyAt));
    return listed.slice(0, maxPolledMembers).map(({ name, peerURLs, clientURLs }) => ({
      name: typeof name === 'string' ? shorten(name) : '',
      peerUrls: toStrings(peerURLs),
      clientUrls: toStrings(clientURLs),
    }));
  } catch {
    return undefined;
  }
}

const toStrings = (list: unknown): string[] =>
  Array.isArray(list) ? shortenAll(list.filter((item) => typeof item === 'string')) : [];

export type PortProbeResult = {
  readonly state: PortState;
  readonly certificate?: X509Certificate | undefined;
  /** Whether the server closed the connection. */
  readonly isClosed?: boolean | undefined;
  /** The raw HTTP response, including headers. Empty if there was none. */
  readonly text: string;
};

/** A member list is far smaller. */
const maxResponseBytes = 65_536;

/**
 * Requests one page over a new connection, and reports how far it got before it finished, timed out or was stopped.
 * Never rejects. It sends no certificate or password, so it need not trust the server.
 */
export function probePort(
  url: URL,
  timeoutMs: number,
  signal: AbortSignal,
  onConnect?: () => void,
): Promise<PortProbeResult> {
  if (signal.aborted) return Promise.resolve({ state: 'unreachable', text: '' });
  return new Promise((resolve) => {
    const target = toSocketTarget(url, timeoutMs);
    const isSecure = url.protocol === 'https:';
    const socket = isSecure
      ? connectTls({
          ...target,
          servername: pickServerName(target.host),
          rejectUnauthorized: false,
        })
      : connectTcp(target);
    const chunks: Buffer[] = [];
    let bytes = 0;
    let state: PortState = 'unreachable';
    let certificate: X509Certificate | undefined;
    let isClosed = false;
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve({ state, certificate, isClosed, text: Buffer.concat(chunks).toString() });
      socket.destroy();
    };
    const onClose = () => {
      isClosed = true;
      if (state === 'silent') state = 'closes';
      end();
    };
    const timer = setTimeout(end, timeoutMs);
    signal.addEventListener('abort', end);
    socket.once('connect', () => {
      if (state === 'unreachable') state = 'silent';
      onConnect?.();
    });
    socket.once(isSecure ? 'secureConnect' : 'connect', () => {
      if (isSecure) {
        state = 'answers';
        certificate = (socket as TLSSocket).getPeerX509Certificate();
      }
      socket.write(`GET ${url.pathname} HTTP/1.0\r\nHost: ${url.host}\r\nConnection: close\r\n\r\n`);
    });
    socket.on('data', (chunk: Buffer) => {
      state = 'answers';
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > maxResponseBytes || isComplete(Buffer.concat(chunks))) end();
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      if (code === 'ECONNREFUSED') state = 'refuses';
      // Up to TLS 1.2, a server that requires a client certificate sends its alert during the handshake.
      if (code.includes('ALERT')) state = 'answers';
      onClose();
    });
    socket.on('close', onClose);
  });
}

/** etcd leaves the connection open after its response. */
function isComplete(response: Buffer): boolean {
  const headBytes = response.indexOf('\r\n\r\n') + 4;
  const [, length] = /^content-length: *(\d+)/im.exec(response.toString('latin1', 0, headBytes)) ?? [];
  return length !== undefined && response.length >= headBytes + Number(length);
}
