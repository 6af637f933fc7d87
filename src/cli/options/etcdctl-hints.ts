import { isDiagnosticId } from '../../model/core/diagnostic.ts';
import { getOwn } from '../../util/json.ts';
import { formatHelpCommand } from './help-pointer.ts';

// Maps the commands and flags of etcdctl, etcdutl, kubectl, k3s and talosctl to their etcdoc equivalents.

/** What to do instead, and the command that prints its help. */
export type Hint = { readonly text: string; readonly help?: string | undefined };

/** `command` is a command line without `etcdoc`, and `rest` continues the sentence. */
export function suggestCommand(command: string, rest = ''): Hint {
  const [name = '', id = ''] = command.split(' ');
  const topic = name === 'diagnose' && isDiagnosticId(id) ? [name, id] : [name];
  const help = name === 'help' || name.startsWith('-') ? undefined : formatHelpCommand(...topic);
  return { text: `use etcdoc ${command}${rest}`, help };
}

/** Finds the hint for the first two words, or else for the first. `file` replaces the placeholder FILE. */
export function findCommandHint([first = '', second]: readonly string[], file = 'FILE'): Hint | undefined {
  const [, hint] = findRow(`${first} ${second}`) ?? findRow(first) ?? [];
  if (hint === undefined) return isDiagnosticId(first) ? suggestCommand(`diagnose ${first}`) : undefined;
  if (typeof hint === 'function') return { text: hint(first) };
  const [command, rest] = typeof hint === 'string' ? [hint] : hint;
  return suggestCommand(
    command.replace('FILE', () => file),
    rest,
  );
}

export const hasPhraseHint = (first: string, second: string): boolean => findRow(`${first} ${second}`) !== undefined;

/** Whether the word is a subcommand of a related tool, or a diagnostic. */
export const isSubcommandWord = (word: string): boolean =>
  isDiagnosticId(word) || findRow(word) !== undefined || splitList(otherSubcommands).includes(word);

/** These words ask a command to do what it does anyway. */
export const isStartWord = (word: string): boolean => ['save', 'create', 'start', 'run'].includes(word);

/** Returns a hint for a flag of another tool. `flags` are those of the command that it was given to. */
export function getFlagHint(flag: string, flags: readonly string[]): string | undefined {
  const equivalents = flagEquivalents.filter(([names]) => splitList(names).includes(flag)).map(([, usage]) => usage);
  const usage = equivalents.find((candidate) => flags.includes(candidate.split(' ')[0] ?? ''));
  if (usage !== undefined) return `use ${usage}`;
  return flagAdvice.find(([names]) => splitList(names).includes(flag))?.[1];
}

/** Returns a hint if a flag was used with its etcdctl or kubectl meaning. */
export function getValueHint(flag: string, value: string): string | undefined {
  if (flag === '--window' && getOwn(formatEquivalents, value)) return '-w sets the window, choose the format with -o';
  if (flag === '--interval' && /^[a-z][\w-]*(\.[\w-]+)+$/i.test(value))
    return `-d sets the interval, use --discovery-srv ${value}`;
  if (flag === '--count' && /^[a-z][a-z\d-]*$/.test(value)) return '-n sets the number of samples, not a namespace';
  return undefined;
}

/** Returns the choice that is nearest to an output format of etcdctl or kubectl, such as `jsonpath={.a}`. */
export const findEquivalentFormat = (value: string, choices: readonly string[]): string | undefined =>
  getOwn(formatEquivalents, value.split('=')[0] ?? '')?.find((format) => choices.includes(format));

const splitList = (list: string): string[] => list.split(/,\s+/);
const findRow = (phrase: string) => commandRows.find(([phrases]) => splitList(phrases).includes(phrase));

/** An etcdoc command, optionally with the rest of the sentence, or the advice if etcdoc has none. */
type Equivalent = string | readonly [command: string, rest: string] | ((word: string) => string);

const commandRows: readonly (readonly [phrases: string, equivalent: Equivalent])[] = [
  ['version', '--version'],
  ['status, health, endpoint, endpoints, member, members, leader, doctor, info, cluster-info, validate', 'check'],
  ['alarm list, disarm list, disarm ls, disarm status, get nodes, get members, describe member', 'check'],
  ['alarm, alarms', ['check', ' to list alarms, and etcdoc disarm to disarm them']],
  ['alarm disarm, disarm alarm', 'disarm'],
  ['endpoint hashkv, hash', 'diagnose hashkv'],
  ['check datascale, bench, benchmark', 'diagnose perf'],
  ['member add, member remove, member promote, remove-member, leave', ['rescue member NAME', ' to replace a member']],
  ['member update', () => 'etcdoc does not change members, use etcdctl member update'],
  ['compaction', 'compact REVISION'],
  ['defragment', 'defrag'],
  ['defrag status, check defrag, diagnose defrag', 'defrag --dry-run'],
  ['forfeit-leadership', 'move-leader'],
  ['drain, cordon, reboot', 'drain-ready MEMBER'],
  ['uncordon', 'drain-ready MEMBER --wait'],
  ['upgrade, downgrade', 'check --upgrade-to VERSION'],
  ['daemon, server, start, run, service, exporter', 'serve'],
  ['monitor, dashboard, events, metrics, top nodes, top node, top pods, top pod', 'top'],
  ['replay, play', 'top --replay FILE'],
  ['log', 'diagnose logs'],
  ['debug, diagnostics, diagnose list, diagnose ls', ['diagnose', ' to list the diagnostics']],
  ['support, must-gather', 'bundle'],
  ['config, thresholds, settings', 'help config'],
  ['silence, mute, ignore, disable, suppress', ['help CHECK-ID', ', with the id that etcdoc check -v prints']],
  ['prometheus, grafana, alertmanager, alerts, rules', 'help serve'],
  ['du, size, usage', 'diagnose keyspace'],
  ['history, past, timeline', ['top', ', which starts with the last 15 minutes']],
  ['options', 'help connection'],
  ['get', ['keys PREFIX', ' to list keys, and etcdoc diagnose object KEY to show one']],
  ['ls, list, api-resources', 'keys PREFIX'],
  ['list-bucket, iterate-bucket', 'keys --file FILE --buckets'],
  ['describe', 'diagnose object KEY'],
  ['watch', ['entries --follow --prefix PREFIX', ' on the host of a member']],
  ['wal', 'entries'],
  ['certs, certificates, diagnose certs, diagnose certificates', ['check -v', ' to list the expiry dates']],
  ['backup', ['snapshot save FILE', ', or etcdoc diagnose backup to verify the backups']],
  ['save, etcd-snapshot', 'snapshot save FILE'],
  ['verify, snapshot status, snapshot inspect, snapshot info, snapshot check, snapshot describe', 'inspect FILE'],
  [
    'bundle status, bundle list, bundle ls, bundle inspect, record status, check snapshot, diagnose snapshot',
    'inspect FILE',
  ],
  ['restore, recover, cluster-reset', 'rescue quorum --from FILE'],
  ['snapshot list, snapshot ls, etcd-snapshot list, etcd-snapshot ls', 'diagnose backup'],
  [
    'snapshot delete, snapshot del, snapshot remove, snapshot prune, etcd-snapshot delete, etcd-snapshot prune',
    () => 'etcdoc does not delete snapshots, remove their files',
  ],
  ['stop', () => 'stop a running etcdoc with Ctrl-C or SIGTERM'],
  ['delete, rm', () => 'etcdoc does not delete keys, use etcdctl del'],
  [
    'put, del, txn, lease, lock, elect, user, role, auth, make-mirror',
    (word) => `etcdoc does not change data or permissions, use etcdctl ${word}`,
  ],
  ['migrate', () => 'etcdoc does not change data files, use etcdutl migrate'],
];

/** The subcommands of those tools for which etcdoc has no equivalent. */
const otherSubcommands = `help, add, remove, promote, update, enable, disable, grant, revoke, keep-alive, timetolive,
  passwd, cancel, datascale, prune, create, apply, edit, exec, set, explain, expose, rollout, scale, autoscale,
  certificate, taint, attach, port-forward, proxy, cp, diff, patch, replace, wait, kustomize, label, annotate,
  api-versions, plugin, etcd, bootstrap, reset, restart, shutdown, dmesg, show`;

/** The first row whose flag the command has applies. */
const flagEquivalents: readonly (readonly [flags: string, usage: string])[] = [
  ['-w, --write-out, --json, --yaml, --format, --output-format', '-o FORMAT'],
  ['--ca, --ca-file, --cafile, --trusted-ca-file, --certificate-authority', '--cacert'],
  ['--cert-file, --client-certificate', '--cert'],
  ['--key-file, --client-key', '--key'],
  ['-e, --host, --server, --url, --port, --nodes', '--endpoints'],
  ['-u, --username', '--user'],
  ['-k, --insecure', '--insecure-skip-tls-verify'],
  ['--timeout', '--command-timeout'],
  ['-c', '--config'],
  ['--force, --overwrite', '--replace'],
  ['--force', '--yes'],
  ['--from-key', '--after KEY'],
  ['--sort-by', '--sort'],
  ['--tail', '--since'],
  ['--watch', '--follow'],
];

const flagAdvice: readonly (readonly [flags: string, advice: string])[] = [
  ['-o, --output, -w, --write-out, --json, --yaml', 'remove it, this command has only one format'],
  ['--keys-only', 'remove it, etcdoc keys PREFIX prints only names'],
  ['--prefix', 'remove it, etcdoc keys PREFIX already lists all keys with that prefix'],
  ['--cluster', 'remove it, one endpoint is enough to find all members'],
  ['-n, --namespace', 'remove it, or list a namespace with etcdoc keys RESOURCE/NAMESPACE'],
  ['-A, --all-namespaces', 'remove it, all namespaces are included'],
  ['--watch', 'use etcdoc top'],
  ['--insecure-transport', "remove it, the endpoint's http:// or https:// decides that"],
  ['--insecure-discovery, --keepalive-time, --keepalive-timeout, --debug, --physical', 'remove it'],
];

const formatEquivalents: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(
    ['json', 'yaml', 'yml', 'jsonpath', 'go-template', 'fields', 'protobuf'].map((name) => [name, ['json']]),
  ),
  ...Object.fromEntries(['wide', 'table', 'simple', 'name', 'txt'].map((name) => [name, ['text', 'table']])),
  markdown: ['md'],
};
