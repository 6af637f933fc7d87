import { decodeText } from '../input/text.ts';
import { bytesIn, freeName, type NamedFile, namedFile, pathWord, privately } from '../named-file.ts';
import { isCertificate, isKey, pemBlocks } from './blocks.ts';
import type { Role } from './other-forms.ts';

/** A block as Go finds it: each mark on a line of its own, and only base64 and plain spaces between them. */
const plainBlock =
  /(?<=^|\n)-----BEGIN ([A-Z0-9 ]+)-----[ \t]*\r?\n[A-Za-z0-9+/= \t\r\n]*\n-----END \1-----[ \t]*(?=\r?\n|$)/g;

type Files = { readonly [name in Role | `${Role}From`]?: string | undefined };

/**
 * A sentence for each of these files that etcdoc reads and etcdctl does not, or not whole, with the command that makes a copy for both. A file
 * that nobody reads has none.
 */
export const notForEtcdctl = (files: Files): string[] =>
  (['ca', 'cert', 'key'] as const).flatMap((role) => {
    const file = namedFile(files[role], files[`${role}From`]);
    const why = file && whyNot(file, role);
    return why === undefined ? [] : [file?.from ?? [], why].flat().join(': ');
  });

function whyNot(file: NamedFile, role: Role): string | undefined {
  const bytes = orNothing(file);
  const blocks = pemBlocks(decodeText(bytes));
  const wanted = blocks.filter(role === 'key' ? isKey : isCertificate);
  if (wanted.length === 0 || blocks.some(({ fault, isEncrypted }) => fault !== undefined || isEncrypted))
    return undefined;
  const seen = [...bytes.toString('latin1').matchAll(plainBlock)].map(([, label]) => label);
  const [path, copy] = [pathWord(file.path), freeName(file, role, '.pem')];
  if (seen.filter((label) => wanted.some((block) => block.label === label)).length >= wanted.length) {
    // Of a CA etcdctl takes each block for a certificate.
    const other = role === 'ca' ? seen.find((label) => label !== 'CERTIFICATE') : undefined;
    const only = `openssl crl2pkcs7 -nocrl -certfile ${path} | openssl pkcs7 -print_certs > ${copy}`;
    return (
      other &&
      `etcdctl cannot read ${file.path}, which has a ${other} block: create a copy with only the certificates, and use that: ${only}`
    );
  }
  // Only ASCII without `>` stays, and each mark gets a line of its own.
  const command = `tr '\\r\\240' '\\n ' < ${path} | tr -cd '\\n -=?-~' | sed 's/-----[A-Z][A-Z0-9 ]*-----/\\n&\\n/g' > ${copy}`;
  return `etcdctl cannot read ${file.path}, which is not plain PEM (${unplain(bytes)}): create a plain copy, and use that: ${privately(command)}`;
}

function unplain(bytes: Buffer): string {
  if (bytes.includes(0)) return 'it is UTF-16';
  if (bytes.includes('\ufeff')) return 'it has a byte order mark';
  return /\r(?!\n)/.test(bytes.toString('latin1')) ? 'it has unusual line endings' : 'it is indented, quoted or joined';
}

function orNothing(file: NamedFile): Buffer {
  try {
    return bytesIn(file);
  } catch {
    return Buffer.alloc(0);
  }
}
