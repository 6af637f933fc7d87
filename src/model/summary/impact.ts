import { findCheck } from '../checks/custom-thresholds.ts';
import type { ClientImpact } from '../core/traits.ts';
import type { Finding } from '../view/finding.ts';
import { countsTowardsQuorum, getBestCaseMargin } from '../view/quorum.ts';
import { assessService } from '../view/service.ts';
import type { ClusterView } from '../view/view.ts';
import type { StateColor, StateDefinition } from './state-definition.ts';

/** etcd's default heartbeat interval, and the duration from which it logs a request as slow. */
const noticeableSeconds = 0.1;

/**
 * The color of the cluster's state on the screen and in every report. Red: evidence shows that clients are affected
 * now. Orange: the cluster needs attention. Blue: planned, or only a notice. Gray: unknown. `state` is undefined for a
 * healthy cluster.
 */
export function pickStateColor(view: ClusterView, state: StateDefinition | undefined): StateColor {
  if (state === undefined) return 'green';
  if (state.isInformational) return 'blue';
  if (state.outage !== undefined || state.affectsClients?.(view) || areClientsAffected(view)) return 'red';
  return state.level === 'unknown' || state.isUnobserved?.(view) ? 'gray' : 'orange';
}

function areClientsAffected(view: ClusterView): boolean {
  if (assessService(view) === 'no-connection') return true;
  if (view.causes.some(({ affectsClients, severity }) => affectsClients && severity !== 'info')) return true;
  const listFindings = (impact: ClientImpact) => view.findings.filter((finding) => getImpact(finding) === impact);
  // Clients move away from a member that is down or cut off, so its failures count no more than its absence.
  const isServing = ({ subject }: Finding) =>
    view.members.every((member) => member.id !== subject || countsTowardsQuorum(member));
  return listFindings('failure').some(isServing) || isWritePathSlow(view, listFindings('delay').filter(isNoticeable));
}

function getImpact(finding: Finding): ClientImpact | undefined {
  if (finding.severity === 'info' || finding.isPending || finding.isUsual) return undefined;
  const impact = findCheck(finding.check)?.clientImpact;
  return typeof impact === 'function' ? impact(finding) : impact;
}

/** A warning starts long before clients notice, and a custom threshold can be arbitrarily low. */
function isNoticeable({ unit, value = 0, severity, isCustomThreshold }: Finding): boolean {
  if (unit === 'seconds') return value >= noticeableSeconds;
  return severity === 'critical' && !isCustomThreshold;
}

/** A write waits for the leader, and for the fastest majority. */
function isWritePathSlow({ members, leader, quorum }: ClusterView, delays: readonly Finding[]): boolean {
  const slow = new Set(delays.map(({ subject }) => subject));
  if (leader.id !== undefined && slow.has(leader.id)) return true;
  const slowVoters = members.filter((member) => countsTowardsQuorum(member) && slow.has(member.id)).length;
  return slowVoters > 0 && slowVoters > getBestCaseMargin(quorum);
}
