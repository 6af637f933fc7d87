import { listPolledTargets, type PolledTarget } from '../../commands/polled-targets.ts';
import { timings } from '../../core/timings.ts';
import type { Moment } from '../../history/moment.ts';
import { describeCertificateFaults, listLatentFaults } from '../../maintenance/restart-risks.ts';
import { seesLeader } from '../../sample/access.ts';
import { type CertificateFault, findCertificateFaults, isSelfSigned } from '../../sample/certificate-faults.ts';
import { certificateUsages } from '../../sample/field-values.ts';
import { type PeerCertificate, type PeerTlsSample, servesPeersOnly } from '../../sample/peer-port-sample.ts';
import type { Facts } from '../../view/facts.ts';
import type { Check } from '../check.ts';

export const peerCertificateCheck: Check = {
  id: 'peer-certificate',
  title: 'peer certificate',
  alertText: 'a peer certificate is not acceptable to the other members',
  alertRemedy: "Check the certificate's CA, addresses and key usages before you restart a member.",
  runbook: 'tls-errors',
  diagnostic: 'logs',
  states: ['unreachable', 'no-quorum', 'no-tolerance'],
  inputs: "the certificate on each member's peer port, and the CAs that the port accepts",
  evaluate: (facts, { moment }) => {
    const faulty = findFaultyCertificates(facts, moment);
    const isCritical = faulty.length > 0 && listPolledTargets(facts).some(isTargetIsolated);
    return faulty.map(({ target: { id, name, member }, faults }) => ({
      subjectType: member ? 'member' : 'endpoint',
      subject: id,
      subjectName: name,
      severity: isCritical ? 'critical' : 'warning',
      text: describeCertificateFaults(faults).text,
      remedy: `${describeCertificateFaults(faults).remedy}.`,
      source: 'the certificate on its peer port',
    }));
  },
  unmeasured: ({ members }) =>
    members.flatMap(({ id, label, sample }) => {
      const text = sample.peerTls && unmeasuredReasons[sample.peerTls.state];
      return text ? { subject: id, subjectName: label, text } : [];
    }),
  notApplicable: (members) =>
    members.length > 0 && members.every(({ sample }) => sample.peerUrls[0]?.startsWith('http:'))
      ? 'peers do not use TLS'
      : undefined,
  formatCleared: () => 'its peer certificate no longer blocks a member',
};

const unmeasuredReasons: Partial<Record<PeerTlsSample['state'], string>> = {
  pending: 'its peer port has not responded yet',
  unreachable: 'its peer port is unreachable from here',
};

/** Whether the target serves no clients or sees no leader. */
export const isTargetIsolated = ({ peerPort, member }: PolledTarget): boolean =>
  servesPeersOnly(peerPort) || (member !== undefined && seesLeader(member.sample) === false);

export type FaultyCertificate = { readonly target: PolledTarget; readonly faults: readonly CertificateFault[] };

/** The peer certificates that other members reject now, or would reject on a new connection. */
export function findFaultyCertificates(facts: Facts, moment: Moment): FaultyCertificate[] {
  const rejected = findRejected(facts, moment);
  if (facts.members.every((member) => listLatentFaults(member, facts).length === 0)) return rejected;
  return listPolledTargets(facts).flatMap((target) => {
    const faults = target.member ? listLatentFaults(target.member, facts) : [];
    return rejected.find((entry) => entry.target.id === target.id) ?? (faults.length > 0 ? { target, faults } : []);
  });
}

/** Finds the certificates that peers reject now. While members cannot connect, weaker evidence is enough. */
function findRejected(facts: Facts, moment: Moment): FaultyCertificate[] {
  if (![...moment.sample.members, ...facts.endpoints].some(({ peerPort }) => peerPort?.certificate)) return [];
  const targets = listPolledTargets(facts);
  if (targets.every(({ peerPort }) => !peerPort?.certificate || isSelfSigned(peerPort.certificate))) return [];
  const usages = certificateUsages.filter((usage) => usage === 'serverAuth' || needsClientAuth(targets, moment));
  const results = targets.map((target) => {
    const { certificate, url } = target.peerPort ?? {};
    // Without a member list, the address that its peers use is unknown.
    const peerUrl = target.member && url;
    return { target, faults: certificate ? findCertificateFaults(certificate, peerUrl, usages, facts.at) : [] };
  });
  const faulty = results.filter(({ faults }) => faults.length > 0);
  return faulty.length > 0 ? faulty : targets.flatMap((target) => findIssuerMismatch(target, targets, moment) ?? []);
}

/**
 * A member can have a separate client certificate that we cannot see. A missing clientAuth therefore counts only if
 * neither a normal startup nor an outage of all peers explains the problem.
 */
function needsClientAuth(targets: readonly PolledTarget[], moment: Moment): boolean {
  const probed = targets.filter(({ peerPort }) => peerPort?.certificate);
  if (!probed.some(({ peerPort }) => peerPort?.wantsCertificate) || (probed.length === 1 && targets.length > 1))
    return false;
  const hasLeader = targets.some(({ member }) => member && seesLeader(member.sample) === true);
  return !hasLeader || probed.some((target) => !isNewlyProbed(moment, target));
}

/** Members can trust several CAs, so a different issuer counts only if the member is isolated and the rest match. */
function findIssuerMismatch(
  target: PolledTarget,
  targets: readonly PolledTarget[],
  moment: Moment,
): FaultyCertificate | undefined {
  const certificate = target.peerPort?.certificate;
  const others = targets.flatMap((other) => (other === target ? [] : (other.peerPort?.certificate ?? [])));
  const [baseline] = others;
  if (certificate === undefined || baseline === undefined || !isTargetIsolated(target) || isNewlyProbed(moment, target))
    return undefined;
  const matchesBaseline = ({ issuer, isOfOurCa }: PeerCertificate) =>
    issuer === baseline.issuer && isOfOurCa === baseline.isOfOurCa;
  if (matchesBaseline(certificate) || !others.every(matchesBaseline)) return undefined;
  const detail =
    certificate.issuer === baseline.issuer
      ? `issued by ${certificate.issuer} like the others, but signed with a different key`
      : `issued by ${certificate.issuer}, the others by ${baseline.issuer}`;
  const requirement = 'signed by the same CA as the others';
  return { target, faults: [{ kind: 'issuer', summary: 'is signed by a different CA', detail, requirement }] };
}

/** Whether probing of the peer port began only recently, so that a normal startup could still be in progress. */
const isNewlyProbed = (moment: Moment, { id }: PolledTarget): boolean =>
  moment.findLast((past) => past.previous !== undefined && isUnprobed(past, id), timings.startSeconds) !== undefined;

const isUnprobed = (moment: Moment, id: string): boolean =>
  (moment.member(id) ?? moment.sample.endpoints.find(({ endpoint }) => endpoint === id))?.peerPort === undefined;
