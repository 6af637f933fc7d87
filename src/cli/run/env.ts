import { readFile } from 'node:fs/promises';
import type { Connection } from '../../collector/wire/connection.ts';
import { passwordRuleFor } from '../../collector/wire/grpc/password-rule.ts';
import { longestAnswerMs, quickFeed } from '../../loop/feed.ts';
import { measure } from '../../loop/measure.ts';
import { endpointOf } from '../../model/commands/endpoint.ts';
import { leaderLast } from '../../model/view/member-order.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { notForEtcdctl } from '../../system/pem/for-etcdctl.ts';
import { clean, cleanLines } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import type { ConnectionFlags } from '../options/connection-flags.ts';
import { connectionOf, readPlan, withPassword } from '../options/read-connection.ts';
import { print, printError } from '../process/standard-output.ts';
import { callingShell, exportLines, noProxyLines, shells } from './shell-exports.ts';

export type EnvFlags = ConnectionFlags & { readonly shell?: keyof typeof shells | undefined };

/** Prints the connection as exports for a shell, and returns the exit code. */
export async function printExports(flags: EnvFlags): Promise<number> {
  const { plan } = await readPlan(flags);
  // Without a look at the members nobody gets the password.
  const connection = await connectionOf(plan.expand ? await withPassword(plan) : plan)();
  if (connection.endpoints.length === 0)
    throw new UsageError(
      'env',
      'there is no endpoint, and etcdctl cannot use metrics URLs',
      'pass one with --endpoints',
    );
  const { endpoints, others = [], problem } = await endpointsFor(connection);
  if (problem !== undefined && plan.origin !== undefined && plan.distribution === undefined) {
    // Once exported, the default endpoint would keep etcdoc from looking for etcd, also as root.
    printError(`there is nothing to export, because no etcd was found: ${problem}`);
    return 3;
  }
  if (problem !== undefined)
    printError(`all voters are unreachable, so the given or discovered endpoints are exported: ${problem}`);
  const unread = endpoints.some((endpoint) => !endpoint.startsWith('http:')) ? notForEtcdctl(plan.tls) : [];
  for (const why of unread) printError(why);
  // Without a look at the members nothing is said to work, and the files may be meant for etcdoc alone.
  if (unread.length > 0 && plan.expand) return 2;
  const shell = shells[flags.shell ?? callingShell(await parentProgram(), process.env)];
  const lines = [
    ...exportLines(plan, endpoints, process.env, shell),
    ...noProxyLines([...endpoints, ...others], process.env, shell),
  ];
  const isRead = process.stdout.isTTY !== true;
  const hint = `# to use them: ${shell.read(plan.reach.envFlags ? ` ${plan.reach.envFlags}` : '')}`;
  await print(cleanLines([...lines, ...(isRead ? [] : [hint])].map((line) => `${clean(line)}\n`).join('')));
  return 0;
}

type Endpoints = {
  readonly endpoints: readonly string[];
  /** Where else etcdctl may be sent: by --cluster, or by a command that names a member. */
  readonly others?: readonly string[];
  readonly problem?: string;
};

/** The endpoints of all voters that answer, the leader last; where none does those that were given or found, and why. */
async function endpointsFor(connection: Connection): Promise<Endpoints> {
  const { endpoints, expand, user } = connection;
  // etcdctl sends the password to every endpoint that it has.
  const whyNot = user === undefined ? () => undefined : passwordRuleFor(connection);
  const refusal = endpoints.map((endpoint) => whyNot(new URL(endpoint))).find((why) => typeof why === 'string');
  if (refusal !== undefined) throw new UsageError(refusal);
  if (!expand) return { endpoints };
  const view: Partial<ClusterView> = (await lookAt(connection)) ?? {};
  const voters = leaderLast(view.members ?? []).flatMap((member) => endpointOf(member) ?? []);
  const allowed = voters.filter((endpoint) => whyNot(new URL(endpoint)) === undefined);
  const others = [
    ...endpoints,
    ...(view.members ?? []).flatMap(({ sample }) => [sample.endpoint, ...sample.clientUrls]),
  ];
  if (allowed.length > 0) return { endpoints: [...new Set(allowed)], others };
  const isLearner = view.members?.some(({ role }) => role === 'learner');
  const [failure = 'timed out'] = failuresIn(view);
  return { endpoints, problem: isLearner ? 'a learner does not list the members: pass a voter' : failure };
}

/** One look, which ends soon also when nobody answers. */
function lookAt(connection: Connection): Promise<ClusterView | undefined> {
  const commandTimeoutMs = Math.min(connection.commandTimeoutMs, longestAnswerMs);
  const open = quickFeed(async () => ({ ...connection, commandTimeoutMs }));
  return measure(open, { windowSeconds: 0, samples: 1, limitMs: 2 * longestAnswerMs });
}

function failuresIn({ endpoints = [], members = [] }: Partial<ClusterView>): string[] {
  const asked = [...endpoints, ...members.map(({ sample }) => ({ ...sample, error: sample.statusError }))];
  return asked.flatMap(({ endpoint, error }) => (error === undefined ? [] : `${endpoint}: ${error.text}`));
}

/** The name of the program that called this one; '' where that is hidden. */
const parentProgram = () => readFile(`/proc/${process.ppid}/comm`, 'utf8').catch(() => '');
