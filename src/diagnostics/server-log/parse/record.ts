import { type Around, copyOf, type Names, noteNames } from './around.ts';
import { isObject, type LogObject, parsed } from './json-text.ts';
import { stampIn } from './stamp.ts';

type Role = keyof Names | 'line' | 'time' | 'stream' | 'part' | 'last';

/** ★ The keys of the records in which Docker, journalctl, Fluent Bit, Loki, Elasticsearch and others keep a line. Of each row the first counts. */
const keys: Readonly<Record<Role, readonly string[]>> = {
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
  Object.entries(keys).flatMap(([role, names]) => names.map((name, rank) => [name, { role: role as Role, rank }])),
);

/** Keys that only group others. */
const groups = /^(?:(?:_source|fields|labels|stream|kubernetes|k8s|resource|attributes|attrs)(?:\.|$))+/;

/** A log has few keys and many records. */
const shortNames = new Map<string, string>();

function shortName(key: string): string {
  const known = shortNames.get(key);
  if (known !== undefined || key.length > 99) return known ?? '?';
  if (shortNames.size > 1000) shortNames.clear();
  const name = key.toLowerCase().replace(groups, '');
  shortNames.set(key, name);
  return name;
}

/** Whether a column of this name has the line, or the message of one. */
export const holdsLine = (key: string): boolean =>
  roles.get(shortName(key))?.role === 'line' || key === 'msg' || key === '_source';

/** Whether this is etcd's own object, to which no collector has added its keys. */
export const isBare = (object: LogObject): boolean =>
  object.msg !== undefined &&
  (object.kubernetes ?? object.stream ?? object['@timestamp'] ?? object.log ?? object.date) === undefined &&
  (object.container_name ?? object.container ?? object.pod ?? object.time ?? object.Time) === undefined;

/** Notes what a record says of its line. Returns the line: as text, or as an object where a collector has parsed it. */
export function openRecord(record: LogObject, around: Around): string | LogObject | undefined {
  const found: Found = {};
  collect(record, '', 0, found);
  const text = (role: Role) => {
    const value = found[role]?.value;
    return typeof value === 'object' || value === undefined ? undefined : String(value).slice(0, 1000);
  };
  const [program, stream, part] = [text('program'), text('stream'), text('part')];
  const [host, pod, container] = [text('host'), text('pod'), text('container')];
  noteNames(around, { host, pod, container, program, pid: text('pid'), path: text('path') });
  around.time = stampIn(text('time') ?? '') ?? around.time;
  around.isSystemLog ||= program !== undefined && container === undefined;
  // Without --all, journalctl leaves out a long message.
  if (record.MESSAGE === null) around.cut = 'too-long';
  const line = record.MESSAGE === null ? '' : found.line?.value;
  if (found.zap !== undefined && !(typeof line === 'string' && line.includes('"msg"'))) return ownKeysOf(found.zap);
  if (typeof line !== 'string') return undefined;
  if (record.caller !== undefined && !line.startsWith('{')) return { ...ownKeysOf(record), msg: copyOf(line) };
  around.stream = stream ?? '';
  // Docker marks nothing: a part has no line end.
  const isOfDocker =
    stream !== undefined &&
    record.log === line &&
    record.time !== undefined &&
    Object.keys(record).length <= (record.attrs ? 4 : 3);
  around.isPart = isOfDocker
    ? !line.endsWith('\n')
    : /^(?:P|true|line-max)$/.test(part ?? '') && text('last') !== 'true';
  return line;
}

type Found = { [role in Role]?: { readonly rank: number; readonly value: unknown } } & { zap?: LogObject };

function collect(object: LogObject, path: string, depth: number, found: Found): void {
  if (object.msg !== undefined && object.level !== undefined) found.zap ??= object;
  for (const key in object) {
    const name = shortName(path + key);
    const value = plainValue(name, object[key]);
    // A group in Loki's answers, a plain value elsewhere.
    const known = roles.get(key === 'stream' ? key : name);
    if (isObject(value) && depth < 4) collect(value, name === '' ? '' : `${name}.`, depth + 1, found);
    if (known === undefined || value === null || isObject(value)) continue;
    if (known.rank < (found[known.role]?.rank ?? Number.POSITIVE_INFINITY))
      found[known.role] = { rank: known.rank, value };
  }
}

/** journalctl writes a text with unusual characters as its bytes, Elasticsearch each field as a list, and a table has objects as text. */
function plainValue(name: string, value: unknown): unknown {
  if (name === '' && typeof value === 'string' && value.startsWith('{')) return parsed(value);
  if (!Array.isArray(value)) return value;
  return name === 'message' && value.every(Number.isInteger) ? Buffer.from(value).toString() : value[0];
}

const ownKeysOf = (object: LogObject): LogObject =>
  Object.fromEntries(
    Object.entries(object)
      .filter(([key]) => key === 'ts' || !(shortName(key) === '' || roles.has(shortName(key))))
      .map(([key, value]) => [key, typeof value === 'string' ? copyOf(value) : value]),
  );
