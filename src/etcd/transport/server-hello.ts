import { randomBytes, X509Certificate } from 'node:crypto';
import { connect } from 'node:net';
import { toSocketTarget } from './open-socket.ts';
import { probePort } from './port-probe.ts';
import { pickServerName } from './server-name.ts';

export type ServerHello = {
  /** The server's certificate comes first. Empty if the server sent none. */
  readonly chain: readonly X509Certificate[];
  /** The common names of the CAs that the server accepts from clients, if it lists them. */
  readonly trustedNames?: readonly string[] | undefined;
  readonly alert?: number | undefined;
};

export const internalErrorAlert = 80;

/**
 * Reads the plain-text first flight of a TLS 1.2 handshake (RFC 5246, 7.4) and hangs up. Never rejects, and verifies
 * nothing. node:tls does not expose the accepted CAs, and it finishes the handshake, which etcd logs as a client
 * without a certificate.
 */
export async function readServerHello(url: URL, timeoutMs: number, signal: AbortSignal): Promise<ServerHello> {
  const hello = signal.aborted ? emptyHello : await exchangeHellos(url, timeoutMs, signal);
  if (hello.alert === undefined || hello.alert === internalErrorAlert) return hello;
  // The server can require TLS 1.3, which encrypts the certificate.
  const { certificate } = await probePort(new URL('/version', url), timeoutMs, signal);
  return { chain: certificate ? [certificate] : [] };
}

/** Whether the port answers a TLS handshake. etcd sees a client that hangs up, not one that it has to reject. */
export async function speaksTls(url: URL, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
  const { chain, alert } = await exchangeHellos(url, timeoutMs, signal);
  return chain.length > 0 || alert !== undefined;
}

/** Returns undefined while more bytes are needed. */
export function parseServerHello(bytes: Buffer): ServerHello | undefined {
  try {
    const records = splitItems(bytes, 3, 2);
    const other = records.find(({ type }) => type !== recordTypes.handshake);
    if (other) return other.type === recordTypes.alert ? { chain: [], alert: other.body[1] } : emptyHello;
    const messages = splitItems(Buffer.concat(records.map(({ body }) => body)), 1, 3);
    const find = (messageType: number) => messages.find(({ type }) => type === messageType)?.body;
    if (find(messageTypes.serverHelloDone) === undefined) return undefined;
    const [certificates, request] = [find(messageTypes.certificate), find(messageTypes.certificateRequest)];
    if (certificates === undefined) return emptyHello;
    return {
      chain: splitItems(certificates.subarray(3), 0, 3).map(({ body }) => new X509Certificate(body)),
      trustedNames: request && parseTrustedNames(request),
    };
  } catch {
    return emptyHello;
  }
}

/** The common names of all subjects and issuers. A server that trusts none of them rejects the chain. */
export const listChainNames = (chain: readonly X509Certificate[]): readonly string[] | undefined =>
  keepIfComparable(
    chain.flatMap(({ subject, issuer }) => [subject, issuer]).map((name) => /^CN=(.*)$/m.exec(name)?.[1]),
  );

const emptyHello: ServerHello = { chain: [] };
const recordTypes = { alert: 21, handshake: 22 };
const messageTypes = { certificate: 11, certificateRequest: 13, serverHelloDone: 14 };
const maxBytes = 65_536;
const maxNames = 16;

function exchangeHellos(url: URL, timeoutMs: number, signal: AbortSignal): Promise<ServerHello> {
  return new Promise((resolve) => {
    const target = toSocketTarget(url, timeoutMs);
    const socket = connect(target);
    let received = Buffer.alloc(0);
    let hello: ServerHello | undefined;
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      socket.destroy();
      resolve(hello ?? emptyHello);
    };
    const timer = setTimeout(end, timeoutMs);
    signal.addEventListener('abort', end);
    socket.on('error', end).on('close', end);
    socket.once('connect', () => socket.write(buildClientHello(target.host)));
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      hello = parseServerHello(received);
      if (hello !== undefined || received.length > maxBytes) end();
    });
  });
}

function buildClientHello(host: string): Buffer {
  const withLength = (lengthBytes: number, hex: string) =>
    (hex.length / 2).toString(16).padStart(2 * lengthBytes, '0') + hex;
  const listExtension = (type: string, hex: string) => type + withLength(2, withLength(2, hex));
  const extensions = [
    listExtension('0000', `00${withLength(2, Buffer.from(pickServerName(host)).toString('hex'))}`), // server_name
    listExtension('000a', '001d001700180019'), // supported_groups: X25519 and the NIST curves
    listExtension('000d', '0403050306030807080408050806040105010601'), // signature_algorithms: ECDSA, Ed25519, RSA
    '000b00020100', // ec_point_formats: uncompressed
    '00170000', // extended_master_secret, which FIPS builds require
  ];
  const hello = [
    '0303', // TLS 1.2
    randomBytes(32).toString('hex'),
    '00', // no session
    withLength(2, 'c02bc02fc02cc030cca9cca8'), // ECDHE with AES-GCM or ChaCha20
    '0100', // no compression
    withLength(2, extensions.join('')),
  ];
  return Buffer.from(`160301${withLength(2, `01${withLength(3, hello.join(''))}`)}`, 'hex');
}

/** Splits items that consist of a header, a length and a body. An incomplete last item is dropped. */
function splitItems(bytes: Buffer, headerBytes: number, lengthBytes: number) {
  const items: { readonly type: number | undefined; readonly body: Buffer }[] = [];
  for (let offset = 0; offset + headerBytes + lengthBytes <= bytes.length;) {
    const start = offset + headerBytes + lengthBytes;
    const end = start + bytes.readUIntBE(offset + headerBytes, lengthBytes);
    if (end > bytes.length) break;
    items.push({ type: bytes[offset], body: bytes.subarray(start, end) });
    offset = end;
  }
  return items;
}

/** A CertificateRequest lists certificate types, signature algorithms and then DER-encoded names. */
function parseTrustedNames(request: Buffer): readonly string[] | undefined {
  const [, names] = splitItems(request.subarray(1 + request.readUInt8(0)), 0, 2);
  return names && keepIfComparable(splitItems(names.body, 0, 2).map(({ body }) => findCommonName(body)));
}

const commonNameOid = Buffer.from('0603550403', 'hex');

function findCommonName(der: Buffer): string | undefined {
  const offset = der.indexOf(commonNameOid);
  if (offset < 0) return undefined;
  return splitItems(der.subarray(offset + commonNameOid.length), 1, 1)[0]?.body.toString('latin1');
}

/** A mismatch proves something only if the list is complete, and no name depends on escaping or encoding. */
function keepIfComparable(names: readonly (string | undefined)[]): readonly string[] | undefined {
  const plain = names.flatMap((name) => (name && /^[\w .:@*/()-]{1,64}$/.test(name) ? name : []));
  const isComparable = plain.length === names.length && plain.length > 0 && plain.length <= maxNames;
  return isComparable ? [...new Set(plain)] : undefined;
}
