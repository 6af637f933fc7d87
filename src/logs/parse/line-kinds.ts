import { createLinePrefixes, nameSource } from '../../system/input/lines/prefixes.ts';

const raw = String.raw;

/** A URL or `host:port`, whose host can be masked. */
export const endpointSource = raw`(?:(?:https?|unixs?)://[^\s,|]{1,300}|(?:[\w.*<>-]{1,253}|\[[\da-f:]{2,45}\]):[\dx*]{2,5})`;

/** The families that only an etcd server exposes. The API server has `etcd_` metrics too. */
export const serverFamilyPattern = /etcd_(?:server|disk|mvcc|debugging|network|cluster)_\w+/;

/** How the lines of etcdctl, talosctl and etcd's HTTP endpoints start. */
const outputSource = `(?:${[
  raw`[+\u250c\u251c\u2514][-=\u2500]{3}|[|\u2502][ |]`,
  raw`${endpointSource}(?:, (?!fal|fa?$)[\da-fx<*]| is |\s{1,99}[|\da-ftx])`,
  raw`\S{1,20} ?[,|] (?:un)?started\b`,
  raw`(?:NODE|MEMBER|ENDPOINT|ID)\s|[\w.:-]{1,253} {2,40}[\da-f]{16}\s`,
  raw`memberID:|Failed to get the |Error: |\[[+-]\]\w`,
  raw`"[A-Z]\w{1,30}" :|\[?\{"|[[{]$`,
  raw`[a-z]{2,20}_\w{1,200}(?:\{\w{1,99}="| [-+\dN])|# (?:HELP|TYPE) `,
].join('|')})`;

const outputStart = new RegExp(`^${outputSource}`);

export const isOutputStart = (text: string): boolean => outputStart.test(text);

const logLine =
  /\{ ?\\?"(?:level|log|ts|__CURSOR)\\?" ?:|"caller\\?":|\d [CEWNIDT] \| |\b[IWEF]\d{4} \d\d:\d\d|\blevel=[a-z]|\braft\d{4}\/|\d(?:Z|\d{3})\s{1,8}(?:debug|info|warn|error|fatal)\s|(?:\d\d:\d\d\S{0,20} (?:\S{1,253} )?|^)(?:etcd|k3s|rke2|systemd|kernel|kubelet)(?:\[\d{1,10}\]|(?<!^\w{1,9})): /;

/** Whether a server or a client library logged the line, with any prefix. The log reader weighs those. */
export const isLogLine = (text: string): boolean => logLine.test(text.slice(0, 400));

const bracketPrompt = raw`\[[\w.-]{1,40}@[^\]]{1,200}\] ?[#$]`;
const hostPrompt = raw`@[\w.-]{1,253}(?::| )[^\s#$%]{0,200} ?[#$%]`;
const prompt = raw`(?:\([\w.-]{1,40}\) )?(?:${bracketPrompt}|[\w.-]{1,40}${hostPrompt}|(?:[\w.-]{1,60}(?::\S{1,200})? ?|[/~]\S{0,200} )?[#$](?= |$)|[%+\u276f\u279c] |PS \S{1,200}>)`;
const command = new RegExp(
  raw`^(?!# (?:HELP|TYPE) )(?:${prompt}|(?:[A-Z_]{1,40}=\S{0,300} ){0,9}(?:\S{0,99}/)?(?:sudo|etcdctl|talosctl|kubectl|oc|crictl|docker|curl|wget|ssh) )`,
);
const gluedPrompt = new RegExp(raw`${bracketPrompt}|(?:root|\b[a-z][\w-]{0,30}?(?<!root))${hostPrompt}(?= |$)`);

/** Whether the line is a shell prompt, a command or a comment. */
export const isCommandLine = (text: string): boolean => command.test(text);

/** Returns the index of a prompt that follows output without a final newline, or -1. */
export function findGluedPrompt(text: string): number {
  const from = Math.max(0, text.length - 2000);
  const index = text.includes('@', from) && !isCommandLine(text) ? text.slice(from).search(gluedPrompt) : -1;
  return index < 0 ? -1 : from + index;
}

export const isBorderLine = (text: string): boolean =>
  /^[+|\u250c\u251c\u2514] ?:?[-=\u2500\u2014]{2}|^:?-{3,300}:? ?\|/.test(text) && hasOnlyBorder(text);

export const hasOnlyBorder = (text: string): boolean => !/[^-+=|:\s\u2014\u2500-\u253c]/.test(text);

/** A line without its prefixes. `writer` is the host, pod or file that they name. */
export type UnprefixedLine = {
  readonly text: string;
  readonly writer: string;
  readonly isSyslog: boolean;
};

const shared = createLinePrefixes(outputSource, '(?:Error|memberID):');
const prefixes: readonly RegExp[] = [
  ...[shared.cri, shared.syslog, shared.process, shared.kubectl].map(({ regex }) => regex),
  // Ten digits can be the end of a wrapped id, and a bar after the time can start a row.
  new RegExp(raw`(?!\d{10})${shared.timestamp.regex.source}(?:(?<!\| )|(?=[|+]|[^|]{0,999}$))`),
  new RegExp(raw`^>[> ]{0,9}(?=${outputSource})`),
  // Ansible with --one-line.
  new RegExp(raw`^(?<host>${nameSource}) \| [A-Z]{6,7}!? \| rc=\d{1,3} \| \(stdout\) `),
  // A Markdown table can start with a cell, which looks like the name of a container.
  new RegExp(raw`${shared.compose.regex.source}(?=${outputSource}|[^|]{0,999}$)`),
  shared.grep.regex,
  shared.host.regex,
  // Jenkins, Fabric and scripts.
  new RegExp(
    raw`^(?:(?<time>\d\d:\d\d:\d\d(?:\.\d{1,9})?)|\[(?<host>[^\]"]{1,99})\]:?(?: out:)?) {1,9}(?=${outputSource})`,
  ),
];

/** Keeps the spaces of the content, whose length can show where it was wrapped. */
export function stripLinePrefixes(line: string): UnprefixedLine {
  let [text, writer, isSyslog] = [line, '', false];
  for (let depth = 0; depth < 4 && !isOutputStart(text); depth++) {
    const match = findPrefix(text);
    if (match === undefined) break;
    const { host, pod, container, path, program } = match.groups ?? {};
    writer += host ?? pod ?? container ?? path ?? '';
    isSyslog ||= program !== undefined;
    text = text.slice(match[0].length);
  }
  return { text, writer, isSyslog };
}

function findPrefix(text: string): RegExpExecArray | undefined {
  for (const regex of prefixes) {
    const match = regex.exec(text);
    if (match !== null) return match;
  }
  return undefined;
}

/** Whether the text clearly starts a new line, rather than continuing a wrapped one. */
export const isPastedLineStart = (text: string): boolean =>
  isOutputStart(text) ||
  /^(?:```|~~~|\{(?:code|noformat|quote)|`[[{|+])/.test(text) ||
  isCommandLine(text) ||
  findPrefix(text) !== undefined ||
  /^(?:[IWEF]\d{4} \d\d:|time="|[Ee]rror(?:: | from )|raft\d{4}\/|\d{4}-\d\d-\d\d[ T]\d\d:)/.test(text);
