import { isLoopback } from '../basics/loopback.ts';
import { type CommandStep, type OwnAction, onHost, remarked, type Step } from '../basics/step.ts';
import { leaderLast } from '../view/member-order.ts';
import type { MemberView } from '../view/view.ts';
import { shellWord } from './command-line.ts';
import { hostStep, logStep } from './distribution.ts';
import { anyHost, type DistributionId, distributionOf } from './distributions.ts';
import {
  type Addressed,
  type CommandPlace,
  createAddressing,
  endpointOf,
  endpointPlaceholder,
  hostIn,
} from './endpoint.ts';
import {
  askPassword,
  asVariables,
  type ConnectionSettings,
  connectionFlags,
  type EtcdctlCommand,
  endpointSetting,
  flagsWithPassword,
  longTimeout,
  type Revisions,
  type Setting,
  watchWords,
} from './etcdctl.ts';
import { exportsCommand, hostsBehindProxy } from './exports-command.ts';
import { proxiedHosts } from './proxy.ts';

/** Builds the suggested commands for one distribution. */
export type Commands = {
  /** Shows the raw server log if `remark` says what to look for, and etcdoc's analysis of it otherwise. */
  readonly logs: (target: CommandPlace, remark?: string) => CommandStep;
  /** Shows whether etcd is running on a member's host. */
  readonly state: (target: CommandPlace, remark?: string) => CommandStep;
  /** Runs etcdoc against the same cluster, through the member `via` if that matters. */
  readonly etcdoc: (args: string, remark?: string, via?: CommandPlace) => CommandStep;
  /** Runs etcdctl against one member. */
  readonly etcdctl: (member: CommandPlace, command: EtcdctlCommand, ...args: readonly string[]) => CommandStep;
  readonly rescue: (remark: string) => CommandStep;
  readonly disarm: (remark: string) => CommandStep;
  readonly defrag: (remark: string) => CommandStep;
  readonly compact: (remark: string) => CommandStep;
  readonly moveLeader: (to: MemberView, remark?: string) => CommandStep;
  readonly snapshot: (member: CommandPlace) => CommandStep;
  /** Shows the resources with the most keys. */
  readonly keyspace: () => CommandStep;
  readonly writers: (member: CommandPlace) => CommandStep;
  /** Runs kubectl or the distribution's equivalent. */
  readonly kubectl: (args: string, remark?: string) => CommandStep;
  readonly uncordon: (node: string) => CommandStep;
  /** Commands that print the certificates that etcdoc uses, if any. */
  readonly ownCertificates: readonly CommandStep[];
  /** Adds instructions for getting a shell, on distributions whose hosts have none. */
  readonly placed: (step: Step) => Step;
  /** Renews the certificates. */
  readonly certificates: Step;
  /** Whether the distribution itself adds a member to etcd when its host joins. */
  readonly addsMembers: boolean;
  readonly stopEtcd: (member: CommandPlace) => Step;
  /** Makes a host without data join through `peer`, where the distribution adds the member itself. */
  readonly joinAnew: (host: string, peer: CommandPlace | undefined) => readonly Step[];
  /** The distribution's procedure for rebuilding the cluster from one member. Undefined if etcd's tools are used. */
  readonly newCluster: (survivor: CommandPlace) => RecoverySteps | undefined;
  /** Whether etcdoc discovers the local member, and so needs no endpoint. */
  readonly findsMember: boolean;
  /** The hosts that etcdctl in this shell would reach through a proxy, and the variable that sets the proxy. */
  readonly proxied: { readonly variable: string; readonly hosts: readonly string[] } | undefined;
  /** The command that exports the ETCDCTL_* variables. Undefined if they are already set or not needed. */
  readonly exports: string | undefined;
};

type RecoverySteps = { readonly save: readonly CommandStep[] | undefined; readonly steps: readonly Step[] };

export type Known = { readonly members: readonly MemberView[] } & Revisions;

export function commandsFor(
  distribution: DistributionId | undefined,
  connection: ConnectionSettings = {},
  { members, ...revisions }: Known = { members: [] },
): Commands {
  const profile = distributionOf(distribution);
  const toAddressable = createAddressing(members);
  const voters = leaderLast(members);
  const leader = voters.at(-1) ?? placeholderTarget;
  const hosts = hostsBehindProxy(connection, members);

  /** Builds one etcdctl command that contacts the targets in order. */
  function etcdctl(
    targets: readonly CommandPlace[],
    args: string,
    settings: readonly Setting[] = [],
    executable = 'etcdctl',
  ): CommandStep {
    const addressable = targets.map(toAddressable);
    const [first = placeholderTarget] = addressable;
    const endpoints = [...new Set(addressable.flatMap((target) => endpointOf(target) ?? []))];
    const flags = [...endpointSetting(shellWord(endpoints.join())), ...settings];
    if (profile.etcdctl) return { command: `${profile.etcdctl(flags, first, connection)} ${args}` };
    const proxied = proxiedHosts(connection.proxy, endpoints).join();
    const noProxy = proxied === '' ? '' : `NO_PROXY=${shellWord(proxied)} `;
    const variables = noProxy + asVariables([...flags, ...flagsWithPassword(connection, endpoints)]);
    return {
      ...locateStep(first),
      command: `${askPassword(connection)}${`${variables} ${executable}`.trimStart()} ${args}`,
      short: `${executable} ${args}`,
      needsExports: true,
      ...(profile.lacksEtcdctl && { where: `with your own etcdctl (${profile.name} does not include one)` }),
      ...(connection.isNotForEtcdctl && {
        where: `${locateStep(first).where ?? ''} ${plainCopiesHint}`.trimStart(),
      }),
    };
  }

  function buildMemberCommand(member: CommandPlace, command: EtcdctlCommand, ...args: readonly string[]): CommandStep {
    const native = profile.own?.(member, command, args);
    return native === undefined ? etcdctl([member], [command, ...args.map(shellWord)].join(' ')) : { command: native };
  }

  /** Defragments the leader last. If any endpoint is unknown, each voter gets a separate command. */
  function defragByHand(): readonly CommandStep[] {
    if (profile.own !== undefined) return voters.map((member) => buildMemberCommand(member, 'defrag'));
    const hasAllEndpoints = voters.every((member) => endpointOf(toAddressable(member)) !== undefined);
    const groups = hasAllEndpoints ? [voters] : voters.map((member) => [member]);
    return groups.map((group) => etcdctl(group, 'defrag', [longTimeout]));
  }

  /** etcd rejects a second compaction to the same revision. */
  function compactByHand(): readonly CommandStep[] {
    const { revision, compactRevision = 0 } = revisions;
    if (profile.own !== undefined || revision === undefined || revision <= compactRevision) return [];
    return [etcdctl([leader], `compaction --physical ${revision}`, [longTimeout])];
  }

  /** On a known distribution, etcdoc discovers the endpoints and files again, so only the user must be passed. */
  function etcdoc(args: string, remark?: string, via: CommandPlace = leader): CommandStep {
    const short = `etcdoc ${args}`;
    if (distribution !== undefined)
      return { command: `${asVariables(connectionFlags({ user: connection.user }, []))} ${short}`.trimStart(), remark };
    const target = toAddressable(via);
    const endpoint = endpointOf(target);
    if (endpoint === undefined) return { command: short, remark };
    const settings = [['endpoints', shellWord(endpoint)] as const, ...connectionFlags(connection, [endpoint])];
    const { envFlags = '' } = connection;
    const fitsInline = envFlags.length <= maxInlineFlagsLength;
    return {
      remark,
      ...locateStep(target),
      command: `${asVariables(settings)} ${short}`,
      short: fitsInline ? `${short} ${envFlags}`.trimEnd() : short,
      needsExports: !fitsInline,
    };
  }

  const toAction = (args: string, action: OwnAction, remark: string | undefined, byHand: readonly CommandStep[]) => ({
    ...etcdoc(args, remark),
    action,
    byHand,
  });
  const disarmByHand = () => [
    remarked(buildMemberCommand(leader, 'alarm disarm'), 'disarms all alarms, so check that no other is active'),
  ];
  const kubectl = (args: string, remark?: string): CommandStep => ({
    ...(!profile.addsMembers && profile.kubectl === undefined && { where: 'on Kubernetes' }),
    command: `${profile.kubectl?.(connection) ?? 'kubectl'} ${args}`,
    remark,
  });

  return {
    logs: (target, remark) => logStep(profile, target, remark),
    state: (target, remark) => ({ ...hostStep(profile, 'state', target), remark }),
    etcdoc,
    etcdctl: buildMemberCommand,
    rescue: (remark) =>
      toAction('rescue nospace', { id: 'rescue' }, remark, [...compactByHand(), ...defragByHand(), ...disarmByHand()]),
    disarm: (remark) => toAction('disarm', { id: 'disarm' }, remark, disarmByHand()),
    defrag: (remark) => toAction('defrag --cluster', { id: 'defrag' }, remark, [...compactByHand(), ...defragByHand()]),
    compact: (remark) => toAction('compact', { id: 'compact' }, remark, compactByHand()),
    moveLeader: (to, remark) =>
      toAction(`move-leader ${shellWord(to.label)}`, { id: 'move-leader', member: to.id }, remark, [
        buildMemberCommand(leader, 'move-leader', to.id),
      ]),
    snapshot: (member) => ({
      ...etcdoc('snapshot backup.db', undefined, member),
      action: { id: 'snapshot' },
      byHand: [profile.snapshot?.(member) ?? etcdctl([member], 'snapshot save backup.db')],
    }),
    keyspace: () => ({
      ...etcdoc('diagnose keyspace', 'shows the largest resources'),
      byHand: [kubectl(countObjectsArgs)],
    }),
    writers: (member) => ({
      ...onHost(member, 'etcdoc diagnose writers', 'shows who writes what'),
      byHand: [
        profile === anyHost
          ? etcdctl([member], watchWords(revisions), [], 'timeout 5 etcdctl')
          : kubectl(countRequestsArgs, 'run it twice and compare'),
      ],
    }),
    kubectl,
    uncordon: (node) => kubectl(`${profile.uncordon ?? 'uncordon'} ${shellWord(node)}`),
    ownCertificates: [connection.ca, connection.cert].flatMap((path) =>
      path === undefined ? [] : { command: `openssl x509 -noout -subject -issuer -enddate -in ${shellWord(path)}` },
    ),
    placed: (step) =>
      typeof step === 'object' && step.needsShell && profile.shell !== undefined
        ? { ...step, where: `${step.where}, ${profile.shell}` }
        : step,
    certificates: profile.certificates,
    addsMembers: profile.addsMembers,
    stopEtcd: (member) =>
      profile.rejoin ? onHost(member, profile.rejoin.stop, 'stops its etcd') : `Stop etcd on ${member.label}`,
    joinAnew: (host, peer) =>
      profile.rejoin?.join(host, peer) ?? [
        `Join ${host} to the cluster as a new node. The distribution adds the member`,
      ],
    newCluster: (survivor) =>
      profile.newCluster && {
        save: profile.newCluster.save?.(survivor),
        steps: profile.newCluster.steps(survivor, connection),
      },
    findsMember: distribution !== undefined,
    proxied: connection.proxy && hosts.length > 0 ? { variable: connection.proxy.variable, hosts } : undefined,
    exports:
      profile.etcdctl === undefined && profile.own === undefined ? exportsCommand(connection, members) : undefined,
  };
}

/** Longer connection flags would not fit on one line with the command. */
const maxInlineFlagsLength = 45;

const placeholderTarget: CommandPlace = { label: 'NODE', sample: { endpoint: '' } };

/** The number of objects of each kind, from the metrics of the API server. */
const countObjectsArgs = "get --raw /metrics | grep -E '^apiserver_(storage|resource)_objects' | sort -k2 -gr | head";
const countRequestsArgs = `get --raw /metrics | grep -E '^apiserver_request_total.*verb="(POST|PUT|PATCH|DELETE)"' | sort -k2 -gr | head`;

const plainCopiesHint = 'with unencrypted copies of the TLS files (see etcdoc env)';

/** Without a known endpoint, etcdctl runs on the member's host. If that is ambiguous, the user fills one in. */
function locateStep(member: Addressed): Pick<CommandStep, 'where' | 'remark'> {
  const { endpoint } = member.sample;
  if (endpoint === endpointPlaceholder) return { remark: "replace ENDPOINT with the member's client URL" };
  const host = endpointOf(member) === undefined ? hostIn(endpoint) : undefined;
  return host === undefined || isLoopback(host) ? {} : { where: `on ${host}` };
}
