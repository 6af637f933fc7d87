import { joinHostPort, parseUrlHost, parseUrlPort } from '../../../util/address.ts';
import { joinLabels, joinNames, plural } from '../../../util/format.ts';
import { type AddressProblem, findAddressProblem, nodeShellAdvice } from '../../checks/network/address-unknown.ts';
import { getClientPort } from '../../commands/endpoint.ts';
import { trimPeriod } from '../../core/message.ts';
import { inEtcdArg, onHost } from '../../core/step.ts';
import { adviseSetting } from '../../view/settings.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import { getFindings, getPeerConnections } from '../evidence.ts';
import { listFirewallSteps } from './firewall-steps.ts';

/** The client URLs in the member list do not reach the members from this host. The members can still be healthy. */
export const addressUnknown: CauseDefinition = {
  id: 'address-unknown',
  acceptsLocalReason: true,
  title: 'no reachable address',
  diagnostic: 'health',
  states: ['notice'],
  isTitleRedundant: true,
  find: (context) => {
    const support = getFindings(context, ['address-unknown']);
    const problem = support.length === 0 ? undefined : findAddressProblem(context.view.members);
    if (problem === undefined || isIntentional(context, problem)) return [];
    const { text, unknown } = problem;
    const { evidence, steps, dont } = buildAdvice(problem, context.view.members);
    const names = joinLabels(unknown);
    const allReached = unknown.length === 0;
    return {
      confidence: 'high',
      headline: `${text}.`,
      effect:
        allReached || context.view.leader.id === undefined
          ? undefined
          : `The cluster has quorum. The health of ${names} is unknown.`,
      dont,
      holdsVoters: dont === undefined && !allReached,
      support,
      evidence: [...evidence, ...describeLiveness(context, unknown)],
      steps,
    };
  },
};

/** K3s and RKE2 set the addresses themselves. Their member names end in eight hex digits. */
const isIntentional = ({ commands, view }: CauseContext, { kind, unknown }: AddressProblem): boolean =>
  kind === 'advertised' &&
  unknown.length === 0 &&
  (commands.addsMembers || view.members.every(({ sample }) => /-[0-9a-f]{8}$/.test(sample.name)));

type Advice = Pick<PossibleCause, 'evidence' | 'steps' | 'dont'>;

function buildAdvice(problem: AddressProblem, members: readonly MemberView[]): Advice {
  const { unknown } = problem;
  const errors = unknown.map(({ label, sample }) => `${label}: ${sample.statusError?.text}`);
  if (problem.kind === 'advertised')
    return {
      evidence: ['clients that use the member list connect to their own host', ...errors.map(detail)],
      steps: [
        ...problem.members.flatMap((member) => {
          const url = suggestUrl(member, members);
          const goal = { name: 'advertise-client-urls', isMet: (value: string) => value.includes(url) };
          return adviseSetting([member], goal, () => `Set --${goal.name}=${url} on ${member.label}`);
        }),
        `Add that address to --listen-client-urls ${inEtcdArg}, then restart the member`,
        unknown.length > 0 && 'Until then, pass one address per member with --endpoints',
      ],
      dont: 'restart the next member before the previous one is back',
    };
  if (problem.kind === 'shared')
    return {
      evidence: [
        'no address in the member list reaches one specific member from this host',
        detail(`they advertise ${joinNames(listAdvertisedUrls(problem.members))}`),
        'etcdoc keeps a connection to each member; etcdctl reaches a random one',
        ...errors,
      ],
      steps: workarounds,
    };
  const [first] = unknown;
  const evidence = errors.map((error, index) => (index === 0 ? error : detail(error)));
  if (problem.kind === 'tunnel')
    return {
      evidence,
      steps: [
        { command: 'kubectl get nodes', remark: 'a port-forward needs the kubelet' },
        trimPeriod(nodeShellAdvice),
      ],
    };
  return {
    evidence,
    steps: [
      ...workarounds,
      first && onHost(first, `ss -ltn | grep ${getClientPort(first)}`, 'shows where etcd listens'),
      ...(first ? listFirewallSteps(first) : []),
    ],
  };
}

const workarounds = [
  'Pass one address per member with --endpoints (forward a port for each)',
  'Or run etcdoc on the host of a member, or in its pod',
  `Or set --advertise-client-urls ${inEtcdArg} to addresses that this host can reach`,
];

const listAdvertisedUrls = (members: readonly MemberView[]): string[] => [
  ...new Set(members.flatMap(({ sample }) => sample.clientUrls.slice(0, 1))),
];

/** Combines the peer URL's host with the client port. The port is unknown if members share a host. */
function suggestUrl(member: MemberView, members: readonly MemberView[]): string {
  const { clientUrls } = member.sample;
  const getPeerHost = ({ sample }: MemberView) => parseUrlHost(sample.peerUrls[0] ?? '') ?? 'ITS_HOST';
  const host = getPeerHost(member);
  const isAlone = members.every((other) => other === member || getPeerHost(other) !== host);
  const scheme = clientUrls[0]?.startsWith('https') ? 'https' : 'http';
  return `${scheme}://${joinHostPort(host, isAlone ? parseUrlPort(clientUrls[0], 2379) : 'ITS_PORT')}`;
}

/** The evidence that these members are not down. */
function describeLiveness(context: CauseContext, unknown: readonly MemberView[]): PossibleCause['evidence'] {
  if (unknown.length === 0) return [];
  const links = unknown.map(({ id }) => getPeerConnections(context, id).connectedPeers);
  const peers = [...new Set(links.flat())];
  if (links.some((connected) => connected.length === 0))
    return [`there is no evidence that ${joinLabels(unknown)} ${plural(unknown, 'is', 'are')} down`];
  return [
    `${joinNames(peers)} ${plural(peers, 'is', 'are')} connected to ${joinLabels(unknown)}`,
    detail('a frozen member can still count as connected'),
  ];
}
