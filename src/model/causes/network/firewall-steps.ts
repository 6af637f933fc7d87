import { joinNames, plural } from '../../../util/format.ts';
import { getPeerHost, getPeerPort } from '../../commands/endpoint.ts';
import { type CommandStep, onHost, type Step } from '../../core/step.ts';
import type { MemberView } from '../../view/view.ts';

/** The fix, if the blocked `ports` are known, and a command that lists the rules of either firewall backend. */
export const listFirewallSteps = (member: MemberView, ports: readonly string[] = [], condition?: string): Step[] => [
  ...(ports.length === 0
    ? []
    : [`Allow TCP ${plural(ports, 'port')} ${joinNames(ports)} in the firewall or security group of ${member.label}`]),
  onHost(member, 'iptables -S; nft list ruleset', `lists its firewall rules${condition ? `, ${condition}` : ''}`),
];

/** The fix for a broken link, and a test of each direction. */
export const listLinkSteps = (first: MemberView, second: MemberView): Step[] => [
  `Restore the network between ${first.label} and ${second.label}: check firewall rules, routes and peer certificates`,
  onHost(first, `nc -vz ${formatPeerAddress(second)}`),
  onHost(second, `nc -vz ${formatPeerAddress(first)}`),
];

/** The host and port of the peer URL, as arguments for nc. */
const formatPeerAddress = (member: MemberView): string => `${getPeerHost(member)} ${getPeerPort(member)}`;

export const suggestPeerProbe = (member: MemberView, remark?: string): CommandStep =>
  onHost('from the other members', `nc -vz ${formatPeerAddress(member)}`, remark);

export const pingForLoss = (from: MemberView | undefined, member: MemberView): CommandStep =>
  onHost(from ?? 'from another member', `ping -c 50 -i 0.2 ${getPeerHost(member)}`, 'shows the packet loss');
