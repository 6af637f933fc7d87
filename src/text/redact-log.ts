import { redactUrls } from './clean.ts';
import { isRandomText } from './secrets.ts';

/**
 * Replaces values and credentials in the free text of a log line with `...`. It finds a secret by its label or its
 * form, so it misses an ordinary word without a label.
 */
export function redactLogText(text: string): string {
  return rules
    .reduce((rest, [pattern, replacement]) => rest.replace(pattern, replacement), redactUrls(text))
    .replace(urlPath, (url, origin: string, path: string) => (publicPath.test(path) ? url : hidePath(origin, path)))
    .replace(base64Run, (run) => (isEncoded(run) ? '...' : run));
}

/** Whether a flag, variable or field with this name can hold a secret or a stored value. */
export const isSecretName = (name: string): boolean => secretName.test(name);

const raw = String.raw;
const secretWords =
  'pass(?:word|wd|phrase)|(?<!by|com)pass(?=\\\\*["\']|=)|pwd|secret|token|credential|(?:access|api|private)[-_]?key|datastore[-_]endpoint';
const secretName = new RegExp(`${secretWords}|authorization|discovery|value`, 'i');
const label = raw`(?:${secretWords})[\w-]{0,20}`;
/** A string at any depth of escaping, or the rest of the text if it is not closed. */
const quoted = raw`(?<escape>\\{0,15})"(?:.*?(?<!\\)(?:\k<escape>\k<escape>\\\\)*\k<escape>"|.*)|'[^']*'?`;
/** In a Go error, a colon after a word such as "token" introduces the cause. */
const errorCause = raw`(?:context|rpc|etcdserver|auth|failed|invalid|no|not|open|permission|unable|token|dial|Get|Post)[ :]`;

/** What precedes a secret. */
const secretPrefixes = [
  raw`${label}(?:\\*["'])?(?: ?=>? ?|: ?(?! |${errorCause}))`,
  raw`(?:--|(?<![\w-])-)(?:[\w-]{0,30}-)?${label} +(?!-)`,
  raw`--user[ =][^\s:]{1,99}:`,
  raw`\b(?:Bearer|authorization\W{1,9}Basic) +(?!token\b)`,
  raw`environment variable \w{1,99}=|deleting token `,
];

const rules: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/-----BEGIN [A-Z\d ]{0,30}PRIVATE KEY.*?(?:-----END [A-Z\d ]{1,40}-----|$)/gs, '...'],
  // A stored value can contain anything, so only the outcome that etcd appends to a request ends it.
  [/(\b(?:prev_?)?val(?:ue)?(?:\\*")?:(?: (?=\\*"))?)\S.*?(?=(?<!\\)" (?:with result|took too long)|$)/gis, '$1...'],
  // Go prints bytes as decimal or hexadecimal numbers.
  [/\[(?:\d{1,3}[ ,]{1,2}){3,}\d{0,3}\]?|\{(?:0x[\da-f]{1,2}, ){3,}\w{0,4}\}?/g, '[...]'],
  [
    new RegExp(
      raw`(invalid (?:boolean )?value )\\*".{0,2000}(?= for (?:flag )?[\w-]{0,40}(?:${secretWords}|discovery))`,
      'gis',
    ),
    '$1...',
  ],
  [new RegExp(raw`(${secretPrefixes.join('|')})(?:${quoted}|\[[^\]]*\]?|\S+)`, 'gis'), '$1...'],
  // A password in a URL can contain any character.
  [/(:\/\/)[^\s@/:]{0,99}:(?!\d{1,5}(?:[/,"]|$))\S{1,300}@/g, '$1'],
  // Proxies and database drivers accept user:password@host without a scheme. image:tag@digest is not a secret.
  [/(?<![\w./:-])([\w.-]{1,99}:)(?!\/\/)[^\s"]{1,300}@(?!sha256:|v\d+\.\d)/g, '$1...@'],
  // The keys of a Secret can have any name, and its values can contain braces.
  [/(\b(?:string)?data\\*"?: ?(?:\{|map\[)).*/gis, '$1...'],
  [/\bA[KS]IA[A-Z\d]{16}\b/g, '...'],
  [/\bK10[\da-f]{3,}::\S+|\bK10[\da-f]{64}/g, 'K10...'],
  // A JWT, a bootstrap token of Kubernetes, a simple token of etcd, and a bcrypt hash.
  [
    /\beyJ[\w-]{8,}(?:\.[\w-]*){0,2}|(?<![\w.-])[a-z\d]{6}\.[a-z\d]{16}(?![\w-]|\.\w)|\b[A-Za-z]{16}\.\d+\b|\$2[aby]\$\S+/g,
    '...',
  ],
  // K3s generates such tokens. In a path, they are the ID of a pod or a container.
  [/(?<![\w/-])[\da-f]{32,}\b/g, '...'],
];

/** The path of a discovery URL is its token. */
const urlPath = /(\bhttps?:\/\/[^\s/"'<>,]+)(\/[^\s"'<>,?:;)\]\\]+)/g;
const publicPath =
  /^\/(?:\.\.\.|(?:raft|v3\w{0,5}|v1-(?:k3s|rke2)|apis?|db|downgrade|leases|members|readyz|livez)(?:\/.*)?|version|health|metrics|cacerts|v2(?:\/machines|\/members)?)\.?$/;
const hidePath = (origin: string, path: string): string => `${origin}${path.startsWith('/v2/') ? '/v2' : ''}/...`;

const base64Run = /[\w+/-]{20,}=*/g;

function isEncoded(run: string): boolean {
  const isPadded = run.length % 4 === 0 && /^[A-Za-z\d+/]+=+$/.test(run) && /\d/.test(run);
  return isPadded || (isRandomText(run) && !(run.length < 40 && hasOnlyWords(run)));
}

const hasOnlyWords = (run: string): boolean =>
  run.split(/[/_-]|(?<=[a-z])(?=[A-Z])/).every((word) => /^(?:[A-Z]{0,4}[a-z]{2,}|[A-Z]{2,}|\d*)$/.test(word));

/** Removes credentials and shortens the text. A long text keeps its end, where a Go error has its cause. */
export function quoteLogText(raw: string, maxLength = 240): string {
  const text = redactLogText(raw);
  if (text.length <= maxLength) return text;
  const kept = maxLength > 100 ? maxLength / 2 : 0;
  return `${text.slice(0, maxLength - kept)}...${text.slice(text.length - kept)}`;
}
