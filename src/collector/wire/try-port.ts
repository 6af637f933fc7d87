import type { X509Certificate } from 'node:crypto';
import { connect as connectTcp, isIP } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { PortState } from '../../model/sample/peer-port-sample.ts';
import { lookUpWithin } from '../../system/host-addresses.ts';
import { portOf, withoutBrackets } from '../../text/host.ts';

export type PortAnswer = {
  readonly state: PortState;
  readonly certificate?: X509Certificate | undefined;
  /** Whether the other side ended the connection. */
  readonly isClosed?: boolean | undefined;
  /** The HTTP answer with its head; empty where there was none. */
  readonly text: string;
};

/** A member list is far smaller. */
const mostBytes = 65_536;

/**
 * Asks for one page over a connection of its own, and tells how far that came when it ends, when `stop` fires, or after `timeoutMs`. Never
 * rejects. It shows no certificate and sends no password, so it need not trust who is there.
 */
export function tryPort(url: URL, timeoutMs: number, stop: AbortSignal, onConnect?: () => void): Promise<PortAnswer> {
  if (stop.aborted) return Promise.resolve({ state: 'unreachable', text: '' });
  return new Promise((resolve) => {
    const host = withoutBrackets(url.hostname);
    const target = { host, port: portOf(url), lookup: lookUpWithin(timeoutMs) };
    const isSecure = url.protocol === 'https:';
    const socket = isSecure
      ? connectTls({ ...target, ...(isIP(host) === 0 && { servername: host }), rejectUnauthorized: false })
      : connectTcp(target);
    const chunks: Buffer[] = [];
    let bytes = 0;
    let state: PortState = 'unreachable';
    let certificate: X509Certificate | undefined;
    let isClosed = false;
    const end = () => {
      clearTimeout(timer);
      stop.removeEventListener('abort', end);
      resolve({ state, certificate, isClosed, text: Buffer.concat(chunks).toString() });
      socket.destroy();
    };
    const onClose = () => {
      isClosed = true;
      if (state === 'silent') state = 'closes';
      end();
    };
    const timer = setTimeout(end, timeoutMs);
    stop.addEventListener('abort', end);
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
      if (bytes > mostBytes || isWhole(Buffer.concat(chunks))) end();
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      if (code === 'ECONNREFUSED') state = 'refuses';
      // Up to TLS 1.2 a server that wants a certificate refuses before the handshake has ended.
      if (code.includes('ALERT')) state = 'answers';
      onClose();
    });
    socket.on('close', onClose);
  });
}

/** etcd leaves the connection open after its answer. */
function isWhole(answer: Buffer): boolean {
  const headBytes = answer.indexOf('\r\n\r\n') + 4;
  const [, length] = /^content-length: *(\d+)/im.exec(answer.toString('latin1', 0, headBytes)) ?? [];
  return length !== undefined && answer.length >= headBytes + Number(length);
}
