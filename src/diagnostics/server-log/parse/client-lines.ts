import { shorten } from '../../../text/shorten.ts';
import { parseLevel } from './formats.ts';
import { parseLeadingObject, parseStringLiteral } from './json-text.ts';
import { copyString } from './line-meta.ts';
import type { LogLine, OtherEntry } from './log-entry.ts';
import { findTimestamp } from './timestamp.ts';

/** A program that runs or uses etcd. */
export type ClientProgram = {
  readonly name: string;
  /** Matches the name of its process, container or log file. */
  readonly label?: RegExp | undefined;
  /** Matches lines that only this program logs. */
  readonly signature: RegExp;
  /** Where etcd's own log is. */
  readonly etcdLog: string;
};

const podLog = 'in /var/log/pods/kube-system_etcd-*/etcd/';
const serviceLog = 'on the etcd hosts: journalctl -u etcd, or the log of its container';

/** The first match wins. K3s comes before the API server, which it embeds. */
const clientPrograms: readonly ClientProgram[] = [
  {
    name: 'RKE2',
    label: /^rke2(?:-server)?(?:$|\.)/,
    signature: /Starting rke2|\/v1-rke2\/|Pod for etcd/,
    etcdLog: `${podLog} on a server node`,
  },
  {
    name: 'K3s',
    label: /^k3s(?:-server)?(?:$|\.)|^k3d-.*-server-\d/,
    signature: /Starting k3s|\/v1-k3s\//,
    etcdLog: 'part of the log of a server with embedded etcd: journalctl -u k3s',
  },
  {
    name: 'K3s or RKE2',
    signature:
      /Managed etcd cluster|Connected to etcd v|Defragmenting etcd database|data store connection|test etcd connection|starting kubernetes: |learner management|-k3s\d\/|etcd cluster join failed/i,
    etcdLog: `in journalctl -u k3s on K3s, and ${podLog} on RKE2`,
  },
  {
    name: 'the API server',
    label: /kube-apiserver(?!-operator)/,
    signature:
      /apiserver received an error|external host was not specified|storage (?:factory|backend)|admission controller\(s\)| (?:cacher|storage_decorator)\.go:\d|^Trace\[\d/,
    etcdLog: `${podLog} on a control-plane node, or in journalctl -u etcd on an external etcd host`,
  },
  {
    name: 'Patroni',
    label: /patroni|spilo/,
    signature: /list of machines|waiting on etcd|new etcd server|Lock owner: |\bDCS\b|\bpatroni[./]|Request to server /,
    etcdLog: serviceLog,
  },
  { name: 'etcdctl', signature: /\bETCDCTL_[A-Z]|\/etcdctl\/|failed to commit proposal/, etcdLog: serviceLog },
  { name: 'etcdutl', signature: /\betcdutl\//, etcdLog: serviceLog },
];

export const unknownClient: ClientProgram = { name: 'an etcd client', signature: /^/, etcdLog: serviceLog };

/** A client logs this once it has connected, so its earlier errors were part of a normal start. */
export const clientConnected =
  /data store connection OK|ETCD server is now running|Connection to etcd is ready|(?:k3s|rke2) is up and running|Serving securely on \S{0,45}443/;

const etcdPort = /:(?:[123]?2379|400[12])\b/;
const aboutEtcd =
  /etcdserver: |etcd-client|retry_interceptor|\betcd(?:-readiness)? (?:check )?failed|storage (?:factory|backend)|client: etcd /;
const mentionsEtcd = /(?<![\w/.-])etcd(?![/.-])|data store|tombstone file|\bDCS\b|:2379\b/i;
const canBeRelevant =
  /etcd|2379|:400[12]|data store|tombstone|DCS|storage |fata|^F\d|^Error|election lost|command failed|retry_int|up and running|securely/i;
/** These log command lines and unit names. */
const ignoredPrograms = ['systemd', 'kernel', 'sudo', 'CRON'];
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
  const identify = (text: string, label: string | undefined): string => {
    if (label === undefined) author ??= findBySignature(text);
    const program = label === undefined ? author : (findByLabel(label) ?? findBySignature(text));
    if (program !== undefined) onProgram(program);
    return program?.name ?? label ?? unknownClient.name;
  };
  return (entry: OtherEntry): LogLine | undefined => {
    const text = joinGrpcError(entry.text.slice(0, 4000));
    const isRelevant = canBeRelevant.test(text) && !ignoredPrograms.includes(entry.program ?? '');
    lines += 1;
    if (!isRelevant && lines > maxUnidentifiedLines) return undefined;
    const program = identify(text, entry.program);
    const line = isRelevant ? parseClientLine(text) : undefined;
    if (line === undefined) return undefined;
    const isOutcome = line.level === 'fatal' && isRelatedExit(text, program, hasMentionedEtcd);
    if (!isOutcome && !isAboutEtcd(text, program)) return undefined;
    hasMentionedEtcd = true;
    return { ...line, at: line.at ?? entry.at, program };
  };
}

/** The errors of any other program could be about another etcd. */
export const isKnownClient = (program: string | undefined): boolean =>
  clientPrograms.some(({ name }) => name === program);

function isAboutEtcd(text: string, program: string): boolean {
  if (aboutEtcd.test(text) || clientConnected.test(text)) return true;
  if (text.includes('addrConn')) return etcdPort.test(text);
  // kubelet and the controllers log the name and port of any pod.
  if (klog.test(text)) return false;
  return isKnownClient(program) || program === unknownClient.name ? mentionsEtcd.test(text) : etcdPort.test(text);
}

/** Any exit of K3s also ends its embedded etcd. */
const isRelatedExit = (text: string, program: string, hasMentionedEtcd: boolean): boolean =>
  program === 'K3s' || ((hasMentionedEtcd || isKnownClient(program)) && /deadline exceeded|election lost/.test(text));

/** Some gRPC releases spread the address over several lines. This moves it to the last one, which has the error. */
function createGrpcErrorJoiner(): (text: string) => string {
  let address = '';
  return (text) => {
    const found = text.includes('"Addr": "') ? /"Addr": "([^"]{1,300})"/.exec(text)?.[1] : undefined;
    address = found ?? address;
    const end = text.indexOf('}. Err: ');
    if (end < 0) return found === undefined && !text.includes('"ServerName": ') ? text : '';
    return text.includes('addrConn')
      ? text
      : `WARNING: grpc: addrConn.createTransport failed to connect to {${address} ${text.slice(end)}`;
  };
}

const findByLabel = (name: string) => clientPrograms.find(({ label }) => label?.test(name));
const findBySignature = (text: string) => clientPrograms.find(({ signature }) => signature.test(text));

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

function parseClientLine(text: string): LogLine | undefined {
  if (text.startsWith('{')) return parseJsonLine(text);
  const [head = '', levelName = 'info'] = formats.map((format) => format.exec(text)).find(Boolean) ?? [];
  const rest = text.slice(head.length);
  const message = head.endsWith('msg=') && rest.startsWith('"') ? unquote(rest) : rest;
  const level = /^"(?:command failed|leaderelection lost)"/.test(rest) ? 'fatal' : parseLevel(levelName);
  // A command line can contain any word, and secrets.
  if (level === 'debug' || /^\s|^Running |^FLAG: /.test(message)) return undefined;
  return { level, message: simplify(message), fields: {} };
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
    message: simplify(parts.join(': ')),
    fields: {},
  };
}

/** gRPC wraps an error in so many layers that the cause would be truncated. */
const grpcWrappers =
  /\[core\] ?|\[Channel #[^\]]{1,40}\] ?|grpc: addrConn\.createTransport |rpc error: code = \w+ desc = |(?:latest balancer|last connection|connection) error: (?:desc = )?|transport: /g;
const grpcAddress = /\{ {0,9}(?:"?Addr"?: ")?([^\s"]{1,300})[ "].{0,500}?\}\. Err ?: ?/;

const simplify = (message: string): string =>
  copyString(shorten(message.replace(grpcAddress, '$1: ').replace(grpcWrappers, '').trim()));
