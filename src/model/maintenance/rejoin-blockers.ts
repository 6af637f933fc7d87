import { namesOf } from '../basics/format.ts';
import { listRestartRisks } from '../checks/restart-risks.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { type Blocker, unknown } from './blocker.ts';

/** The part of the drain gate that asks whether the member would come back. */
export function findRejoinBlockers(facts: Facts, member: MemberView): readonly Blocker[] {
  const risks = listRestartRisks(member, facts);
  const risk =
    risks.find(({ canRejoin }) => canRejoin === 'no') ?? risks.find(({ canRejoin }) => canRejoin === 'unknown');
  if (risk !== undefined && risk.canRejoin !== 'yes') {
    const { id, canRejoin: answer, text, remedy } = risk;
    const verdict = answer === 'no' ? 'could not rejoin' : 'is not verified as safe to restart';
    return [
      { id, answer, reason: `it ${verdict}: ${text}`, brief: `${member.label} ${verdict}`, remedy, isTransient: false },
    ];
  }
  if (!facts.members.some(({ sample }) => sample.peerTls?.state === 'pending')) return [];
  return [
    unknown('peer-tls-pending', 'the peer certificates have not been read yet', 'try again in a few seconds', true),
  ];
}

/** What a yes does not cover. Firewalls often admit only members to the peer port, so an unread certificate does not block. */
export function listRejoinCaveats(facts: Facts, member: MemberView): readonly string[] {
  const unread = facts.members.filter(({ sample }) => sample.peerTls?.state === 'unreachable');
  return [
    ...listRestartRisks(member, facts).flatMap(({ check, text }) => (check === undefined ? text : [])),
    ...(unread.length > 0
      ? [`the peer certificates of ${namesOf(unread)} are not verified (peer port unreachable)`]
      : []),
  ];
}
