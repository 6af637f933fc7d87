import { formatDuration, namesOf } from '../basics/format.ts';
import type { Step } from '../basics/step.ts';
import type { CauseContext, CauseRow } from './cause-row.ts';
import { findingsOf, onlyOne } from './evidence.ts';

const day = 86_400;
const soonSeconds = 30 * day;
const urgentSeconds = 7 * day;

/** When every member refuses us, our own certificate is as likely to be wrong as theirs, so it is checked first. */
const ownCertificateSteps = ({ commands }: CauseContext): readonly Step[] => [
  'Fix the certificate problem in the error. Check --cacert and --cert first',
  ...commands.ownCertificates,
  {
    where: 'on a node of the cluster',
    command: 'etcdoc discover',
    remark: 'shows the CA and the client certificate to use',
  },
];

/** Certificates that have expired, expire soon, or are refused. */
export const certificate: CauseRow = {
  id: 'certificate',
  title: 'certificate',
  states: ['unreachable', 'no-quorum', 'too-few-voters', 'no-tolerance'],
  reads: 'serving certificates, certificate files, TLS errors of members and endpoints',
  namedBy: ['cert-expiry'],
  find: (context) => {
    const { view } = context;
    const refused = view.members.filter(({ sample }) => sample.statusError?.kind === 'tls');
    const endpoints = view.endpoints.filter(({ error }) => error.kind === 'tls');
    const expiryFindings = findingsOf(context, ['cert-expiry']);
    const expiring = view.members.flatMap((member) => {
      const left = ((member.sample.servingCertNotAfter ?? Number.POSITIVE_INFINITY) - view.at) / 1000;
      return left < soonSeconds ? [{ member, left }] : [];
    });
    // A member that refuses our certificate but shows its metrics is no worse than its other findings.
    const isHidden = view.members.length === 0 || refused.some(({ access }) => access === 'down');
    if (refused.length > 0 || endpoints.length > 0) {
      return {
        about: onlyOne(refused),
        confidence: 'high',
        severity: isHidden ? 'critical' : undefined,
        headline: `The TLS handshake with ${refused.length === 0 ? 'the endpoints' : refused.length === view.members.length ? 'every member' : namesOf(refused)} fails.`,
        dont: 'restart a member: it cannot rejoin with an expired certificate',
        support: [
          ...expiryFindings,
          ...refused.flatMap(({ id }) => findingsOf(context, ['member-down'], id)),
          ...(endpoints.length > 0 ? findingsOf(context, ['endpoint-down']) : []),
        ],
        consequences: [
          ...(['quorum-margin', 'metrics-unavailable', 'quorum-lost'] as const),
          ...(refused.length === view.members.length ? (['endpoint-down', 'stale'] as const) : []),
        ],
        evidence: groupedByError([
          ...refused.map(({ label, sample }) => ({ name: label, text: sample.statusError?.text ?? '' })),
          ...endpoints.map(({ endpoint, error }) => ({ name: endpoint, text: error.text })),
        ]),
        against: 'not a crash: the port responds to the handshake',
        steps: [
          ...(refused.length === view.members.length ? ownCertificateSteps(context) : []),
          !(refused.length === view.members.length && expiryFindings.length === 0) && context.commands.certificates,
          'Check the peer certificates too. etcd loads renewed files at the next handshake',
        ],
      };
    }
    if (expiryFindings.length === 0 && expiring.length === 0) return [];
    const left = Math.min(...expiring.map((one) => one.left));
    return {
      about: onlyOne(expiring.map(({ member }) => member)),
      confidence: 'high',
      severity: expiryFindings.length > 0 ? undefined : left < urgentSeconds ? 'critical' : 'warning',
      headline:
        left <= 0
          ? 'A certificate in use has expired.'
          : Number.isFinite(left)
            ? `A certificate in use expires in ${formatDuration(left)}.`
            : 'A certificate in use expires soon.',
      effect:
        left <= 0
          ? 'New connections are rejected. Open connections keep working.'
          : 'After that, members and clients reject each other.',
      dont: 'restart a member with an expired certificate: it cannot rejoin',
      support: expiryFindings,
      evidence: [
        ...expiryFindings.map(({ subjectName, text }) => `${subjectName}: ${text}`),
        ...(expiryFindings.length > 0
          ? []
          : expiring.map((one) =>
              one.left <= 0
                ? `${one.member.label}: serving certificate expired ${formatDuration(-one.left)} ago`
                : `${one.member.label}: serving certificate expires in ${formatDuration(one.left)}`,
            )),
      ],
      steps: [
        left <= 0 ? 'Renew the certificate before any restart' : 'Renew the certificate before it expires',
        context.commands.certificates,
      ],
    };
  },
};

/** One line per error, with the names of all that have it. */
function groupedByError(failures: readonly { readonly name: string; readonly text: string }[]): string[] {
  const byText = Map.groupBy(failures, ({ text }) => text);
  return [...byText].map(([text, ones]) => `${ones.map(({ name }) => name).join(', ')}: ${text}`);
}
