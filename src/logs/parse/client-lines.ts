import { basename } from 'node:path';
import { redactLogText } from '../../text/redact-log.ts';
import { maxTextLength, shorten } from '../../util/shorten.ts';
import { decisiveMessage, etcdMessage, etcdName, isAboutEtcd, reportsFailure } from '../patterns/about-etcd.ts';
import { type ClientProgram, clientPrograms, clientReady, rancherStart, unknownClient } from './client-programs.ts';
import { isParsedOutput } from './detect-output.ts';
import { parseLevel } from './formats.ts';
import { parseLeadingObject, parseStringLiteral } from './json-text.ts';
import { copyString } from './line-meta.ts';
import type { LogLine, OtherEntry, ServerLogEntry } from './log-entry.ts';
import { getLogName } from './programs.ts';
import { findTimestamp } from './timestamp.ts';

/** The starts and exits of a known program count too, although they do not name etcd. */
const lifecycle =
  /\b(?:up and running|READY|Serving|Starting|fatal|FATA|F\d{4}|Error: |leader ?election|command failed|self because|[Ll]earner)/;

/** These log command lines, which can contain any word. */
const ignoredPrograms = new Set<string | undefined>(['sudo', 'CRON']);

/** A program reveals itself early, and a bundle has many logs of other programs. */
const maxUnidentifiedLines = 500;

/** Picks what programs and people say about etcd from one file. `onProgram` receives each known program in it. */
export function createClientLineReader(path: string, onProgram?: (program: ClientProgram) => void) {
  let author = findByLabel(getLogName(path));
  let lines = 0;
  const joinGrpcError = createGrpcErrorJoiner();

  const identify = (text: string, label: string | undefined, isLogLine: boolean): ClientProgram | undefined => {
    if (label === undefined) author ??= findBySignature(text, isLogLine);
    const program = label === undefined ? author : (findByLabel(label) ?? findBySignature(text, isLogLine));
    if (program !== undefined && (isLogLine || text.startsWith('go.etcd.io/'))) onProgram?.(program);
    return program;
  };

  const readLine = (entry: OtherEntry): LogLine | undefined => {
    const text = joinGrpcError(entry.text);
    const isAbout = isAboutEtcd(text);
    const isRelevant = (isAbout || lifecycle.test(text)) && !ignoredPrograms.has(entry.program);
    lines += 1;
    if (!isRelevant && lines > maxUnidentifiedLines) return undefined;
    // A time alone can also start a line of a ticket.
    const hasPrefix =
      entry.program !== undefined || (entry.at !== undefined && (author !== undefined || !decisiveMessage.test(text)));
    const isLogLine = hasPrefix || logFormat.test(text);
    const program = identify(text, entry.program, isLogLine);
    if (!isRelevant) return undefined;
    if (isLogLine) return readLogLine({ ...entry, text }, program, isAbout);
    return isAbout ? readQuote(text, basename(path)) : undefined;
  };

  return (entry: OtherEntry): LogLine | undefined => parseUnitLine(entry) ?? readLine(entry);
}

/** A line that no reader has used is searched only for the name, which is quick. */
export function isRelatedLine(entry: ServerLogEntry, isUsed: boolean): boolean {
  if (entry.kind !== 'other' || entry.probeLevel !== undefined) return true;
  if (etcdName.test(entry.text) || etcdName.test(entry.program ?? '')) return true;
  return isUsed && (isAboutEtcd(entry.text) || parseUnitLine(entry)?.fields.systemd === 'failure');
}

function readLogLine({ text, at, program: label }: OtherEntry, program: ClientProgram | undefined, isAbout: boolean) {
  const line = parseClientLine(text, label);
  if (line === undefined || !(isAbout || isLifecycleLine(line, program))) return undefined;
  const name = program === undefined ? (label ?? unknownClient.name) : nameAuthor(program, text, line);
  return { ...line, at: line.at ?? at, program: name };
}

/** K3s embeds the kubelet and the controllers, which log the name and port of any pod. Their lines are not its own. */
function nameAuthor({ name, managesEtcd }: ClientProgram, text: string, { level }: LogLine): string {
  const isOwn =
    level === 'fatal' || clientReady.test(text) || /etcdserver: |addrConn|\betcd[\w,-]{0,99} check failed/.test(text);
  return managesEtcd && klog.test(text) && !isOwn ? `a component of ${name}` : name;
}

function isLifecycleLine({ level, message }: LogLine, program: ClientProgram | undefined): boolean {
  if (program === undefined) return false;
  if (level === 'fatal') return program.managesEtcd ?? /deadline exceeded|election lost/.test(message);
  // The only raft group of a program that manages etcd is etcd's.
  if (program.managesEtcd && /(?:^| )learner /i.test(message)) return true;
  return clientReady.test(message) || rancherStart.test(message) || /self because .{0,40}DCS/.test(message);
}

const searchTerm = /\bz?[ef]?grep(?: +-\S+)* +(?:'[^']*'|"[^"]*"|\S+)/g;

/** Reads a line without a log format, and makes no guess at what a sentence means. */
function readQuote(line: string, quotedIn: string): LogLine | undefined {
  if (isParsedOutput(line)) return undefined;
  const text = line.replace(searchTerm, 'grep');
  const found = decisiveMessage.exec(text) ?? etcdMessage.exec(text);
  if (found === null && !reportsFailure(text) && !/\S.{0,99}etcdserver: /.test(text)) return undefined;
  // The sentence around a known message can contain anything, so only the details that follow it are kept.
  const rest = found === null ? '' : text.slice(found.index + found[0].length);
  const details = /^(?:[:,]? ?[([\d]|, got |, possibly due|: (?:peer\[|dial |x509))[^`"\u201d]*/.exec(rest)?.[0] ?? '';
  const message = simplifyClientMessage(found === null ? text : found[0] + details);
  return { level: 'error', message, fields: {}, program: unknownClient.name, quotedIn };
}

/** etcd is the main process of the other managers' units, so `parseServiceEvent` reads those. */
const managerUnit =
  /^(?:(?<unit>rke2-server|microshift|(?:k3s|rke2)-agent)\.service: (?:Scheduled restart job, )?(?<failure>Main process exited, code=\w+, status=(?!0\b|15\b).{1,30}|Failed with result '.{1,30}'|restart counter is at (?<counter>\d{1,9}))|(?<action>Stopping|Starting) (?:rke2-server\.service|Rancher Kubernetes Engine v2 \(server\)))/;

/** `fields.systemd` is `failure`, `Stopping` or `Starting`, or `agent` for the failure of an agent. */
function parseUnitLine({ text, at, program = 'systemd' }: OtherEntry): LogLine | undefined {
  const groups = program === 'systemd' ? managerUnit.exec(text)?.groups : undefined;
  if (groups === undefined) return undefined;
  const { unit = 'rke2', failure = '', counter = '', action = 'failure' } = groups;
  const fields = { systemd: unit.endsWith('agent') ? 'agent' : action, counter };
  return { at, level: 'info', message: copyString(failure), fields, program: findByLabel(unit)?.name };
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

/** MicroShift puts the component, or `???`, before the header. */
const klog = /^(?:[\w?-]{1,60} )?([IWEF])\d{4} [\d:.]{8,20} +\d+ \S+\] /;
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
  `^(?!Error: )(?:${formats.map(({ source }) => source.slice(1)).join('|')}|\\{.*"level" ?:|Trace\\[\\d)`,
);

export function parseClientLine(text: string, label: string | undefined): LogLine | undefined {
  if (text.startsWith('{') && text.includes('"msg"')) return parseJsonLine(text);
  const [head = '', levelName = 'info'] = formats.map((format) => format.exec(text)).find(Boolean) ?? [];
  const rest = text.slice(head.length);
  const message = head.endsWith('msg=') && rest.startsWith('"') ? unquote(rest) : rest;
  const isExit = /^"(?:command failed|leaderelection lost)/.test(rest) || (label === 'k0s' && head === 'Error: ');
  const level = isExit ? 'fatal' : parseLevel(levelName);
  // A command line can contain any word, and secrets.
  if (level === 'debug' || /^Running |^FLAG: /.test(message)) return undefined;
  return { level, message: simplifyClientMessage(message), fields: {} };
}

function unquote(text: string): string {
  const { value, end } = parseStringLiteral(text, 0);
  return value + text.slice(end);
}

function parseJsonLine(text: string): LogLine | undefined {
  const { level, ts, msg, error, err, 'environment-variable': variable } = parseLeadingObject(text)?.object ?? {};
  if (typeof msg !== 'string' || level === 'debug') return undefined;
  const parts = [msg, error ?? err ?? etcdMessage.exec(text.replace(msg, ''))?.[0], variable].filter(
    (part) => typeof part === 'string',
  );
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

/** Redacting a longer text takes too long. */
const maxErrorLength = 10 * maxTextLength;

/** Keeps the cause at the end. The whole text is redacted first, because the cut can remove the label of a secret. */
function shortenError(text: string): string {
  const hasCause = text.length > maxTextLength && text.length <= maxErrorLength && /: [\w /]+"*$/.test(text.slice(-80));
  return hasCause ? `${shorten(text)} ...${redactLogText(text).slice(-80)}` : shorten(text);
}

const simplifyClientMessage = (message: string): string =>
  copyString(
    shortenError(
      message
        .replace(grpcAddress, '$1: ')
        .replace(/^\}\. Err: /, '')
        .replace(grpcWrappers, '')
        .trim(),
    ),
  );
