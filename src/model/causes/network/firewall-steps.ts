import { joinNames, plural } from '../../../util/format.ts';
import { onHost, type Step } from '../../core/step.ts';
import type { MemberView } from '../../view/view.ts';

/** The fix, if the blocked `ports` are known, and a command that lists the rules of either firewall backend. */
export const listFirewallSteps = (member: MemberView, ports: readonly string[] = [], condition?: string): Step[] => [
  ...(ports.length === 0
    ? []
    : [`Allow TCP ${plural(ports, 'port')} ${joinNames(ports)} in the firewall or security group of ${member.label}`]),
  onHost(member, 'iptables -S; nft list ruleset', `lists its firewall rules${condition ? `, ${condition}` : ''}`),
];
