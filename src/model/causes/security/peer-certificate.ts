import { stripUrlScheme } from '../../../util/address.ts';
import { joinNames } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { findFaultyCertificates, isTargetIsolated } from '../../checks/security/peer-certificate.ts';
import { showExpiryStep } from '../../commands/distributions.ts';
import { listFaults } from '../../commands/fault-advice.ts';
import {
  formatTargetNames,
  getTargetPeerUrl,
  listPolledTargets,
  type PolledTarget,
} from '../../commands/polled-targets.ts';
import { type CommandStep, rotateCaAdvice } from '../../core/step.ts';
import { type CertificateFault, findPeerCertificate } from '../../sample/certificate-faults.ts';
import { servesPeersOnly } from '../../sample/peer-port-sample.ts';
import type { Finding } from '../../view/finding.ts';
import { type CauseContext, type CauseDefinition, detail } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { listWaitingEffects } from '../members/member-starting.ts';

/** Members reject each other because of an invalid peer certificate. */
export const peerCertificate: CauseDefinition = {
  id: 'peer-certificate',
  title: 'peer certificate',
  outranks: ['member-starting'],
  explainsLog: [
    'peer-certificate-expired',
    'certificate-expired',
    'peer-address',
    'key-usage',
    'peer-tls',
    'tls-refused',
  ],
  hasOutageEffect: true,
  diagnostic: 'logs',
  find: (context) => {
    const { view, moment, commands } = context;
    const support = getFindings(context, ['peer-certificate']);
    const faulty = support.length > 0 ? findFaultyCertificates(view, moment) : [];
    const [first] = faulty;
    const [fault] = first?.faults ?? [];
    if (first === undefined || fault === undefined) return [];
    const targets = listPolledTargets(view);
    const allFaults = faulty.flatMap(({ target, faults }) => faults.map((entry) => ({ ...entry, target })));
    const sameKind = allFaults.filter(({ kind }) => kind === fault.kind);
    const waiting = targets.filter(({ peerPort }) => servesPeersOnly(peerPort));
    const requirements = new Set(first.faults.map((entry) => entry.requirement));
    const formatNames = (group: readonly PolledTarget[]) =>
      group.length > 1 && group.length === targets.length ? `all ${group.length}` : formatTargetNames(group);
    const isolated = targets.filter(isTargetIsolated);
    const isolationEffects = isolated.length > 0 ? listWaitingEffects(context, isolated) : [];
    const isSingle = faulty.length === 1;
    const [damaged] = listFaults({ faults: first.target.member?.sample.host?.startFaults }, 'tls');
    return {
      about: isSingle ? first.target.member : undefined,
      confidence: fault.kind === 'issuer' || fault.kind === 'load' ? 'medium' : 'high',
      headline:
        sameKind.length === 1
          ? `The peer certificate of ${first.target.name} ${fault.summary}.`
          : `${formatSubject(sameKind, targets)} ${describeSharedFault(fault, sameKind)}.`,
      effect: describeEffect(targets, waiting),
      dont: 'restart a member that works, remove one, or delete data',
      support,
      consequences: [...isolationEffects, ...findExpiredPeerFiles(context)],
      evidence: [
        damaged?.text,
        ...[...Map.groupBy(allFaults, ({ detail }) => detail)].map(
          ([text, group]) => `${formatNames(group.map(({ target }) => target))}: ${text}`,
        ),
        waiting.length > 0 && `${formatNames(waiting)}: waiting for peers, not serving clients yet`,
        allFaults.some(({ missingUsages }) => missingUsages?.includes('clientAuth')) &&
          detail('a member with a separate peer client certificate uses that one, which etcdoc cannot see'),
      ],
      steps: [
        damaged?.remedy,
        `Issue a new --peer-cert-file ${isSingle ? `for ${first.target.name}` : 'for each of them'} ${joinNames([...requirements])}. etcd loads it without a restart`,
        fault.kind === 'trust'
          ? `To change the CA, first put both CAs in every --peer-trusted-ca-file and restart the members one at a time. ${rotateCaAdvice}`
          : commands.renewCertificates !== showExpiryStep && commands.renewCertificates,
        showCertificate(getTargetPeerUrl(first.target) ?? '', opensslFlags[fault.kind]),
        detail(commands.logs(first.target)),
      ],
    };
  },
};

/** The cert-expiry findings for files that expired together with a peer certificate in use. */
export function findExpiredPeerFiles(context: CauseContext): readonly Finding[] {
  const { view, moment } = context;
  if (getFindings(context, ['peer-certificate']).length === 0) return [];
  const expiries = listPolledTargets(view).map(
    ({ member, peerPort }) => ((member && findPeerCertificate(member.sample)) ?? peerPort?.certificate)?.notAfter,
  );
  const files = (moment.sample.certificates ?? []).filter(
    ({ notAfter }) => notAfter < view.at && expiries.includes(notAfter),
  );
  return files.flatMap(({ what }) => getFindings(context, ['cert-expiry'], what));
}

type TargetFault = CertificateFault & { readonly target: PolledTarget };

const formatSubject = (sameKind: readonly TargetFault[], targets: readonly PolledTarget[]): string =>
  sameKind.length === targets.length
    ? `All ${sameKind.length} peer certificates`
    : `The peer certificates of ${formatTargetNames(sameKind.map(({ target }) => target))}`;

function describeSharedFault({ kind, missingUsages = [] }: CertificateFault, sameKind: readonly TargetFault[]): string {
  if (kind === 'address') return "lack their members' addresses";
  if (kind === 'issuer') return 'are signed by different CAs';
  if (kind === 'trust') return 'are signed by a CA that running members do not trust';
  if (kind === 'load') return 'are not served';
  if (kind === 'time') return sameKind.every(({ isExpired }) => isExpired) ? 'have expired' : 'are not valid now';
  const isSame = sameKind.every((entry) => entry.missingUsages?.join() === missingUsages.join());
  return isSame ? `lack ${joinNames(missingUsages)}` : 'lack serverAuth or clientAuth';
}

function describeEffect(targets: readonly PolledTarget[], waiting: readonly PolledTarget[]): string | undefined {
  if (targets.every((target) => target.error === undefined && !isTargetIsolated(target)))
    return 'Open peer connections keep working, but a restarted member could not rejoin.';
  return waiting.length > 1 && waiting.length === targets.length
    ? 'The members reject each other and serve no clients.'
    : undefined;
}

const opensslFlags: Readonly<Record<CertificateFault['kind'], string>> = {
  address: '-ext subjectAltName',
  usage: '-ext extendedKeyUsage',
  time: '-dates',
  trust: '-issuer',
  load: '-subject',
  issuer: '-issuer -ext authorityKeyIdentifier',
};

export const showCertificate = (url: string, fields: string): CommandStep => ({
  command: `openssl s_client -connect ${quoteShellArg(stripUrlScheme(url))} </dev/null 2>&1 | openssl x509 -noout ${fields}`,
  remark: 'shows the certificate in use',
});
