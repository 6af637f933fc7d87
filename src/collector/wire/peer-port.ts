import type { KnownPeer, PeerPortSample } from '../../model/sample/peer-port-sample.ts';
import { mostMembers } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import { portOf } from '../../text/host.ts';
import { shorten, shortenAll } from '../../text/shorten.ts';
import { describeCertificate } from './peer-certificate.ts';
import { tryPort } from './try-port.ts';

export type PeerPortOptions = {
  readonly timeoutMs: number;
  /** For so long at least the client port has to be silent after the peer port has answered. */
  readonly silenceMs: number;
  readonly caFile: string | undefined;
  readonly signal: AbortSignal;
};

/** What the peer port at `url` shows to anybody. */
export async function askPeerPort(url: URL, { timeoutMs, caFile, signal }: PeerPortOptions): Promise<PeerPortSample> {
  const { state, certificate, isClosed, text } = await tryPort(new URL('/members', url), timeoutMs, signal);
  return {
    at: Date.now(),
    url: url.origin,
    state,
    certificate: certificate && describeCertificate(certificate, url, caFile),
    wantsCertificate: url.protocol === 'https:' && state === 'answers' ? isClosed && text === '' : undefined,
    members: membersIn(text),
  };
}

/**
 * The peer port of a member that gives no answer, and its client port beside it: one that is busy or waits for its disk still speaks HTTP and TLS
 * on both. Undefined where the client port takes no connection, or `ask` finds nothing.
 */
export async function askBothPorts(
  endpoint: URL,
  ask: () => Promise<PeerPortSample | undefined>,
  { timeoutMs, silenceMs, signal }: PeerPortOptions,
): Promise<PeerPortSample | undefined> {
  const enough = new AbortController();
  const connected = Promise.withResolvers<boolean>();
  const stop = AbortSignal.any([signal, enough.signal]);
  const client = tryPort(new URL('/version', endpoint), 3 * timeoutMs, stop, () => connected.resolve(true));
  if (!(await Promise.race([connected.promise, client.then(() => false)]))) return undefined;
  const began = performance.now();
  const port = await ask();
  // A process that is short of CPU time is slow on both ports.
  if (port?.state === 'answers') await endsWithin(client, Math.max(silenceMs, 2 * (performance.now() - began)));
  enough.abort();
  return port && { ...port, clientState: (await client).state };
}

/** The port after that of an endpoint, where etcd's peers usually are; undefined unless what answers there is of etcd. */
export async function guessPeerPort(endpoint: URL, options: PeerPortOptions): Promise<PeerPortSample | undefined> {
  const url = URL.parse(`${endpoint.protocol}//${endpoint.hostname}:${portOf(endpoint) + 1}`);
  if (url === null) return undefined;
  let port = await askPeerPort(url, options);
  // Clients may have TLS and peers none, or the other way round.
  if (port.state === 'closes' || (port.state === 'answers' && url.protocol === 'http:' && !isOfEtcd(port))) {
    const other = new URL(`${url.protocol === 'http:' ? 'https' : 'http'}://${url.hostname}:${portOf(url)}`);
    port = await askPeerPort(other, options);
  }
  return isOfEtcd(port) ? port : undefined;
}

/** With TLS etcd tells a stranger nothing but its certificate: that has to be of the CA that we were given for etcd, or name etcd. */
export const isOfEtcd = ({ members, certificate, wantsCertificate }: PeerPortSample): boolean =>
  members !== undefined ||
  (wantsCertificate === true &&
    certificate !== undefined &&
    (certificate.isOfOurCa === true || /etcd/i.test(`${certificate.subject} ${certificate.issuer}`)));

/** The members in an answer to /members; undefined for any other text. */
function membersIn(answer: string): readonly KnownPeer[] | undefined {
  const bodyAt = answer.indexOf('\r\n\r\n');
  if (bodyAt < 0 || !/^x-etcd-cluster-id:/im.test(answer.slice(0, bodyAt))) return undefined;
  try {
    const listed: readonly Readonly<Record<string, unknown>>[] = JSON.parse(answer.slice(bodyAt));
    return listed.slice(0, mostMembers).map(({ name, peerURLs, clientURLs }) => ({
      name: typeof name === 'string' ? shorten(name) : '',
      peerUrls: textsIn(peerURLs),
      clientUrls: textsIn(clientURLs),
    }));
  } catch {
    return undefined;
  }
}

const textsIn = (list: unknown): string[] =>
  Array.isArray(list) ? shortenAll(list.filter((one) => typeof one === 'string')) : [];
