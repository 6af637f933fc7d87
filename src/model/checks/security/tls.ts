import { formatDuration } from '../../../util/format.ts';
import { formatDay } from '../../../util/time.ts';
import type { Levels } from '../../metrics/registry/entry.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import { findPeerCertificate } from '../../sample/certificate-faults.ts';
import { isLoopbackUrl } from '../../sample/client-urls.ts';
import type { Facts } from '../../view/facts.ts';
import { type Check, type CheckFinding, listUnmeasured, sharedRemedies } from '../check.ts';

const daySeconds = 86_400;

export const certExpiryCheck: Check = {
  id: 'cert-expiry',
  title: 'certificate expiry',
  alertText: 'a certificate has expired or expires soon',
  alertRemedy: 'Run etcdoc check on an etcd node to see which certificate it is, and renew it.',
  unit: 'seconds',
  runbook: 'certificate-expiry',
  standingUpTo: 'warning',
  inputs: "each member's serving and peer certificates, the client's, and files that discovery found",
  thresholdNote: 'seconds left',
  formatPassed: ({ sample: { servingCertNotAfter } }, at) =>
    servingCertNotAfter === undefined ? undefined : `${formatDuration((servingCertNotAfter - at) / 1000)} left`,
  levels: { warning: 30 * daySeconds, critical: 7 * daySeconds, below: true },
  evaluateMember: ({ sample }, { thresholds }, facts) => {
    const serving = reportExpiry('serving certificate', sample.servingCertNotAfter, facts, thresholds);
    const notAfter = findPeerCertificate(sample)?.notAfter;
    // Once it has expired, peer-certificate reports it. Both only warn, because open peer connections outlive it.
    if (notAfter === undefined || notAfter < facts.at) return serving;
    const peer = reportExpiry('peer certificate', notAfter, facts, thresholds);
    if (peer === undefined) return serving;
    return serving
      ? { ...serving, text: `${serving.text}; ${peer.text}` }
      : { ...peer, severity: 'warning', threshold: thresholds.warning };
  },
  evaluate: (facts, { moment, thresholds }) =>
    (moment.sample.certificates ?? []).flatMap(({ what: name, notAfter }) => {
      const details = reportExpiry('certificate', notAfter, facts, thresholds);
      if (!details) return [];
      const remedy = `${details.remedy} ${mountRemedy}`;
      return { subjectType: 'file', subject: name, subjectName: name, ...details, remedy };
    }),
  unmeasured: (facts) =>
    listUnmeasured(facts, ({ sample }) =>
      sample.endpoint.startsWith('https:') && sample.servingCertNotAfter === undefined
        ? 'its certificate was not seen'
        : undefined,
    ),
  notApplicable: (members) =>
    members.length > 0 && members.every(({ sample }) => sample.endpoint.startsWith('http:') && !sample.peerTls)
      ? 'no member is queried over TLS'
      : undefined,
  isInconclusive: (_, member) =>
    member !== undefined && member.sample.servingCertNotAfter === undefined && !member.sample.peerTls?.certificate,
  formatCleared: () => 'certificate was renewed',
};

/** A container that mounts a single file keeps the version of that file from its start. */
const mountRemedy =
  'If it is already renewed, restart the pod: a container that mounts the single file still sees the old one.';

function reportExpiry(
  label: string,
  notAfter: number | undefined,
  { at }: Facts,
  thresholds: Levels,
): CheckFinding | undefined {
  if (notAfter === undefined) return undefined;
  const secondsLeft = (notAfter - at) / 1000;
  const breach = findBreachedLevel(secondsLeft, thresholds);
  if (breach === undefined) return undefined;
  const date = formatDay(notAfter);
  return {
    ...breach,
    value: secondsLeft,
    unit: 'seconds',
    text:
      secondsLeft <= 0
        ? `${label} expired ${formatDuration(-secondsLeft)} ago (${date})`
        : `${label} expires in ${formatDuration(secondsLeft)} (${date})`,
    remedy:
      'Renew it before it expires (kubeadm certs renew, a restart of RKE2 or K3s, or your own CA). etcd loads the new file without a restart.',
    source: 'the certificate itself',
  };
}

export const clientUrlCheck: Check = {
  id: 'client-url-without-tls',
  title: 'client URL without TLS',
  alertText: 'a client URL has no TLS',
  runbook: 'configuration-risks',
  standingUpTo: 'warning',
  inputs: 'the client URLs in the member list, and the endpoints in use',
  evaluateMember: (member, _, { members }) => {
    const urls = findPlaintextUrls(member.sample.clientUrls);
    const usesTls = members.some(({ sample }) => [sample.endpoint, ...sample.clientUrls].some(isSecure));
    if (urls.length === 0 || !usesTls) return undefined;
    return {
      severity: 'warning',
      text: `advertises ${urls.join(', ')} although the cluster uses TLS, so clients would send passwords and data unencrypted`,
      remedy: sharedRemedies['client-url-without-tls'],
      source: 'member list',
    };
  },
  isInconclusive: ({ members }) => members.length === 0,
  formatCleared: () => 'advertises https',
};

const isSecure = (url: string) => url.startsWith('https:');

/** A plaintext loopback URL is acceptable if the member also has a TLS URL. */
function findPlaintextUrls(urls: readonly string[]): readonly string[] {
  const plain = urls.filter((url) => url.startsWith('http:'));
  return urls.some(isSecure) ? plain.filter((url) => !isLoopbackUrl(url)) : plain;
}
