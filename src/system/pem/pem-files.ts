import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { decodeText, isText } from '../input/text.ts';
import { bytesIn, type NamedFile, wrongFile } from '../named-file.ts';
import { insideDer, isCertificate, isKey, type PemBlock, pemBlocks, pemText } from './blocks.ts';
import { cureFor, formOf, hasWrittenLineEnds, type Role } from './other-forms.ts';

// The one place that reads certificates and keys. Each function throws an error that names the wrong file, the cause and the cure.

/** The certificates of a file: as plain PEM for a TLS context, and each of them parsed. */
export type Certificates = { readonly pem: string; readonly all: readonly X509Certificate[] };

/** Reads a CA, a bundle of them, or a certificate with its chain. */
export function readCertificates(file: NamedFile, role: 'ca' | 'cert' = 'ca'): Certificates {
  const blocks = blocksFor(file, role);
  const all = blocks.map((block) => parsed(file, block, (pem) => new X509Certificate(pem)));
  return { pem: blocks.map(pemText).join(''), all };
}

/** The CAs to trust; `leftOut` says which block of their bundle is damaged. */
export type Trusted = Certificates & { readonly leftOut?: string | undefined };

/** Reads CAs to trust them. etcdctl goes on with the sound ones of a damaged bundle, and so does this. */
export function readTrusted(file: NamedFile): Trusted {
  try {
    return readCertificates(file);
  } catch (error) {
    const sound = pemBlocks(decodeText(bytesIn(file))).filter((block) => isSound(file, block));
    if (sound.length === 0) throw error;
    const pems = sound.map(pemText);
    return {
      pem: pems.join(''),
      all: pems.map((pem) => new X509Certificate(pem)),
      leftOut: `${(error as Error).message} (the others in it are used)`,
    };
  }
}

function isSound(file: NamedFile, block: PemBlock): boolean {
  try {
    return (
      isCertificate(block) &&
      block.fault === undefined &&
      Boolean(parsed(file, block, (pem) => new X509Certificate(pem)))
    );
  } catch {
    return false;
  }
}

/** A certificate with its chain and its key, as plain PEM; `own` is the first certificate. */
export type KeyPair = { readonly cert: string; readonly key: string; readonly own: X509Certificate };

/** Reads a certificate and its key, which may be one file. */
export function readKeyPair(certFile: NamedFile, keyFile: NamedFile): KeyPair {
  const { pem: cert, all } = certificatesBeside(certFile, keyFile);
  const [block] = blocksFor(keyFile, 'key');
  const key = parsed(keyFile, block, createPrivateKey);
  // A TLS context does not tell: OpenSSL accepts an RSA key with an EC certificate, and then sends no certificate.
  const place = all.findIndex((one) => isKeyOf(key, one));
  const [own] = all;
  if (own !== undefined && place === 0) return { cert, key: pemText(block), own };
  if (place < 0) throw wrongFile(keyFile, `is not the key of ${certFile.path}`, 'pass a matching key and certificate');
  throw wrongFile(
    certFile,
    `has the certificate for ${keyFile.path} at position ${place + 1} of ${all.length}`,
    'move it to the top, before the CA certificates',
  );
}

function certificatesBeside(certFile: NamedFile, keyFile: NamedFile): Certificates {
  try {
    return readCertificates(certFile, 'cert');
  } catch (error) {
    if (!holdsOnly(certFile, 'key') || !holdsOnly(keyFile, 'cert')) throw error;
    const other = keyFile.from === undefined ? keyFile.path : `${keyFile.path} (${keyFile.from})`;
    throw wrongFile(certFile, `is a private key, and ${other} is a certificate`, 'swap the two');
  }
}

function holdsOnly(file: NamedFile, role: 'cert' | 'key'): boolean {
  try {
    const holds = formOf(bytesIn(file), role)?.holds ?? [];
    return holds.includes(role) && !holds.includes(role === 'key' ? 'cert' : 'key');
  } catch {
    return false;
  }
}

/** The blocks that the file is named for. Any damaged block ends the reading: it may be the one that counts. */
function blocksFor(file: NamedFile, role: Role): readonly [PemBlock, ...PemBlock[]] {
  const bytes = bytesIn(file);
  const text = decodeText(bytes);
  const blocks = pemBlocks(text);
  const damaged = blocks.find(({ fault }) => fault !== undefined);
  if (damaged !== undefined && !hasWrittenLineEnds(text)) throw damage(file, damaged, damaged.fault);
  const [first, ...others] = blocks.filter(role === 'key' ? isKey : isCertificate);
  if (first !== undefined && damaged === undefined && !first.isEncrypted) return [first, ...others];
  const form = formOf(bytes, role);
  const what = role === 'key' ? 'private key' : 'certificate';
  if (form === undefined) {
    const why = text.trim() === '' ? 'it is empty' : isText(bytes) ? undefined : 'it is not text';
    throw wrongFile(file, [`contains no PEM ${what}`, why ?? []].flat().join(': '), cureFor(file, role, form));
  }
  const fault = form.holds.includes(role) ? `is ${form.name}` : `contains no ${what}: it is ${form.name}`;
  throw wrongFile(file, fault, cureFor(file, role, form));
}

function parsed<T>(file: NamedFile, block: PemBlock, parse: (pem: string) => T): T {
  // OpenSSL writes its settings of trust behind the certificate.
  if (insideDer(block.bytes) === undefined && !block.label.startsWith('TRUSTED'))
    throw damage(file, block, 'has missing or extra characters');
  try {
    return parse(pemText(block));
  } catch {
    const cure = 'copy the file again, or reissue it with RSA or ECDSA P-256';
    throw wrongFile(file, `cannot be used: ${placeOf(block)} was modified, or has an unsupported type`, cure);
  }
}

function damage(file: NamedFile, block: PemBlock, fault: string | undefined): Error {
  const orRemove = isKey(block) ? '' : ', or remove that one if it is not needed';
  return wrongFile(file, `is damaged: ${placeOf(block)} ${fault}`, `copy the file again${orRemove}`);
}

function placeOf(block: PemBlock): string {
  const { line, lastLine } = block;
  const what = isCertificate(block) ? 'certificate' : isKey(block) ? 'key' : 'block';
  return `the ${what} in ${lastLine > line ? `lines ${line} to ${lastLine}` : `line ${line}`}`;
}

function isKeyOf(key: KeyObject, certificate: X509Certificate): boolean {
  try {
    return certificate.checkPrivateKey(key);
  } catch {
    return false;
  }
}
