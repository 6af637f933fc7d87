import { parseUrlHost } from '../../../util/address.ts';
import { joinNames } from '../../../util/format.ts';
import { onHost } from '../../core/step.ts';
import { findCertificateOwner, findPeerCertificate } from '../../sample/certificate-faults.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';

/** The certificate or the member ID at a member's address is that of another member, so it says nothing about this one. */
export const addressTaken: CauseDefinition = {
  id: 'address-taken',
  title: 'another member at its address',
  alertRemedy: 'Check which host has the address of this member. Do not stop another voter.',
  outranks: ['certificate', 'partition', 'address-unknown'],
  explainsLog: ['peer-address', 'peer-tls', 'tls-refused'],
  diagnostic: 'network',
  find: (context) => context.view.members.flatMap((member) => explainTakenAddress(context, member) ?? []),
};

const ownChecks = ['member-down', 'address-unknown', 'peer-certificate', 'peer-disconnected', 'no-leader'] as const;

function explainTakenAddress(context: CauseContext, member: MemberView): PossibleCause | undefined {
  const { members } = context.view;
  const { label, sample } = member;
  const isProven = sample.responderId !== undefined;
  const ownerId = sample.responderId ?? findCertificateOwner(sample, context.moment.sample.members)?.id;
  const owner = members.find(({ id }) => id === ownerId);
  const unknown = getFindings(context, ['address-unknown']);
  const support = [...new Set([...getFindings(context, ownChecks, member.id), ...unknown])];
  if (owner === undefined || support.length === 0) return undefined;
  const host = parseUrlHost((isProven ? sample.clientUrls : sample.peerUrls)[0] ?? '') ?? 'an unknown host';
  const { subject, names = [] } = findPeerCertificate(sample) ?? {};
  return {
    about: member,
    confidence: 'high',
    // A host can also serve a copy of another member's certificate.
    headline: `${isProven ? owner.label : `The certificate of ${owner.label}`} ${isProven ? 'responds' : 'is served'} at ${host}, the address of ${label}.`,
    brief: `${owner.label}${isProven ? '' : "'s certificate"} is at the address of ${label}`,
    holdsVoters: true,
    dont: `remove or restart ${label}`,
    support,
    consequences: ['peer-disconnected', 'quorum-margin', ...getFindings(context, ['metrics-unavailable'], member.id)],
    evidence: [
      isProven
        ? `${label} has the member ID ${member.id}, but the response has ${owner.id}`
        : `the certificate there is ${subject}, for ${joinNames(names)}`,
      ...support.flatMap(({ check, text }) => (check === 'peer-disconnected' ? text : [])),
    ],
    steps: [
      onHost(`on ${label} and ${owner.label}`, 'ip -brief address', `shows which host has ${host}`),
      `If ${owner.label} has it, move it back. Then give ${label} peer and client URLs with an address that does not float`,
      !isProven && `If ${label} has it, its certificate files are a copy: issue new ones for ${host}`,
    ],
  };
}
