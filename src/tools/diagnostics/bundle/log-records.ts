import { toServerEvents } from '../../../logs/events.ts';
import type { LogLine } from '../../../logs/parse/log-entry.ts';
import { hasEtcdPackage } from '../../../logs/parse/programs.ts';
import { matchLogPattern } from '../../../logs/patterns/match-pattern.ts';
import { formatJson } from '../../../text/clean.ts';
import { isSecretName, redactLogText } from '../../../text/redact-log.ts';
import { formatIsoTime } from '../../../util/time.ts';

// A bundle never copies a line of a log. It writes a JSON record from what the log reader has parsed, in a form that
// the reader accepts again.

type RecordWriter = { readonly app: string | undefined; readonly pid?: string | undefined };

const omitted = '...';

/** Most lines repeat a few messages, callers and names. */
const cache = new Map<string, string>();
const maxCacheSize = 2000;

function redact(text: string): string {
  if (cache.size >= maxCacheSize) cache.clear();
  return cache.getOrInsertComputed(text, () => redactLogText(text));
}

/** Returns undefined for a debug line that the reader ignores. Those have every request. */
export function formatEtcdRecord(line: LogLine): string | undefined {
  const { at, level, message, fields, program } = line;
  if (level === 'debug' && matchLogPattern(line) === undefined) return undefined;
  const [ts, msg] = [formatTime(at), redact(message)];
  if (program !== undefined) return formatProgramRecord({ app: 'k3s' }, `time="${ts}" level=fatal msg="${msg}"`, at);
  if (level === 'unknown')
    return formatJson({ time: ts, app: 'etcd', level, msg: isKnownMessage(line) ? msg : omitted });
  const kept = Object.entries(fields)
    .filter(([name]) => /^[a-z][\w .-]{0,59}$/i.test(name) && redact(name) === name)
    .map(([name, value]) => [name, redactField(name, value)]);
  return formatJson({ level: level === 'warning' ? 'warn' : level, ts, msg, ...Object.fromEntries(kept) });
}

/** A line of systemd or the kernel. The description of a transient unit is its command line. */
export const formatServiceRecord = (writer: RecordWriter, text: string, at: number | undefined): string =>
  formatProgramRecord(writer, text.replace(/(?<=\.(?:service|scope)) - .*/s, '.'), at);

export const formatProgramRecord = (writer: RecordWriter, text: string, at: number | undefined): string =>
  formatJson({ time: formatTime(at), ...writer, message: redact(text) });

/** What a program that runs or uses etcd says about it. */
export const formatClientRecord = (writer: RecordWriter, { level, message, at }: LogLine): string =>
  formatJson({ time: formatTime(at), ...writer, message: `level=${level} msg=${JSON.stringify(redact(message))}` });

/** `reason` is the container runtime's, such as `OOMKilled`. */
export const formatContainerExit = (exitCode: number, reason: string | undefined, at: number | undefined): string =>
  formatJson({
    time: formatTime(at),
    container: 'etcd',
    message: `exited with code ${exitCode}${reason === undefined ? '' : ` (${reason})`}`,
  });

/** Reads as an unparsed line of etcd, so that a copy with a gap cannot be OK. */
export const formatGapRecord = (reason: string, at: number | undefined): string =>
  formatJson({ ts: formatTime(at) ?? '', app: 'etcd', omitted: redact(reason) });

const formatTime = (at: number | undefined) => (at === undefined ? undefined : formatIsoTime(at));

/** A line without a level is anything that the unit printed, such as the trace of a start script. */
const isKnownMessage = (line: LogLine): boolean =>
  hasEtcdPackage(line.message) || matchLogPattern(line) !== undefined || toServerEvents(line, undefined).length > 0;

/** The last word of the fields that hold errors, names, addresses, paths, versions and traces. */
const textField =
  /(?:^|[- ])(?:caller|stacktrace|error|panic|reason|alarm|signal|prefix|type|method|job|user|names?|ids?|from|to|remote|host|addr|address(?:es)?|urls?|endpoints?|target|path|dir|file|filename|os|arch|flag|version|sha|size|state|status|mode|attributes|detail|steps|start|end|time|output|traffic|cluster)$/;
/** Numbers, durations, booleans and member IDs. */
const plainValue = /^(?:-?\d{1,20}(?:\.\d+)?|(?:\d{1,9}(?:\.\d+)?(?:[n\u00b5um]?s|[mh])){1,3}|true|false|null|\[\]|)$/;

function redactField(name: string, value: string): string {
  if (isSecretName(name)) return omitted;
  if (name === 'environment-variable') return /^\w*/.exec(value)?.[0] ?? '';
  if (['request', 'request content', 'response'].includes(name)) return redactRequest(value);
  if (plainValue.test(value)) return value;
  return textField.test(name) ? redact(value) : omitted;
}

/** The tokens of protobuf's text format: a field with a string or a scalar, the start of a message, and its end. */
const requestToken = /(?:\b(\w+): ?)?("(?:[^"\\]|\\.)*"?)|\b\w+: ?(?:[<{]|-?\d+\b|[A-Z_]+\b|true|false|\.\.\.)|[>}]/gs;
const nameFields = ['key', 'range_end', 'username', 'name', 'role'];

/** Keeps the structure and numbers of a request, and of its strings only keys and names. */
function redactRequest(text: string): string {
  const tokens = [...text.matchAll(requestToken)].map(([token, name = '', string]) => {
    if (string === undefined) return token;
    return nameFields.includes(name) ? token : `${name}:${omitted}`;
  });
  return redact(tokens.join(' '));
}
