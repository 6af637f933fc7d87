import 'reflect-metadata';
import { webcrypto } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import * as x509 from '@peculiar/x509';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const dayMs = 86_400_000;

x509.cryptoProvider.set(webcrypto as never);

export type Pem = { readonly cert: string; readonly key: string };
export type PemFiles = { readonly cert: string; readonly key: string };
export type Authority = { readonly pem: string; readonly name: string; readonly keys: webcrypto.CryptoKeyPair };
export type Usage = 'server' | 'client';

export type CertificateOptions = {
  /** An empty string omits the subject's common name. */
  readonly commonName?: string | undefined;
  /** DNS names and IP addresses. A server certificate always has the loopback names too. */
  readonly names?: readonly string[] | undefined;
  readonly usage?: readonly Usage[] | undefined;
  /** The validity period, in days from now. Negative values are in the past. */
  readonly fromDays?: number | undefined;
  readonly untilDays?: number | undefined;
};

const loopbackNames: readonly string[] = ['localhost', '127.0.0.1', '::1'];

/** Creates an EC P-256 CA. Create a second one to test an untrusted issuer. */
export async function createAuthority(name = 'etcdoc lab CA'): Promise<Authority> {
  const keys = await generateKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: `CN=${name}`,
    keys,
    notBefore: new Date(Date.now() - 30 * dayMs),
    notAfter: new Date(Date.now() + 3650 * dayMs),
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
    ],
  });
  return { pem: `${certificate.toString('pem')}\n`, name: certificate.subject, keys };
}

/** Valid for loopback and `names`. By default it also allows client auth, which etcd's JSON gateway needs. */
export function issueServerCert(authority: Authority, options: CertificateOptions = {}): Promise<Pem> {
  const names = [...loopbackNames, ...(options.names ?? [])];
  return issue(authority, { usage: ['server', 'client'], commonName: 'etcd', ...options, names });
}

/** With authentication enabled, etcd uses the common name as the user name. */
export function issueClientCert(authority: Authority, options: CertificateOptions = {}): Promise<Pem> {
  return issue(authority, { usage: ['client'], commonName: 'etcdoc-lab', names: [], ...options });
}

export function makeExpiredOptions(daysAgo = 1): CertificateOptions {
  return { fromDays: -daysAgo - 30, untilDays: -daysAgo };
}

export function makeExpiringOptions(days = 3): CertificateOptions {
  return { untilDays: days };
}

/** Issues a server certificate that is valid except for its names. */
export function issueWrongNameCert(authority: Authority): Promise<Pem> {
  return issue(authority, {
    usage: ['server', 'client'],
    commonName: 'elsewhere',
    names: ['elsewhere.invalid', '192.0.2.1'],
  });
}

/** Writes `<name>.crt` and `<name>.key` (0600), and returns their paths. */
export function writePem(directory: string, name: string, pem: Pem): PemFiles {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const files = { cert: join(directory, `${name}.crt`), key: join(directory, `${name}.key`) };
  writeFileSync(files.cert, pem.cert);
  writeFileSync(files.key, pem.key, { mode: 0o600 });
  return files;
}

/** Writes the CA certificate and returns its path. */
export function writeAuthority(directory: string, authority: Authority, name = 'ca'): string {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const file = join(directory, `${name}.crt`);
  writeFileSync(file, authority.pem);
  return file;
}

async function issue(authority: Authority, options: CertificateOptions): Promise<Pem> {
  const { commonName = '', names = [], usage = ['client'], fromDays = -1, untilDays = 365 } = options;
  const keys = await generateKeys();
  const purposes = usage.map((purpose) =>
    purpose === 'server' ? x509.ExtendedKeyUsage.serverAuth : x509.ExtendedKeyUsage.clientAuth,
  );
  const extensions: x509.Extension[] = [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension(purposes),
  ];
  if (names.length > 0) {
    const altNames = [...new Set(names)].map((value) => ({ type: isIP(value) > 0 ? 'ip' : 'dns', value }) as const);
    extensions.push(new x509.SubjectAlternativeNameExtension(altNames));
  }
  const certificate = await x509.X509CertificateGenerator.create({
    subject: [{ O: ['etcdoc lab'] }, ...(commonName === '' ? [] : [{ CN: [commonName] }])],
    issuer: authority.name,
    publicKey: keys.publicKey,
    signingKey: authority.keys.privateKey,
    signingAlgorithm: algorithm,
    notBefore: new Date(Date.now() + fromDays * dayMs),
    notAfter: new Date(Date.now() + untilDays * dayMs),
    extensions,
  });
  const key = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey);
  return { cert: `${certificate.toString('pem')}\n`, key: `${x509.PemConverter.encode(key, 'PRIVATE KEY')}\n` };
}

function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
}
