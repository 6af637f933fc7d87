import { isLoopback, parseUrlHost } from '../../util/address.ts';
import { quoteShellArg } from '../../util/strings.ts';
import {
  addRemark,
  type CommandStep,
  type DisruptiveStep,
  disruptive,
  onHost,
  type Step,
  type SuggestedAction,
} from '../core/step.ts';
import { findLeader, listOutOfReach, listVotersLeaderLast } from '../view/members/members.ts';
import type { MemberView } from '../view/view.ts';
import { buildHostStep, buildLogStep } from './distribution-profile.ts';
import { applyUnit, type DistributionId, genericProfile, getDistributionProfile } from './distributions.ts';
import {
  type Addressable,
  type CommandTarget,
  createEndpointResolver,
  endpointPlaceholder,
  getApiEndpoint,
  listEtcdctlEndpoints,
} from './endpoint.ts';
import {
  appendEtcdocFlags,
  buildDeleteLoop,
  buildExportsCommand,
  buildPasswordPrompt,
  buildWatchArgs,
  type ConnectionSettings,
  type EtcdctlCommand,
  type EtcdctlFlag,
  formatEtcdctlEnv,
  listProxiedMemberHosts,
  longTimeoutFlag,
  type Revisions,
  toEndpointFlags,
  toEtcdctlFlags,
  toFlagsWithPassword,
} from './etcdctl.ts';
import { pickContactMember, toLiveConnection, withEndpoint } from './live-connection.ts';
import { listProxiedHosts } from './proxy.ts';
import { createSupervisionSteps, type SupervisionSteps } from './supervision.ts';

/** Builds the suggested commands for one distribution. */
export type Commands = SupervisionSteps & {
  /** See `buildLogStep`. */
  readonly logs: (target: CommandTarget, remark?: string) => CommandStep;
  /** Shows whether etcd is running on a member's host. List it after `logs`, as truncation drops later commands. */
  readonly processStatus: (target: CommandTarget, remark?: string) => CommandStep;
  /** Runs etcdoc against the same cluster, through the member `via` if that matters. */
  readonly etcdoc: (args: string, remark?: string, via?: CommandTarget) => CommandStep;
  readonly etcdctl: (member: CommandTarget, command: EtcdctlCommand, ...args: readonly string[]) => CommandStep;
  readonly rescue: (remark: string) => CommandStep;
  readonly disarm: (remark: string) => CommandStep;
  readonly defrag: (remark: string) => CommandStep;
  readonly compact: (remark: string) => CommandStep;
  readonly moveLeader: (to: MemberView, remark?: string) => CommandStep;
  readonly snapshot: (member: CommandTarget) => CommandStep;
  /** Deletes all keys with a prefix, which must need no quotes. A second step does that with the user's etcdctl. */
  readonly deleteKeys: (prefix: string, batchKeys: number) => readonly [CommandStep, ...CommandStep[]];
  /** Shows the resources with the most keys. */
  readonly keyspace: () => CommandStep;
  readonly writers: (member: CommandTarget) => CommandStep;
  /** Runs kubectl or the distribution's equivalent. */
  readonly kubectl: (args: string, remark?: string) => CommandStep;
  readonly uncordon: (node: string) => CommandStep;
  /** Commands that print the certificates that etcdoc uses, if any. */
  readonly showClientCertificates: readonly CommandStep[];
  /** Adds instructions for getting a shell, on distributions whose hosts have none. */
  readonly addShellHint: (step: Step) => Step;
  readonly renewCertificates: Step;
  readonly apiServer: ApiServerCommands;
  /** Whether the distribution itself adds a member to etcd when its host joins. */
  readonly addsMembers: boolean;
  /** Whether each member serves clients only on its own host. */
  readonly hasPrivatePorts: boolean;
  /** The guided recovery for when `condition` holds. `peerUrls` is needed for a member that is not listed by name. */
  readonly rescueMember: (condition: string, name: string, peerUrls?: string) => DisruptiveStep<CommandStep>;
  readonly rescueQuorum: (condition: string) => CommandStep;
  /** Whether etcdoc discovers the local member, and so needs no endpoint. */
  readonly discoversLocalMember: boolean;
  /** The flags with which another etcdoc command reaches this cluster now. */
  readonly connectionFlags: string | undefined;
  /** The hosts that etcdctl in this shell would reach through a proxy, and the variable that sets the proxy. */
  readonly proxied: { readonly variable: string; readonly hosts: readonly string[] } | undefined;
  /** The command that exports the ETCDCTL_* variables. Undefined if they are already set or not needed. */
  readonly exports: string | undefined;
};

export type CommandContext = { readonly members: readonly MemberView[] } & Revisions;

export function createCommands(
  distribution: DistributionId | undefined,
  initial: ConnectionSettings = {},
  { members, ...revisions }: CommandContext = { members: [] },
): Commands {
  const profile = applyUnit(getDistributionProfile(distribution), initial.unit);
  const toAddressable = createEndpointResolver(members);
  const voters = listVotersLeaderLast(members);
  const contact = pickContactMember(members) ?? placeholderTarget;
  const live = toLiveConnection(initial, members, distribution !== undefined);
  // A distribution's files outlast its local member and lead to the others. The flags of a process are gone with it.
  const isDiscovered = distribution !== undefined && (distribution !== 'process' || live === initial);
  const connection = isDiscovered ? initial : live;
  const proxiedHosts = listProxiedMemberHosts(connection, members);
  // While no member responds, the initial endpoints are the best guess.
  const fallbackFlags = contact === placeholderTarget && !connection.needsNodeShell ? (connection.envFlags ?? '') : '';
  const onNode = connection.needsNodeShell ? { where: 'on an etcd node' } : {};

  /** Builds one etcdctl command that contacts the targets in order. */
  function etcdctl(
    targets: readonly CommandTarget[],
    args: string,
    extraFlags: readonly EtcdctlFlag[] = [],
    { executable = 'etcdctl', wrap = (command) => command, usesPod = true }: EtcdctlOptions = {},
  ): CommandStep {
    const addressable = targets.map(toAddressable);
    const [first = placeholderTarget] = addressable;
    const endpoints = [...new Set(listEtcdctlEndpoints(addressable))];
    const flags = [...toEndpointFlags(quoteShellArg(endpoints.join())), ...extraFlags];
    if (profile.etcdctl && usesPod)
      return {
        ...(profile.needsLocalPod && { where: 'on a host where etcd is running' }),
        command: wrap(`${profile.etcdctl(flags, first, connection)} ${args}`),
      };
    const proxied = listProxiedHosts(connection.proxy, endpoints).join();
    const noProxy = proxied === '' ? '' : `NO_PROXY=${quoteShellArg(proxied)} `;
    const variables = noProxy + formatEtcdctlEnv([...flags, ...toFlagsWithPassword(connection, endpoints)]);
    return {
      ...locateStep(first),
      ...onNode,
      command: buildPasswordPrompt(connection) + wrap(`${variables} ${executable} ${args}`.trimStart()),
      short: wrap(`${executable} ${args}`),
      needsExports: true,
      ...(profile.lacksEtcdctl && { where: `with your own etcdctl (${profile.name} does not include one)` }),
      ...(connection.needsTlsConversion && {
        where: `${locateStep(first).where ?? ''} ${plainCopiesHint}`.trimStart(),
      }),
    };
  }

  function buildMemberCommand(member: CommandTarget, command: EtcdctlCommand, ...args: readonly string[]): CommandStep {
    if (command === 'member list' && profile.memberListCommand) return onHost(member, profile.memberListCommand);
    const native = profile.nativeCommand?.(member, command, args);
    return native === undefined
      ? etcdctl([member], [command, ...args.map(quoteShellArg)].join(' '))
      : { command: native };
  }

  /** Defragments the leader last. If any endpoint is unknown, each voter gets a separate command. */
  function buildManualDefrag(): readonly CommandStep[] {
    if (profile.nativeCommand !== undefined) return voters.map((member) => buildMemberCommand(member, 'defrag'));
    const hasAllEndpoints = voters.every((member) => getApiEndpoint(toAddressable(member)) !== undefined);
    const groups = hasAllEndpoints ? [voters] : voters.map((member) => [member]);
    return groups.map((group) => etcdctl(group, 'defrag', [longTimeoutFlag]));
  }

  /** etcd rejects a second compaction to the same revision. */
  function buildManualCompact(): readonly CommandStep[] {
    const { revision, compactRevision = 0 } = revisions;
    if (profile.nativeCommand !== undefined || revision === undefined || revision <= compactRevision) return [];
    return [etcdctl([contact], `compaction --physical ${revision}`, [longTimeoutFlag])];
  }

  /** The data directory is the only place that etcd's container shares with the host, apart from the certificates. */
  function buildManualSnapshot(member: CommandTarget): CommandStep {
    if (!profile.needsLocalPod) return etcdctl([member], 'snapshot save backup.db');
    const file = quoteShellArg(`${connection.dataDir ?? '/var/lib/etcd'}/new-snapshot.db`);
    return etcdctl([member], `snapshot save ${file} && mv ${file} backup.db`);
  }

  /** On a known distribution, etcdoc discovers the endpoints and files again, so only the user must be passed. */
  function etcdoc(args: string, remark?: string, via?: CommandTarget): CommandStep {
    const short = `etcdoc ${args}`;
    if (isDiscovered) {
      const variables = formatEtcdctlEnv(toEtcdctlFlags({ user: connection.user }, []));
      return { command: `${variables} ${short}`.trimStart(), remark };
    }
    const target = toAddressable(via ?? contact);
    const endpoint = getApiEndpoint(target);
    if (endpoint === undefined) return { ...onNode, command: `${short} ${fallbackFlags}`.trimEnd(), remark };
    const flags = [['endpoints', quoteShellArg(endpoint)] as const, ...toEtcdctlFlags(connection, [endpoint])];
    const command = `${formatEtcdctlEnv(flags)} ${short}`;
    const shortForm = via === undefined ? toShortForm(short, connection) : toPinnedShortForm(short, endpoint);
    return { remark, ...locateStep(target), command, ...shortForm };
  }

  /** The exports list every voter, so the endpoint stays in a command that is about one member. */
  function toPinnedShortForm(command: string, endpoint: string): ShortForm {
    if (connection.endpoints === undefined) return toShortForm(command, connection);
    if (connection.srv) return {};
    const form = toShortForm(command, withEndpoint(connection, endpoint));
    return form.needsExports ? { ...form, short: `${command} --endpoints ${quoteShellArg(endpoint)}` } : form;
  }

  /** Uses flags, because a guide repeats them in its own commands. Variables in front of it would be lost. */
  function toGuide(where: string, args: string, candidates: readonly MemberView[]): CommandStep {
    const short = `etcdoc rescue ${args}`;
    if (onNode.where) return { where: `${where}, ${onNode.where}`, command: short };
    if (isDiscovered) return { where, command: appendEtcdocFlags(short, { user: connection.user }, []) };
    const via = pickContactMember(candidates);
    const endpoint = via && getApiEndpoint(toAddressable(via));
    const endpoints = endpoint === undefined ? (connection.endpoints ?? []) : [endpoint];
    const shortForm = toShortForm(short, toLiveConnection(connection, candidates, distribution !== undefined));
    return { where, command: appendEtcdocFlags(short, connection, endpoints), ...shortForm };
  }

  function toAction(args: string, action: SuggestedAction, remark: string | undefined, byHand: readonly CommandStep[]) {
    return { ...etcdoc(args, remark), action, byHand };
  }

  const buildManualDisarm = () => [
    addRemark(buildMemberCommand(contact, 'alarm disarm'), 'disarms all alarms, so check that no other is active'),
  ];
  const kubectl = (args: string, remark?: string): CommandStep => ({
    ...(!profile.addsMembers && profile.kubectl === undefined && { where: 'on Kubernetes' }),
    command: `${profile.kubectl?.(connection) ?? 'kubectl'} ${args}`,
    remark,
  });

  return {
    ...createSupervisionSteps(profile, connection),
    logs: (target, remark) => buildLogStep(profile, target, remark),
    processStatus: (target, remark) => ({ ...buildHostStep(profile, 'state', target), remark }),
    etcdoc,
    etcdctl: buildMemberCommand,
    rescue: (remark) =>
      toAction('rescue nospace', { id: 'rescue' }, remark, [
        ...buildManualCompact(),
        ...buildManualDefrag(),
        ...buildManualDisarm(),
      ]),
    disarm: (remark) => toAction('disarm', { id: 'disarm' }, remark, buildManualDisarm()),
    defrag: (remark) => toAction('defrag --cluster', { id: 'defrag' }, remark, buildManualDefrag()),
    compact: (remark) => toAction('compact', { id: 'compact' }, remark, buildManualCompact()),
    moveLeader: (to, remark) => {
      const byHand = [buildMemberCommand(contact, 'move-leader', to.id)];
      const step = toAction(
        `move-leader ${quoteShellArg(to.label)}`,
        { id: 'move-leader', member: to.id },
        remark,
        byHand,
      );
      const hidden = findLeader(listOutOfReach(members));
      return hidden ? onHost(hidden, `etcdoc move-leader ${quoteShellArg(to.label)}`, remark) : step;
    },
    snapshot: (member) => {
      const byHand = profile.snapshot?.(member) ?? buildManualSnapshot(member);
      // OpenShift's restore also needs the archive that only its own script writes.
      if (profile.recovery === 'openshift') return byHand;
      return { ...etcdoc('snapshot backup.db', undefined, member), action: { id: 'snapshot' }, byHand: [byHand] };
    },
    deleteKeys: (prefix, batchKeys) => {
      const wrap = (command: string) => `ctl() { ${command}; }; ${buildDeleteLoop(prefix, batchKeys)}`;
      const step = etcdctl([contact], '"$@"', [], { wrap });
      if (!profile.needsLocalPod) return [step];
      const { command } = etcdctl([contact], '"$@"', [], { wrap, usesPod: false });
      return [step, { where: 'to delete them with your own etcdctl instead', command }];
    },
    keyspace: () => ({
      ...etcdoc('diagnose keyspace', 'shows the largest resources'),
      byHand: [kubectl(countObjectsArgs)],
    }),
    writers: (member) => ({
      ...onHost(member, 'etcdoc diagnose writers', 'shows who writes what'),
      byHand: [
        profile === genericProfile
          ? etcdctl([member], buildWatchArgs(revisions), [], { executable: 'timeout 5 etcdctl' })
          : kubectl(countRequestsArgs, 'run it twice and compare'),
      ],
    }),
    kubectl,
    uncordon: (node) => kubectl(`${profile.uncordon ?? 'uncordon'} ${quoteShellArg(node)}`),
    showClientCertificates: [connection.ca, connection.cert].flatMap((path) =>
      path === undefined ? [] : { command: `openssl x509 -noout -subject -issuer -enddate -in ${quoteShellArg(path)}` },
    ),
    addShellHint: (step) =>
      typeof step === 'object' && step.needsShell && profile.shellHint !== undefined
        ? { ...step, where: `${step.where}, ${profile.shellHint}` }
        : step,
    renewCertificates: profile.certRenewal,
    apiServer: buildApiServerCommands(distribution),
    addsMembers: profile.addsMembers,
    hasPrivatePorts: profile.hasPrivatePorts === true,
    rescueMember: (condition, name, peerUrls) =>
      disruptive(
        toGuide(
          condition,
          `member ${quoteShellArg(name)}${peerUrls ? ` --peer-url ${quoteShellArg(peerUrls)}` : ''}`,
          // The guide stops this member, and repeats its own flags afterward.
          members.filter(({ id, label }) => label !== name && id !== name),
        ),
      ),
    rescueQuorum: (condition) => toGuide(condition, 'quorum', members),
    discoversLocalMember: isDiscovered,
    connectionFlags: connection.envFlags,
    proxied:
      connection.proxy && proxiedHosts.length > 0
        ? { variable: connection.proxy.variable, hosts: proxiedHosts }
        : undefined,
    exports:
      profile.etcdctl === undefined && profile.nativeCommand === undefined
        ? buildExportsCommand(live, members)
        : undefined,
  };
}

type EtcdctlOptions = {
  readonly executable?: string;
  /** Embeds the invocation in a longer command. */
  readonly wrap?: (command: string) => string;
  /** Whether etcdctl runs in etcd's pod, if the distribution has one. */
  readonly usesPod?: boolean;
};

type ShortForm = Pick<CommandStep, 'short' | 'needsExports'>;

function toShortForm(command: string, { envFlags = '' }: ConnectionSettings): ShortForm {
  const fitsInline = envFlags.length <= maxInlineFlagsLength;
  return { short: fitsInline ? `${command} ${envFlags}`.trimEnd() : command, needsExports: !fitsInline };
}

/** Longer connection flags would not fit on one line with the command. */
const maxInlineFlagsLength = 45;

const placeholderTarget: CommandTarget = { label: 'NODE', sample: { endpoint: '' } };

/** The number of objects of each kind, from the metrics of the API server. */
const countObjectsArgs = "get --raw /metrics | grep -E '^apiserver_(storage|resource)_objects' | sort -k2 -gr | head";
const countRequestsArgs = `get --raw /metrics | grep -E '^apiserver_request_total.*verb="(POST|PUT|PATCH|DELETE)"' | sort -k2 -gr | head`;

const plainCopiesHint = 'with ASCII copies of the TLS files (see etcdoc env)';

/** Without a known endpoint, etcdctl runs on the member's host. If that is ambiguous, the user fills one in. */
function locateStep(member: Addressable): Pick<CommandStep, 'where' | 'remark'> {
  const { endpoint } = member.sample;
  if (endpoint === endpointPlaceholder) return { remark: 'replace ENDPOINT with the client URL of the member' };
  const host = getApiEndpoint(member) === undefined ? parseUrlHost(endpoint) : undefined;
  return host === undefined || isLoopback(host) ? {} : { where: `on ${host}` };
}

/** Advice about the Kubernetes API server. None of it needs a working API server. */
type ApiServerCommands = {
  /** Shows whether it runs, and then its log. */
  readonly inspect: readonly Step[];
  /** Renews the client certificate with which it connects to etcd. */
  readonly renewCertificate: Step;
};

function buildApiServerCommands(distribution: DistributionId | undefined): ApiServerCommands {
  const where = 'on a control-plane node';
  const logRemark = 'shows why the API server fails';
  const profile = getDistributionProfile(distribution);
  const podLog = onHost(where, 'tail -n 50 /var/log/pods/kube-system_kube-apiserver-*/*/*.log', logRemark);
  if (distribution === 'k3s' || distribution === 'rke2')
    return {
      inspect: [
        onHost(where, profile.statusCommand, 'this service runs the API server'),
        distribution === 'rke2' ? podLog : onHost(where, 'journalctl -u k3s --since -10min', logRemark),
      ],
      renewCertificate: profile.certRenewal,
    };
  if (profile.manifest === undefined)
    return {
      inspect: ['Check that kube-apiserver is running on the control-plane nodes, and read its log'],
      renewCertificate: "Renew the file in the API server's --etcd-certfile, on every control-plane node",
    };
  return {
    inspect: [onHost(where, 'crictl ps -a --name kube-apiserver', 'shows whether its pod is running'), podLog],
    renewCertificate:
      distribution === 'minikube'
        ? profile.certRenewal
        : onHost('on every control-plane node', 'kubeadm certs renew apiserver-etcd-client'),
  };
}
