import { joinLabels, plural } from '../../../util/format.ts';
import type { CheckId } from '../../core/check-id.ts';
import { getWorstSeverity, isBreached } from '../../core/severity.ts';
import { isOnlyLocalMember } from '../../maintenance/progress.ts';
import { pickHealthySuccessor } from '../../maintenance/successor.ts';
import { hasSlowResponse } from '../../sample/access.ts';
import type { Confidence } from '../../view/cause.ts';
import type { Finding } from '../../view/finding.ts';
import { findLastPacketLoss } from '../../view/members/packet-loss.ts';
import { listLatePolls, listRetransmittedPolls } from '../../view/members/response-delays.ts';
import { guessShortage, measureCpuWait, minCpuWaitSeconds, type Shortage } from '../../view/members/shortage.ts';
import { isVoter } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
  slowLeaderChecks,
  slowMemberChecks,
  slowRequestChecks,
} from '../cause-definition.ts';
import { checkOnHost, formatWithSubject, getFindings, getSoleMember } from '../evidence.ts';
import { diskChecks } from '../storage/slow-disk.ts';
import { shortageSteps } from './shortage-steps.ts';

/** Members respond slowly or time out because their hosts starve them. A busy host alone is not a problem. */
export const busyHost: CauseDefinition = {
  id: 'busy-host',
  title: 'resource starvation',
  alertRemedy: 'Run etcdoc check on the host of this member, which measures its disk and CPU.',
  isInferred: true,
  outranks: ['no-answer', 'slow-disk', 'slow-network'],
  pastState: 'responded slowly',
  hasOutageEffect: true,
  chart: 'slow-requests',
  find: (context) => {
    const starved = context.view.members.flatMap((member) => assessMember(context, member) ?? []);
    const groups = Map.groupBy(starved, ({ shortage }) => shortage.summary);
    if (starved.length === 0) return explainSlowResponses(context) ?? [];
    return [...groups].flatMap(([summary, group]) => explainGroup(context, summary, group) ?? []);
  },
};

const lateWindowSeconds = 12;

/** Without a member's metrics, only its response times show that slow requests anywhere come from it. */
function explainSlowResponses(context: CauseContext): PossibleCause | undefined {
  const { moment, view } = context;
  // An info finding, such as the lost link to a rebooting member, explains nothing.
  const serious = { ...context, findings: context.findings.filter(({ severity }) => severity !== 'info') };
  const symptoms = getFindings(serious, [...slowRequestChecks, 'linearizable-read']);
  if (symptoms.length === 0 || hasBetterExplanation(serious) || looksLikePacketLoss(context)) return undefined;
  const polls = moment.past(lateWindowSeconds).length;
  const countLate = ({ id }: MemberView) => listLatePolls(moment, id, lateWindowSeconds).length;
  const member = getSoleMember(view.members.filter((one) => countLate(one) >= Math.max(2, polls / 3)));
  if (member?.access !== 'api-only') return undefined;
  const isNeeded = member.role === 'leader' || (isVoter(member) && view.quorum.canLose === 0);
  const support = symptoms.filter(({ subject }) => isNeeded || subject === member.id);
  if (support.length === 0) return undefined;
  return {
    about: member,
    confidence: 'low',
    title: 'slow responses',
    headline: `${member.label} responds slowly.`,
    holdsVoters: true,
    support,
    evidence: [
      `its Status was late in ${countLate(member)} of ${polls} polls, and its metrics are not visible`,
      ...support.map(formatWithSubject),
    ],
    steps: [checkOnHost(member)],
  };
}

type StarvedMember = {
  readonly member: MemberView;
  readonly shortage: Shortage;
  readonly confidence: Confidence;
  readonly support: readonly Finding[];
  /** The member times out for lack of CPU time. */
  readonly isTimingOut: boolean;
  /** The member is slow now, even if no check has reported that yet. */
  readonly isSlowNow: boolean;
};

function assessMember(context: CauseContext, member: MemberView): StarvedMember | undefined {
  const { moment } = context;
  const { id, sample, starvation } = member;
  if (starvation === undefined || (!starvation.isMeasured && looksLikePacketLoss(context))) return undefined;
  const { shortage, isMeasured, isWeak, isSlowNow } = starvation;
  const diskFindings = getFindings(context, diskChecks, id);
  if (diskFindings.length > 0 && !shortage.explainsDiskLatency) return undefined;
  const support = [...getFindings(context, isWeak ? slowMemberChecks : latencyChecks, id), ...diskFindings];
  const hasSymptoms = support.length > 0 || getFindings(context, ['peer-rtt-p99']).length > 0;
  if (!isSlowNow && !hasSymptoms && !sample.host?.etcdThrottles) return undefined;
  if (isWeak && (support.length === 0 || hasBetterExplanation(context))) return undefined;
  const isStopped = isMeasured && measureCpuWait(moment, member) < minCpuWaitSeconds;
  const isTimingOut = isSlowNow && !isStopped && sample.statusError?.kind === 'timeout';

  // A member that is down for another reason gets its own cause.
  if (member.access === 'down' && !isTimingOut) return undefined;
  if (isSlowNow) support.unshift(...findTimeouts(context, member, isTimingOut));
  const confidence = isMeasured ? 'high' : 'medium';
  return { member, shortage, confidence: isWeak ? 'low' : confidence, support, isTimingOut, isSlowNow };
}

/** Lost packets make responses slow too, and those of all members if this host loses them. */
const looksLikePacketLoss = ({ moment, view }: CauseContext): boolean =>
  view.members.some(
    ({ id }) => listRetransmittedPolls(moment, id).length > 0 || findLastPacketLoss(moment, id, lateWindowSeconds),
  );

const findTimeouts = (context: CauseContext, { id, sample }: MemberView, isTimingOut: boolean): Finding[] => [
  ...(isTimingOut ? getFindings(context, ['member-down'], id) : []),
  ...(sample.metricsError?.kind === 'timeout' ? getFindings(context, ['metrics-unavailable'], id) : []),
];

const latencyChecks: readonly CheckId[] = [...slowMemberChecks, 'peer-rtt-p99'];

function explainGroup(
  context: CauseContext,
  summary: string,
  group: readonly StarvedMember[],
): PossibleCause | undefined {
  const [first] = group;
  const members = group.map(({ member }) => member);
  const support = group.flatMap((entry) => entry.support);
  const slowLinks = group.some(({ shortage }) => shortage.isMild) ? [] : findRttFindings(context, group);
  const isConclusive = group.some(({ isSlowNow, shortage }) => isSlowNow && shortage.isConclusive);
  if (first === undefined || (support.length + slowLinks.length === 0 && !isConclusive)) return undefined;
  const { shortage, confidence } = first;
  const timedOut = group.filter(({ isTimingOut }) => isTimingOut).map(({ member }) => member);
  const isOtherDown = context.view.members.some((member) => member.access === 'down' && !timedOut.includes(member));
  const isLeader = members.some(({ role }) => role === 'leader');
  const consequences = [
    ...slowLinks,
    ...(isLeader && !isOtherDown ? getFindings(context, [...slowLeaderChecks, ...slowMemberChecks]) : []),
    ...(timedOut.length > 0 && !isOtherDown ? getFindings(context, timeoutConsequences) : []),
    ...members.flatMap(({ id }) => getFindings(context, ['no-new-entry'], id)),
  ];
  const successor = pickHealthySuccessor(context.view);
  const mainReasons = new Set(group.flatMap((entry) => entry.shortage.evidence.slice(0, 1)));
  const canMove = isLeader && timedOut.length === 0 && successor !== undefined && !members.includes(successor);
  const isSymptom = shortage.kind === 'slow-responses';
  const steps = shortageSteps[shortage.kind](first.member);
  const cause: PossibleCause = {
    about: getSoleMember(members),
    title: isSymptom ? summary : undefined,
    confidence,
    // Capped at warning, so that the cause of the other member's outage ranks first.
    severity: isOtherDown ? 'warning' : getWorstSeverity([...support, ...consequences], 'warning'),
    ...formatHeadline(context, members, shortage),
    publicText: { title: summary, step: steps[0] },
    effect: timedOut.length > 0 ? undefined : describeEffect(members, { isLeader }),
    holdsVoters: true,
    support,
    consequences,
    evidence: [
      ...shortage.evidence,
      ...[...mainReasons].filter((reason) => !shortage.evidence.includes(reason)).map(detail),
      ...support.map(({ subjectName, text }) => detail(members.length > 1 ? `${subjectName}: ${text}` : text)),
    ],
    against: support.some(({ check }) => diskChecks.includes(check))
      ? 'not only the disk: fsync latency includes this wait'
      : undefined,
    steps: [...steps, canMove && context.commands.moveLeader(successor, 'takes this host out of the write path')],
  };
  return isSymptom ? shareBlame(context, members, cause) : cause;
}

/** Members that respond slowly are to blame only if the others do not. */
function shareBlame(
  { moment, view, commands }: CauseContext,
  slow: readonly MemberView[],
  cause: PossibleCause,
): PossibleCause {
  const countSlow = ({ id }: MemberView) =>
    moment
      .past(lateWindowSeconds)
      .flatMap((past) => past.member(id) ?? [])
      .filter(hasSlowResponse).length;
  const affected = view.members.filter((member) => slow.includes(member) || countSlow(member) >= 2);
  if (affected.length === slow.length) return cause;
  const brief = `${joinLabels(affected)} respond slowly`;
  // If only the member on this host is fast, the fault can also be on this host.
  const local = getSoleMember(view.members.filter((member) => !affected.includes(member)));
  const origin = local && isOnlyLocalMember(view, local) ? `, as seen from ${local.label}` : '';
  return {
    ...cause,
    about: undefined,
    confidence: 'low',
    headline: `${brief}${origin}.`,
    brief,
    effect: cause.effect && describeEffect(view.members, { isLeader: false }),
    publicText: undefined,
    steps: [commands.etcdoc('diagnose network', 'shows which links are slow')],
  };
}

const timeoutConsequences = [...downtimeChecks, 'quorum-lost', 'nothing-committed', 'endpoint-down', 'stale'] as const;

/** The RTT findings whose slow links all involve a starved member. */
function findRttFindings(context: CauseContext, starved: readonly StarvedMember[]): readonly Finding[] {
  const isStarved = (id: string) => starved.some(({ member }) => member.id === id);
  return getFindings(context, ['peer-rtt-p99']).filter(
    ({ subject }) =>
      isStarved(subject) ||
      Object.entries(context.view.rtt[subject] ?? {}).every(([to, rtt]) => isStarved(to) || !isBreached(rtt.level)),
  );
}

function formatHeadline({ view }: CauseContext, members: readonly MemberView[], shortage: Shortage) {
  const { kind, summary } = shortage;
  const isAll = members.length > 2 && members.length === view.members.length;
  const subject = isAll ? `All ${members.length} members` : joinLabels(members);
  if (kind === 'memory') return { headline: `etcd on ${joinLabels(members)} is short of memory: ${summary}.` };
  if (kind === 'slow-responses') return { headline: `${subject} ${plural(members, 'responds', 'respond')} slowly.` };
  const brief = `${subject} ${plural(members, 'is', 'are')} starved of CPU`;
  return { headline: `${brief}: ${summary}.`, brief };
}

function describeEffect(members: readonly MemberView[], { isLeader }: { readonly isLeader: boolean }): string {
  if (members.length > 1) return 'Requests are slow and can fail.';
  return isLeader ? 'It is the leader, so every write is slow.' : 'Its clients see slow responses.';
}

/** A measured disk, network or load problem outweighs a guess. So does a healthy member on an equally busy host. */
const hasBetterExplanation = (context: CauseContext): boolean =>
  getFindings(context, [...diskChecks, 'peer-rtt-p99', 'peer-disconnected', 'no-new-entry']).length > 0 ||
  getFindings(context, ['write-load', 'unusual-writes']).length > 0 ||
  context.view.members.some(
    (member) => guessShortage(member) && getFindings(context, slowMemberChecks, member.id).length === 0,
  );
