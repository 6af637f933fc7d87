import { formatDuration } from '../../../util/format.ts';
import { isPresent, type Optional } from '../../core/step.ts';
import { getWritesState } from '../../history/write-availability.ts';
import { isOnThisHost } from '../../sample/access.ts';
import type { CertificateSample } from '../../sample/sample.ts';
import type { Finding } from '../../view/finding.ts';
import type { CauseContext, PossibleCause } from '../cause-definition.ts';
import { findRejectedClient, formatWithSubject, getFindings } from '../evidence.ts';

export const apiServerRejectedHeadline = "The API server's client certificate has expired: etcd rejects it.";

export const findApiServerFile = ({ moment }: CauseContext): CertificateSample | undefined =>
  moment.sample.certificates?.find(({ isOfApiServer }) => isOfApiServer);

/** `finding` reports the expiry of `file`. Returns undefined while etcd has a more urgent problem of its own. */
export function explainApiServerExpiry(
  context: CauseContext,
  { notAfter }: CertificateSample,
  finding: Finding,
): PossibleCause | undefined {
  const { view, moment, commands } = context;
  const isExpired = notAfter <= view.at;
  const rejections = isExpired ? listRejectionEvidence(context, notAfter) : [];
  // This certificate never explains a missing member.
  if (getWritesState(moment) !== 'ok' || (view.quorum.healthy < view.quorum.voters && rejections.length === 0))
    return undefined;
  const base = {
    confidence: 'high',
    support: [finding],
    evidence: [...rejections, formatWithSubject(finding)],
    steps: [commands.apiServer.renewCertificate],
  } as const;
  if (!isExpired)
    return {
      ...base,
      headline: `The API server's client certificate expires in ${formatDuration((notAfter - view.at) / 1000)}.`,
      isForecast: true,
      effect: 'After that, etcd rejects the API server.',
    };
  if (rejections.length === 0)
    return {
      ...base,
      headline: "The API server's client certificate has expired.",
      effect: 'The API server cannot open new connections to etcd.',
      dont: 'restart etcd or the API server before renewing: that closes the open connections',
    };
  return {
    ...base,
    headline: apiServerRejectedHeadline,
    brief: "The API server's client certificate has expired",
    affectsClients: true,
    effect: 'An API server with this certificate can neither read nor write.',
    consequences: ['leases-stale', ...(findExpiredClient(context) ? (['log-warning'] as const) : [])],
    steps: [...base.steps, 'If the API server does not reconnect, restart it'],
  };
}

/** Open connections outlive the expiry, so the date alone does not prove a rejection. */
function listRejectionEvidence(context: CauseContext, notAfter: number): readonly string[] {
  const stale = getFindings(context, ['leases-stale'], 'cluster').map(({ text }) => text);
  const logged = findExpiredClient(context);
  const evidence = logged ? `etcd ${logged.evidence?.[0]}` : describeLaterStart(context, notAfter);
  return [evidence, ...stale].filter(isPresent);
}

function findExpiredClient(context: CauseContext): Finding | undefined {
  const warning = findRejectedClient(context);
  return warning?.logged?.kind === 'certificate-expired' ? warning : undefined;
}

function describeLaterStart({ view }: CauseContext, notAfter: number): Optional<string> {
  const local = view.members.find(({ sample }) => isOnThisHost(sample));
  const startedAt = local?.startedAt;
  if (local === undefined || startedAt === undefined || startedAt <= notAfter) return undefined;
  // The API server can still have an old connection to another member.
  const hasWrittenSince = view.controlPlane?.components.some(
    ({ kind, host, renewedAt }) => kind === 'apiserver' && host === local.sample.node?.name && renewedAt > startedAt,
  );
  return !hasWrittenSince && `etcd on ${local.label} started after the expiry, so no older connection to it is left`;
}
