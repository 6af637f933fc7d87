import {
  createLinePrefixes,
  isoTimeSource as isoTime,
  type LinePrefix,
  nameSource as name,
  sinceBootSource as sinceBoot,
  timeSource as time,
} from '../../system/input/lines/prefixes.ts';
import { crashPrefix } from './crash.ts';
import { type LogObject, parseStringLiteral } from './json-text.ts';
import { applyWriterNames, type LineMeta, type WriterNames } from './line-meta.ts';
import { classifyProgram } from './programs.ts';
import { parseQuotedCell } from './table.ts';
import { findTimestamp } from './timestamp.ts';

const raw = String.raw;
/** The start of a log line. Envelopes that look like ordinary words must be followed by this. */
const lineStart = raw`(?:\{\s?"|${time}\s|raft\d{4}/|[IWEF]\d{4} \d\d:|\[pod/|time="|${crashPrefix})`;

/** The groups `time`, `stream` and those of `WriterNames` are copied to the line's metadata. */
type Envelope = LinePrefix & {
  /** Extracts the content. The default is the rest of the line. */
  readonly unwrap?: (rest: string, meta: LineMeta, match: RegExpExecArray) => string | LogObject | undefined;
};

const anchor = (source: string) => new RegExp(`^${source}`);

const prefixes = createLinePrefixes(lineStart, crashPrefix);

/** The wrappers that tools add to a line. The first match is stripped, and the content is matched again. */
const envelopes: readonly Envelope[] = [
  {
    ...prefixes.cri,
    unwrap(rest, meta, { groups }) {
      meta.isPartial = groups?.mark === 'P';
      return rest;
    },
  },
  // dmesg, also with -T and from Talos. A journal with times since boot names the program of each line.
  {
    regex: anchor(
      raw`(?:${sinceBoot}|\[\w{3} (?<day>\w{3} [ \d]?\d) (?<clock>[\d:]{8}) (?<year>\d{4})\]|(?:(?<host>[\da-f.:]{3,45}): )?kern: +\w+: \[(?<time>${isoTime})\]:) (?!${lineStart}|[^{]{0,300}\{"|(?:\S+ )?(?:\S+\[\d+\]|kernel|systemd|etcd): (?!segfault|page alloc))`,
    ),
    isOuter: true,
    unwrap(rest, meta, { groups: { day, year, clock } = {} }) {
      if (day !== undefined) meta.time = findTimestamp(`${day} ${year} ${clock}`);
      meta.program = 'kernel';
      meta.isSyslog = true;
      return rest;
    },
  },
  { ...prefixes.syslog, unwrap: unwrapSyslog },
  { ...prefixes.process, unwrap: unwrapSyslog },
  // RFC 5424 syslog.
  {
    regex: anchor(
      raw`(?:\d{1,6} )?<\d{1,3}>1 (?<time>\S{1,40}) (?<host>\S{1,255}) (?<program>\S{1,99}) (?<pid>\S{1,99}) \S{1,99} (?:-|(?:\[(?:[^\]\\]|\\.){0,999}\]){1,9})(?: {1,2}|$)`,
    ),
    unwrap: unwrapSyslog,
  },
  prefixes.kubectl,
  // Fluentd in a file.
  { regex: anchor(raw`(?<time>${isoTime})\t\S{1,999}\t(?=\{")`) },
  prefixes.timestamp,
  // The labels of logcli.
  {
    regex: anchor(raw`\{(?:\w{1,99}="(?:[^"\\]|\\.){0,999}"(?:, )?){0,99}\} +`),
    unwrap(rest, meta, [labels]) {
      const label = (key: string) => new RegExp(`[{ ](?:${key})="([^"]+)"`).exec(labels)?.[1];
      const [pod, container] = [label('pod|pod_name'), label('container|container_name')];
      const [program, host] = [label('syslog_identifier|unit|app'), label('host|hostname')];
      applyWriterNames(meta, { pod, container, program, host, path: label('filename') });
      return rest;
    },
  },
  prefixes.compose,
  // docker compose's message about a container exit.
  { regex: anchor(raw`(?<container>\w[\w.-]{1,252}) (?=exited with code \d)`) },
  // k0s, which quotes each line of its child processes inside one of its own.
  { regex: anchor(raw`time="(?<time>[^"]{1,40})" level=\w{1,9} msg=(?=")`), unwrap: unwrapK0s },
  // Fluent Bit on stdout, and in a file.
  {
    regex: anchor(raw`\[\d{1,9}\] \S{1,999}: \[\[?(?<time>[\d.]{10,20}), (?:\{[^{}]{0,999}\}\], )?(?=\{")`),
    unwrap: parseFluentBitRecord,
  },
  { regex: anchor(raw`\S{1,999}: \[(?<time>[\d.]{10,20}), (?=\{")`) },
  // journalctl -o json-seq and json-sse.
  { regex: anchor(raw`(?:\x1e|data: )(?=\{)`) },
  prefixes.grep,
  prefixes.host,
  // stern, with or without the namespace.
  {
    regex: anchor(raw`(?:${name} )??(?<pod>${name}) (?<container>${name}) (?=${lineStart}| {0,9}etcd \[flags\])`),
    isOuter: true,
  },
  { regex: anchor(raw`[ \t]{1,999}(?=\S)(?!${crashPrefix})(?=${lineStart}|\S{1,253} +\|)`) },
];

/** Strips the outermost envelope into `meta`. Returns undefined if there is none. */
export function stripEnvelope(text: string, meta: LineMeta): string | LogObject | undefined {
  for (const { regex, isOuter, unwrap } of envelopes) {
    const match = isOuter && meta.program !== undefined ? null : regex.exec(text);
    if (match === null) continue;
    const { groups } = match;
    if (groups !== undefined) {
      applyWriterNames(meta, groups as WriterNames);
      meta.stream = groups.stream;
      const timestamp = groups.time === undefined ? undefined : findTimestamp(groups.time);
      // The inner timestamp is closer to the event, but can lack a time zone.
      if (timestamp !== undefined && (timestamp.offsetMs !== undefined || meta.time?.offsetMs === undefined))
        meta.time = timestamp;
    }
    const rest = text.slice(match[0].length);
    return unwrap === undefined ? rest : unwrap(rest, meta, match);
  }
  return undefined;
}

const kernelPrefix = anchor(`${sinceBoot} `);

function unwrapSyslog(rest: string, meta: LineMeta): string {
  meta.isSyslog = true;
  // The kernel starts this message with the process, which looks like its writer.
  if (rest.startsWith('segfault at ')) {
    const task = `${meta.program}[${meta.pid}]`;
    meta.program = 'kernel';
    return `${task}: ${rest}`;
  }
  return meta.program === 'kernel' ? rest.replace(kernelPrefix, '') : rest;
}

const innerLine = anchor(lineStart);

function unwrapK0s(rest: string, meta: LineMeta): string | undefined {
  const { value, isComplete, end } = parseStringLiteral(rest, 0);
  const program = / component=([\w-]{1,99})/.exec(rest.slice(end))?.[1];
  const isEtcd = program !== undefined && classifyProgram(program).kind === 'etcd';
  // k0s and K3s write their own lines in the same format.
  if (!innerLine.test(value) && !isEtcd) return undefined;
  applyWriterNames(meta, { program });
  meta.isSyslog = false;
  if (!isComplete) meta.truncation ??= 'cut';
  const error = / error=("?)/.exec(rest.slice(end));
  if (error === null) return value;
  const field = rest.slice(end + error.index + ' error='.length);
  return `${value}: ${error[1] ? parseStringLiteral(field, 0).value : field.replace(/ .*/, '')}`;
}

/** Parses `{"key"=>"value", "group"=>{"key"=>1}}]`, where quotes inside values are not escaped. */
function parseFluentBitRecord(rest: string): LogObject {
  const parts = rest.split(/(?:^\{|, |(?<==>)\{)"([^"]{1,99})"=>/, 400);
  const record: Record<string, string> = {};
  for (let index = 1; index < parts.length; index += 2) {
    const value = parts[index + 1] ?? '';
    const end = value.lastIndexOf('"');
    const text = value.startsWith('"') ? value.slice(1, end > 0 ? end : undefined) : /^[\w.-]*/.exec(value)?.[0];
    if (text) record[parts[index] ?? ''] ??= text;
  }
  return record;
}

const embeddedLine = new RegExp(
  raw`"\{""\w{1,20}""|"\{\\"\w{1,20}\\"|\{ ?"[\w@]{1,30}" ?:|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{1,9} [CEWNIDT] \| |\braft\d{4}/|${isoTime}\t(?:debug|info|warn|error|d?panic|fatal)\t|(?<=[\s:|\]])${crashPrefix}`,
);
const crashStart = anchor(crashPrefix);

/** Searches for a log line after an unrecognized prefix. */
export function stripUnknownPrefix(text: string, meta: LineMeta): string | undefined {
  // A klog line can quote anything.
  if (/^[IWEF]\d{4} /.test(text)) return undefined;
  const { index = 0, 0: found = '' } = embeddedLine.exec(text.slice(0, 2000)) ?? {};
  if (found.includes('{') && !text.includes('level', index)) return undefined;
  const prefix = text.slice(0, index);
  if (found.startsWith('"')) {
    meta.time ??= findTimestamp(prefix);
    return found[2] === '"' ? parseQuotedCell(text, index) : parseStringLiteral(text, index).value;
  }
  if (index === 0) return undefined;
  // Any program can mention a panic in a sentence.
  const hasEtcdName = () =>
    meta.program === undefined && prefix.split(/[^\w.-]+/).some((word) => classifyProgram(word).kind === 'etcd');
  if (crashStart.test(found) && !hasEtcdName()) return undefined;
  meta.time ??= findTimestamp(prefix);
  return text.slice(index);
}

const anyLineStart = anchor(
  raw`(?:\s{0,99}${lineStart}|\s*$|<\d{1,3}>|${sinceBoot}|(?:\d\d:\d\d:\d\d +)?\w${name} +\||-- |${'`'}{3}|goroutine \d|\x1e|data: \{)`,
);

/** Whether the text clearly starts a new line, rather than continuing a wrapped one. */
export const isLineStart = (text: string): boolean => anyLineStart.test(text);
