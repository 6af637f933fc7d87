import type { Step } from '../basics/step.ts';
import { leaderLast } from '../view/member-order.ts';
import type { MemberView } from '../view/view.ts';
import { shellWord } from './command-line.ts';
import { endpointOf } from './endpoint.ts';
import { asVariables, type ConnectionSettings, connectionFlags, endpointSetting } from './etcdctl.ts';
import { proxiedHosts } from './proxy.ts';

/**
 * The command that gives a shell the exports; undefined where it has them. etcdctl needs every voter that answers: it would leave the others out,
 * and may not find the leader. It needs no other member: it waits for each. And it must not ask them through a proxy.
 */
export function exportsCommand(reach: ConnectionSettings, members: readonly MemberView[]): string | undefined {
  const { endpoints = [], envFlags = '', exportedEndpoints = 0 } = reach;
  const voters = leaderLast(members);
  const hasVoters = exportedEndpoints > 0 && (voters.length === 0 || voters.length === exportedEndpoints);
  if (hasVoters && hostsBehindProxy(reach, members).length === 0) return undefined;
  const [known] = voters.flatMap((member) => endpointOf(member) ?? []);
  const silent = members.flatMap((member) => (member.access === 'down' ? (endpointOf(member) ?? []) : []));
  // Where those that etcdoc was told of are down, only a member that it found since can name the others.
  const isLost = endpoints.length > 0 && endpoints.every((endpoint) => silent.includes(endpoint));
  if (known === undefined || !isLost) return `eval "$(${`etcdoc env ${envFlags}`.trimEnd()})"`;
  const settings = [...endpointSetting(shellWord(known)), ...connectionFlags(reach, [known])];
  return `eval "$(${asVariables(settings)} etcdoc env)"`;
}

/** The hosts of the members that answer etcdoc, and that etcdctl asks through the proxy of the shell. */
export const hostsBehindProxy = ({ proxy }: ConnectionSettings, members: readonly MemberView[]): readonly string[] =>
  proxiedHosts(
    proxy,
    members.flatMap((member) => (member.sample.status === undefined ? [] : (endpointOf(member) ?? []))),
  );

/**
 * Inserts the exports command before the first step that needs it. `at` is its index, or -1 if no step
 * does. `isShown` filters out commands that do not fit where the steps are displayed.
 */
export function withExports(
  steps: readonly Step[],
  exports: string | undefined,
  isShown: (command: string) => boolean = () => true,
): { readonly steps: readonly Step[]; readonly at: number } {
  const needs = (step: Step) => typeof step === 'object' && step.needsExports === true && isShown(step.short ?? '');
  const at = exports === undefined ? -1 : steps.findIndex(needs);
  if (exports === undefined || at < 0) return { steps, at };
  return { steps: steps.toSpliced(at, 0, { command: exports, remark: 'once per shell' }), at };
}
