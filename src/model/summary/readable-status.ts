import { formatRatio, formatSeconds } from '../../util/format.ts';
import { findCauseDefinition, formatCauseTitle } from '../causes/causes.ts';
import { findMaxReading } from '../causes/evidence.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { areMembersKnown, isUnobservable } from '../sample/access.ts';
import { describePlannedStop, isRebooting } from '../view/nodes/reboots.ts';
import { hasOnlyLearners, isQuorumUnobservable } from '../view/quorum.ts';
import { shortenViewNames } from '../view/short-names.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { getDiagnosis } from './diagnosis.ts';

const maxNames = 2;

/** The first line of the screen as text: "AT RISK. cp-3 is down." */
export function formatFirstLine(view: ClusterView): string {
  const { badge, headline } = getDiagnosis(shortenViewNames(view));
  return `${badge.label}. ${headline}`;
}

/** The cluster in one line for people: "AT RISK 2/3 up, m2 down, fsync 1ms, db 11%". Omits what is unknown. */
export function formatReadableStatus(view: ClusterView): string {
  const { badge } = getDiagnosis(view);
  const fsync = findMaxReading(view.members, 'walFsyncP99');
  const quota = findMaxReading(view.members, 'quotaUsedRatio');
  const facts = [
    countMembersUp(view),
    ...describeMissingMembers(view),
    badge.reason ?? nameMainProblem(view),
    view.freshness.state === 'stale' && view.members.some(({ access }) => access !== 'down') && 'stale data',
    fsync && `fsync ${formatSeconds(fsync.value).replace(' ', '')}`,
    quota && `db ${formatRatio(quota.value)}`,
  ];
  return `${badge.label} ${facts.filter(Boolean).join(', ')}`.trimEnd();
}

/** A member that responds is up, even if it has no leader. */
function countMembersUp(view: ClusterView): string | undefined {
  const { members, unpolled = [] } = view;
  if (!areMembersKnown(view) || hasOnlyLearners(view) || isQuorumUnobservable(view)) return undefined;
  return `${members.filter(({ access }) => access !== 'down').length}/${members.length + unpolled.length} up`;
}

function describeMissingMembers(view: ClusterView): string[] {
  const missing = view.members.filter(({ access }) => access === 'down');
  if (missing.length === view.members.length) return [];
  return [...Map.groupBy(missing, (member) => describeAbsence(view, member))].map(([absence, group]) => {
    const names = group.length > maxNames ? group.length : group.map(({ label }) => label).join(' and ');
    return `${names} ${absence}`;
  });
}

function describeAbsence(view: ClusterView, member: MemberView): string {
  if (isUnobservable(member.sample)) return 'unknown';
  if (isRebooting(view, member)) return describePlannedStop(view, member);
  const { kind } = member.state;
  if (kind === 'hung') return 'not responding';
  if (kind === 'down' && member.sample.statusError?.code !== 'port-closed') return 'unreachable';
  return kind === 'never-started' ? 'never started' : kind;
}

/** For example, "slow disk cp-3". A missing member is already named. */
function nameMainProblem(view: ClusterView): string | undefined {
  const { source } = getDiagnosis(view);
  if (source === undefined) return undefined;
  const traits = 'cause' in source ? findCauseDefinition(source) : findCheck(source.check);
  const member = view.members.find(({ id }) => id === source.subject);
  if (traits?.reportsDowntime && (member === undefined || member.access === 'down')) return undefined;
  const title = 'cause' in source ? formatCauseTitle(source) : (traits?.title ?? source.check);
  return member === undefined ? title : `${title} ${member.label}`;
}
