import { addPrivateUmask, type CredentialFile, findUnusedPath, quotePathArgument } from '../credential-file.ts';
import type { FileFix } from '../input/input-error.ts';
import { decodeText, isText } from '../input/text.ts';
import { isBase64, isCertificateBlock, isKeyBlock, type PemBlock, parsePemBlocks, readDerSequence } from './blocks.ts';

/** The purpose for which a file was passed. */
export type PemRole = 'ca' | 'cert' | 'key';

/** The actual format of a file that does not hold the expected PEM. */
export type CredentialFormat = {
  /** Phrased to follow `is`. */
  readonly name: string;
  /** The roles that the file can serve after conversion. */
  readonly roles: readonly PemRole[];
  /** Returns a command that prints the file as PEM. `file` is already shell-quoted. */
  readonly convert?: ((file: string, role: PemRole, source: CredentialFile) => string) | undefined;
  /** Replaces the default advice to convert the file. */
  readonly remedy?: string;
};

const certificateRoles = ['ca', 'cert'] as const;
const allRoles = ['ca', 'cert', 'key'] as const;

const convertPkcs12 = (file: string, role: PemRole): string =>
  `openssl pkcs12 -in ${file} ${{ ca: '-nokeys -cacerts', cert: '-nokeys', key: '-nocerts -nodes' }[role]}`;

const pkcs7 = (flags: string): CredentialFormat => ({
  name: 'a PKCS#7 bundle (.p7b), not PEM certificates',
  roles: certificateRoles,
  convert: (file) => `openssl pkcs7 -print_certs${flags} -in ${file}`,
});

const encryptedKey = (command: string): CredentialFormat => ({
  name: 'an encrypted key, which neither etcdoc nor etcdctl can use',
  roles: ['key'],
  convert: (file) => `openssl ${command} -in ${file}`,
  remedy: 'create a copy without the password, and use that',
});

const signingRequest: CredentialFormat = { name: 'a certificate signing request (CSR)', roles: [] };
const publicKey: CredentialFormat = { name: 'a public key', roles: [] };

/** DER formats by the hex of their sequence's content. The first match wins. */
const derFormats: readonly (readonly [RegExp, CredentialFormat])[] = [
  [
    // OpenSSL 3 needs -legacy to decrypt RC2.
    /^02010330.*2a864886f70d010c010[56]/,
    {
      name: 'a PKCS#12 file (.p12, .pfx) with an old cipher, not PEM',
      roles: allRoles,
      convert: (file, role) => `${convertPkcs12(file, role)} -legacy`,
      remedy: 'convert it (omit -legacy before OpenSSL 3), and use the new file',
    },
  ],
  [/^02010330/, { name: 'a PKCS#12 file (.p12, .pfx), not PEM', roles: allRoles, convert: convertPkcs12 }],
  [/^06092a864886f70d010702/, pkcs7(' -inform der')],
  [
    /^02010[01]/,
    {
      name: 'a DER private key, not PEM',
      roles: ['key'],
      convert: (file) => `openssl pkey -inform der -in ${file}`,
    },
  ],
  [/^30(?:81)?..06..2a864886f70d01(?:05|0c)/, encryptedKey('pkcs8 -inform der')],
  [/^30..06/, publicKey],
  [/^30(?:..|81..|82....)02010030(?:..|81..|82....)31/, signingRequest],
  [
    /^30(?:81..|82....)(?:a003|02)/,
    {
      name: 'a DER certificate, not PEM',
      roles: certificateRoles,
      convert: (file) => `openssl x509 -inform der -in ${file}`,
    },
  ],
];

const keyStore: CredentialFormat = {
  name: 'a Java keystore (JKS), not PEM',
  roles: allRoles,
  convert: (file, role, source) => {
    const tempPath = findUnusedPath(source, role, '.p12');
    return `keytool -importkeystore -srckeystore ${file} -destkeystore ${tempPath} -deststoretype pkcs12 && ${convertPkcs12(tempPath, role)}`;
  },
};

/** Identifies a PEM file that has the wrong block type. The first match wins. */
const pemFormats: readonly (readonly [(block: PemBlock) => boolean, CredentialFormat])[] = [
  [(block) => isKeyBlock(block) && block.isEncrypted === true, encryptedKey('pkey')],
  [isKeyBlock, { name: 'a private key', roles: ['key'] }],
  [isCertificateBlock, { name: 'a certificate', roles: certificateRoles }],
  [({ label }) => label === 'PKCS7' || label === 'CMS', pkcs7('')],
  [({ label }) => label.endsWith('CERTIFICATE REQUEST'), signingRequest],
  [({ label }) => label.endsWith('PUBLIC KEY'), publicKey],
  [({ label }) => label === 'OPENSSH PRIVATE KEY', { name: 'an OpenSSH key, not a TLS key', roles: [] }],
  [({ label }) => label === 'X509 CRL', { name: 'a certificate revocation list (CRL)', roles: [] }],
];

/** Returns undefined for an unknown format. */
export function detectCredentialFormat(bytes: Buffer, role: PemRole): CredentialFormat | undefined {
  const binary = detectBinary(bytes);
  if (binary !== undefined || !isText(bytes)) return binary;
  const text = decodeText(bytes);
  // The suggested tools handle neither UTF-16 nor its BOM.
  const printFile = (file: string) => (bytes.includes(0) ? `tr -d '\\000\\376\\377' < ${file}` : `cat ${file}`);
  if (hasEscapedNewlines(text)) {
    const convert = (file: string) => `${printFile(file)} | sed -E 's/(\\\\+r)?\\\\+n/\\n/g' | tr '"' '\\n'`;
    return { name: 'PEM with literal \\n instead of line breaks', roles: allRoles, convert };
  }
  const blocks = parsePemBlocks(text);
  const [, format] = pemFormats.find(([matches]) => blocks.some(matches)) ?? [];
  if (/^(?:ssh-|ecdsa-sha2-)\S+ AAAA/.test(text)) return { name: 'an OpenSSH public key', roles: [] };
  return format ?? detectBase64(text, printFile) ?? detectManifest(text, role, printFile);
}

export const hasEscapedNewlines = (text: string): boolean => /-----\\{1,4}[rn]/.test(text);

function detectBinary(bytes: Buffer): CredentialFormat | undefined {
  if (/^(?:feedfeed|cececece)/.test(bytes.toString('hex', 0, 4))) return keyStore;
  const hex = readDerSequence(bytes)?.toString('hex', 0, 65_536) ?? '';
  return derFormats.find(([pattern]) => pattern.test(hex))?.[1];
}

type PrintCommand = (file: string) => string;

/** Detects a file that is entirely base64, such as a Secret's value or a block without its markers. */
function detectBase64(text: string, printFile: PrintCommand): CredentialFormat | undefined {
  const base64 = text.replace(/\s/g, '');
  if (!isBase64(base64)) return undefined;
  const inner = Buffer.from(base64, 'base64');
  const decode = (file: string) => `${printFile(file)} | base64 -di`;
  if (inner.includes('-----BEGIN '))
    return { name: 'base64-encoded PEM, as in a Secret or a kubeconfig', roles: allRoles, convert: decode };
  const { name, roles = [], convert } = detectBinary(inner) ?? {};
  if (name === undefined) return undefined;
  return {
    name: `the base64 encoding of ${name}`,
    roles,
    convert: convert && ((file, ...rest) => `${decode(file)} | ${convert('/dev/stdin', ...rest)}`),
  };
}

/** Matches base64 that decodes to `-----BEGIN...`. */
const encodedPem = 'LS0tLS1CRUdJT[A-Za-z0-9+/=]*';

/** Detects a kubeconfig, a Secret, or other YAML or JSON with base64-encoded PEM values. */
function detectManifest(text: string, role: PemRole, printFile: PrintCommand): CredentialFormat | undefined {
  const isKubeconfig = /\bkind"?: "?Config\b|\bclusters"?:/.test(text);
  const isSecret = /\bkind"?: ?"?Secret\b/.test(text);
  const values = [...text.matchAll(new RegExp(encodedPem, 'g'))].map(({ 0: value, index }, i) => {
    const [, field = 'a value'] = /([\w.-]+)"?[:=] ?["']?$/.exec(text.slice(Math.max(0, index - 60), index)) ?? [];
    const isKeyValue = Buffer.from(value, 'base64').includes('PRIVATE KEY-----');
    const isCaValue = /(?:^|[-_.])ca(?![a-z])|cacert|authority/i.test(field) || /^ca[A-Z]/.test(field);
    const certificateRole = isCaValue ? 'ca' : 'cert';
    return { field, position: i + 1, role: isKeyValue ? 'key' : certificateRole };
  });
  if (values.length === 0 && !isKubeconfig && !isSecret) return undefined;
  let name = 'a text file with base64-encoded PEM values';
  if (isKubeconfig) name = 'a kubeconfig, whose certificates are usually for the API server, not for etcd';
  else if (isSecret) name = 'a Kubernetes Secret';
  const [first, ...others] = values.filter((value) => value.role === role);
  if (first === undefined) return { name, roles: [] };
  return {
    name,
    roles: [role],
    convert: (file) => `${printFile(file)} | grep -o '${encodedPem}' | sed -n ${first.position}p | base64 -d`,
    remedy: `to use ${first.field}${others.length > 0 ? ` (the first of ${others.length + 1})` : ''}, extract it and use the new file`,
  };
}

const defaultRemedies = {
  ca: 'pass the CA certificate, which starts with -----BEGIN CERTIFICATE-----',
  cert: 'pass the certificate, which starts with -----BEGIN CERTIFICATE-----',
  key: "pass the certificate's private key, whose first line ends with PRIVATE KEY-----",
} as const;

export function suggestPemRemedy(
  file: CredentialFile,
  role: PemRole,
  format: CredentialFormat | undefined,
): string | FileFix {
  if (format?.convert === undefined || !format.roles.includes(role)) return defaultRemedies[role];
  const command = `${format.convert(quotePathArgument(file.path), role, file)} > ${findUnusedPath(file, role, '.pem')}`;
  const canHoldKey = format.roles.includes('key');
  return {
    where: format.remedy ?? 'convert it, and use the new file',
    command: canHoldKey ? addPrivateUmask(command) : command,
  };
}
