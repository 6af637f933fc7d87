import { joinNames } from '../basics/format.ts';
import type { CommandStep } from '../basics/step.ts';
import { type CertificateFault, findPeerCertificate } from '../checks/certificate-faults.ts';
import { faultyCertificates, isKeptOut } from '../checks/peer-certificate.ts';
import { type AskedPlace, addressIn, askedPlaces, namesOfPlaces, peerUrlOf } from '../commands/asked-places.ts';
import { shellWord } from '../commands/command-line.ts';
import { showExpiry } from '../commands/distributions.ts';
import { servesPeersOnly } from '../sample/peer-port-sample.ts';
import type { Finding } from '../view/finding.ts';
import { type CauseContext, type CauseRow, detail } from './cause-row.ts';
import { findingsOf } from './evidence.ts';
import { whatWaitingBrings } from './member-starting.ts';

/** Members refuse each other for what a peer certificate lacks. */
export const peerCertificate: CauseRow = {
  id: 'peer-certificate',
  title: 'peer certificate',
  diagnostic: 'logs',
  states: ['unreachable', 'no-quorum', 'no-tolerance'],
  reads: 'the certificate on the peer port of each member, and the peer URLs in the member list',
  namedBy: ['peer-certificate'],
  find: (context) => {
    const { view, moment, commands } = context;
    const support = findingsOf(context, ['peer-certificate']);
    const faulty = support.length > 0 ? faultyCertificates(view, moment) : [];
    const [first] = faulty;
    const [fault] = first?.faults ?? [];
    if (first === undefined || fault === undefined) return [];
    const places = askedPlaces(view);
    const all = faulty.flatMap(({ place, faults }) => faults.map((one) => ({ ...one, place })));
    const alike = all.filter(({ kind }) => kind === fault.kind);
    const waiting = places.filter(({ peerPort }) => servesPeersOnly(peerPort));
    const wanted = new Set(first.faults.map((one) => one.wanted));
    const named = (some: readonly AskedPlace[]) =>
      some.length > 1 && some.length === places.length ? `all ${some.length}` : namesOfPlaces(some);
    const isOne = faulty.length === 1;
    return {
      about: isOne ? first.place.member : undefined,
      confidence: fault.kind === 'issuer' || fault.kind === 'load' ? 'medium' : 'high',
      headline:
        alike.length === 1
          ? `The peer certificate of ${first.place.name} ${fault.what}.`
          : `${whose(alike, places)} ${ofSeveral(fault, alike)}.`,
      effect: effectOf(places, waiting),
      dont: 'restart a member that works, remove one, or delete data',
      support,
      consequences: [
        ...(places.some(isKeptOut) ? (whatWaitingBrings(context, places.filter(isKeptOut)) ?? []) : []),
        ...findExpiredPeerFiles(context),
      ],
      evidence: [
        ...[...Map.groupBy(all, ({ why }) => why)].map(
          ([why, ones]) => `${named(ones.map(({ place }) => place))}: ${why}`,
        ),
        waiting.length > 0 && `${named(waiting)}: waiting for peers, not serving clients yet`,
        all.some(({ lacking }) => lacking?.includes('clientAuth')) &&
          detail('a member with a separate peer client certificate uses that one, which etcdoc cannot see'),
      ],
      steps: [
        `Issue a new --peer-cert-file ${isOne ? `for ${first.place.name}` : 'for each of them'} ${joinNames([...wanted])}. etcd loads it without a restart`,
        fault.kind === 'trust'
          ? 'To change the CA, first put both CAs in every --peer-trusted-ca-file and restart the members one at a time'
          : commands.certificates !== showExpiry && commands.certificates,
        showCertificate(peerUrlOf(first.place) ?? '', shownBy[fault.kind]),
        detail(commands.logs(first.place)),
      ],
    };
  },
};

/** The cert-expiry findings for files that expired together with a peer certificate in use. */
export function findExpiredPeerFiles(context: CauseContext): readonly Finding[] {
  const { view, moment } = context;
  if (findingsOf(context, ['peer-certificate']).length === 0) return [];
  const ends = askedPlaces(view).map(
    ({ member, peerPort }) => ((member && findPeerCertificate(member.sample)) ?? peerPort?.certificate)?.notAfter,
  );
  const files = (moment.sample.certificates ?? []).filter(
    ({ notAfter }) => notAfter < view.at && ends.includes(notAfter),
  );
  return files.flatMap(({ what }) => findingsOf(context, ['cert-expiry'], what));
}

type Placed = CertificateFault & { readonly place: AskedPlace };

const whose = (alike: readonly Placed[], places: readonly AskedPlace[]): string =>
  alike.length === places.length
    ? `All ${alike.length} peer certificates`
    : `The peer certificates of ${namesOfPlaces(alike.map(({ place }) => place))}`;

function ofSeveral({ kind, lacking = [] }: CertificateFault, alike: readonly Placed[]): string {
  if (kind === 'address') return "lack their members' addresses";
  if (kind === 'issuer') return 'are signed by different CAs';
  if (kind === 'trust') return 'are signed by a CA that running members do not trust';
  if (kind === 'load') return 'probably cannot be loaded';
  if (kind === 'time') return alike.every(({ isExpired }) => isExpired) ? 'have expired' : 'are not valid now';
  const isSame = alike.every((one) => one.lacking?.join() === lacking.join());
  return isSame ? `lack ${joinNames(lacking)}` : 'lack serverAuth or clientAuth';
}

function effectOf(places: readonly AskedPlace[], waiting: readonly AskedPlace[]): string | undefined {
  if (places.every((place) => place.error === undefined && !isKeptOut(place)))
    return 'Open peer connections keep working, but a restarted member could not rejoin.';
  return waiting.length > 1 && waiting.length === places.length
    ? 'The members reject each other and serve no clients.'
    : undefined;
}

const shownBy: Readonly<Record<CertificateFault['kind'], string>> = {
  address: '-ext subjectAltName',
  usage: '-ext extendedKeyUsage',
  time: '-dates',
  trust: '-issuer',
  load: '-subject',
  issuer: '-issuer -ext authorityKeyIdentifier',
};

export const showCertificate = (url: string, what: string): CommandStep => ({
  command: `openssl s_client -connect ${shellWord(addressIn(url))} </dev/null 2>&1 | openssl x509 -noout ${what}`,
  remark: 'shows the certificate in use',
});
