import { timings } from '../basics/timings.ts';
import { type AskedPlace, askedPlaces } from '../commands/asked-places.ts';
import type { Moment } from '../history/moment.ts';
import { seesLeader } from '../sample/access.ts';
import { certificateUsages, type PeerCertificate, servesPeersOnly } from '../sample/peer-port-sample.ts';
import type { PeerTlsSample } from '../sample/tls-sample.ts';
import type { Facts } from '../view/derive-view.ts';
import { type CertificateFault, findFaults, isSelfSigned } from './certificate-faults.ts';
import type { Check } from './check.ts';
import { describeFaults, listLatentFaults } from './restart-risks.ts';

export const peerCertificateCheck: Check = {
  id: 'peer-certificate',
  title: 'peer certificate',
  diagnostic: 'logs',
  states: ['unreachable', 'no-quorum', 'no-tolerance'],
  reads: "the certificate on each member's peer port, and the CAs that the port accepts",
  evaluate: (facts, { moment }) => {
    const faulty = faultyCertificates(facts, moment);
    const isCritical = faulty.length > 0 && askedPlaces(facts).some(isKeptOut);
    return faulty.map(({ place: { id, name, member }, faults }) => ({
      subjectType: member ? 'member' : 'endpoint',
      subject: id,
      subjectName: name,
      severity: isCritical ? 'critical' : 'warning',
      text: describeFaults(faults).text,
      remedy: `${describeFaults(faults).remedy}.`,
      source: 'the certificate on its peer port',
    }));
  },
  unmeasured: ({ members }) =>
    members.flatMap(({ id, label, sample }) => {
      const text = sample.peerTls && whyUnread[sample.peerTls.state];
      return text ? { subject: id, subjectName: label, text } : [];
    }),
  notApplicable: (members) =>
    members.length > 0 && members.every(({ sample }) => sample.peerUrls[0]?.startsWith('http:'))
      ? 'peers do not use TLS'
      : undefined,
  cleared: () => 'its peer certificate no longer blocks a member',
};

const whyUnread: Partial<Record<PeerTlsSample['state'], string>> = {
  pending: 'its peer port has not responded yet',
  unreachable: 'its peer port is unreachable from here',
};

/** Whether it serves no client, or sees no leader. */
export const isKeptOut = ({ peerPort, member }: AskedPlace): boolean =>
  servesPeersOnly(peerPort) || (member !== undefined && seesLeader(member.sample) === false);

export type FaultyCertificate = { readonly place: AskedPlace; readonly faults: readonly CertificateFault[] };

/** The peer certificates that other members reject now, or would reject on a new connection. */
export function faultyCertificates(facts: Facts, moment: Moment): FaultyCertificate[] {
  const rejected = findRejected(facts, moment);
  if (facts.members.every((member) => listLatentFaults(member, facts).length === 0)) return rejected;
  return askedPlaces(facts).flatMap((place) => {
    const faults = place.member ? listLatentFaults(place.member, facts) : [];
    return rejected.find((one) => one.place.id === place.id) ?? (faults.length > 0 ? { place, faults } : []);
  });
}

/** While members cannot connect, weaker evidence is enough. */
function findRejected(facts: Facts, moment: Moment): FaultyCertificate[] {
  if (![...moment.sample.members, ...facts.endpoints].some(({ peerPort }) => peerPort?.certificate)) return [];
  const places = askedPlaces(facts);
  // With --peer-auto-tls each member signs its own, and none looks at those of the others.
  if (places.every(({ peerPort }) => !peerPort?.certificate || isSelfSigned(peerPort.certificate))) return [];
  const usages = certificateUsages.filter((usage) => usage === 'serverAuth' || needsClientAuth(places, moment));
  const sure = places.map((place) => {
    const { certificate, url } = place.peerPort ?? {};
    // Without a member list, the address that its peers use is unknown.
    return { place, faults: certificate ? findFaults(certificate, place.member && url, usages, facts.at) : [] };
  });
  const faulty = sure.filter(({ faults }) => faults.length > 0);
  return faulty.length > 0 ? faulty : places.flatMap((place) => otherIssuer(place, places, moment) ?? []);
}

/**
 * A member may have a second certificate to be a client with, which is not seen from here. So the lack counts only where nothing else accounts
 * for the trouble: no ordinary start, and no peers that are all down.
 */
function needsClientAuth(places: readonly AskedPlace[], moment: Moment): boolean {
  const seen = places.filter(({ peerPort }) => peerPort?.certificate);
  if (!seen.some(({ peerPort }) => peerPort?.wantsCertificate) || (seen.length === 1 && places.length > 1))
    return false;
  const hasLeader = places.some(({ member }) => member && seesLeader(member.sample) === true);
  return !hasLeader || seen.some((place) => !isNew(moment, place));
}

/** Members may trust several authorities, so another one counts only for a member that stays out while the others agree. */
function otherIssuer(place: AskedPlace, places: readonly AskedPlace[], moment: Moment): FaultyCertificate | undefined {
  const own = place.peerPort?.certificate;
  const others = places.flatMap((other) => (other === place ? [] : (other.peerPort?.certificate ?? [])));
  const [usual] = others;
  if (own === undefined || usual === undefined || !isKeptOut(place) || isNew(moment, place)) return undefined;
  const isUsual = ({ issuer, isOfOurCa }: PeerCertificate) => issuer === usual.issuer && isOfOurCa === usual.isOfOurCa;
  if (isUsual(own) || !others.every(isUsual)) return undefined;
  const why =
    own.issuer === usual.issuer
      ? `issued by ${own.issuer} like the others, but signed with a different key`
      : `issued by ${own.issuer}, the others by ${usual.issuer}`;
  return {
    place,
    faults: [
      { kind: 'issuer', what: 'is signed by a different CA', why, wanted: 'signed by the same CA as the others' },
    ],
  };
}

/** Whether its peer port was of no interest a moment ago: an ordinary start may still be going on. */
const isNew = (moment: Moment, { id }: AskedPlace): boolean =>
  moment.last((then) => then.before !== undefined && isUnasked(then, id), timings.startSeconds) !== undefined;

const isUnasked = (then: Moment, id: string): boolean =>
  (then.member(id) ?? then.sample.endpoints.find(({ endpoint }) => endpoint === id))?.peerPort === undefined;
