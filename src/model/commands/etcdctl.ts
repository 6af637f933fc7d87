import { quoteShellArg } from '../../util/strings.ts';
import type { Step } from '../core/step.ts';
import { isCallable, listVotersLeaderLast } from '../view/members/members.ts';
import type { MemberView } from '../view/view.ts';
import { getApiEndpoint } from './endpoint.ts';
import { listProxiedHosts, type ShellProxy } from './proxy.ts';

/** How etcdoc connected, for commands that the user pastes. Paths are absolute, and there is never a password. */
export type ConnectionSettings = {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Whether one of the TLS files has a format that etcdoc can read but etcdctl cannot. */
  readonly needsTlsConversion?: boolean | undefined;
  readonly insecureSkipVerify?: boolean | undefined;
  readonly user?: string | undefined;
  /** The endpoints come from SRV records, which etcdctl prefers to explicit endpoints. */
  readonly srv?: boolean | undefined;
  /** The data directory that discovery found. */
  readonly dataDir?: string | undefined;
  readonly unit?: ServiceUnit | undefined;
  /** The explicit or discovered endpoints. */
  readonly endpoints?: readonly string[] | undefined;
  /** The flags, if any, that `etcdoc env` needs to find the same cluster, ready for the shell. */
  readonly envFlags?: string | undefined;
  /** `envFlags` without `--endpoints`. */
  readonly otherFlags?: string | undefined;
  /** The number of endpoints that the parent shell exports, or 0 if it lacks any variable that etcdctl needs. */
  readonly exportedEndpoints?: number | undefined;
  readonly proxy?: ShellProxy | undefined;
  /** Only a kubeconfig is known here, so commands for etcd must run on one of its nodes. */
  readonly needsNodeShell?: boolean | undefined;
};

/** The systemd unit of the local etcd. */
export type ServiceUnit = { readonly name: string; readonly isMasked: boolean };

/** The etcdctl commands that steps recommend. A test runs each of them on a real cluster. */
export const etcdctlCommands = [
  'alarm disarm',
  'defrag',
  'downgrade cancel',
  'member add',
  'member list',
  'member promote',
  'member remove',
  'member update',
  'move-leader',
] as const;

export type EtcdctlCommand = (typeof etcdctlCommands)[number];

/** The value is already shell-quoted. */
export type EtcdctlFlag = readonly [name: string, value: string];

export const formatEtcdctlFlags = (flags: readonly EtcdctlFlag[]): string =>
  flags.map(([name, value]) => `--${name}=${value}`).join(' ');

/** etcdctl rejects a flag whose variable is exported, but a per-command variable overrides the exported one. */
export const formatEtcdctlEnv = (flags: readonly EtcdctlFlag[]): string =>
  flags.map(([name, value]) => `${toEtcdctlVariable(name)}=${value}`).join(' ');

export const toEtcdctlVariable = (flag: string): string => `ETCDCTL_${flag.replaceAll('-', '_').toUpperCase()}`;

/** Compacting or defragmenting a few GiB takes longer than etcdctl's default timeout of five seconds. */
export const longTimeoutFlag: EtcdctlFlag = ['command-timeout', '10m'];

export type Revisions = { readonly revision?: bigint | undefined; readonly compactRevision?: number | undefined };

/** Builds etcdctl arguments that count writes by key prefix: up to 1,000 past revisions, plus the next five seconds. */
export function buildWatchArgs({ revision, compactRevision = 0 }: Revisions): string {
  const from = revision === undefined ? '' : ` --rev=${Math.max(Number(revision) - 1000, compactRevision + 1, 1)}`;
  const count = `grep '^"Key"' | sed 's|/[^/]*$||' | sort | uniq -c | sort -rn | head`;
  return `watch '' --prefix${from} -w fields | ${count}`;
}

/**
 * Deletes from the prefix up to the last key of each page, with the shell function `ctl`. The end of a range is
 * exclusive, so a space is appended. `grep` keeps the range within the prefix, whatever else `ctl` prints. Without
 * --range, which older releases reject, etcdctl 3.6 waits two seconds before each deletion.
 */
export const buildDeleteLoop = (prefix: string, batchKeys: number): string =>
  `p=${prefix}; r=$(ctl del -h | grep -om1 -e --range); while k=$(ctl get $p --prefix --keys-only --limit ${batchKeys} | grep "^$p" | tail -1); [ "$k" ] && ctl del $r $p "$k "; do :; done`;

export const toEndpointFlags = (endpoint: string | undefined): EtcdctlFlag[] =>
  endpoint ? [['endpoints', endpoint]] : [];

/** Omits the certificate files if no endpoint uses TLS. */
export const toEtcdctlFlags = (connection: ConnectionSettings, endpoints: readonly string[]): EtcdctlFlag[] => [
  ...toEtcdctlValues(connection, endpoints).map(([name, value]) => [name, quoteShellArg(value)] as const),
  ...(connection.srv ? [['discovery-srv', ''] as const] : []),
];

/** Like `toEtcdctlFlags`, but unquoted and without the flags that only override exported variables. */
export function toEtcdctlValues(connection: ConnectionSettings, endpoints: readonly string[]) {
  const { ca, cert, key, insecureSkipVerify, user } = connection;
  const usesTls = endpoints.length === 0 || endpoints.some((endpoint) => !endpoint.startsWith('http:'));
  const tls = { cacert: ca, cert, key, 'insecure-skip-tls-verify': insecureSkipVerify ? 'true' : undefined };
  return Object.entries({ ...(usesTls ? tls : {}), user }).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
}

/** Appends the connection flags to an etcdoc command. Unlike etcdctl, etcdoc accepts no value for a switch. */
export function appendEtcdocFlags(
  command: string,
  connection: ConnectionSettings,
  endpoints: readonly string[],
): string {
  const flags = [...toEndpointFlags(endpoints.join()), ...toEtcdctlValues(connection, endpoints)].map(
    ([name, value]) => (name === 'insecure-skip-tls-verify' ? `--${name}` : `--${name}=${quoteShellArg(value)}`),
  );
  return [command, ...flags].join(' ');
}

/**
 * The shell prompts for the password, because etcdctl counts typing time toward its timeout and writes the prompt to
 * stdout, which can be a pipe.
 */
export const buildPasswordPrompt = ({ user }: ConnectionSettings): string =>
  user === undefined
    ? ''
    : `password=\${ETCDCTL_PASSWORD:-$(trap "stty echo; exit 130" INT; stty -echo; printf Password: >&2; read -r p; stty echo; printf %s "$p")}; `;

export const toFlagsWithPassword = (connection: ConnectionSettings, endpoints: readonly string[]): EtcdctlFlag[] => [
  ...toEtcdctlFlags(connection, endpoints),
  ...(connection.user === undefined ? [] : [['password', '"$password"'] as const]),
];

/**
 * Builds the command that exports the ETCDCTL_* variables, or returns undefined if the shell's are already right. They
 * must list exactly the reachable voters: etcdctl skips unlisted members, possibly the leader, and waits for every
 * listed one. They must also bypass any proxy.
 */
export function buildExportsCommand(
  connection: ConnectionSettings,
  members: readonly MemberView[],
): string | undefined {
  const { endpoints = [], envFlags = '', exportedEndpoints = 0 } = connection;
  const voters = listVotersLeaderLast(members);
  const unreachable = members.flatMap((member) => (isCallable(member) ? [] : (getApiEndpoint(member) ?? [])));
  const hasAllVoters = voters.length === exportedEndpoints && !endpoints.some((one) => unreachable.includes(one));
  const hasVoters = exportedEndpoints > 0 && (voters.length === 0 || hasAllVoters);
  if (hasVoters && listProxiedMemberHosts(connection, members).length === 0) return undefined;
  return `eval "$(${`etcdoc env ${envFlags}`.trimEnd()})"`;
}

/** The hosts of reachable members that etcdctl would contact through the shell's proxy. */
export function listProxiedMemberHosts({ proxy }: ConnectionSettings, members: readonly MemberView[]) {
  const endpoints = members.flatMap((member) => (member.sample.status ? (getApiEndpoint(member) ?? []) : []));
  return listProxiedHosts(proxy, endpoints);
}

/**
 * Inserts the exports command before the first step that needs it. `index` is its position, or -1 if no step does.
 * `isShown` filters out commands that do not fit where the steps are displayed.
 */
export function insertExportsStep(
  steps: readonly Step[],
  exports: string | undefined,
  isShown: (command: string) => boolean = () => true,
): { readonly steps: readonly Step[]; readonly index: number } {
  const needsExports = (step: Step) =>
    typeof step === 'object' && step.needsExports === true && isShown(step.short ?? '');
  const index = exports === undefined ? -1 : steps.findIndex(needsExports);
  if (exports === undefined || index < 0) return { steps, index };
  return { steps: steps.toSpliced(index, 0, { command: exports, remark: 'once per shell', role: 'setup' }), index };
}
