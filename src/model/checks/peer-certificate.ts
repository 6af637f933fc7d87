import { joinNames } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import { type AskedPlace, askedPlaces } from '../commands/asked-places.ts';
import { hostIn } from '../commands/endpoint.ts';
import type { Moment } from '../history/moment.ts';
import { seesLeader } from '../sample/access.ts';
import { certificateUsages, type PeerCertificate, servesPeersOnly } from '../sample/peer-port-sample.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Check } from './check.ts';

/** Peer ports are asked only while members do not find each other: in a cluster that is well this finds nothing. */
export const peerCertificateCheck: Check = {
  id: 'peer-certificate',
  title: 'peer certificate',
  diagnostic: 'logs',
  states: ['unreachable', 'no-quorum', 'no-tolerance'],
  reads:
    "the certificate on each member's peer port, read only while a member is unresponsive or lacks a leader or a peer",
  evaluate: (facts, { moment }) => {
    const faulty = faultyCertificates(facts, moment);
    const isCritical = faulty.length > 0 && askedPlaces(facts).some(isKeptOut);
    return faulty.map(({ place: { id, name, member }, faults }) => ({
      subjectType: member ? 'member' : 'endpoint',
      subject: id,
      subjectName: name,
      severity: isCritical ? 'critical' : 'warning',
      text: `its peer certificate ${joinNames(faults.map(({ what }) => what))}`,
      remedy: `Issue a new certificate ${joinNames(faults.map(({ wanted }) => wanted))}. etcd loads the new files without a restart.`,
      source: 'the certificate on its peer port',
    }));
  },
  unmeasured: () => [],
  notApplicable: (members) =>
    members.length > 0 && members.every(({ sample }) => sample.peerUrls[0]?.startsWith('http:'))
      ? 'peers do not use TLS'
      : undefined,
  cleared: () => 'its peer certificate no longer blocks a member',
};

/** Whether it serves no client, or sees no leader. */
export const isKeptOut = ({ peerPort, member }: AskedPlace): boolean =>
  servesPeersOnly(peerPort) || (member !== undefined && seesLeader(member.sample) === false);

/** One thing for which peers refuse a certificate. */
export type CertificateFault = {
  readonly kind: 'address' | 'usage' | 'time' | 'issuer';
  /** Follows "its peer certificate". */
  readonly what: string;
  readonly why: string;
  /** Follows "a new one". */
  readonly wanted: string;
  readonly isExpired?: boolean | undefined;
  /** The key usages that the certificate lacks. */
  readonly lacking?: PeerCertificate['usages'] | undefined;
};

export type FaultyCertificate = { readonly place: AskedPlace; readonly faults: readonly CertificateFault[] };

/** The peer certificates that were seen and that other members refuse. */
export function faultyCertificates(facts: Facts, moment: Moment): FaultyCertificate[] {
  if (![...moment.sample.members, ...facts.endpoints].some(({ peerPort }) => peerPort?.certificate)) return [];
  const places = askedPlaces(facts);
  // With --peer-auto-tls each member signs its own, and none looks at those of the others.
  if (places.every(({ peerPort }) => !peerPort?.certificate || isSelfSigned(peerPort.certificate))) return [];
  const usages = certificateUsages.filter((usage) => usage === 'serverAuth' || needsClientAuth(places, moment));
  const sure = places.map((place) => ({ place, faults: faultsOf(place, usages, facts.at) }));
  const faulty = sure.filter(({ faults }) => faults.length > 0);
  return faulty.length > 0 ? faulty : places.flatMap((place) => otherIssuer(place, places, moment) ?? []);
}

const isSelfSigned = ({ subject, issuer, isOfOurCa }: PeerCertificate): boolean => subject === issuer && !isOfOurCa;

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

function faultsOf({ peerPort, member }: AskedPlace, needed: PeerCertificate['usages'], at: number): CertificateFault[] {
  if (peerPort?.certificate === undefined) return [];
  const { fitsHost, names, usages, notBefore, notAfter } = peerPort.certificate;
  const host = hostIn(peerPort.url);

  const lacking = needed.filter((usage) => !usages.includes(usage));
  const faults: CertificateFault[] = [];
  if (at > notAfter || at < notBefore)
    faults.push({
      kind: 'time',
      isExpired: at > notAfter,
      what: at > notAfter ? `expired on ${dayOf(notAfter)}` : `is not valid before ${minuteOf(notBefore)}`,
      why: `valid from ${minuteOf(notBefore)} to ${minuteOf(notAfter)}${at > notAfter ? '' : '; check the clocks'}`,
      wanted: 'that is valid now',
    });
  // Without a member list it is not known at which address its peers ask it.
  if (!fitsHost && member !== undefined)
    faults.push({
      kind: 'address',
      what: `lacks its address ${host}`,
      why: `valid for ${joinNames(names) || 'no address'}, but its peer URL is ${peerPort.url}`,
      wanted: `with ${host} in its SANs`,
    });
  if (lacking.length > 0)
    faults.push({
      kind: 'usage',
      lacking,
      what: `lacks ${joinNames(lacking)}`,
      why: `valid for ${usages[0] ?? 'other uses'} only, but a member is both server and client to its peers`,
      wanted: 'with serverAuth and clientAuth',
    });
  return faults;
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

const dayOf = (at: number): string => new Date(at).toISOString().slice(0, 10);
const minuteOf = (at: number): string => `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
