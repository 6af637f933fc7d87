import { shellWord } from '../../model/commands/command-line.ts';
import { connectionValues, variableOf } from '../../model/commands/etcdctl.ts';
import { proxiedHosts, proxyIn } from '../../model/commands/proxy.ts';
import type { ConnectionPlan } from '../options/connection-plan.ts';
import type { Environment } from '../process/environment.ts';

/** How a shell is told to set and to unset variables, and how it reads that from a command. */
type Shell = {
  /** The names of its programs. */
  readonly programs: readonly string[];
  readonly set: (name: string, value: string) => string;
  readonly unset: (name: string) => string;
  readonly read: (flags: string) => string;
};

/** ★ The shells for which exports can be written. */
export const shells = {
  sh: {
    programs: ['sh', 'bash', 'dash', 'ash', 'busybox', 'zsh', 'ksh', 'mksh', 'yash'],
    // With a semicolon also `eval $(etcdoc env)`, which makes one line of them, does as it should.
    set: (name, value) => `export ${name}=${shellWord(value)};`,
    unset: (name) => `unset ${name};`,
    read: (flags) => `eval "$(etcdoc env${flags})"`,
  },
  fish: {
    programs: ['fish'],
    set: (name, value) => `set -gx ${name} '${value.replace(/[\\']/g, '\\$&')}';`,
    unset: (name) => `set -e ${name};`,
    read: (flags) => `etcdoc env${flags} | source`,
  },
} as const satisfies Readonly<Record<string, Shell>>;

/** The shell that called, by the name of its program; else the one that `SHELL` names, which may not be the one that calls. */
export function callingShell(parent: string, { SHELL = '' }: Environment): keyof typeof shells {
  const named = (program: string) =>
    (['sh', 'fish'] as const).find((id) => (shells[id].programs as readonly string[]).includes(program));
  return named(parent.trim()) ?? named(SHELL.replace(/.*\//, '')) ?? 'sh';
}

/** What tells etcdctl where and how to connect, and is not to stay from another connection. */
const connectionVariables = [
  'ETCDCTL_ENDPOINTS',
  'ETCDCTL_CACERT',
  'ETCDCTL_CERT',
  'ETCDCTL_KEY',
  'ETCDCTL_INSECURE_SKIP_TLS_VERIFY',
  'ETCDCTL_INSECURE_TRANSPORT',
  'ETCDCTL_USER',
  'ETCDCTL_PASSWORD',
  'ETCDCTL_DISCOVERY_SRV',
  'ETCDCTL_DISCOVERY_SRV_NAME',
  // etcdctl refuses a flag whose variable is set, and the commands that take long have this flag.
  'ETCDCTL_COMMAND_TIMEOUT',
];

/** The lines that make this connection that of etcdctl, in a shell whose variables are `env`. */
export function exportLines(
  { reach, user }: Pick<ConnectionPlan, 'reach' | 'user'>,
  endpoints: readonly string[],
  env: Environment,
  shell: Shell,
): readonly string[] {
  const values = connectionValues(reach, endpoints).map(([flag, value]) => [variableOf(flag), value] as const);
  const set = new Map([['ETCDCTL_ENDPOINTS', endpoints.join()], ...values]);
  const kept = new Set<string>();
  // Without a name in `reach` the shell has exported the user, maybe with a password in the same variable.
  if (user !== undefined && reach.user === undefined) kept.add('ETCDCTL_USER');
  if (user !== undefined && user.password === env.ETCDCTL_PASSWORD) kept.add('ETCDCTL_PASSWORD');
  const unset = connectionVariables.filter((name) => env[name] !== undefined && !set.has(name) && !kept.has(name));
  return [...[...set].map(([name, value]) => shell.set(name, value)), ...unset.map(shell.unset)];
}

/** The lines that let etcdctl go straight to these endpoints; none where it does. Programs differ in which of the two variables they read. */
export function noProxyLines(endpoints: readonly string[], env: Environment, shell: Shell): readonly string[] {
  const proxy = proxyIn(env);
  const hosts = proxiedHosts(proxy, endpoints);
  if (proxy === undefined || hosts.length === 0) return [];
  return ['NO_PROXY', 'no_proxy'].map((name) => {
    const kept = (env[name] || proxy.exceptions).split(',').map((entry) => entry.trim());
    return shell.set(name, [...new Set([...kept, ...hosts])].filter((entry) => entry !== '').join());
  });
}
