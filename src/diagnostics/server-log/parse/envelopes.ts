import { type Around, type Names, noteNames } from './around.ts';
import { crashSign } from './crash.ts';
import { type LogObject, stringAt } from './json-text.ts';
import { programOf } from './programs.ts';
import { stampIn } from './stamp.ts';
import { cellAt } from './table.ts';

const raw = String.raw;
const clock = raw`\d\d:\d\d:\d\d(?:[.,]\d{1,9})?`;
const isoTime = raw`\d{4}-\d\d-\d\d[T ]${clock}(?:Z|[+-]\d\d:?\d\d)?`;
const time = raw`(?:${isoTime}|[A-Z][a-z]{2} (?:[ \d]?\d(?:,? \d{4}(?: @)?)? ${clock}|\d{4}-\d\d-\d\d ${clock} [\w+-]{1,6})|\d{10}(?:\.\d{1,9}|\d{3,9})?)`;
const sinceBoot = raw`\[ {0,9}\d{1,9}\.\d{6}(?: <[ \d.*]{1,20}>| {1,20})?\]`;
const name = raw`[\w][\w.-]{0,252}`;
/** How a line begins, for envelopes that cannot be told from words otherwise. */
const beginning = raw`(?:\{\s?"|${time}\s|raft\d{4}/|[IWEF]\d{4} \d\d:|\[pod/|time="|${crashSign})`;

type Envelope = {
  /** Groups with the names of `Names`, `time` and `stream` are noted. */
  readonly sign: RegExp;
  /** Whether it counts only while no program is named. */
  readonly isOuter?: boolean;
  /** Returns what is inside. Without it that is the rest of the line. */
  readonly open?: (rest: string, around: Around, match: RegExpExecArray) => string | LogObject | undefined;
};

const at = (source: string) => new RegExp(`^${source}`);

/** ★ What may stand around a line. The first that fits is taken off, and then the next one inside. */
const envelopes: readonly Envelope[] = [
  // containerd and CRI-O.
  {
    sign: at(`(?<time>${isoTime}) (?<stream>std(?:err|out)) (?<mark>[FP])(?: |$)`),
    open(rest, around, { groups }) {
      around.isPart = groups?.mark === 'P';
      return rest;
    },
  },
  // journalctl in its short forms, and the system log.
  {
    sign: at(
      raw`(?:<\d{1,3}>)?(?:(?<time>${time})|${sinceBoot}) (?!${crashSign}|Trace\[)(?:(?<host>${name}) |(?=\S{1,99}\[\d|kernel:|etcd:))(?!${crashSign})(?<program>[\w(/][\w.@/()\\-]{0,199})(?:\[(?<pid>\d{1,10})\])?:(?: |$)`,
    ),
    open: inSystemLog,
  },
  // The system log by RFC 5424.
  {
    sign: at(
      raw`(?:\d{1,6} )?<\d{1,3}>1 (?<time>\S{1,40}) (?<host>\S{1,255}) (?<program>\S{1,99}) (?<pid>\S{1,99}) \S{1,99} (?:-|(?:\[(?:[^\]\\]|\\.){0,999}\]){1,9})(?: {1,2}|$)`,
    ),
    open: inSystemLog,
  },
  // kubectl logs --prefix.
  { sign: at(raw`\[pod/(?<pod>${name})/(?<container>${name})\](?: |$)`) },
  // Fluentd in a file.
  { sign: at(raw`(?<time>${isoTime})\t\S{1,999}\t(?=\{")`) },
  // kubectl logs --timestamps, logcli, Grafana's download as text.
  { sign: at(raw`\[?(?<time>${time})\]?(?: \| |[ \t]|$)(?![CEWNIDT] ?(?:[|>$\u2026.]|$))`) },
  // The labels of logcli.
  {
    sign: at(raw`\{(?:\w{1,99}="(?:[^"\\]|\\.){0,999}"(?:, )?){0,99}\} +`),
    open(rest, around, [labels]) {
      const label = (key: string) => new RegExp(`[{ ](?:${key})="([^"]+)"`).exec(labels)?.[1];
      const [pod, container] = [label('pod|pod_name'), label('container|container_name')];
      const [program, host] = [label('syslog_identifier|unit|app'), label('host|hostname')];
      noteNames(around, { pod, container, program, host, path: label('filename') });
      return rest;
    },
  },
  // docker compose and goreman; docker service logs.
  { sign: at(raw`(?:\d\d:\d\d:\d\d +)?(?<container>\w[\w.-]{1,252})(?:@${name})? +\|(?: |$)`) },
  // What docker compose says of the end of a container.
  { sign: at(raw`(?<container>\w[\w.-]{1,252}) (?=exited with code \d)`) },
  // k0s, which writes each line of the programs that it runs as a text in one of its own.
  { sign: at(raw`time="(?<time>[^"]{1,40})" level=\w{1,9} msg=(?=")`), open: inLineOfK0s },
  // Fluent Bit on its standard output, and in a file.
  {
    sign: at(raw`\[\d{1,9}\] \S{1,999}: \[\[?(?<time>[\d.]{10,20}), (?:\{[^{}]{0,999}\}\], )?(?=\{")`),
    open: arrowRecord,
  },
  { sign: at(raw`\S{1,999}: \[(?<time>[\d.]{10,20}), (?=\{")`) },
  // journalctl -o json-seq and json-sse.
  { sign: at(raw`(?:\x1e|data: )(?=\{)`) },
  // grep with -H, -n, -A and -B.
  {
    sign: at(raw`(?:\d{1,12}[:-]|(?<path>[\w./@~+-]{1,999}?)(?::\d{1,12}:|-\d{1,12}-|:))(?=${beginning})`),
    isOuter: true,
  },
  // talosctl logs.
  { sign: at(raw`(?!panic: )(?<host>[\w.:-]{1,253}): (?=${beginning})`), isOuter: true },
  // stern, with or without the namespace.
  {
    sign: at(raw`(?:${name} )??(?<pod>${name}) (?<container>${name}) (?=${beginning}| {0,9}etcd \[flags\])`),
    isOuter: true,
  },
  { sign: at(raw`[ \t]{1,999}(?=\S)(?!${crashSign})(?=${beginning}|\S{1,253} +\|)`) },
];

/** Takes off the outermost envelope, and notes what it says. Undefined when there is none. */
export function peel(text: string, around: Around): string | LogObject | undefined {
  for (const { sign, isOuter, open } of envelopes) {
    const match = isOuter && around.program !== undefined ? null : sign.exec(text);
    if (match === null) continue;
    const { groups } = match;
    if (groups !== undefined) {
      noteNames(around, groups as Names);
      around.stream = groups.stream;
      const stamp = groups.time === undefined ? undefined : stampIn(groups.time);
      // The inner time is nearer to the moment, but may say less.
      if (stamp !== undefined && (stamp.offset !== undefined || around.time?.offset === undefined)) around.time = stamp;
    }
    const rest = text.slice(match[0].length);
    return open === undefined ? rest : open(rest, around, match);
  }
  return undefined;
}

const ofKernel = at(`${sinceBoot} `);

function inSystemLog(rest: string, around: Around): string {
  around.isSystemLog = true;
  return around.program === 'kernel' ? rest.replace(ofKernel, '') : rest;
}

const lineInside = at(beginning);

function inLineOfK0s(rest: string, around: Around): string | undefined {
  const { value, isWhole, end } = stringAt(rest, 0);
  const program = / component=([\w-]{1,99})/.exec(rest.slice(end))?.[1];
  const isOfEtcd = program !== undefined && programOf(program).kind === 'etcd';
  // k0s and K3s write their own lines in the same form.
  if (!lineInside.test(value) && !isOfEtcd) return undefined;
  noteNames(around, { program });
  around.isSystemLog = false;
  if (!isWhole) around.cut ??= 'cut';
  return value;
}

/** `{"key"=>"value", "group"=>{"key"=>1}}]`, in which quotes inside of values are not escaped. */
function arrowRecord(rest: string): LogObject {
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

const inside = new RegExp(
  raw`"\{""\w{1,20}""|"\{\\"\w{1,20}\\"|\{ ?"[\w@]{1,30}" ?:|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{1,9} [CEWNIDT] \| |\braft\d{4}/|${isoTime}\t(?:debug|info|warn|error|d?panic|fatal)\t|(?<=[\s:|\]])${crashSign}`,
);
const isCrash = at(crashSign);

/** Finds a line behind something that no row above knows. */
export function peelUnknown(text: string, around: Around): string | undefined {
  // A line of klog may quote anything.
  if (/^[IWEF]\d{4} /.test(text)) return undefined;
  const { index = 0, 0: found = '' } = inside.exec(text.slice(0, 2000)) ?? {};
  if (found.includes('{') && !text.includes('level', index)) return undefined;
  const before = text.slice(0, index);
  if (found.startsWith('"')) {
    around.time ??= stampIn(before);
    return found[2] === '"' ? cellAt(text, index) : stringAt(text, index).value;
  }
  if (index === 0) return undefined;
  // Any program may use these words in a sentence.
  const namesEtcd = () =>
    around.program === undefined && before.split(/[^\w.-]+/).some((word) => programOf(word).kind === 'etcd');
  if (isCrash.test(found) && !namesEtcd()) return undefined;
  around.time ??= stampIn(before);
  return text.slice(index);
}

const lineBeginning = at(
  raw`(?:\s{0,99}${beginning}|\s*$|<\d{1,3}>|${sinceBoot}|(?:\d\d:\d\d:\d\d +)?\w${name} +\||-- |${'`'}{3}|goroutine \d|\x1e|data: \{)`,
);

/** Whether a line can be seen to be no rest of the one before. */
export const beginsLine = (text: string): boolean => lineBeginning.test(text);
