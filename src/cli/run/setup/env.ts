import { readFile } from 'node:fs/promises';
import type { Connection } from '../../../etcd/transport/connection.ts';
import { createPasswordRule } from '../../../etcd/transport/grpc/credentials.ts';
import { createStatusFeed, maxResponseMs } from '../../../loop/feed.ts';
import { sampleFeed } from '../../../loop/measure.ts';
import { listEtcdctlEndpoints } from '../../../model/commands/endpoint.ts';
import { toEtcdctlValues, toEtcdctlVariable } from '../../../model/commands/etcdctl.ts';
import { listProxiedHosts, readShellProxy } from '../../../model/commands/proxy.ts';
import { explainFailedSetup } from '../../../model/view/failed-discovery.ts';
import { listVotersLeaderLast } from '../../../model/view/members/members.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { listEtcdctlPemWarnings } from '../../../system/pem/pem-files.ts';
import { clean, cleanLines } from '../../../text/clean.ts';
import { UsageError } from '../../../text/errors.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import type { ConnectionPlan } from '../../options/connection-plan.ts';
import { createConnector, ensurePassword, readConnectionPlan } from '../../options/read-connection.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';
import type { Environment } from '../../process/environment.ts';
import { print, printError } from '../../process/standard-output.ts';

export type EnvFlags = ConnectionFlags & { readonly shell?: keyof typeof shells | undefined };

type Shell = {
  readonly programs: readonly string[];
  readonly set: (name: string, value: string) => string;
  readonly unset: (name: string) => string;
  readonly formatEval: (flags: string) => string;
};

export const shells = {
  sh: {
    programs: ['sh', 'bash', 'dash', 'ash', 'busybox', 'zsh', 'ksh', 'mksh', 'yash'],
    // The semicolon keeps an unquoted `eval $(etcdoc env)` working, which joins the lines.
    set: (name, value) => `export ${name}=${quoteShellArg(value)};`,
    unset: (name) => `unset ${name};`,
    formatEval: (flags) => `eval "$(etcdoc env${flags})"`,
  },
  fish: {
    programs: ['fish'],
    set: (name, value) => `set -gx ${name} '${value.replace(/[\\']/g, '\\$&')}';`,
    unset: (name) => `set -e ${name};`,
    formatEval: (flags) => `etcdoc env${flags} | source`,
  },
} as const satisfies Readonly<Record<string, Shell>>;

/** These variables must not be left over from another connection. */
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
  // etcdctl rejects a flag whose variable is also set, and long-running commands need this flag.
  'ETCDCTL_COMMAND_TIMEOUT',
];

export async function runEnvCommand(flags: EnvFlags): Promise<number> {
  const { plan } = await readConnectionPlan(flags);
  // With `--no-expand`, no member is contacted, so the password is not needed.
  const connection = await createConnector(plan.expand ? await ensurePassword(plan) : plan)();
  if (connection.endpoints.length === 0)
    throw new UsageError(
      'env',
      'there is no endpoint, and etcdctl cannot use metrics URLs',
      'pass one with --endpoints',
    );
  const { endpoints, others = [], problem } = await pickEndpoints(connection);
  if (problem !== undefined && plan.origin !== undefined && plan.distribution === undefined) {
    // Exporting the default endpoint would disable discovery in later runs, even as root.
    printError(`there is nothing to export: ${problem}`);
    return 3;
  }
  if (problem !== undefined)
    printError(`all voters are unreachable, so the given or discovered endpoints are exported: ${problem}`);
  const usesTls = endpoints.some((endpoint) => !endpoint.startsWith('http:'));
  const tlsProblems = usesTls ? listEtcdctlPemWarnings(plan.tls) : [];
  for (const reason of tlsProblems) printError(reason);
  // With `--no-expand`, nothing is verified, and the files could be meant only for etcdoc.
  if (tlsProblems.length > 0 && plan.expand) return 2;
  const shell = shells[flags.shell ?? detectShell(await readParentName(), process.env)];
  const lines = [
    ...formatExports(plan, endpoints, process.env, shell),
    ...formatNoProxy([...endpoints, ...others], process.env, shell),
  ];
  const isPiped = process.stdout.isTTY !== true;
  const hint = `# to use them: ${shell.formatEval(plan.connection.envFlags ? ` ${plan.connection.envFlags}` : '')}`;
  await print(cleanLines([...lines, ...(isPiped ? [] : [hint])].map((line) => `${clean(line)}\n`).join('')));
  return problem === undefined ? 0 : 3;
}

type ExportedEndpoints = {
  readonly endpoints: readonly string[];
  /** Other endpoints that etcdctl can contact, with `--cluster` or in a command that names a member. */
  readonly others?: readonly string[];
  readonly problem?: string;
};

/** Lists the reachable voters, the leader last. If there are none, returns the initial endpoints and the reason. */
async function pickEndpoints(connection: Connection): Promise<ExportedEndpoints> {
  const { endpoints, expand, user } = connection;
  // etcdctl sends the password to every endpoint that it has.
  const findRefusal = user === undefined ? () => undefined : createPasswordRule(connection);
  const refusal = endpoints
    .map((endpoint) => findRefusal(new URL(endpoint)))
    .find((reason) => typeof reason === 'string');
  if (refusal !== undefined) throw new UsageError(refusal);
  if (!expand) return { endpoints };
  const view: Partial<ClusterView> = (await sampleOnce(connection)) ?? {};
  const { members = [] } = view;
  const voters = listEtcdctlEndpoints(listVotersLeaderLast(members));
  const allowed = voters.filter((endpoint) => findRefusal(new URL(endpoint)) === undefined);
  const others = [...endpoints, ...members.flatMap(({ sample }) => [sample.endpoint, ...sample.clientUrls])];
  if (allowed.length > 0) return { endpoints: [...new Set(allowed)], others };
  const isLearner = members.some(({ role }) => role === 'learner');
  const failure = explainFailedSetup(view) ?? listFailures(view)[0] ?? 'timed out';
  return { endpoints, problem: isLearner ? 'a learner does not list the members: pass a voter' : failure };
}

function sampleOnce(connection: Connection): Promise<ClusterView | undefined> {
  const commandTimeoutMs = Math.min(connection.commandTimeoutMs, maxResponseMs);
  const open = createStatusFeed(async () => ({ ...connection, commandTimeoutMs }));
  return sampleFeed(open, { windowSeconds: 0, samples: 1, timeoutMs: 2 * maxResponseMs });
}

function listFailures({ endpoints = [], members = [] }: Partial<ClusterView>): string[] {
  const targets = [...endpoints, ...members.map(({ sample }) => ({ ...sample, error: sample.statusError }))];
  return targets.flatMap(({ endpoint, error }) => (error === undefined ? [] : `${endpoint}: ${error.text}`));
}

/** Returns '' if the parent process is hidden. */
const readParentName = () => readFile(`/proc/${process.ppid}/comm`, 'utf8').catch(() => '');

/** Prefers the name of the parent process, because `SHELL` is not always the calling shell. */
export function detectShell(parent: string, { SHELL = '' }: Environment): keyof typeof shells {
  const findShell = (program: string) =>
    (['sh', 'fish'] as const).find((id) => (shells[id].programs as readonly string[]).includes(program));
  return findShell(parent.trim()) ?? findShell(SHELL.replace(/.*\//, '')) ?? 'sh';
}

/** Returns the lines that point etcdctl at this connection, in a shell whose variables are `env`. */
export function formatExports(
  { connection, user }: Pick<ConnectionPlan, 'connection' | 'user'>,
  endpoints: readonly string[],
  env: Environment,
  shell: Shell,
): readonly string[] {
  const values = toEtcdctlValues(connection, endpoints).map(
    ([flag, value]) => [toEtcdctlVariable(flag), value] as const,
  );
  const exported = new Map([['ETCDCTL_ENDPOINTS', endpoints.join()], ...values]);
  const kept = new Set<string>();
  // No user name here means that the shell exported it, possibly with a password in the same variable.
  if (user !== undefined && connection.user === undefined) kept.add('ETCDCTL_USER');
  if (user !== undefined && user.password === env.ETCDCTL_PASSWORD) kept.add('ETCDCTL_PASSWORD');
  const unset = connectionVariables.filter((name) => env[name] !== undefined && !exported.has(name) && !kept.has(name));
  return [...[...exported].map(([name, value]) => shell.set(name, value)), ...unset.map(shell.unset)];
}

/** Exempts the endpoints from the proxy. Sets both variables, because programs differ in which they read. */
export function formatNoProxy(endpoints: readonly string[], env: Environment, shell: Shell): readonly string[] {
  const proxy = readShellProxy(env);
  const hosts = listProxiedHosts(proxy, endpoints);
  if (proxy === undefined || hosts.length === 0) return [];
  return ['NO_PROXY', 'no_proxy'].map((name) => {
    const existing = (env[name] || proxy.noProxy).split(',').map((entry) => entry.trim());
    return shell.set(name, [...new Set([...existing, ...hosts])].filter((entry) => entry !== '').join());
  });
}
