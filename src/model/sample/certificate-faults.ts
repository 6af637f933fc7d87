import { parseUrlHost } from '../../util/address.ts';
import { joinNames } from '../../util/format.ts';
import { formatDay, formatIsoTime } from '../../util/time.ts';
import { getMemberLabel } from './access.ts';
import { isLoopbackUrl } from './client-urls.ts';
import { certificateUsages } from './field-values.ts';
import type { PeerCertificate } from './peer-port-sample.ts';
import type { MemberSample } from './sample.ts';

/** One reason why peers reject a certificate. */
export type CertificateFault = {
  readonly kind: 'address' | 'usage' | 'time' | 'issuer' | 'trust' | 'load';
  /** Completes the sentence "its peer certificate ...". */
  readonly summary: string;
  readonly detail: string;
  /** Completes the sentence "Issue a new certificate ...". */
  readonly requirement: string;
  readonly isExpired?: boolean | undefined;
  readonly missingUsages?: PeerCertificate['usages'] | undefined;
};

/** With --peer-auto-tls each member signs its own certificate, and none verifies the others. */
export const isSelfSigned = ({ subject, issuer, isOfOurCa }: PeerCertificate): boolean =>
  subject === issuer && !isOfOurCa;

/** The latest known peer certificate of a responding member, unless its peers do not verify it. */
export function findPeerCertificate({ peerTls, peerPort }: MemberSample): PeerCertificate | undefined {
  const certificate = (peerTls && peerPort && peerPort.at > peerTls.at && peerPort.certificate) || peerTls?.certificate;
  return certificate && !isSelfSigned(certificate) ? certificate : undefined;
}

/** Returns the only other member for whose address the certificate at this member's peer URL is valid instead. */
export function findCertificateOwner(member: MemberSample, members: readonly MemberSample[]): MemberSample | undefined {
  const certificate = findPeerCertificate(member);
  if (certificate === undefined || certificate.fitsHost) return undefined;
  const hosts = ({ peerUrls }: MemberSample) =>
    peerUrls.flatMap((url) => (isLoopbackUrl(url) ? [] : (parseUrlHost(url) ?? [])));
  const owners = members.filter(
    (other) => other.id !== member.id && hosts(other).some((host) => certificate.names.includes(host)),
  );
  return owners.length === 1 ? owners[0] : undefined;
}

/** Why a new peer connection of a running member would fail at the time `at`. Its open connections keep working. */
export function findLatentCertificateFaults(
  member: MemberSample,
  members: readonly MemberSample[],
  at: number,
): CertificateFault[] {
  if (member.peerTls?.state === 'internal-error') return [loadFault];
  const certificate = findPeerCertificate(member);
  if (certificate === undefined) return [];
  const peers = members.filter(({ id }) => id !== member.id);
  // Require only what the peers' certificates have, because SRV discovery needs no address in the certificate and
  // --peer-client-cert-file needs no clientAuth.
  const siblings = peers
    .flatMap((peer) => findPeerCertificate(peer) ?? [])
    .filter(({ issuer }) => issuer === certificate.issuer);
  const usages = certificateUsages.filter((usage) => siblings.some((sibling) => sibling.usages.includes(usage)));
  const url = siblings.some(({ fitsHost }) => fitsHost) ? member.peerUrls[0] : undefined;
  const needed = usages.filter((usage) => usage === 'serverAuth' || peers.some(({ peerTls }) => peerTls?.trustedNames));
  return [...findCertificateFaults(certificate, url, needed, at), ...findTrustFaults(member, peers)];
}

/** `peerUrl` is undefined if the certificate does not have to match it. */
export function findCertificateFaults(
  certificate: PeerCertificate,
  peerUrl: string | undefined,
  needed: PeerCertificate['usages'],
  at: number,
): CertificateFault[] {
  const { fitsHost, names, usages, notBefore, notAfter } = certificate;
  const missingUsages = needed.filter((usage) => !usages.includes(usage));
  const faults: CertificateFault[] = [];
  if (at > notAfter || at < notBefore)
    faults.push({
      kind: 'time',
      isExpired: at > notAfter,
      summary: at > notAfter ? `expired on ${formatDay(notAfter)}` : `is not valid before ${formatMinute(notBefore)}`,
      detail: `valid from ${formatMinute(notBefore)} to ${formatMinute(notAfter)}${at > notAfter ? '' : '; check the clocks'}`,
      requirement: 'that is valid now',
    });
  if (!fitsHost && peerUrl !== undefined)
    faults.push({
      kind: 'address',
      summary: `lacks its address ${parseUrlHost(peerUrl)}`,
      detail: `valid for ${joinNames(names) || 'no address'}, but its peer URL is ${peerUrl}`,
      requirement: `with ${parseUrlHost(peerUrl)} in its SANs`,
    });
  if (missingUsages.length > 0)
    faults.push({
      kind: 'usage',
      missingUsages,
      summary: `lacks ${joinNames(missingUsages)}`,
      detail: `valid for ${usages[0] ?? 'other uses'} only, but a member is both server and client to its peers`,
      requirement: 'with serverAuth and clientAuth',
    });
  return faults;
}

const loadFault: CertificateFault = {
  kind: 'load',
  summary: 'is not served',
  detail:
    'the peer port reports a TLS internal error, as etcd does if the certificate or key is missing or they do not match',
  requirement: 'with a matching key that etcd can read',
};

/** Whether the running process of `member` accepts no CA in the chain of `peer`. */
export function rejectsIssuer(member: MemberSample, peer: MemberSample): boolean {
  const [trusted, chain] = [member.peerTls?.trustedNames, peer.peerTls?.chainNames];
  return trusted !== undefined && chain !== undefined && !trusted.some((name) => chain.includes(name));
}

function findTrustFaults(member: MemberSample, peers: readonly MemberSample[]): CertificateFault[] {
  const rejecting = peers.filter((peer) => rejectsIssuer(peer, member));
  const trusted = rejecting[0]?.peerTls?.trustedNames?.map((name) => `CN=${name}`).join(' or ');
  if (trusted === undefined) return [];
  const summary = `is not trusted by ${joinNames(rejecting.map((peer) => getMemberLabel(peer)))}`;
  const detail = `issued by ${member.peerTls?.certificate?.issuer}, but a running peer accepts only ${trusted}`;
  return [{ kind: 'trust', summary, detail, requirement: `signed by ${trusted}` }];
}
const formatMinute = (at: number): string => `${formatIsoTime(at).slice(0, 16).replace('T', ' ')} UTC`;
