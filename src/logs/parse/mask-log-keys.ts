import { hasKeyMask, maskKey } from '../../text/key-mask.ts';
import type { LogEntryHandler, LogLine, ServerLogEntry } from './log-entry.ts';

/** Masks the keys in each entry before the handler sees it. */
export const maskLogKeys = (emit: LogEntryHandler): LogEntryHandler =>
  hasKeyMask() ? (entry) => emit(maskEntry(entry)) : emit;

function maskEntry(entry: ServerLogEntry): ServerLogEntry {
  if (entry.kind === 'etcd') return { ...entry, line: maskLine(entry.line) };
  return entry.kind === 'other' ? { ...entry, text: maskQuotedKeys(entry.text) } : entry;
}

function maskLine(line: LogLine): LogLine {
  // `end` is a time in a trace, and the end of a range only beside a key.
  const isKeyField = (name: string) => keyField.test(name) || (name === 'end' && 'key' in line.fields);
  const fields = Object.entries(line.fields).map(([name, value]) => [
    name,
    isKeyField(name) ? maskPlainKey(value) : maskText(value),
  ]);
  return { ...line, message: maskText(line.message), fields: Object.fromEntries(fields) };
}

const raw = String.raw;
const keyField = /^(?:(?:request )?key|range[-_](?:begin|end))$/;

/** A key of a request, at any depth of escaping. In a truncated line, it lacks the closing quote. */
const quotedKey =
  /(?<label>\b(?:key|range_end)(?:\\*")?[:=] ?(?<escape>\\{0,15})")(?<key>.*?)(?=(?<!\\)(?<tail>(?:\k<escape>\k<escape>\\\\)*)\k<escape>"|$)\k<tail>/gs;

/** A trace does not quote its keys, so only the name of the next field ends one. */
const nextTraceField = 'range_begin|range_end|req_size|response_count|response_revision|limit|read_only';

const plainKeys = [
  new RegExp(raw`(?<=(?:\{|; )(?:key|range_begin|range_end):).*?(?=; (?:${nextTraceField}):|; \}(?:$| \()|$)`, 'gs'),
  // The legacy format of etcd 3.4 has no fields.
  /(?<=\b(?:revoked|permission of) key ).*?(?= from role \S+$| is updated as \w+$|$)/gs,
  /(?<=\bon empty keyIndex ).*/gs,
];

/** Every pattern above contains one of these words, and most text has neither. */
const keyWord = /key|range_/;

function maskText(text: string): string {
  if (!keyWord.test(text)) return text;
  return plainKeys.reduce((rest, pattern) => rest.replace(pattern, maskPlainKey), maskQuotedKeys(text));
}

const maskPlainKey = (text: string): string => maskBytes(Buffer.from(text)) ?? text;

function maskQuotedKeys(text: string): string {
  return text.replace(quotedKey, (match: string, label: string, backslashes: string) => {
    let bytes = Buffer.from(match.slice(label.length));
    // Each level of quoting doubles the backslashes before a quote and adds one.
    for (let level = 0; level <= Math.log2(backslashes.length + 1); level += 1) bytes = unescapeGoString(bytes);
    const masked = maskBytes(bytes);
    return masked === undefined ? match : label + masked;
  });
}

/** Returns undefined if the key is shown as it is. */
function maskBytes(key: Uint8Array): string | undefined {
  const masked = maskKey(key);
  return masked === key ? undefined : Buffer.from(masked).toString();
}

const controlCharacters: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Restores the stored bytes, so that a key has the same hash in the log as in the WAL. */
function unescapeGoString(bytes: Buffer): Buffer<ArrayBuffer> {
  const text = bytes.toString('latin1').replace(/\\(?:[0-3][0-7]{2}|x[\da-f]{2}|u[\da-f]{4}|.)/gs, (sequence) => {
    const kind = sequence.charAt(1);
    if (sequence.length === 2) return controlCharacters[kind] ?? kind;
    if (kind === 'u') return Buffer.from(JSON.parse(`"${sequence}"`)).toString('latin1');
    return String.fromCharCode(kind === 'x' ? Number(`0${sequence.slice(1)}`) : Number(`0o${sequence.slice(1)}`));
  });
  return Buffer.from(text, 'latin1');
}
