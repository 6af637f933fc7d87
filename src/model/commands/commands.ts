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

/** The steps that call a program, as a distribution has it. */
export type Commands = {
  /** Shows the log of etcd on the host of a member: with a remark on what to look for its lines, else what etcdoc finds there. */
  readonly logs: (place: CommandPlace, remark?: string) => CommandStep;
  /** Shows whether etcd runs on the host of a member. */
  readonly state: (place: CommandPlace, remark?: string) => CommandStep;
  /** Runs etcdoc on the same cluster, where it matters by this member. */
  readonly etcdoc: (words: string, remark?: string, by?: CommandPlace) => CommandStep;
  /** Runs a command of etcdctl on one member; `words` are its arguments, such as the id of the member that it is about. */
  readonly etcdctl: (member: CommandPlace, command: EtcdctlCommand, ...words: readonly string[]) => CommandStep;
  /** ★ What etcdoc does itself. */
  readonly rescue: (remark: string) => CommandStep;
  readonly disarm: (remark: string) => CommandStep;
  readonly defrag: (remark: string) => CommandStep;
  readonly compact: (remark: string) => CommandStep;
  readonly moveLeader: (to: MemberView, remark?: string) => CommandStep;
  readonly snapshot: (member: CommandPlace) => CommandStep;
  /** Shows which kinds of keys there are most of. */
  readonly keyspace: () => CommandStep;
  /** Shows who writes now. */
  readonly writers: (member: CommandPlace) => CommandStep;
  /** Runs kubectl, or what takes its place. */
  readonly kubectl: (words: string, remark?: string) => CommandStep;
  readonly uncordon: (node: string) => CommandStep;
  /** Show the certificates that etcdoc itself uses; empty without any. */
  readonly ownCertificates: readonly CommandStep[];
  /** The step as it is done where hosts have no shell. */
  readonly placed: (step: Step) => Step;
  /** Renews the certificates. */
  readonly certificates: Step;
  /** Whether the distribution itself adds a member to etcd when its host joins. */
  readonly addsMembers: boolean;
  /** Stops etcd on the host of a member. */
  readonly stopEtcd: (member: CommandPlace) => Step;
  /** Makes a host without data join through `peer`, where the distribution adds the member itself. */
  readonly joinAnew: (who: string, peer: CommandPlace | undefined) => readonly Step[];
  /** How the distribution makes a new cluster of one member and its data; undefined where etcd's own tool does it. */
  readonly newCluster: (left: CommandPlace) => OwnWay | undefined;
  /** Whether etcdoc is told no endpoint, as it finds the member of the host on which it runs. */
  readonly findsMember: boolean;
  /** The hosts that etcdctl in this shell asks through a proxy, and the variable that makes it do so; undefined without any. */
  readonly proxied: { readonly variable: string; readonly hosts: readonly string[] } | undefined;
  /** The command that gives a shell the exports; undefined where it has them, or no command needs them. */
  readonly exports: string | undefined;
};

type OwnWay = { readonly save: readonly CommandStep[] | undefined; readonly steps: readonly Step[] };

/** What the commands have to know of the cluster. */
export type Known = { readonly members: readonly MemberView[] } & Revisions;

/** The commands of a distribution; `reach` is how this cluster was reached. */
export function commandsFor(
  distribution: DistributionId | undefined,
  reach: ConnectionSettings = {},
  { members, ...revisions }: Known = { members: [] },
): Commands {
  const row = distributionOf(distribution);
  const addressed = createAddressing(members);
  const voters = leaderLast(members);
  const leader = voters.at(-1) ?? nowhere;
  const hosts = hostsBehindProxy(reach, members);

  /** etcdctl, asking these members one after the other. */
  function etcdctl(
    asked: readonly CommandPlace[],
    words: string,
    settings: readonly Setting[] = [],
    call = 'etcdctl',
  ): CommandStep {
    const places = asked.map(addressed);
    const [first = nowhere] = places;
    const endpoints = [...new Set(places.flatMap((place) => endpointOf(place) ?? []))];
    const own = [...endpointSetting(shellWord(endpoints.join())), ...settings];
    if (row.etcdctl) return { command: `${row.etcdctl(own, first, reach)} ${words}` };
    const past = proxiedHosts(reach.proxy, endpoints).join();
    const straight = past === '' ? '' : `NO_PROXY=${shellWord(past)} `;
    const variables = straight + asVariables([...own, ...flagsWithPassword(reach, endpoints)]);
    return {
      ...placeOf(first),
      command: `${askPassword(reach)}${`${variables} ${call}`.trimStart()} ${words}`,
      short: `${call} ${words}`,
      needsExports: true,
      ...(row.lacksEtcdctl && { where: `with your own etcdctl (${row.name} does not include one)` }),
      ...(reach.isNotForEtcdctl && { where: `${placeOf(first).where ?? ''} ${withPlainCopies}`.trimStart() }),
    };
  }

  function etcdctlOn(member: CommandPlace, command: EtcdctlCommand, ...words: readonly string[]): CommandStep {
    const own = row.own?.(member, command, words);
    return own === undefined ? etcdctl([member], [command, ...words.map(shellWord)].join(' ')) : { command: own };
  }

  /** One voter after the other, the leader last: each is asked alone where its endpoint is not known. */
  function defragByHand(): readonly CommandStep[] {
    if (row.own !== undefined) return voters.map((member) => etcdctlOn(member, 'defrag'));
    const isKnown = voters.every((member) => endpointOf(addressed(member)) !== undefined);
    const groups = isKnown ? [voters] : voters.map((member) => [member]);
    return groups.map((group) => etcdctl(group, 'defrag', [longTimeout]));
  }

  /** etcd refuses to compact twice to one revision. */
  function compactByHand(): readonly CommandStep[] {
    const { revision, compactRevision = 0 } = revisions;
    if (row.own !== undefined || revision === undefined || revision <= compactRevision) return [];
    return [etcdctl([leader], `compaction --physical ${revision}`, [longTimeout])];
  }

  /** On a known distribution etcdoc finds the endpoints and files again by itself, but not the user. */
  function etcdoc(words: string, remark?: string, by: CommandPlace = leader): CommandStep {
    const short = `etcdoc ${words}`;
    if (distribution !== undefined)
      return { command: `${asVariables(connectionFlags({ user: reach.user }, []))} ${short}`.trimStart(), remark };
    const asked = addressed(by);
    const endpoint = endpointOf(asked);
    if (endpoint === undefined) return { command: short, remark };
    const settings = [['endpoints', shellWord(endpoint)] as const, ...connectionFlags(reach, [endpoint])];
    const { envFlags = '' } = reach;
    const hasRoom = envFlags.length <= fewFlags;
    return {
      remark,
      ...placeOf(asked),
      command: `${asVariables(settings)} ${short}`,
      short: hasRoom ? `${short} ${envFlags}`.trimEnd() : short,
      needsExports: !hasRoom,
    };
  }

  const act = (words: string, action: OwnAction, remark: string | undefined, byHand: readonly CommandStep[]) => ({
    ...etcdoc(words, remark),
    action,
    byHand,
  });
  const disarmByHand = () => [
    remarked(etcdctlOn(leader, 'alarm disarm'), 'disarms all alarms, so check that no other is active'),
  ];
  const kubectl = (words: string, remark?: string): CommandStep => ({
    ...(!row.addsMembers && row.kubectl === undefined && { where: 'on Kubernetes' }),
    command: `${row.kubectl?.(reach) ?? 'kubectl'} ${words}`,
    remark,
  });

  return {
    logs: (place, remark) => logStep(row, place, remark),
    state: (place, remark) => ({ ...hostStep(row, 'state', place), remark }),
    etcdoc,
    etcdctl: etcdctlOn,
    rescue: (remark) =>
      act('rescue nospace', { id: 'rescue' }, remark, [...compactByHand(), ...defragByHand(), ...disarmByHand()]),
    disarm: (remark) => act('disarm', { id: 'disarm' }, remark, disarmByHand()),
    defrag: (remark) => act('defrag --cluster', { id: 'defrag' }, remark, [...compactByHand(), ...defragByHand()]),
    compact: (remark) => act('compact', { id: 'compact' }, remark, compactByHand()),
    moveLeader: (to, remark) =>
      act(`move-leader ${shellWord(to.label)}`, { id: 'move-leader', member: to.id }, remark, [
        etcdctlOn(leader, 'move-leader', to.id),
      ]),
    snapshot: (member) => ({
      ...etcdoc('snapshot backup.db', undefined, member),
      action: { id: 'snapshot' },
      byHand: [row.snapshot?.(member) ?? etcdctl([member], 'snapshot save backup.db')],
    }),
    keyspace: () => ({
      ...etcdoc('diagnose keyspace', 'shows the largest resources'),
      byHand: [kubectl(countObjects)],
    }),
    writers: (member) => ({
      ...onHost(member, 'etcdoc diagnose writers', 'shows who writes what'),
      byHand: [
        row === anyHost
          ? etcdctl([member], watchWords(revisions), [], 'timeout 5 etcdctl')
          : kubectl(countRequests, 'run it twice and compare'),
      ],
    }),
    kubectl,
    uncordon: (node) => kubectl(`${row.uncordon ?? 'uncordon'} ${shellWord(node)}`),
    ownCertificates: [reach.ca, reach.cert].flatMap((path) =>
      path === undefined ? [] : { command: `openssl x509 -noout -subject -issuer -enddate -in ${shellWord(path)}` },
    ),
    placed: (step) =>
      typeof step === 'object' && step.needsShell && row.shell !== undefined
        ? { ...step, where: `${step.where}, ${row.shell}` }
        : step,
    certificates: row.certificates,
    addsMembers: row.addsMembers,
    stopEtcd: (member) =>
      row.rejoin ? onHost(member, row.rejoin.stop, 'stops its etcd') : `Stop etcd on ${member.label}`,
    joinAnew: (who, peer) =>
      row.rejoin?.join(who, peer) ?? [`Join ${who} to the cluster as a new node. The distribution adds the member`],
    newCluster: (left) =>
      row.newCluster && { save: row.newCluster.save?.(left), steps: row.newCluster.steps(left, reach) },
    findsMember: distribution !== undefined,
    proxied: reach.proxy && hosts.length > 0 ? { variable: reach.proxy.variable, hosts } : undefined,
    exports: row.etcdctl === undefined && row.own === undefined ? exportsCommand(reach, members) : undefined,
  };
}

/** So long the flags of the connection may be that a command can have them and still fit on a line. */
const fewFlags = 45;

/** Stands for a member where none is known. */
const nowhere: CommandPlace = { label: 'NODE', sample: { endpoint: '' } };

/** The number of objects of each kind, from the metrics of the API server. */
const countObjects = "get --raw /metrics | grep -E '^apiserver_(storage|resource)_objects' | sort -k2 -gr | head";
const countRequests = `get --raw /metrics | grep -E '^apiserver_request_total.*verb="(POST|PUT|PATCH|DELETE)"' | sort -k2 -gr | head`;

const withPlainCopies = 'with unencrypted copies of the TLS files (see etcdoc env)';

/**
 * Without a known endpoint etcdctl runs on the host of the member and asks the member there; where that is ambiguous,
 * a person has to put in the endpoint.
 */
function placeOf(member: Addressed): Pick<CommandStep, 'where' | 'remark'> {
  const { endpoint } = member.sample;
  if (endpoint === endpointPlaceholder) return { remark: "replace ENDPOINT with the member's client URL" };
  const host = endpointOf(member) === undefined ? hostIn(endpoint) : undefined;
  return host === undefined || isLoopback(host) ? {} : { where: `on ${host}` };
}
