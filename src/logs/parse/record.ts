import { isRecord, tryParseJson } from '../../util/json.ts';
import type { LogObject } from './json-text.ts';
import { applyWriterNames, copyString, type LineMeta, type WriterNames } from './line-meta.ts';
import { findTimestamp } from './timestamp.ts';

type Role = keyof WriterNames | 'line' | 'time' | 'stream' | 'part' | 'last';

/** The record keys of Docker, journalctl, Fluent Bit, Loki, Elasticsearch and others, in order of precedence. */
const keysByRole: Readonly<Record<Role, readonly string[]>> = {
  line: ['log', 'line', 'message', '@message', 'textpayload', 'body', 'content', '_raw', '_msg', 'short_message'],
  time: ['__realtime_timestamp', 'tsns', 'time', 'timestamp', '@timestamp', '_time', 'date', 'ts'],
  pod: ['pod', 'pod_name', 'pod.name'],
  container: ['container', 'container_name', 'container.name', 'compose_service'],
  program: [
    'syslog_identifier',
    'ident',
    'appname',
    'programname',
    'process.name',
    '_comm',
    '_systemd_unit',
    'unit',
    'app',
  ],
  pid: ['_pid', 'pid'],
  host: ['_hostname', 'hostname', 'host', 'host.name', 'node_name'],
  path: ['filename', 'log.file.path'],
  stream: ['stream'],
  part: ['_p', 'logtag', 'partial_message', 'container_partial_message', '_line_break'],
  last: ['partial_last'],
};

const roles = new Map(
  Object.entries(keysByRole).flatMap(([role, names]) =>
    names.map((name, rank) => [name, { role: role as Role, rank }]),
  ),
);

/** Keys that only group others. */
const groupPrefix = /^(?:(?:_source|fields|labels|stream|kubernetes|k8s|resource|attributes|attrs)(?:\.|$))+/;

/** A log has few keys and many records. */
const keyCache = new Map<string, string>();

function normalizeKey(key: string): string {
  const cached = keyCache.get(key);
  if (cached !== undefined || key.length > 99) return cached ?? '?';
  if (keyCache.size > 1000) keyCache.clear();
  const name = key.toLowerCase().replace(groupPrefix, '');
  keyCache.set(key, name);
  return name;
}

/** Whether a column with this name holds the log line or its message. */
export const isLineColumn = (key: string): boolean =>
  roles.get(normalizeKey(key))?.role === 'line' || key === 'msg' || key === '_source';

/** Whether this is etcd's own object, without keys added by a log collector. */
export const isBareZapObject = (object: LogObject): boolean =>
  object.msg !== undefined &&
  (object.kubernetes ?? object.stream ?? object['@timestamp'] ?? object.log ?? object.date) === undefined &&
  (object.container_name ?? object.container ?? object.pod ?? object.time ?? object.Time) === undefined;

/** Copies the record's metadata to `meta`. Returns its line, as an object if a collector has already parsed it. */
export function unwrapRecord(record: LogObject, meta: LineMeta): string | LogObject | undefined {
  const fields: RecordFields = {};
  collectFields(record, '', 0, fields);
  const getText = (role: Role) => {
    const value = fields[role]?.value;
    return typeof value === 'object' || value === undefined ? undefined : String(value).slice(0, 1000);
  };
  const [program, stream, part] = [getText('program'), getText('stream'), getText('part')];
  const [host, pod, container] = [getText('host'), getText('pod'), getText('container')];
  applyWriterNames(meta, { host, pod, container, program, pid: getText('pid'), path: getText('path') });
  meta.time = findTimestamp(getText('time') ?? '') ?? meta.time;
  meta.isSyslog ||= program !== undefined && container === undefined;
  // Without --all, journalctl omits long messages.
  if (record.MESSAGE === null) meta.truncation = 'too-long';
  const line = record.MESSAGE === null ? '' : fields.line?.value;
  if (fields.zap !== undefined && !(typeof line === 'string' && line.includes('"msg"')))
    return omitCollectorKeys(fields.zap);
  if (typeof line !== 'string') return undefined;
  if (record.caller !== undefined && !line.startsWith('{'))
    return { ...omitCollectorKeys(record), msg: copyString(line) };
  meta.stream = stream ?? '';
  // Docker has no marker for a partial line, other than the missing newline.
  const isDocker =
    stream !== undefined &&
    record.log === line &&
    record.time !== undefined &&
    Object.keys(record).length <= (record.attrs ? 4 : 3);
  meta.isPartial = isDocker
    ? !line.endsWith('\n')
    : /^(?:P|true|line-max)$/.test(part ?? '') && getText('last') !== 'true';
  return line;
}

type RecordFields = { [role in Role]?: { readonly rank: number; readonly value: unknown } } & { zap?: LogObject };

function collectFields(object: LogObject, path: string, depth: number, fields: RecordFields): void {
  if (object.msg !== undefined && object.level !== undefined) fields.zap ??= object;
  for (const key in object) {
    const name = normalizeKey(path + key);
    const value = normalizeValue(name, object[key]);
    // `stream` is an object in Loki's responses, and a scalar elsewhere.
    const match = roles.get(key === 'stream' ? key : name);
    if (isRecord(value) && depth < 4) collectFields(value, name === '' ? '' : `${name}.`, depth + 1, fields);
    if (match === undefined || value === null || isRecord(value)) continue;
    if (match.rank < (fields[match.role]?.rank ?? Number.POSITIVE_INFINITY))
      fields[match.role] = { rank: match.rank, value };
  }
}

/** Unwraps journalctl's byte arrays, Elasticsearch's single-value arrays, and JSON objects in table cells. */
function normalizeValue(name: string, value: unknown): unknown {
  if (name === '' && typeof value === 'string' && value.startsWith('{')) return tryParseJson(value);
  if (!Array.isArray(value)) return value;
  return name === 'message' && value.every(Number.isInteger) ? Buffer.from(value).toString() : value[0];
}

const omitCollectorKeys = (object: LogObject): LogObject =>
  Object.fromEntries(
    Object.entries(object)
      .filter(([key]) => key === 'ts' || !(normalizeKey(key) === '' || roles.has(normalizeKey(key))))
      .map(([key, value]) => [key, typeof value === 'string' ? copyString(value) : value]),
  );
