import { capitalised } from '../basics/capitalised.ts';
import { formatDuration, joinNames } from '../basics/format.ts';
import { addressIn } from '../commands/asked-places.ts';
import { groupTlsErrors } from '../sample/group-errors.ts';
import type { EndpointSample } from '../sample/sample.ts';
import type { CauseContext, CauseRow, PossibleCause } from './cause-row.ts';
import { findingsOf, onlyOne } from './evidence.ts';
import { findExpiredPeerFiles, showCertificate } from './peer-certificate.ts';
import { adviseOnTlsError } from './tls-advice.ts';

const day = 86_400;
const soonSeconds = 30 * day;
const urgentSeconds = 7 * day;

/** Certificates that have expired, expire soon, or are refused. */
export const certificate: CauseRow = {
  id: 'certificate',
  title: 'certificate',
  states: ['unreachable', 'no-quorum', 'too-few-voters', 'no-tolerance'],
  reads: 'serving certificates, certificate files, TLS errors of members and endpoints',
  namedBy: ['cert-expiry'],
  find: (context) => explainTlsErrors(context) ?? explainExpiry(context) ?? [],
};

type Failure = EndpointSample & { readonly name: string };

function explainTlsErrors(context: CauseContext): PossibleCause | undefined {
  const { view, commands } = context;
  const refused = view.members.filter(({ sample }) => sample.statusError?.kind === 'tls');
  const endpoints = view.endpoints.filter(({ error }) => error.kind === 'tls');
  // Without a member list, the members are metrics pages that repeat the error of an endpoint.
  const named = view.clusterId === undefined && endpoints.length > 0 ? [] : refused;
  const failures: readonly Failure[] = [
    ...named.flatMap(({ label, sample: { endpoint, statusError } }) =>
      statusError ? { name: label, endpoint, error: statusError } : [],
    ),
    ...endpoints
      .filter(({ endpoint }) => !named.some(({ sample }) => sample.endpoint === endpoint))
      .map((one) => ({ ...one, name: addressIn(one.endpoint) })),
  ];
  const [code, main = []] = pickMainError(failures) ?? [];
  const [first] = main;
  if (first === undefined) return undefined;
  const isAll =
    main.length > 1 &&
    refused.length === view.members.length &&
    main.length >= Math.max(failures.length, view.endpoints.length);
  const names = main.map(({ name }) => name);
  const { headline, why, steps, dont, isGuess } = adviseOnTlsError(code, {
    who: isAll ? 'the members' : joinNames(names),
    verb: (singular, plural) => (main.length === 1 ? singular : plural),
    commands,
    showServed: (fields) => showCertificate(first.endpoint, fields),
  });
  // A member that refuses our certificate but shows its metrics is no worse than its other findings.
  const isHidden = view.members.length === 0 || refused.some(({ access }) => access === 'down');
  return {
    about: onlyOne(refused),
    confidence: isGuess ? 'medium' : 'high',
    severity: isHidden ? 'critical' : undefined,
    headline: capitalised(headline, [...names, 'etcdoc', "etcdoc's"]),
    dont,
    support: [
      ...findingsOf(context, ['cert-expiry']).filter(({ value = 0 }) => value <= 0),
      ...refused.flatMap(({ id }) => findingsOf(context, ['member-down'], id)),
      ...(endpoints.length > 0 ? findingsOf(context, ['endpoint-down']) : []),
    ],
    consequences: [
      ...(['quorum-margin', 'metrics-unavailable', 'quorum-lost'] as const),
      ...(refused.length === view.members.length ? (['endpoint-down', 'stale'] as const) : []),
    ],
    evidence: [
      why,
      ...groupTlsErrors(failures).map((group) => `${group.map(({ name }) => name).join(', ')}: ${group[0].error.text}`),
    ],
    against: 'not a crash: the port responds to the handshake',
    steps,
  };
}

/** The most frequent error. Only the local member's CA file can be seen, and it confirms the guess about the others. */
function pickMainError(failures: readonly Failure[]) {
  const isConfirmed = failures.some(({ error }) => error.code === 'ca-not-reloaded');
  const groups = Map.groupBy(failures, ({ error: { code } }) =>
    isConfirmed && code === 'shared-ca-unknown' ? 'ca-not-reloaded' : code,
  );
  return [...groups].toSorted(([, a], [, b]) => b.length - a.length)[0];
}

function explainExpiry(context: CauseContext): PossibleCause | undefined {
  const { view, commands } = context;
  const peerFiles = findExpiredPeerFiles(context);
  const support = findingsOf(context, ['cert-expiry']).filter((finding) => !peerFiles.includes(finding));
  const expiring = view.members.flatMap((member) => {
    const left = ((member.sample.servingCertNotAfter ?? Number.POSITIVE_INFINITY) - view.at) / 1000;
    return left < soonSeconds ? [{ member, left }] : [];
  });
  if (support.length === 0 && expiring.length === 0) return undefined;
  const left = Math.min(...expiring.map((one) => one.left), ...support.flatMap(({ value }) => value ?? []));
  const ownSeverity = left < urgentSeconds ? 'critical' : 'warning';
  const isExpired = left <= 0;
  return {
    about: onlyOne(expiring.map(({ member }) => member)),
    confidence: 'high',
    severity: support.length > 0 ? undefined : ownSeverity,
    headline: `A certificate in use ${isExpired ? 'has expired' : describeExpiry(left)}.`,
    effect: isExpired
      ? 'New connections are rejected. Open connections keep working.'
      : 'After that, members and clients reject each other.',
    dont: isExpired ? 'restart a member with an expired certificate: it cannot rejoin' : undefined,
    support,
    evidence:
      support.length > 0
        ? support.map(({ subjectName, text }) => `${subjectName}: ${text}`)
        : expiring.map((one) => `${one.member.label}: serving certificate ${describeExpiry(one.left)}`),
    steps: [`Renew the certificate before ${isExpired ? 'any restart' : 'it expires'}`, commands.certificates],
  };
}

function describeExpiry(secondsLeft: number): string {
  if (secondsLeft <= 0) return `expired ${formatDuration(-secondsLeft)} ago`;
  return Number.isFinite(secondsLeft) ? `expires in ${formatDuration(secondsLeft)}` : 'expires soon';
}
