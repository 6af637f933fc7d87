import {
  addPrivateUmask,
  type CredentialFile,
  findUnusedPath,
  quotePathArgument,
  readCredentialFile,
  toCredentialFile,
} from '../credential-file.ts';
import { decodeText } from '../input/text.ts';
import { tryOr } from '../try-or.ts';
import { isCertificateBlock, isKeyBlock, parsePemBlocks } from './blocks.ts';
import type { PemRole } from './credential-formats.ts';

/** The blocks that Go accepts, with each marker on its own line and only base64 and plain whitespace in between. */
const plainBlock =
  /(?<=^|\n)-----BEGIN ([A-Z0-9 ]+)-----[ \t]*\r?\n[A-Za-z0-9+/= \t\r\n]*\n-----END \1-----[ \t]*(?=\r?\n|$)/g;

type TlsFiles = { readonly [name in PemRole | `${PemRole}From`]?: string | undefined };

/** Returns a warning and a conversion command for each file that etcdoc can read but etcdctl cannot fully read. */
export const listEtcdctlPemWarnings = (files: TlsFiles): string[] =>
  (['ca', 'cert', 'key'] as const).flatMap((role) => {
    const file = toCredentialFile(files[role], files[`${role}From`]);
    const warning = file && checkCompatibility(file, role);
    return warning === undefined ? [] : [file?.from ?? [], warning].flat().join(': ');
  });

function checkCompatibility(file: CredentialFile, role: PemRole): string | undefined {
  const bytes = tryOr(() => readCredentialFile(file), Buffer.alloc(0));
  const blocks = parsePemBlocks(decodeText(bytes));
  const relevant = blocks.filter(role === 'key' ? isKeyBlock : isCertificateBlock);
  if (relevant.length === 0 || blocks.some(({ defect, isEncrypted }) => defect !== undefined || isEncrypted))
    return undefined;
  const goLabels = [...bytes.toString('latin1').matchAll(plainBlock)].map(([, label]) => label);
  const [path, copy] = [quotePathArgument(file.path), findUnusedPath(file, role, '.pem')];
  if (goLabels.filter((label) => relevant.some((block) => block.label === label)).length >= relevant.length) {
    // etcdctl parses every block of a CA file as a certificate.
    const extraLabel = role === 'ca' ? goLabels.find((label) => label !== 'CERTIFICATE') : undefined;
    const extractCommand = `openssl crl2pkcs7 -nocrl -certfile ${path} | openssl pkcs7 -print_certs > ${copy}`;
    return (
      extraLabel &&
      `etcdctl cannot read ${file.path}, which has a ${extraLabel} block: create a copy with only the certificates, and use that: ${extractCommand}`
    );
  }
  // Keeps only ASCII except `>`, and puts each marker on its own line.
  const command = `tr '\\r\\240' '\\n ' < ${path} | tr -cd '\\n -=?-~' | sed 's/-----[A-Z][A-Z0-9 ]*-----/\\n&\\n/g' > ${copy}`;
  return `etcdctl cannot read ${file.path}, which is not plain PEM (${describeDeviation(bytes)}): create a plain copy, and use that: ${addPrivateUmask(command)}`;
}

function describeDeviation(bytes: Buffer): string {
  if (bytes.includes(0)) return 'it is UTF-16';
  if (bytes.includes('\ufeff')) return 'it has a byte order mark';
  return /\r(?!\n)/.test(bytes.toString('latin1')) ? 'it has unusual line endings' : 'it is indented, quoted or joined';
}
