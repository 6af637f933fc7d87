import { shorten } from '../../text/shorten.ts';

/** One line of etcd's own log. */
export type LogLine = {
  /** Wall ms; undefined where neither the line nor what stands before it says a time. */
  readonly at?: number | undefined;
  readonly level: 'debug' | 'info' | 'warning' | 'error' | 'fatal' | 'unknown';
  readonly message: string;
  /** What stands beside the message, as text; none in the older form, which has it all in the message. */
  readonly fields: Readonly<Record<string, string>>;
};

const levels: Readonly<Record<string, LogLine['level']>> = {
  debug: 'debug',
  info: 'info',
  warn: 'warning',
  error: 'error',
  dpanic: 'fatal',
  panic: 'fatal',
  fatal: 'fatal',
  // The letters of the older form: critical, error, warning, notice, information, debug, trace.
  C: 'fatal',
  E: 'error',
  W: 'warning',
  N: 'info',
  I: 'info',
  D: 'debug',
  T: 'debug',
};

/** Programs that are etcd, have it in them, or start it: what a line without a form of its own must name. */
const runner = '(?:etcd|k3s|rke2|k0s|microk8s|docker|podman)';

/** ★ The forms of a line. The first that fits reads it; what stands before is of the container runtime or the journal. */
const forms: readonly {
  readonly sign: RegExp;
  /** Without it the names in `sign` say all. */
  readonly read?: (match: RegExpExecArray) => LogLine | undefined;
}[] = [
  // zap, since 3.4.
  {
    sign: /^([^{]*(?:\{(?!"level":)[^{]*)*)(\{"level":.*\})\s*$/,
    read: ([, before = '', object = '']) => withTime(readZap(objectIn(object) ?? {}), before),
  },
  // zap for people: tabs between time, level, place, message and fields.
  {
    sign: /^(?<before>.*?)\t(?<level>debug|info|warn|error|dpanic|panic|fatal)\t(?:[\w./@-]+:\d+\t)?(?<message>[^\t]+)(?:\t(?<fields>\{.*\}))?$/,
  },
  // 3.3 and older, and 3.4 unless it is told otherwise.
  { sign: /^(?<before>.*?)(?<time>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+) (?<level>[CEWNIDT]) \| (?<message>.*)$/ },
  // What raft itself says there.
  { sign: /^(?<before>.*?)\braft(?<time>\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d) (?<level>[A-Z]+): (?<message>.*)$/ },
  // A program that runs etcd and writes each of its lines as a text in one of its own, as k0s does.
  {
    sign: /^(.*?)\bmsg="((?:[^"\\]|\\.)*)"/,
    read: ([, before = '', text = '']) => withTime(readLine(unquoted(text)), before),
  },
  // What Go prints when the program breaks, and when it does not know a flag.
  {
    sign: new RegExp(
      `^(?<before>(?:\\d\\S* )?(?:std(?:err|out) F )?|.*${runner}[^\\s:]{0,99}[:|\\s]+)(?<message>(?:panic|fatal error|flag provided but not defined): .*)$`,
    ),
    read: (match) => ({ ...readNamed(match), level: 'fatal' }),
  },
  // What systemd and its journal say of the service.
  {
    sign: new RegExp(
      `^(?<before>.*\\bsystemd(?:-journald)?\\[\\d+\\]: )(?<message>Suppressed \\d+ messages from \\S{0,99}${runner}.*|\\S{0,99}${runner}\\S{0,99}: Failed with result .*)$`,
    ),
  },
  // The journal has time and level for itself, so that 3.3 and older write the message alone.
  { sign: /^(?<before>(?=\d|[A-Z][a-z]{2} [ \d]\d )(?:(?!: ).)*?\betcd2?(?:\[\d+\])?: )(?<message>.*)$/ },
];

function readNamed({ groups = {} }: RegExpExecArray): LogLine {
  const { before = '', time = '', level = '', message = '', fields } = groups;
  return {
    // Of the two times, only that before the line can say its zone.
    at: timeOf(before) ?? timeOf(time.replaceAll('/', '-')),
    level: levels[level] ?? levels[level.toLowerCase()] ?? 'unknown',
    message,
    fields: textsOf((fields === undefined ? undefined : objectIn(fields)) ?? {}),
  };
}

/** ★ The keys under which others have a line as a text in an object of their own: Docker, Fluent Bit, Loki, journalctl, collectors of logs. */
const carriers = ['log', 'line', 'MESSAGE', 'message'] as const;

function readObject(object: LogObject): LogLine | undefined {
  const text = carriers.map((name) => object[name]).find((value) => typeof value === 'string');
  if (object.msg !== undefined || text === undefined) return readZap(object);
  return withTime(readLine(text.trimEnd()), String(object.time ?? ''));
}

function readZap(object: LogObject): LogLine | undefined {
  const { level, ts = '', msg = '', logger, ...fields } = textsOf(object);
  // The client of a kube-apiserver in the same process logs in the same form.
  if (level === undefined || logger === 'etcd-client' || msg === '') return undefined;
  return { at: timeOf(ts), level: levels[level] ?? 'unknown', message: msg, fields };
}

/** A line of etcd's own log in any of its forms; undefined for lines of other programs. */
export function readLine(line: string): LogLine | undefined {
  const object = line.startsWith('{') ? objectIn(line) : undefined;
  if (object !== undefined) return readObject(object);
  for (const { sign, read = readNamed } of forms) {
    const match = sign.exec(line);
    if (match === null) continue;
    const found = read(match);
    return found && { ...found, message: kept(found.message) };
  }
  return undefined;
}

/** A text without the value of a key, which releases before 3.3.9 wrote out. */
const kept = (text: string): string => shorten(text.includes('value:') ? text.replace(written, 'value:...') : text);

const written = /\bvalue:\\*".*?(?=(?<!\\)" (?:with result|took too long)|$)/gs;

function withTime(line: LogLine | undefined, before: string | undefined): LogLine | undefined {
  return line && { ...line, at: line.at ?? timeOf(before ?? '') };
}

type LogObject = Readonly<Record<string, unknown>>;

/** The object in a text; undefined when it is broken off. */
function objectIn(text: string): LogObject | undefined {
  try {
    return JSON.parse(text) as LogObject;
  } catch {
    return undefined;
  }
}

const textsOf = (object: LogObject): Record<string, string> =>
  Object.fromEntries(
    Object.entries(object).map(([name, value]) => [
      name,
      kept(typeof value === 'string' ? value : JSON.stringify(value)),
    ]),
  );

function unquoted(text: string): string {
  try {
    return String(JSON.parse(`"${text}"`));
  } catch {
    return text;
  }
}

/** The first time in a text, wall ms: of ISO 8601, in seconds since 1970, or as the system log writes it (`Dec 22 07:19:17`). */
export function timeOf(text: string, now = Date.now()): number | undefined {
  const iso = /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?(?:(Z)|([+-]\d\d):?(\d\d))?/.exec(text);
  if (iso) {
    const [, day, time, fraction = '', utc = '', hours, minutes] = iso;
    const zone = hours === undefined ? utc : `${hours}:${minutes}`;
    // Without a zone it is the time of the host.
    return valid(Date.parse(`${day}T${time}.${fraction.slice(0, 3).padEnd(3, '0')}${zone}`));
  }
  const seconds = /^\d{9,10}(?:\.\d+)?\b/.exec(text)?.[0];
  if (seconds !== undefined) return Number(seconds) * 1000;
  const [, month, day, time] = /\b([A-Z][a-z]{2}) {1,2}(\d{1,2}) (\d\d:\d\d:\d\d)\b/.exec(text) ?? [];
  if (month === undefined) return undefined;
  const year = new Date(now).getFullYear();
  const at = valid(Date.parse(`${month} ${day}, ${year} ${time}`));
  // A line has no year; none is from tomorrow.
  return at !== undefined && at > now + 86_400_000 ? valid(Date.parse(`${month} ${day}, ${year - 1} ${time}`)) : at;
}

const valid = (at: number): number | undefined => (Number.isNaN(at) ? undefined : at);
