import type { Step } from '../basics/step.ts';
import type { Commands } from '../commands/commands.ts';
import type { ErrorCode } from '../sample/sample.ts';
import type { TlsErrorCode } from '../sample/tls-sample.ts';
import type { PossibleCause } from './cause-row.ts';

type TlsAdvice = Pick<PossibleCause, 'headline' | 'steps' | 'dont'> & {
  readonly why?: string;
  readonly isGuess?: true;
};

type Failing = {
  /** The members or endpoints that have the error. */
  readonly who: string;
  /** Picks the verb form that agrees with `who`. */
  readonly verb: (singular: string, plural: string) => string;
  readonly commands: Commands;
  /** Prints these fields of the certificate that the first of them serves. */
  readonly showServed: (fields: string) => Step;
};

export function adviseOnTlsError(code: ErrorCode | undefined, failing: Failing): TlsAdvice {
  const known: Partial<Record<ErrorCode, (failing: Failing) => TlsAdvice>> = adviceByCode;
  return ((code && known[code]) ?? adviseOnUnknownError)(failing);
}

const discover: Step = {
  where: 'on a node of the cluster',
  command: 'etcdoc discover',
  remark: 'shows the CA and the client certificate to use',
};
const readLog: Step = {
  where: 'on a node of the cluster',
  command: 'etcdoc diagnose logs',
  remark: "shows etcd's reason",
};
const noRestart = 'etcd loads it without a restart';
const restartForCa = 'one at a time. etcd reads --trusted-ca-file only at startup';
const peerCaCaution = 'If the peer CA was replaced too, a restarted member stays out until a majority has restarted';

const adviseOnUnknownError = ({ who, commands }: Failing): TlsAdvice => ({
  headline: `The TLS handshake with ${who} fails.`,
  steps: [readLog, ...commands.ownCertificates],
});

/** ★ The headline and the advice for each TLS error. */
const adviceByCode: Readonly<Record<TlsErrorCode, (failing: Failing) => TlsAdvice>> = {
  'server-cert-expired': ({ who, commands }) => ({
    headline: `The serving certificate of ${who} has expired.`,
    steps: [
      `Renew the --cert-file. ${noRestart}`,
      commands.certificates,
      'Check the peer certificates, which often expire at the same time',
    ],
    dont: 'restart a member without renewing: it cannot rejoin with an expired peer certificate',
  }),
  'server-ca-expired': ({ who, commands }) => ({
    headline: `The CA certificate for ${who} has expired.`,
    steps: [
      'If the CA was already renewed, pass the new file with --cacert',
      'Otherwise renew the CA on all members and clients, then restart the members',
      ...commands.ownCertificates,
    ],
    dont: 'restart a member before its CA file is renewed',
  }),
  'server-cert-not-yet-valid': ({ who, showServed }) => ({
    headline: `The serving certificate of ${who} is not valid yet.`,
    steps: [
      'Check the clock of this host. If it is correct, fix the clock of the issuing host and reissue the certificate',
      showServed('-dates'),
    ],
  }),
  'server-ca-unknown': ({ who, showServed }) => ({
    headline: `etcdoc does not trust the CA of ${who}.`,
    steps: ['Pass the CA that signed the serving certificate with --cacert', discover, showServed('-issuer')],
  }),
  'server-name-mismatch': ({ who, showServed }) => ({
    headline: `The serving certificate of ${who} does not match the address.`,
    steps: [
      'Pass a name from the certificate with --endpoints',
      `Or reissue the --cert-file with this address in its SANs. ${noRestart}`,
      showServed('-ext subjectAltName'),
    ],
  }),
  'server-internal-error': ({ who }) => ({
    headline: `${who} probably cannot load the serving certificate.`,
    isGuess: true,
    steps: [
      'Check that --cert-file and --key-file exist, match and are readable by etcd. No restart is needed',
      readLog,
    ],
  }),
  'client-cert-missing': ({ who, verb }) => ({
    headline: `${who} ${verb('requires', 'require')} a client certificate.`,
    steps: ['Pass a client certificate with --cert and --key', discover],
  }),
  'client-cert-expired': ({ commands }) => ({
    headline: "etcdoc's client certificate has expired.",
    steps: [
      'Renew the certificate, or pass a valid one with --cert and --key',
      commands.findsMember ? commands.certificates : discover,
    ],
  }),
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
  'client-cert-rejected': ({ who, verb }) => ({
    headline: `${who} ${verb('rejects', 'reject')} etcdoc's client certificate.`,
    steps: [
      "Pass a --cert that etcd's --trusted-ca-file has signed, and that is not revoked or excluded by name",
      discover,
      readLog,
    ],
  }),
  'client-ca-unknown': ({ who, verb }) => ({
    headline: `${who} ${verb('does', 'do')} not trust the CA of etcdoc's client certificate.`,
    steps: [
      "Pass a --cert that etcd's --trusted-ca-file has signed",
      discover,
      'If the CA was added to that file after etcd started, restart the members one at a time',
    ],
  }),
  // etcd can also have separate CAs for servers and clients on purpose.
  'shared-ca-unknown': ({ who, verb }) => ({
    headline: `${who} probably still ${verb('trusts', 'trust')} an old CA.`,
    isGuess: true,
    why: "the same CA signed the serving certificate and etcdoc's, and both are valid",
    steps: [
      `If the CA was replaced, restart the affected members ${restartForCa}`,
      peerCaCaution,
      'If clients have a separate CA, pass a --cert from that CA',
    ],
  }),
  'ca-not-reloaded': ({ who, verb }) => ({
    headline: `${who} still ${verb('trusts', 'trust')} the old CA.`,
    why: 'the CA file on this host has a certificate that is newer than the etcd process',
    steps: [`Restart the affected members ${restartForCa}`, peerCaCaution],
  }),
  'not-tls': ({ who, verb }) => ({
    headline: `${who} ${verb('does', 'do')} not use TLS.`,
    steps: ['Use http:// in --endpoints, or set https:// in --listen-client-urls'],
  }),
  'tls-version': ({ who, verb }) => ({
    headline: `${who} ${verb('supports', 'support')} neither TLS 1.2 nor TLS 1.3.`,
    steps: ['Check that the address belongs to etcd, and enable TLS 1.2 on any proxy in between'],
  }),
};
