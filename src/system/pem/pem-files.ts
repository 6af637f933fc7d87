import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { decodeText, isText } from '../input/text.ts';
import { bytesIn, type NamedFile, wrongFile } from '../named-file.ts';
import { insideDer, isCertificate, isKey, type PemBlock, pemBlocks, pemText } from './blocks.ts';
import { cureFor, formOf, hasWrittenLineEnds, type Role } from './other-forms.ts';

// All certificates and keys are read here. Every error names the file, the cause and the remedy.

/** A file's certificates, both as canonical PEM for a TLS context and parsed. */
export type Certificates = { readonly pem: string; readonly all: readonly X509Certificate[] };

/** Reads a CA, a bundle of them, or a certificate with its chain. */
export function readCertificates(file: NamedFile, role: 'ca' | 'cert' = 'ca'): Certificates {
  const blocks = readBlocks(file, role);
  const all = blocks.map((block) => parseBlock(file, block, (pem) => new X509Certificate(pem)));
  return { pem: blocks.map(pemText).join(''), all };
}

/** `warning` describes a corrupt block that was skipped. */
export type Trusted = Certificates & { readonly leftOut?: string | undefined };

/** Like etcdctl, uses the valid certificates of a partly corrupt bundle. */
export function readTrusted(file: NamedFile): Trusted {
  try {
    return readCertificates(file);
  } catch (error) {
    const valid = pemBlocks(decodeText(bytesIn(file))).filter((block) => isValidCertificate(file, block));
    if (valid.length === 0) throw error;
    const pems = valid.map(pemText);
    return {
      pem: pems.join(''),
      all: pems.map((pem) => new X509Certificate(pem)),
      leftOut: `${(error as Error).message} (the others in it are used)`,
    };
  }
}

function isValidCertificate(file: NamedFile, block: PemBlock): boolean {
  try {
    return (
      isCertificate(block) &&
      block.fault === undefined &&
      Boolean(parseBlock(file, block, (pem) => new X509Certificate(pem)))
    );
  } catch {
    return false;
  }
}

/** `cert` (with its chain) and `key` are canonical PEM. */
export type KeyPair = { readonly cert: string; readonly key: string; readonly own: X509Certificate };

/** The certificate and key can be in the same file. */
export function readKeyPair(certFile: NamedFile, keyFile: NamedFile): KeyPair {
  const { pem: cert, all } = readChain(certFile, keyFile);
  const [block] = readBlocks(keyFile, 'key');
  const key = parseBlock(keyFile, block, createPrivateKey);
  // A TLS context misses this. OpenSSL accepts an RSA key with an EC certificate, and then sends no certificate.
  const position = all.findIndex((certificate) => isMatchingKey(key, certificate));
  const [leaf] = all;
  if (leaf !== undefined && position === 0) return { cert, key: pemText(block), own: leaf };
  if (position < 0)
    throw wrongFile(keyFile, `is not the key of ${certFile.path}`, 'pass a matching key and certificate');
  throw wrongFile(
    certFile,
    `has the certificate for ${keyFile.path} at position ${position + 1} of ${all.length}`,
    'move it to the top, before the CA certificates',
  );
}

function readChain(certFile: NamedFile, keyFile: NamedFile): Certificates {
  try {
    return readCertificates(certFile, 'cert');
  } catch (error) {
    if (!hasOnlyRole(certFile, 'key') || !hasOnlyRole(keyFile, 'cert')) throw error;
    const keyLabel = keyFile.from === undefined ? keyFile.path : `${keyFile.path} (${keyFile.from})`;
    throw wrongFile(certFile, `is a private key, and ${keyLabel} is a certificate`, 'swap the two');
  }
}

function hasOnlyRole(file: NamedFile, role: 'cert' | 'key'): boolean {
  try {
    const roles = formOf(bytesIn(file), role)?.holds ?? [];
    return roles.includes(role) && !roles.includes(role === 'key' ? 'cert' : 'key');
  } catch {
    return false;
  }
}

/** Returns the blocks for a role. Throws for any corrupt block, because it could be the one that matters. */
function readBlocks(file: NamedFile, role: Role): readonly [PemBlock, ...PemBlock[]] {
  const bytes = bytesIn(file);
  const text = decodeText(bytes);
  const blocks = pemBlocks(text);
  const damaged = blocks.find(({ fault }) => fault !== undefined);
  if (damaged !== undefined && !hasWrittenLineEnds(text)) throw createDamageError(file, damaged, damaged.fault);
  const [first, ...others] = blocks.filter(role === 'key' ? isKey : isCertificate);
  if (first !== undefined && damaged === undefined && !first.isEncrypted) return [first, ...others];
  const format = formOf(bytes, role);
  const noun = role === 'key' ? 'private key' : 'certificate';
  if (format === undefined) {
    const reason = text.trim() === '' ? 'it is empty' : isText(bytes) ? undefined : 'it is not text';
    throw wrongFile(file, [`contains no PEM ${noun}`, reason ?? []].flat().join(': '), cureFor(file, role, format));
  }
  const fault = format.holds.includes(role) ? `is ${format.name}` : `contains no ${noun}: it is ${format.name}`;
  throw wrongFile(file, fault, cureFor(file, role, format));
}

function parseBlock<T>(file: NamedFile, block: PemBlock, parse: (pem: string) => T): T {
  // OpenSSL appends its trust settings to a TRUSTED certificate.
  if (insideDer(block.bytes) === undefined && !block.label.startsWith('TRUSTED'))
    throw createDamageError(file, block, 'has missing or extra characters');
  try {
    return parse(pemText(block));
  } catch {
    const remedy = 'copy the file again, or reissue it with RSA or ECDSA P-256';
    throw wrongFile(file, `cannot be used: ${describeBlock(block)} was modified, or has an unsupported type`, remedy);
  }
}

function createDamageError(file: NamedFile, block: PemBlock, fault: string | undefined): Error {
  const orRemove = isKey(block) ? '' : ', or remove that one if it is not needed';
  return wrongFile(file, `is damaged: ${describeBlock(block)} ${fault}`, `copy the file again${orRemove}`);
}

function describeBlock(block: PemBlock): string {
  const { line, lastLine } = block;
  const noun = isCertificate(block) ? 'certificate' : isKey(block) ? 'key' : 'block';
  return `the ${noun} in ${lastLine > line ? `lines ${line} to ${lastLine}` : `line ${line}`}`;
}

function isMatchingKey(key: KeyObject, certificate: X509Certificate): boolean {
  try {
    return certificate.checkPrivateKey(key);
  } catch {
    return false;
  }
}
