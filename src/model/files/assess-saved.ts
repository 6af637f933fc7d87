import { formatBytes, formatCount, joinLabels, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { isBreached, type Level } from '../core/severity.ts';
import { isPresent } from '../core/step.ts';
import { type MetricId, metricRegistry } from '../metrics/registry.ts';
import { createLevelsLookup } from '../metrics/thresholds.ts';
import { hasResponded, isUnstarted, seesLeader } from '../sample/access.ts';
import type { Facts } from '../view/facts.ts';
import type { Finding } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';
import { getNotesLevel } from './assessment.ts';
import { deriveSavedFacts, type SavedCluster, type SavedMember } from './saved-cluster.ts';
import { listLostPeers, listSavedFindings } from './saved-findings.ts';

export type SavedAssessment = {
  readonly level: Level;
  /** One line, without a final period. */
  readonly headline: string;
  readonly findings: readonly Finding[];
  /** What the files leave open. Any gap rules out the level `ok`. */
  readonly gaps: readonly string[];
  /** What this kind of output cannot show. */
  readonly notChecked: readonly string[];
  readonly clientErrors: readonly string[];
  readonly members: readonly AssessedMember[];
};

export type AssessedMember = Omit<SavedMember, 'sample'> &
  Pick<MemberView, 'id' | 'label' | 'role' | 'version' | 'readings' | 'startedAt'> & {
    readonly state: 'up' | 'unhealthy' | 'down' | 'unknown';
  };

export function assessSavedCluster(saved: SavedCluster): SavedAssessment {
  const getLevels = createLevelsLookup(undefined);
  const { facts, moment } = deriveSavedFacts(saved, getLevels);
  const findings = listSavedFindings(saved, facts, moment, getLevels);
  const members = facts.members.flatMap((view) =>
    saved.members.filter(({ sample }) => sample.id === view.id).map((member) => assessMember(member, view)),
  );
  const unknown = members.filter(({ state }) => state === 'unknown');
  const gaps = [
    ...saved.gaps,
    members.length === 0 && 'the files have no status, health or metrics of any member',
    saved.hasMemberList &&
      members.every(({ role }) => role === 'follower' || role === 'learner') &&
      'no member is the leader',
    unknown.length > 0 && `the files do not show the health of ${joinLabels(unknown)}`,
    ...facts.members.flatMap((member) => listOpenQuestions(member, facts, saved)),
  ].filter(isPresent);
  const worst = getNotesLevel(findings);
  return {
    level: worst === 'ok' && gaps.length > 0 ? 'unknown' : worst,
    headline: buildHeadline(findings, gaps, facts),
    findings,
    gaps,
    notChecked: listNotChecked(facts, saved),
    clientErrors: saved.clientErrors,
    members,
  };
}

export const describeSavedFinding = ({ subjectType, subjectName, text }: Finding): string =>
  subjectType === 'cluster' ? text : `${subjectName}: ${text}`;

function buildHeadline(findings: readonly Finding[], gaps: readonly string[], { members, clusterId }: Facts): string {
  const [first, ...others] = findings.filter(({ severity }) => severity !== 'info');
  if (first !== undefined) {
    const text = first.subjectType === 'cluster' ? capitalize(first.text) : describeSavedFinding(first);
    return others.length === 0 ? text : `${text} (and ${plural(others, '# more problem')})`;
  }
  if (gaps.length > 0) return 'The saved output shows no problem, but is not enough to confirm health';
  const scope = clusterId === undefined ? '; any other members are unknown' : '';
  return `No problem found in the saved output of ${plural(members, '# member')}${scope}`;
}

function assessMember(member: SavedMember, view: MemberView): AssessedMember {
  const { id, label, version, readings, startedAt, sample } = view;
  const hasRole = sample.status !== undefined || sample.metrics?.set.shape.families.has('etcd_server_is_leader');
  const role = view.role === 'follower' && !hasRole ? 'unknown' : view.role;
  return { ...member, id, label, version, readings, startedAt, role, state: getState(member) };
}

function getState({ sample, failure }: SavedMember): AssessedMember['state'] {
  const hasLeader = seesLeader(sample);
  if (hasLeader === undefined && (failure?.command === 'status' || isUnstarted(sample))) return 'down';
  if (hasLeader === false || failure !== undefined) return 'unhealthy';
  return hasLeader ? 'up' : 'unknown';
}

const defaultQuotaBytes = 2 * 2 ** 30;

/** Figures that are a problem or harmless, depending on something that the files lack. */
function listOpenQuestions(member: MemberView, { members, alarms }: Facts, saved: SavedCluster): readonly string[] {
  const { label, readings, sample } = member;
  const isHigh = (id: MetricId, value: number) => value > (metricRegistry[id].levels?.warning ?? Infinity);
  const size = readings.dbSizeBytes.value ?? 0;
  // A database far above the default quota must have a larger one.
  const isNearDefault = isHigh('quotaUsedRatio', size / defaultQuotaBytes) && size < 1.05 * defaultQuotaBytes;
  const highest = Math.max(...members.map((other) => Number(other.sample.status?.raftIndex ?? 0)));
  const lag = highest - Number(sample.status?.raftIndex ?? highest);
  const lost = saved.hasMemberList ? [] : listLostPeers(member).filter((id) => !members.some((peer) => peer.id === id));
  return [
    isNearDefault &&
      readings.quotaBytes.level === 'unknown' &&
      alarms.length === 0 &&
      `${label}: the database (${formatBytes(size)}) is near the default quota of 2 GiB, and its actual quota is unknown`,
    isHigh('raftIndexLag', lag) &&
      !isBreached(readings.raftIndexLag.level) &&
      `${label}: lags by ${formatCount(lag)} entries, or its status was saved earlier than the others`,
    lost.length > 0 && `${label}: no connection to peer ${lost.join(', ')} (unreachable, or removed from the cluster)`,
  ].filter(isPresent);
}

const mainMetrics: readonly MetricId[] = ['quotaUsedRatio', 'walFsyncP99', 'backendCommitP99'];
const peerMetrics: readonly MetricId[] = ['raftIndexLag', 'peerRttP99'];

function listNotChecked({ members, clusterId }: Facts, { hasAlarmList, alarms }: SavedCluster): readonly string[] {
  const isAlone = clusterId !== undefined && members.length === 1;
  const covered = members.filter(({ sample }) => hasResponded(sample));
  const metrics = [...mainMetrics, ...(isAlone ? [] : peerMetrics)].map((id) => {
    const missing = covered.filter(({ readings }) => readings[id].level === 'unknown');
    const remark = missing.some(({ readings }) => readings[id].slow) ? ' (too few clearly slow calls)' : '';
    if (missing.length === covered.length) return metricRegistry[id].title + remark;
    return missing.length > 0 && `${metricRegistry[id].title} of ${joinLabels(missing)}${remark}`;
  });
  return [
    !hasAlarmList && alarms.length === 0 && 'alarms',
    clusterId === undefined && 'fault tolerance',
    ...metrics,
    'rates and trends',
  ].filter(isPresent);
}
