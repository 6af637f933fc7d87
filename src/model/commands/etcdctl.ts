import { shellWord } from './command-line.ts';
import type { ShellProxy } from './proxy.ts';

/**
 * The settings with which etcdoc reached the cluster, for commands that a person pastes. Files have absolute paths;
 * there is never a password.
 */
export type ConnectionSettings = {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Whether one of these three is in a form that etcdoc reads and etcdctl does not. */
  readonly isNotForEtcdctl?: boolean | undefined;
  readonly insecureSkipVerify?: boolean | undefined;
  readonly user?: string | undefined;
  /** The endpoints come from SRV records. etcdctl prefers these to given endpoints. */
  readonly srv?: boolean | undefined;
  /** The data directory that discovery found. */
  readonly dataDir?: string | undefined;
  /** The endpoints that were given or found. */
  readonly endpoints?: readonly string[] | undefined;
  /** The flags with which `etcdoc env` finds the same cluster, as a person types them; none where it needs none. */
  readonly envFlags?: string | undefined;
  /** How many endpoints the shell that started etcdoc has exported; 0 unless it has all that etcdctl needs. */
  readonly exportedEndpoints?: number | undefined;
  /** The proxy of that shell. */
  readonly proxy?: ShellProxy | undefined;
};

/** ★ The commands of etcdctl that steps recommend. A test runs each of them on a real cluster. */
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

/** A flag of etcdctl: its name, and its value quoted for the shell. */
export type Setting = readonly [name: string, value: string];

export const asFlags = (settings: readonly Setting[]): string =>
  settings.map(([name, value]) => `--${name}=${value}`).join(' ');

/**
 * As variables: etcdctl refuses a flag whose variable is exported, but a variable set for one command replaces the
 * exported one.
 */
export const asVariables = (settings: readonly Setting[]): string =>
  settings.map(([name, value]) => `${variableOf(name)}=${value}`).join(' ');

/** The variable of a flag. */
export const variableOf = (flag: string): string => `ETCDCTL_${flag.replaceAll('-', '_').toUpperCase()}`;

/** Compacting or defragmenting some GiB takes longer than the default timeout of etcdctl, five seconds. */
export const longTimeout: Setting = ['command-timeout', '10m'];

/** The latest revision, and the one up to which etcd has forgotten the older ones; undefined where not known. */
export type Revisions = { readonly revision?: bigint | undefined; readonly compactRevision?: number | undefined };

/**
 * What follows `etcdctl` to count the last thousand writes, or as many as etcd still has, and those of the next five
 * seconds, grouped by the directory of the key.
 */
export function watchWords({ revision, compactRevision = 0 }: Revisions): string {
  const from = revision === undefined ? '' : ` --rev=${Math.max(Number(revision) - 1000, compactRevision + 1, 1)}`;
  const count = `grep '^"Key"' | sed 's|/[^/]*$||' | sort | uniq -c | sort -rn | head`;
  return `watch '' --prefix${from} -w fields | ${count}`;
}

export const endpointSetting = (endpoint: string | undefined): Setting[] => (endpoint ? [['endpoints', endpoint]] : []);

/** The connection settings as flags; without certificate files when no endpoint uses TLS. */
export const connectionFlags = (reach: ConnectionSettings, endpoints: readonly string[]): Setting[] => [
  ...connectionValues(reach, endpoints).map(([name, value]) => [name, shellWord(value)] as const),
  ...(reach.srv ? [['discovery-srv', ''] as const] : []),
];

/** The same, not quoted for a shell, and without what only overrides variables. */
export function connectionValues(reach: ConnectionSettings, endpoints: readonly string[]) {
  const { ca, cert, key, insecureSkipVerify, user } = reach;
  const secure = endpoints.length === 0 || endpoints.some((endpoint) => !endpoint.startsWith('http:'));
  const tls = { cacert: ca, cert, key, 'insecure-skip-tls-verify': insecureSkipVerify ? 'true' : undefined };
  return Object.entries({ ...(secure ? tls : {}), user }).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
}

/**
 * The shell asks for the password, not etcdctl: etcdctl counts the time of typing as a timeout, and writes the
 * question to its output, which may go into a pipe.
 */
export const askPassword = ({ user }: ConnectionSettings): string =>
  user === undefined
    ? ''
    : `password=\${ETCDCTL_PASSWORD:-$(trap "stty echo; exit 130" INT; stty -echo; printf Password: >&2; read -r p; stty echo; printf %s "$p")}; `;

export const flagsWithPassword = (reach: ConnectionSettings, endpoints: readonly string[]): Setting[] => [
  ...connectionFlags(reach, endpoints),
  ...(reach.user === undefined ? [] : [['password', '"$password"'] as const]),
];
