import type { Report } from '../../../../model/core/report.ts';
import { isBreached } from '../../../../model/core/severity.ts';
import { isPresent } from '../../../../model/core/step.ts';
import { type MetricId, metricRegistry } from '../../../../model/metrics/registry.ts';
import { createLevelsLookup } from '../../../../model/metrics/thresholds.ts';
import { hasResponded, isUnstarted, seesLeader } from '../../../../model/sample/access.ts';
import type { Facts } from '../../../../model/view/facts.ts';
import type { MemberView } from '../../../../model/view/view.ts';
import { listDistinct } from '../../../../util/collections.ts';
import { formatBytes, formatCount, joinLabels, plural } from '../../../../util/format.ts';
import { capitalize, joinFirstFew } from '../../../../util/strings.ts';
import { getNotesLevel } from '../assessment.ts';
import type { ClusterClaim } from '../contradictions.ts';
import { deriveSavedFacts, getReportedId, type SavedCluster, type SavedMember } from './cluster.ts';
import { assessClientFailures } from './connection.ts';
import type { OpenQuestion, SavedFinding } from './evidence.ts';
import { groupSharedFindings, listLostPeers, listSavedFindings, rankSavedFindings } from './findings.ts';
import { assessExcerpts } from './histograms.ts';
import { listNextSteps, listRemedies } from './steps.ts';

/** The headline is one line, without a final period. */
export type SavedAssessment = Report & {
  readonly findings: readonly SavedFinding[];
  /** The first `gaps`, with their steps. If there is no problem, the first one is the headline. */
  readonly questions: readonly OpenQuestion[];
  /** What the files leave open. Any gap rules out the level `ok`. */
  readonly gaps: readonly string[];
  /** What this kind of output cannot show. */
  readonly notChecked: readonly string[];
  readonly clientErrors: readonly string[];
  readonly members: readonly AssessedMember[];
  /** One claim for all the output, to compare with other files. Empty if the output contradicts itself. */
  readonly claims: readonly ClusterClaim[];
  /** Whether the files prove which alarms are active. */
  readonly hasAlarmList: boolean;
};

export type AssessedMember = Omit<SavedMember, 'sample'> &
  Pick<MemberView, 'id' | 'label' | 'role' | 'version' | 'readings' | 'startedAt'> & {
    readonly state: 'up' | 'unhealthy' | 'down' | 'unknown';
  };

export function assessSavedCluster(saved: SavedCluster): SavedAssessment {
  const getLevels = createLevelsLookup(undefined);
  const { facts, moment } = deriveSavedFacts(saved, getLevels);
  const client = assessClientFailures(saved.clientFailures);

  const members = facts.members.flatMap((view) =>
    saved.members.filter(({ sample }) => sample.id === view.id).map((member) => assessMember(member, view, saved)),
  );
  const disk = assessExcerpts(members);
  const checked = listSavedFindings(saved, facts, moment, getLevels);
  const findings = rankSavedFindings([...checked, ...client.findings, ...disk.findings]);
  const questions = [...saved.comparison.questions, ...client.questions, ...disk.questions];
  const unknown = members.filter(({ state }) => state === 'unknown');
  const gaps = [
    ...questions.map(({ text }) => text),
    ...saved.gaps,
    members.length === 0 && 'the files have no status, health or metrics of any member',
    saved.hasMemberList &&
      members.length > 0 &&
      members.every(({ role }) => role === 'follower' || role === 'learner') &&
      'no member is the leader',
    unknown.length > 0 && `the files do not show the health of ${joinLabels(unknown)}`,
    ...facts.members.flatMap((member) => listUnclearFigures(member, facts, saved)),
  ].filter(isPresent);
  const worst = getNotesLevel(findings);
  const level = worst === 'ok' && gaps.length > 0 ? 'unknown' : worst;
  return {
    level,
    isIncomplete: gaps.length > 0,
    headline: buildHeadline({ findings, questions, gaps, members }, saved, facts),
    steps: [...listRemedies(findings), ...listNextSteps(level, questions)],
    findings,
    questions,
    gaps,
    notChecked: listNotChecked(facts, saved),
    clientErrors: saved.clientErrors,
    members,
    claims: saved.comparison.claims,
    hasAlarmList: saved.hasAlarmList,
  };
}

export const describeSavedFinding = ({ subjectType, subjectName, text }: SavedFinding): string =>
  subjectType === 'cluster' ? text : `${subjectName}: ${text}`;

/** Turns a finding that several members share into one. */
export function mergeSharedFindings(findings: readonly SavedFinding[], memberCount: number): SavedFinding[] {
  return groupSharedFindings(findings).flatMap((group) => {
    const names = listDistinct(group, ({ subjectName }) => subjectName);
    const subjectName = names.length > 1 && names.length === memberCount ? 'every member' : joinFirstFew(names, 5);
    return group.slice(0, 1).map((finding) => ({ ...finding, subjectName }));
  });
}

function buildHeadline(
  { findings, questions, gaps, members }: Pick<SavedAssessment, 'findings' | 'questions' | 'gaps' | 'members'>,
  { comparison }: SavedCluster,
  { clusterId }: Facts,
): string {
  const [first, ...others] = mergeSharedFindings(findings, members.length).filter(
    ({ severity }) => severity !== 'info',
  );
  if (first !== undefined) {
    const text = toSentence(describeSavedFinding(first), members);
    return others.length === 0 ? text : `${text} (and ${plural(others, '# more problem')})`;
  }
  if (questions[0] !== undefined) return toSentence(questions[0].text, members);
  const hasOtherHashes = findings.some(({ check }) => check === 'hash-mismatch');
  if (members.every(({ state }) => state === 'unknown')) {
    if (comparison.areHashesEqual) return "The hashes are equal, but the files do not show any member's health";
    if (hasOtherHashes) return "The hashes cannot be compared, and the files do not show any member's health";
    return "No member's health could be read from the saved output";
  }
  if (gaps.length > 0) return 'The saved output shows no problem, but is not enough to confirm health';
  return [
    `No problem found in the saved output of ${plural(members, '# member')}`,
    comparison.areHashesEqual && 'the hashes are equal',
    hasOtherHashes && 'the hashes cannot be compared because of writes',
    clusterId === undefined && 'any other members are unknown',
  ]
    .filter(isPresent)
    .join('; ');
}

const toSentence = (text: string, members: readonly AssessedMember[]): string =>
  /^(?:etcd|https?:)/.test(text)
    ? text
    : capitalize(
        text,
        members.map(({ label }) => label),
      );

function assessMember(member: SavedMember, view: MemberView, { comparison }: SavedCluster): AssessedMember {
  const { label, version, readings, startedAt } = view;
  const id = getReportedId(view.id);
  const role = getRole(member, view, comparison.hasRivalLeaders);
  return { ...member, id, label, version, readings, startedAt, role, state: getState(member) };
}

function getRole(
  { isOwnLeader }: SavedMember,
  { role, sample }: MemberView,
  hasRivalLeaders: boolean,
): MemberView['role'] {
  if (role !== 'follower') return role;
  // Without a dispute, it led an earlier term, and its present role is unknown.
  if (isOwnLeader) return hasRivalLeaders ? 'leader' : 'unknown';
  const hasRole = sample.status !== undefined || sample.metrics?.set.shape.families.has('etcd_server_is_leader');
  return hasRole ? role : 'unknown';
}

function getState({ sample, failure }: SavedMember): AssessedMember['state'] {
  const hasLeader = seesLeader(sample);
  if (hasLeader === undefined && (failure?.command === 'status' || isUnstarted(sample))) return 'down';
  if (hasLeader === false || failure !== undefined) return 'unhealthy';
  return hasLeader ? 'up' : 'unknown';
}

const defaultQuotaBytes = 2 * 2 ** 30;

/** Figures that are a problem or harmless, depending on something that the files lack. */
function listUnclearFigures(member: MemberView, { members, alarms }: Facts, saved: SavedCluster): readonly string[] {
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
      !saved.comparison.isSplit &&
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
