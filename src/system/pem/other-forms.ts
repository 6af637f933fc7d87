import { decodeText, isText } from '../input/text.ts';
import { freeName, type NamedFile, pathWord, privately } from '../named-file.ts';
import { insideDer, isBase64, isCertificate, isKey, type PemBlock, pemBlocks } from './blocks.ts';

/** What a file is named as. */
export type Role = 'ca' | 'cert' | 'key';

/** What a file is that does not hold in PEM what it is named as. */
export type Form = {
  /** As it follows `is`. */
  readonly name: string;
  /** The roles in which it can stand once it is converted. */
  readonly holds: readonly Role[];
  /** The command that writes it as PEM to standard output; `file` is a word of the shell. */
  readonly convert?: ((file: string, role: Role, named: NamedFile) => string) | undefined;
  /** What to do, where that is not only to convert it or to name another file. */
  readonly cure?: string;
};

const certificates = ['ca', 'cert'] as const;
const all = ['ca', 'cert', 'key'] as const;

const fromPkcs12 = (file: string, role: Role): string =>
  `openssl pkcs12 -in ${file} ${{ ca: '-nokeys -cacerts', cert: '-nokeys', key: '-nocerts -nodes' }[role]}`;

const pkcs7 = (flags: string): Form => ({
  name: 'a PKCS#7 bundle (.p7b), not PEM certificates',
  holds: certificates,
  convert: (file) => `openssl pkcs7 -print_certs${flags} -in ${file}`,
});

const encryptedKey = (command: string): Form => ({
  name: 'an encrypted key, which neither etcdoc nor etcdctl can use',
  holds: ['key'],
  convert: (file) => `openssl ${command} -in ${file}`,
  cure: 'create a copy without the password, and use that',
});

const request: Form = { name: 'a certificate signing request (CSR)', holds: [] };
const publicKey: Form = { name: 'a public key', holds: [] };

/** ★ Files in DER, by how their sequence begins, in hexadecimal. The first that fits counts. */
const derForms: readonly (readonly [RegExp, Form])[] = [
  [
    // OpenSSL 3 opens what RC2 has encrypted only when it is told to.
    /^02010330.*2a864886f70d010c010[56]/,
    {
      name: 'a PKCS#12 file (.p12, .pfx) with an old cipher, not PEM',
      holds: all,
      convert: (file, role) => `${fromPkcs12(file, role)} -legacy`,
      cure: 'convert it (omit -legacy before OpenSSL 3), and use the new file',
    },
  ],
  [/^02010330/, { name: 'a PKCS#12 file (.p12, .pfx), not PEM', holds: all, convert: fromPkcs12 }],
  [/^06092a864886f70d010702/, pkcs7(' -inform der')],
  [
    /^02010[01]/,
    {
      name: 'a DER private key, not PEM',
      holds: ['key'],
      convert: (file) => `openssl pkey -inform der -in ${file}`,
    },
  ],
  [/^30(?:81)?..06..2a864886f70d01(?:05|0c)/, encryptedKey('pkcs8 -inform der')],
  [/^30..06/, publicKey],
  [/^30(?:..|81..|82....)02010030(?:..|81..|82....)31/, request],
  [
    /^30(?:81..|82....)(?:a003|02)/,
    {
      name: 'a DER certificate, not PEM',
      holds: certificates,
      convert: (file) => `openssl x509 -inform der -in ${file}`,
    },
  ],
];

const keyStore: Form = {
  name: 'a Java keystore (JKS), not PEM',
  holds: all,
  convert: (file, role, named) => {
    const between = freeName(named, role, '.p12');
    return `keytool -importkeystore -srckeystore ${file} -destkeystore ${between} -deststoretype pkcs12 && ${fromPkcs12(between, role)}`;
  },
};

/** ★ Blocks of PEM that are not what is wanted. The first that a file has counts. */
const pemForms: readonly (readonly [(block: PemBlock) => boolean, Form])[] = [
  [(block) => isKey(block) && block.isEncrypted === true, encryptedKey('pkey')],
  [isKey, { name: 'a private key', holds: ['key'] }],
  [isCertificate, { name: 'a certificate', holds: certificates }],
  [({ label }) => label === 'PKCS7' || label === 'CMS', pkcs7('')],
  [({ label }) => label.endsWith('CERTIFICATE REQUEST'), request],
  [({ label }) => label.endsWith('PUBLIC KEY'), publicKey],
  [({ label }) => label === 'OPENSSH PRIVATE KEY', { name: 'an OpenSSH key, not a TLS key', holds: [] }],
  [({ label }) => label === 'X509 CRL', { name: 'a certificate revocation list (CRL)', holds: [] }],
];

/** What these bytes are, when they are named as `role`; undefined for what is not known. */
export function formOf(bytes: Buffer, role: Role): Form | undefined {
  const binary = binaryForm(bytes);
  if (binary !== undefined || !isText(bytes)) return binary;
  const text = decodeText(bytes);
  // The programs of the commands know neither UTF-16 nor its mark.
  const plain = (file: string) => (bytes.includes(0) ? `tr -d '\\000\\376\\377' < ${file}` : `cat ${file}`);
  if (hasWrittenLineEnds(text)) {
    const convert = (file: string) => `${plain(file)} | sed -E 's/(\\\\+r)?\\\\+n/\\n/g' | tr '"' '\\n'`;
    return { name: 'PEM with literal \\n instead of line breaks', holds: all, convert };
  }
  const blocks = pemBlocks(text);
  const [, form] = pemForms.find(([fits]) => blocks.some(fits)) ?? [];
  if (/^(?:ssh-|ecdsa-sha2-)\S+ AAAA/.test(text)) return { name: 'an OpenSSH public key', holds: [] };
  return form ?? base64Form(text, plain) ?? manifestForm(text, role, plain);
}

export const hasWrittenLineEnds = (text: string): boolean => /-----\\{1,4}[rn]/.test(text);

function binaryForm(bytes: Buffer): Form | undefined {
  if (/^(?:feedfeed|cececece)/.test(bytes.toString('hex', 0, 4))) return keyStore;
  const inside = insideDer(bytes)?.toString('hex', 0, 65_536) ?? '';
  return derForms.find(([begins]) => begins.test(inside))?.[1];
}

type Plain = (file: string) => string;

/** A file that is base64 as a whole: the value of a Secret, or a block without its BEGIN and END. */
function base64Form(text: string, plain: Plain): Form | undefined {
  const base64 = text.replace(/\s/g, '');
  if (!isBase64(base64)) return undefined;
  const inner = Buffer.from(base64, 'base64');
  const decode = (file: string) => `${plain(file)} | base64 -di`;
  if (inner.includes('-----BEGIN '))
    return { name: 'base64-encoded PEM, as in a Secret or a kubeconfig', holds: all, convert: decode };
  const { name, holds = [], convert } = binaryForm(inner) ?? {};
  if (name === undefined) return undefined;
  return {
    name: `the base64 encoding of ${name}`,
    holds,
    convert: convert && ((file, ...rest) => `${decode(file)} | ${convert('/dev/stdin', ...rest)}`),
  };
}

/** `-----BEGIN` in base64, and what follows it. */
const encodedPem = 'LS0tLS1CRUdJT[A-Za-z0-9+/=]*';

/** A kubeconfig, a Secret, or other YAML or JSON that has PEM in base64 among its values. */
function manifestForm(text: string, role: Role, plain: Plain): Form | undefined {
  const isKubeconfig = /\bkind"?: "?Config\b|\bclusters"?:/.test(text);
  const isSecret = /\bkind"?: ?"?Secret\b/.test(text);
  const values = [...text.matchAll(new RegExp(encodedPem, 'g'))].map(({ 0: value, index }, at) => {
    const [, field = 'a value'] = /([\w.-]+)"?[:=] ?["']?$/.exec(text.slice(Math.max(0, index - 60), index)) ?? [];
    const isKeyValue = Buffer.from(value, 'base64').includes('PRIVATE KEY-----');
    const isCaValue = /(?:^|[-_.])ca(?![a-z])|cacert|authority/i.test(field) || /^ca[A-Z]/.test(field);
    return { field, count: at + 1, role: isKeyValue ? 'key' : isCaValue ? 'ca' : 'cert' };
  });
  if (values.length === 0 && !isKubeconfig && !isSecret) return undefined;
  const name = isKubeconfig
    ? 'a kubeconfig, whose certificates are usually for the API server, not for etcd'
    : isSecret
      ? 'a Kubernetes Secret'
      : 'a text file with base64-encoded PEM values';
  const [first, ...others] = values.filter((value) => value.role === role);
  if (first === undefined) return { name, holds: [] };
  return {
    name,
    holds: [role],
    convert: (file) => `${plain(file)} | grep -o '${encodedPem}' | sed -n ${first.count}p | base64 -d`,
    cure: `to use ${first.field}${others.length > 0 ? ` (the first of ${others.length + 1})` : ''}, extract it and use the new file`,
  };
}

const wanted = {
  ca: 'pass the CA certificate, which starts with -----BEGIN CERTIFICATE-----',
  cert: 'pass the certificate, which starts with -----BEGIN CERTIFICATE-----',
  key: "pass the certificate's private key, whose first line ends with PRIVATE KEY-----",
} as const;

/** What to do about a file of this form. */
export function cureFor(file: NamedFile, role: Role, form: Form | undefined): string {
  if (form?.convert === undefined || !form.holds.includes(role)) return wanted[role];
  const command = `${form.convert(pathWord(file.path), role, file)} > ${freeName(file, role, '.pem')}`;
  const mayHoldKey = form.holds.includes('key');
  return `${form.cure ?? 'convert it, and use the new file'}: ${mayHoldKey ? privately(command) : command}`;
}
