import { joinNames, namesOf, plural } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { type AddressTrouble, addressTroubleOf } from '../checks/address-unknown.ts';
import { clientPortOf, hostIn, portOf } from '../commands/endpoint.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, type PossibleCause } from './cause-row.ts';
import { findingsOf, peerConnectionsOf } from './evidence.ts';

/** The member list does not lead from here to the members. That says nothing of how they are. */
export const addressUnknown: CauseRow = {
  id: 'address-unknown',
  title: 'no reachable address',
  diagnostic: 'health',
  states: ['notice'],
  isTitleRedundant: true,
  reads: 'client URLs in the member list, the member id behind each address, etcd_network_active_peers',
  namedBy: ['address-unknown'],
  find: (context) => {
    const support = findingsOf(context, ['address-unknown']);
    const trouble = support.length === 0 ? undefined : addressTroubleOf(context.view.members);
    if (trouble === undefined || isMeant(context, trouble)) return [];
    const { text, unknown } = trouble;
    const { evidence, steps, dont } = adviceFor(trouble, context.view.members);
    const names = namesOf(unknown);
    const isWell = unknown.length === 0;
    return {
      confidence: 'high',
      headline: `${text}.`,
      effect:
        isWell || context.view.leader.id === undefined
          ? undefined
          : `The cluster has quorum. The health of ${names} is unknown.`,
      dont: dont ?? (isWell ? undefined : `take a voter down while the health of ${names} is unknown`),
      support,
      evidence: [...evidence, ...signsOfLife(context, unknown)],
      steps,
    };
  },
};

/** K3s and RKE2 set the addresses themselves. They end the name of each member with eight hex digits. */
const isMeant = ({ commands, view }: CauseContext, { kind, unknown }: AddressTrouble): boolean =>
  kind === 'advertised' &&
  unknown.length === 0 &&
  (commands.addsMembers || view.members.every(({ sample }) => /-[0-9a-f]{8}$/.test(sample.name)));

function adviceFor(
  trouble: AddressTrouble,
  all: readonly MemberView[],
): Pick<PossibleCause, 'evidence' | 'steps' | 'dont'> {
  const { unknown } = trouble;
  const errors = unknown.map(({ label, sample }) => `${label}: ${sample.statusError?.text}`);
  if (trouble.kind === 'advertised')
    return {
      evidence: ['clients that use the member list connect to their own host', ...errors.map(detail)],
      steps: [
        ...trouble.members.map((member) => `Set --advertise-client-urls=${ownUrlOf(member, all)} on ${member.label}`),
        'Add that address to --listen-client-urls, then restart the member',
        unknown.length > 0 && 'Until then, pass one address per member with --endpoints',
      ],
      dont: 'restart the next member before the previous one is back',
    };
  if (trouble.kind === 'shared')
    return {
      evidence: [
        'no address in the member list reaches one specific member from this host',
        detail(`they advertise ${joinNames(advertisedBy(trouble.members))}`),
        'etcdoc keeps a connection to each member; etcdctl reaches a random one',
        ...errors,
      ],
      steps: otherWays,
    };
  const [first] = unknown;
  return {
    evidence: errors.map((error, at) => (at === 0 ? error : detail(error))),
    steps: [
      ...otherWays,
      first &&
        onHost(first, `ss -ltn | grep ${clientPortOf(first)}`, 'shows where etcd listens; then check the firewall'),
    ],
  };
}

const otherWays = [
  'Pass one address per member with --endpoints (forward a port for each)',
  'Or run etcdoc on the host of a member, or in its pod',
  'Or set --advertise-client-urls to addresses that this host can reach',
];

const advertisedBy = (members: readonly MemberView[]): string[] => [
  ...new Set(members.flatMap(({ sample }) => sample.clientUrls.slice(0, 1))),
];

/** The host of its peer URL with its client port. Of several members on one host the port is not known. */
function ownUrlOf(member: MemberView, all: readonly MemberView[]): string {
  const { clientUrls } = member.sample;
  const hostOf = ({ sample }: MemberView) => hostIn(sample.peerUrls[0] ?? '') ?? 'ITS_HOST';
  const host = hostOf(member);
  const isAlone = all.every((other) => other === member || hostOf(other) !== host);
  const scheme = clientUrls[0]?.startsWith('https') ? 'https' : 'http';
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${isAlone ? portOf(clientUrls[0], 2379) : 'ITS_PORT'}`;
}

/** Why these members are not taken for down. */
function signsOfLife(context: CauseContext, unknown: readonly MemberView[]): PossibleCause['evidence'] {
  if (unknown.length === 0) return [];
  const links = unknown.map(({ id }) => peerConnectionsOf(context, id).connectedPeers);
  const peers = [...new Set(links.flat())];
  if (links.some((connected) => connected.length === 0))
    return [`there is no evidence that ${namesOf(unknown)} ${plural(unknown, 'is', 'are')} down`];
  return [
    `${joinNames(peers)} ${plural(peers, 'is', 'are')} connected to ${namesOf(unknown)}`,
    detail('a frozen member can still count as connected'),
  ];
}
