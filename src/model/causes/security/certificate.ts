import { stripUrlScheme } from '../../../util/address.ts';
import { toList } from '../../../util/collections.ts';
import { formatDuration, joinNames } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import type { Commands } from '../../commands/commands.ts';
import { isPresent, onHost, rotateCaAdvice, type Step } from '../../core/step.ts';
import { groupTlsErrors } from '../../sample/connection-errors.ts';
import type { EndpointSample, ErrorCode, TlsErrorCode } from '../../sample/sample.ts';
import type { Finding } from '../../view/finding.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { formatWithSubject, getFindings, getSoleMember } from '../evidence.ts';
import { listCertificateSymptoms } from '../host/local-node.ts';
import { apiServerRejectedHeadline, explainApiServerExpiry, findApiServerFile } from './api-server-certificate.ts';
import { findExpiredPeerFiles, showCertificate } from './peer-certificate.ts';

const daySeconds = 86_400;
const warningSeconds = 30 * daySeconds;
const criticalSeconds = 7 * daySeconds;

export const certificate: CauseDefinition = {
  id: 'certificate',
  title: 'certificate',
  alertRemedy: 'Run etcdoc check on an etcd node to see which certificate is at fault.',
  outranks: ['peer-certificate', 'clients-gone'],
  hasOutageEffect: true,
  find: (context) => {
    const symptoms = listCertificateSymptoms(context);
    return toList(explainTlsErrors(context) ?? explainExpiries(context)).map((cause) =>
      cause.isForecast ? cause : { ...cause, consequences: [...(cause.consequences ?? []), ...symptoms] },
    );
  },
};

type TlsFailure = EndpointSample & { readonly name: string };

function explainTlsErrors(context: CauseContext): PossibleCause | undefined {
  const { view, commands } = context;
  const failing = view.members.filter(({ sample }) => sample.statusError?.kind === 'tls');
  const endpoints = view.endpoints.filter(({ error }) => error.kind === 'tls');
  // Without a member list, the members are metrics pages that repeat the error of an endpoint.
  const named = view.clusterId === undefined && endpoints.length > 0 ? [] : failing;
  const failures: readonly TlsFailure[] = [
    ...named.flatMap(({ label, sample: { endpoint, statusError } }) =>
      statusError ? { name: label, endpoint, error: statusError } : [],
    ),
    ...endpoints
      .filter(({ endpoint }) => !named.some(({ sample }) => sample.endpoint === endpoint))
      .map((failure) => ({ ...failure, name: stripUrlScheme(failure.endpoint) })),
  ];
  const [code, main = []] = pickMainError(failures) ?? [];
  const [first] = main;
  if (first === undefined) return undefined;
  const isAll =
    main.length > 1 &&
    failing.length === view.members.length &&
    main.length >= Math.max(failures.length, view.endpoints.length);
  const names = main.map(({ name }) => name);
  const { headline, effect, evidence, steps, dont, isGuess, changesCa } = adviseOnTlsError(code, {
    subject: isAll ? 'the members' : joinNames(names),
    conjugate: (singular, plural) => (main.length === 1 ? singular : plural),
    commands,
    showServingCert: (fields) => showCertificate(first.endpoint, fields),
    sharesApiServerCert: sharesExpiredFile(context),
  });
  // If a member rejects our certificate but serves metrics, its findings determine the severity.
  const isUnreachable = view.members.length === 0 || failing.some(({ access }) => access === 'down');
  return {
    about: getSoleMember(failing),
    confidence: isGuess ? 'medium' : 'high',
    severity: isUnreachable ? 'critical' : undefined,
    headline: capitalize(headline, [...names, 'etcdoc', "etcdoc's"]),
    effect,
    affectsClients: code === 'client-cert-expired' && sharesExpiredFile(context),
    dont,
    support: [
      ...getFindings(context, ['cert-expiry']).filter(hasExpired),
      ...failing.flatMap(({ id }) => getFindings(context, ['member-down'], id)),
      ...(endpoints.length > 0 ? getFindings(context, ['endpoint-down']) : []),
    ],
    consequences: [
      ...(['quorum-margin', 'metrics-unavailable', 'quorum-lost', 'leases-stale'] as const),
      ...(failing.length === view.members.length ? (['endpoint-down', 'stale'] as const) : []),
    ],
    evidence: [
      evidence,
      ...groupTlsErrors(failures).map((group) => `${group.map(({ name }) => name).join(', ')}: ${group[0].error.text}`),
    ],
    against: 'not a crash: the port responds to the handshake',
    steps: [changesCa && commands.configFile !== undefined && rotateCaAdvice, ...steps],
  };
}

/** Picks the most frequent error. A CA change seen in the local file confirms the same guess about remote members. */
function pickMainError(failures: readonly TlsFailure[]) {
  const isConfirmed = failures.some(({ error }) => error.code === 'ca-not-reloaded');
  const groups = Map.groupBy(failures, ({ error: { code } }) =>
    isConfirmed && code === 'shared-ca-unknown' ? 'ca-not-reloaded' : code,
  );
  return [...groups].toSorted(([, a], [, b]) => b.length - a.length)[0];
}

/** Whether only the API server's certificate has expired. If etcdoc's has expired, it is then the same file. */
function sharesExpiredFile({ moment }: CauseContext): boolean {
  const expired = (moment.sample.certificates ?? []).filter(({ notAfter }) => notAfter <= moment.at);
  return expired.length === 1 && expired[0]?.isOfApiServer === true;
}

/** The API server's certificate is a cause of its own, unless others expire with it and need the same renewal. */
function explainExpiries(context: CauseContext): readonly PossibleCause[] {
  const peerFiles = findExpiredPeerFiles(context);
  const support = getFindings(context, ['cert-expiry']).filter((finding) => !peerFiles.includes(finding));
  const file = support.length === 0 ? undefined : findApiServerFile(context);
  const own = support.find(({ subject }) => subject === file?.what);
  const others = support.filter((finding) => finding !== own);
  const isSeparate = own && (others.length === 0 || (hasExpired(own) && !others.some(hasExpired)));
  if (!file || !isSeparate) return [explainExpiry(context, support)].filter(isPresent);
  return [explainApiServerExpiry(context, file, own), explainExpiry(context, others)].filter(isPresent);
}

const hasExpired = ({ value = 0 }: Finding): boolean => value <= 0;

function explainExpiry(context: CauseContext, support: readonly Finding[]): PossibleCause | undefined {
  const { view, commands } = context;
  const expiring = view.members.flatMap((member) => {
    const secondsLeft = ((member.sample.servingCertNotAfter ?? Number.POSITIVE_INFINITY) - view.at) / 1000;
    return secondsLeft < warningSeconds ? [{ member, secondsLeft }] : [];
  });
  if (support.length === 0 && expiring.length === 0) return undefined;
  const secondsLeft = Math.min(
    ...expiring.map((entry) => entry.secondsLeft),
    ...support.flatMap(({ value }) => value ?? []),
  );
  const ownSeverity = secondsLeft < criticalSeconds ? 'critical' : 'warning';
  const isExpired = secondsLeft <= 0;
  return {
    about: getSoleMember(expiring.map(({ member }) => member)),
    confidence: 'high',
    severity: support.length > 0 ? undefined : ownSeverity,
    headline: `A certificate in use ${isExpired ? 'has expired' : describeExpiry(secondsLeft)}.`,
    effect: isExpired
      ? 'New connections are rejected. Open connections keep working.'
      : 'After that, members and clients reject each other.',
    dont: isExpired ? 'restart a member with an expired certificate: it cannot rejoin' : undefined,
    support,
    isForecast: !isExpired,
    consequences: isExpired ? ['leases-stale'] : [],
    evidence:
      support.length > 0
        ? support.map(formatWithSubject)
        : expiring.map((entry) => `${entry.member.label}: serving certificate ${describeExpiry(entry.secondsLeft)}`),
    steps: [`Renew the certificate before ${isExpired ? 'any restart' : 'it expires'}`, commands.renewCertificates],
  };
}

function describeExpiry(secondsLeft: number): string {
  if (secondsLeft <= 0) return `expired ${formatDuration(-secondsLeft)} ago`;
  return Number.isFinite(secondsLeft) ? `expires in ${formatDuration(secondsLeft)}` : 'expires soon';
}

type TlsAdvice = Pick<PossibleCause, 'headline' | 'effect' | 'steps' | 'dont'> & {
  readonly evidence?: string;
  readonly isGuess?: true;
  /** The steps replace a CA file, or restart etcd to load one. */
  readonly changesCa?: true;
};

type TlsContext = {
  /** The members or endpoints that have the error. */
  readonly subject: string;
  /** Picks the verb form that agrees with `subject`. */
  readonly conjugate: (singular: string, plural: string) => string;
  readonly commands: Commands;
  /** Prints these fields of the first subject's serving certificate. */
  readonly showServingCert: (fields: string) => Step;
  /** On RKE2 and K3s, etcdoc uses the client certificate of the API server. */
  readonly sharesApiServerCert: boolean;
};

function adviseOnTlsError(code: ErrorCode | undefined, context: TlsContext): TlsAdvice {
  const advisers: Partial<Record<ErrorCode, (context: TlsContext) => TlsAdvice>> = adviceByCode;
  return ((code && advisers[code]) ?? adviseOnUnknownError)(context);
}

const where = 'on a node of the cluster';
const discover: Step = { where, command: 'etcdoc discover', remark: 'shows the CA and the client certificate to use' };
const readLog: Step = { where, command: 'etcdoc diagnose logs', remark: 'shows the reason' };
const noRestart = 'etcd loads it without a restart';
const restartForCa = 'one at a time. etcd reads --trusted-ca-file only at startup';
const peerCaCaution = 'If the peer CA was replaced too, a restarted member stays out until a majority has restarted';

const adviseOnUnknownError = ({ subject, commands }: TlsContext): TlsAdvice => ({
  headline: `The TLS handshake with ${subject} fails.`,
  steps: [readLog, ...commands.showClientCertificates],
});

const adviceByCode: Readonly<Record<TlsErrorCode, (context: TlsContext) => TlsAdvice>> = {
  'server-cert-expired': ({ subject, commands }) => ({
    headline: `The serving certificate of ${subject} has expired.`,
    steps: [
      commands.configFile === undefined && `Renew the --cert-file. ${noRestart}`,
      commands.renewCertificates,
      'Check the peer certificates, which often expire at the same time',
    ],
    dont: 'restart a member without renewing: it cannot rejoin with an expired peer certificate',
  }),
  'server-ca-expired': ({ subject, commands }) => ({
    headline: `The CA certificate for ${subject} has expired.`,
    changesCa: true,
    steps: [
      'If the CA was already renewed, pass the new file with --cacert',
      'Otherwise renew the CA on all members and clients, then restart the members',
      ...commands.showClientCertificates,
    ],
    dont: 'restart a member before its CA file is renewed',
  }),
  'server-cert-not-yet-valid': ({ subject, showServingCert }) => ({
    headline: `The serving certificate of ${subject} is not valid yet.`,
    steps: [
      'Check the clock of this host. If it is correct, fix the clock of the issuing host and reissue the certificate',
      showServingCert('-dates'),
    ],
  }),
  'server-ca-unknown': ({ subject, showServingCert }) => ({
    headline: `etcdoc does not trust the CA of ${subject}.`,
    steps: ['Pass the CA that signed the serving certificate with --cacert', discover, showServingCert('-issuer')],
  }),
  'server-auto-tls': ({ subject }) => ({
    headline: `The certificate of ${subject} is self-signed, so no CA can verify it.`,
    steps: ['Pass --insecure-skip-tls-verify. On a node of the cluster, discovery does that automatically'],
  }),
  'server-name-mismatch': ({ subject, commands, showServingCert }) => ({
    headline: `The serving certificate of ${subject} does not match the address.`,
    steps: [
      'Pass a name from the certificate with --endpoints',
      commands.configFile
        ? `Or add this address to tls-san in ${commands.configFile}, and restart the servers one at a time`
        : `Or reissue the --cert-file with this address in its SANs. ${noRestart}`,
      showServingCert('-ext subjectAltName'),
    ],
  }),
  'server-internal-error': ({ subject }) => ({
    headline: `The TLS handshake with ${subject} fails with an internal error.`,
    isGuess: true,
    steps: [
      'Check that --cert-file and --key-file exist, match and are readable by etcd. No restart is needed',
      readLog,
    ],
  }),
  'client-cert-missing': ({ subject, conjugate }) => ({
    headline: `${subject} ${conjugate('requires', 'require')} a client certificate.`,
    steps: ['Pass a client certificate with --cert and --key', discover],
  }),
  'client-cert-expired': ({ commands, sharesApiServerCert }) => {
    if (sharesApiServerCert)
      return {
        headline: apiServerRejectedHeadline,
        effect: 'The API server cannot open new connections to etcd.',
        evidence: 'etcdoc connects with the same file',
        steps: [commands.apiServer.renewCertificate],
      };
    return {
      headline: "etcdoc's client certificate has expired.",
      steps: [
        'Renew the certificate, or pass a valid one with --cert and --key',
        commands.discoversLocalMember ? commands.renewCertificates : discover,
      ],
    };
  },
  'client-cert-not-yet-valid': () => ({
    headline: "etcdoc's client certificate is not valid yet.",
    steps: [
      'Check the clocks of the members. If they are correct, fix the clock of the issuing host and reissue the certificate',
    ],
  }),
  'client-cert-usage': () => ({
    headline: "etcdoc's client certificate lacks clientAuth.",
    steps: ['Pass a certificate with the key usage clientAuth with --cert and --key', discover],
  }),
  'client-cert-rejected': ({ subject, conjugate }) => ({
    headline: `${subject} ${conjugate('rejects', 'reject')} etcdoc's client certificate.`,
    steps: [
      "Pass a --cert that etcd's --trusted-ca-file has signed, and that is not revoked or excluded by name",
      discover,
      readLog,
    ],
  }),
  'client-ca-unknown': ({ subject, conjugate }) => ({
    headline: `${subject} ${conjugate('does', 'do')} not trust the CA of etcdoc's client certificate.`,
    steps: [
      "Pass a --cert that etcd's --trusted-ca-file has signed",
      discover,
      'If the CA was added to that file after etcd started, restart the members one at a time',
    ],
  }),
  // etcd can also have separate CAs for servers and clients on purpose.
  'shared-ca-unknown': ({ subject, conjugate }) => ({
    headline: `${subject} ${conjugate('rejects', 'reject')} clients of the CA that signed ${conjugate('its', 'their')} own certificate.`,
    changesCa: true,
    isGuess: true,
    evidence: "the same CA signed the serving certificate and etcdoc's, and both are valid",
    steps: [
      onHost('on an affected member', 'etcdoc check', 'shows whether the CA file changed after etcd started'),
      'If clients have a separate CA, pass a --cert from that CA',
    ],
  }),
  'ca-not-reloaded': ({ subject, conjugate }) => ({
    headline: `${subject} still ${conjugate('trusts', 'trust')} the old CA.`,
    changesCa: true,
    evidence: 'the CA file on this host has a certificate that is newer than the etcd process',
    steps: [`Restart the affected members ${restartForCa}`, peerCaCaution],
  }),
  'not-tls': ({ subject, conjugate }) => ({
    headline: `${subject} ${conjugate('does', 'do')} not use TLS.`,
    steps: ['Use http:// in --endpoints, or set https:// in --listen-client-urls'],
  }),
  'tls-version': ({ subject, conjugate }) => ({
    headline: `${subject} ${conjugate('supports', 'support')} neither TLS 1.2 nor TLS 1.3.`,
    steps: ['Check that the address belongs to etcd, and enable TLS 1.2 on any proxy in between'],
  }),
};
