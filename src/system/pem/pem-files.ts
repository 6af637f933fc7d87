import { createPrivateKey, X509Certificate } from 'node:crypto';
import { type CredentialFile, createFileError, readCredentialFile } from '../credential-file.ts';
import { decodeText, isText } from '../input/text.ts';
import { tryOr } from '../try-or.ts';
import {
  formatPemBlock,
  isCertificateBlock,
  isKeyBlock,
  type PemBlock,
  parsePemBlocks,
  readDerSequence,
} from './blocks.ts';
import { detectCredentialFormat, hasEscapedNewlines, type PemRole, suggestPemRemedy } from './credential-formats.ts';

// All certificates and keys are read here. Every error names the file, the cause and the remedy.

/** A file's certificates, both as canonical PEM for a TLS context and parsed. */
export type Certificates = { readonly pem: string; readonly certificates: readonly X509Certificate[] };

/** Reads a CA, a bundle of them, or a certificate with its chain. */
export function readCertificates(file: CredentialFile, role: 'ca' | 'cert' = 'ca'): Certificates {
  const blocks = readBlocks(file, role);
  const certificates = blocks.map((block) => parseCertificate(file, block));
  return { pem: blocks.map(formatPemBlock).join(''), certificates };
}

/** `warning` describes a corrupt block that was skipped. */
export type TrustedCas = Certificates & { readonly warning?: string | undefined };

/** Like etcdctl, uses the valid certificates of a partly corrupt bundle. */
export function readTrustedCas(file: CredentialFile): TrustedCas {
  try {
    return readCertificates(file);
  } catch (error) {
    const blocks = parsePemBlocks(decodeText(readCredentialFile(file)));
    const valid = blocks.filter((block) => isValidCertificate(file, block));
    if (valid.length === 0) throw error;
    const pems = valid.map(formatPemBlock);
    return {
      pem: pems.join(''),
      certificates: pems.map((pem) => new X509Certificate(pem)),
      warning: `${(error as Error).message} (the others in it are used)`,
    };
  }
}

function isValidCertificate(file: CredentialFile, block: PemBlock): boolean {
  if (!isCertificateBlock(block) || block.defect !== undefined) return false;
  return tryOr(() => parseCertificate(file, block), undefined) !== undefined;
}

const parseCertificate = (file: CredentialFile, block: PemBlock): X509Certificate =>
  parseBlock(file, block, (pem) => new X509Certificate(pem));

/** `cert` (with its chain) and `key` are canonical PEM. */
export type KeyPair = { readonly cert: string; readonly key: string; readonly leaf: X509Certificate };

/** The certificate and key can be in the same file. */
export function readKeyPair(certFile: CredentialFile, keyFile: CredentialFile): KeyPair {
  const { pem: cert, certificates } = readChain(certFile, keyFile);
  const [block] = readBlocks(keyFile, 'key');
  const key = parseBlock(keyFile, block, createPrivateKey);
  // A TLS context misses this. OpenSSL accepts an RSA key with an EC certificate, and then sends no certificate.
  const position = certificates.findIndex((certificate) => tryOr(() => certificate.checkPrivateKey(key), false));
  const [leaf] = certificates;
  if (leaf !== undefined && position === 0) return { cert, key: formatPemBlock(block), leaf };
  if (position < 0)
    throw createFileError(keyFile, `is not the key of ${certFile.path}`, 'pass a matching key and certificate');
  const problem = `has the certificate for ${keyFile.path} at position ${position + 1} of ${certificates.length}`;
  throw createFileError(certFile, problem, 'move it to the top, before the CA certificates');
}

function readChain(certFile: CredentialFile, keyFile: CredentialFile): Certificates {
  try {
    return readCertificates(certFile, 'cert');
  } catch (error) {
    if (!hasOnlyRole(certFile, 'key') || !hasOnlyRole(keyFile, 'cert')) throw error;
    const keyLabel = keyFile.from === undefined ? keyFile.path : `${keyFile.path} (${keyFile.from})`;
    throw createFileError(certFile, `is a private key, and ${keyLabel} is a certificate`, 'swap the two');
  }
}

function hasOnlyRole(file: CredentialFile, role: 'cert' | 'key'): boolean {
  const roles = tryOr(() => detectCredentialFormat(readCredentialFile(file), role), undefined)?.roles ?? [];
  return roles.includes(role) && !roles.includes(role === 'key' ? 'cert' : 'key');
}

/** Returns the blocks for a role. Throws for any corrupt block, because it could be the one that matters. */
function readBlocks(file: CredentialFile, role: PemRole): readonly [PemBlock, ...PemBlock[]] {
  const bytes = readCredentialFile(file);
  const text = decodeText(bytes);
  const blocks = parsePemBlocks(text);
  const damaged = blocks.find(({ defect }) => defect !== undefined);
  if (damaged !== undefined && !hasEscapedNewlines(text)) throw createDamageError(file, damaged, damaged.defect);
  const [first, ...others] = blocks.filter(role === 'key' ? isKeyBlock : isCertificateBlock);
  if (first !== undefined && damaged === undefined && !first.isEncrypted) return [first, ...others];
  const format = detectCredentialFormat(bytes, role);
  const noun = role === 'key' ? 'private key' : 'certificate';
  const remedy = suggestPemRemedy(file, role, format);
  if (format === undefined) {
    let reason = '';
    if (text.trim() === '') reason = ': it is empty';
    else if (!isText(bytes)) reason = ': it is not text';
    throw createFileError(file, `contains no PEM ${noun}${reason}`, remedy);
  }
  const problem = format.roles.includes(role) ? `is ${format.name}` : `contains no ${noun}: it is ${format.name}`;
  throw createFileError(file, problem, remedy);
}

function parseBlock<T>(file: CredentialFile, block: PemBlock, parse: (pem: string) => T): T {
  // OpenSSL appends its trust settings to a TRUSTED certificate.
  if (readDerSequence(block.bytes) === undefined && !block.label.startsWith('TRUSTED'))
    throw createDamageError(file, block, 'has missing or extra characters');
  try {
    return parse(formatPemBlock(block));
  } catch {
    const problem = `cannot be used: ${describeBlock(block)} was modified, or has an unsupported type`;
    throw createFileError(file, problem, 'copy the file again, or reissue it with RSA or ECDSA P-256');
  }
}

function createDamageError(file: CredentialFile, block: PemBlock, defect: string | undefined): Error {
  const orRemove = isKeyBlock(block) ? '' : ', or remove that one if it is not needed';
  return createFileError(file, `is damaged: ${describeBlock(block)} ${defect}`, `copy the file again${orRemove}`);
}

function describeBlock(block: PemBlock): string {
  const { line, lastLine } = block;
  const noun = nameBlock(block);
  return `the ${noun} in ${lastLine > line ? `lines ${line} to ${lastLine}` : `line ${line}`}`;
}

function nameBlock(block: PemBlock): string {
  if (isCertificateBlock(block)) return 'certificate';
  return isKeyBlock(block) ? 'key' : 'block';
}
