import { shorten } from '../../../text/shorten.ts';
import {
  type ClientProgram,
  clientConnected,
  clientPrograms,
  findClientProgram,
  isKnownClient,
  unknownClient,
} from './client-programs.ts';
import { parseLevel } from './formats.ts';
import { parseLeadingObject, parseStringLiteral } from './json-text.ts';
import { copyString } from './line-meta.ts';
import type { LogLine, OtherEntry } from './log-entry.ts';
import { isProse } from './prose.ts';
import { findTimestamp } from './timestamp.ts';

const etcdPort = /:(?:[123]?2379|400[12])\b/;
const aboutEtcd =
  /etcdserver: |etcd-client|retry_interceptor|\betcd(?:-readiness)? (?:check )?failed|storage (?:factory|backend)|client: etcd /;
const mentionsEtcd = /(?<![\w/.-])etcd(?![/.-])|data store|tombstone file|\bDCS\b|:2379\b/i;
/** A quick test for every line. One regex for short and long words together is several times slower. */
const relevantWords = [
  /[Ee]tcd|ETCD|2379|:400[12]|DCS|fata|FATA/,
  /data store|tombstone|storage [bf]|election lost|command failed|retry_int|up and running|securely on|SHIFT READY/,
  /^(?:F\d|[Ee]rror|ERROR|Your Kubernetes|This node has joined|INFO\[\d+\] Finished building)/,
];
/** These log command lines and unit names. */
const ignoredPrograms = new Set<string | undefined>(['systemd', 'kernel', 'sudo', 'CRON']);
/** A program reveals itself early, and a bundle has many logs of other programs. */
const maxUnidentifiedLines = 500;

/** Picks what other programs say about etcd from one log. `onProgram` receives each program that wrote to it. */
export function createClientLineReader(path: string, onProgram: (program: ClientProgram) => void) {
  let author = findByLabel(
    path
      .replace(/\/\d+\.log[^/]*$/, '')
      .split('/')
      .at(-1) ?? '',
  );
  let [lines, hasMentionedEtcd] = [0, false];
  const joinGrpcError = createGrpcErrorJoiner();
  const identify = (text: string, label: string | undefined, isLogLine: boolean): string => {
    if (label === undefined) author ??= findBySignature(text, isLogLine);
    const program = label === undefined ? author : (findByLabel(label) ?? findBySignature(text, isLogLine));
    if (program !== undefined && (isLogLine || text.startsWith('go.etcd.io/'))) onProgram(program);
    return program?.name ?? label ?? unknownClient.name;
  };
  const readLine = (entry: OtherEntry): LogLine | undefined => {
    const text = joinGrpcError(entry.text.slice(0, 4000));
    const isRelevant = relevantWords.some((regex) => regex.test(text)) && !isIgnoredProgram(entry.program);
    lines += 1;
    if (!isRelevant && lines > maxUnidentifiedLines) return undefined;
    const isLogLine = !isPlainLine(text) || hasLogPrefix(entry);
    const program = identify(text, entry.program, isLogLine);
    if (!isRelevant) return undefined;
    const line = parseLastWords(text) ?? parseProgramLine(text, program, isLogLine);
    if (line === undefined) return undefined;
    const name = line.program ?? program;
    if (line.program !== undefined) onProgram(findClientProgram(name) ?? unknownClient);
    const isOutcome = line.level === 'fatal' && isRelatedExit(text, name, hasMentionedEtcd);
    if (!isOutcome && !isAboutEtcd(text, name)) return undefined;
    hasMentionedEtcd = true;
    return { ...line, at: line.at ?? entry.at, program: name };
  };
  return (entry: OtherEntry): LogLine | undefined => parseUnitLine(entry) ?? readLine(entry);
}

export const isIgnoredProgram = (program: string | undefined): boolean => ignoredPrograms.has(program);

/** Whether the text has no log format. Metrics, tables, YAML and prose can contain the words of any error. */
export const isPlainLine = (text: string): boolean => !logFormat.test(text);

/** A time or a name alone can also start a line of a ticket. */
function hasLogPrefix({ at, program, text }: OtherEntry): boolean {
  if (at !== undefined && program !== undefined) return true;
  const hasEither = (at ?? program) !== undefined || /^\W?\d{4}[-/]\d\d[-/]\d\d.\d\d:\d\d:\d\d/.test(text);
  return hasEither && !isProse(text);
}

const exitOnly = clientPrograms.filter(({ lastWords, isTool }) => lastWords !== undefined && isTool);

/** A tool's last line identifies it, whatever else the file has. */
function parseLastWords(text: string): LogLine | undefined {
  const tool = exitOnly.find(({ lastWords }) => lastWords?.test(text));
  return tool && { ...toFatalLine(text, tool), program: tool.name };
}

function parseProgramLine(text: string, name: string, isLogLine: boolean): LogLine | undefined {
  const program = findClientProgram(name);
  if (isLogLine && program?.lastWords?.test(text)) return toFatalLine(text, program);
  return isLogLine || (program?.managesEtcd && clientConnected.test(text)) ? parseClientLine(text) : undefined;
}

const toFatalLine = (text: string, { lastWords = /^/ }: ClientProgram): LogLine => ({
  level: 'fatal',
  message: simplifyClientMessage(text.replace(lastWords, '')),
  fields: {},
});

/** etcd is the main process of the other managers' units, so `parseServiceEvent` reads those. */
const managerUnit =
  /^(?:(?<unit>rke2-server|microshift)\.service: (?:Scheduled restart job, )?(?<failure>Main process exited, code=\w+, status=(?!0\b|15\b).{1,30}|Failed with result '.{1,30}'|restart counter is at (?<counter>\d{1,9}))|(?<action>Stopping|Starting) (?:rke2-server\.service|Rancher Kubernetes Engine v2 \(server\)))/;

/** `fields.systemd` is `failure`, `Stopping` or `Starting`. */
function parseUnitLine({ text, at, program = 'systemd' }: OtherEntry): LogLine | undefined {
  const groups = program === 'systemd' ? managerUnit.exec(text)?.groups : undefined;
  if (groups === undefined) return undefined;
  const { unit = 'rke2', failure = '', counter = '', action = 'failure' } = groups;
  const fields = { systemd: action, counter };
  return { at, level: 'info', message: copyString(failure), fields, program: findByLabel(unit)?.name };
}

function isAboutEtcd(text: string, program: string): boolean {
  if (aboutEtcd.test(text) || clientConnected.test(text)) return true;
  if (text.includes('addrConn')) return etcdPort.test(text);
  // kubelet and the controllers log the name and port of any pod.
  if (klog.test(text)) return false;
  return isKnownClient(program) || program === unknownClient.name ? mentionsEtcd.test(text) : etcdPort.test(text);
}

function isRelatedExit(text: string, program: string, hasMentionedEtcd: boolean): boolean {
  if (findClientProgram(program)?.managesEtcd) return true;
  return (hasMentionedEtcd || isKnownClient(program)) && /deadline exceeded|election lost/.test(text);
}

/** Some gRPC releases spread the address over several lines. This moves it to the last one, which has the error. */
function createGrpcErrorJoiner(): (text: string) => string {
  let address = '';
  return (text) => {
    const found = text.includes('"Addr": "') ? /"Addr": "([^"]{1,300})"/.exec(text)?.[1] : undefined;
    address = found ?? address;
    const end = text.indexOf('}. Err: ');
    if (end < 0) return found === undefined && !text.includes('"ServerName": ') ? text : '';
    return text.includes('addrConn') || address === ''
      ? text
      : `WARNING: grpc: addrConn.createTransport failed to connect to {${address} ${text.slice(end)}`;
  };
}

const findByLabel = (name: string) => clientPrograms.find(({ label }) => label?.test(name));
const findBySignature = (text: string, isLogLine: boolean) =>
  clientPrograms.find(({ signature, isTool }) => (isLogLine || isTool) && signature.test(text));

const klog = /^([IWEF])\d{4} [\d:.]{8,20} +\d+ \S+\] /;
/** Each regex captures the level and ends where the message starts. */
const formats = [
  klog,
  // logrus, in a file and on a terminal.
  /^(?:time="[^"]{1,40}" )?level=(\w{1,9}) msg=/,
  /^([IWEF])[A-Z]{3}\[[^\]]{1,40}\] /,
  // Python, and the last line of a Go command.
  /^(INFO|WARNING|ERROR|CRITICAL|Error): /,
  // capnslog.
  /^[\d :.-]{19,30} ([CEWNI]) \| /,
];

/** Those formats, except for the bare error of a command. Also JSON with a message, and an API server's trace. */
const logFormat = new RegExp(
  `^(?!Error: )(?:${formats.map(({ source }) => source.slice(1)).join('|')}|\\{.*"msg" ?:|Trace\\[\\d)`,
);

function parseClientLine(text: string): LogLine | undefined {
  if (text.startsWith('{')) return parseJsonLine(text);
  const [head = '', levelName = 'info'] = formats.map((format) => format.exec(text)).find(Boolean) ?? [];
  const rest = text.slice(head.length);
  const message = head.endsWith('msg=') && rest.startsWith('"') ? unquote(rest) : rest;
  const level = /^"(?:command failed|leaderelection lost)"/.test(rest) ? 'fatal' : parseLevel(levelName);
  // A command line can contain any word, and secrets.
  if (level === 'debug' || /^\s|^Running |^FLAG: /.test(message)) return undefined;
  return { level, message: simplifyClientMessage(message), fields: {} };
}

function unquote(text: string): string {
  const { value, end } = parseStringLiteral(text, 0);
  return value + text.slice(end);
}

function parseJsonLine(text: string): LogLine | undefined {
  const { level, ts, msg, error, err, 'environment-variable': variable } = parseLeadingObject(text)?.object ?? {};
  if (typeof msg !== 'string' || level === 'debug') return undefined;
  const parts = [msg, error ?? err, variable].filter((part) => typeof part === 'string');
  const time = typeof ts === 'string' ? findTimestamp(ts) : undefined;
  return {
    at: time?.offsetMs === undefined ? undefined : time.clockMs - time.offsetMs,
    level: parseLevel(typeof level === 'string' ? level : 'info'),
    message: simplifyClientMessage(parts.join(': ')),
    fields: {},
  };
}

/** gRPC wraps an error in so many layers that the cause would be truncated. */
const grpcWrappers =
  /\[core\] ?|\[Channel #[^\]]{1,40}\] ?|grpc: addrConn\.createTransport |rpc error: code = \w+ desc = |(?:latest balancer|last connection|connection) error: (?:desc = )?|transport: /g;
const grpcAddress = /\{ {0,9}(?:"?Addr"?: ")?([^\s"]{1,300})[ "].{0,500}?\}\. Err ?: ?/;

export const simplifyClientMessage = (message: string): string =>
  copyString(
    shorten(
      message
        .replace(grpcAddress, '$1: ')
        .replace(/^\}\. Err: /, '')
        .replace(grpcWrappers, '')
        .trim(),
    ),
  );
