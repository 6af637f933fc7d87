import { memoizeRecent } from '../../util/collections.ts';
import { formatDuration, joinLabels, joinLabelsWithCommas, joinNames, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { formatClock } from '../../util/time.ts';
import { findCauseDefinition } from '../causes/causes.ts';
import { isUnusedCluster } from '../causes/load/unusual-load.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { describeLearners } from '../checks/members/membership.ts';
import { trimPeriod } from '../core/message.ts';
import type { Step } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { isMaintenanceOpen } from '../history/node-maintenance.ts';
import { type DrainAssessment, getDrain, sortWorstFirst } from '../maintenance/can-drain.ts';
import { summarizeEndedMaintenance } from '../maintenance/progress.ts';
import { type MaintenanceSignal, signals } from '../maintenance/signal.ts';
import { deriveEndSignal, deriveMaintenanceStage } from '../maintenance/stage.ts';
import { describeWorstVoter, findVoterProblem } from '../maintenance/voter-problems.ts';
import { areMembersKnown, findLabelById, isReconnecting } from '../sample/access.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';
import type { AnyChart } from '../view/cause.ts';
import { partialViewText } from '../view/failed-discovery.ts';
import type { Alert } from '../view/finding.ts';
import { isStarting, isUnavailable } from '../view/members/member-state.ts';
import { compareNames } from '../view/members/members.ts';
import { isVoter } from '../view/quorum.ts';
import { assessService } from '../view/service.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type Problem, rankProblems } from './problems.ts';
import { recapRecentPast } from './recent-past.ts';
import { omitStanding } from './standing.ts';
import type { Badge, StateDefinition } from './state-definition.ts';
import { findClusterState, toBadge } from './states.ts';
import { assessCluster } from './verdict.ts';

/** The summary at the top of the screen and of reports: state, problem, impact, evidence and advice. */
export type Diagnosis = {
  readonly badge: Badge;
  readonly headline: string;
  /** `brief` is the headline without its details, and `short` is the headline in a few words. */
  readonly brief?: string | undefined;
  readonly short?: string | undefined;
  /** The headline without the last incident, if it has that. */
  readonly present?: string | undefined;
  /** Describes which requests still work, and since when the rest have failed. Empty if the cluster is healthy. */
  readonly effect: string;
  /** `why` is the evidence, `do` the advice and `dont` the action to avoid, named as in the JSON output. */
  readonly why: readonly string[];
  readonly do: readonly Step[];
  /** All steps, including those of `do`. */
  readonly next?: readonly Step[] | undefined;
  /** The shell command that exports the variables that the steps need. */
  readonly exports?: string | undefined;
  readonly dont?: string | undefined;
  readonly chart: AnyChart;
  /** Member id, or 'cluster'. */
  readonly subject: string;
  /** The cause or finding that the evidence and the advice come from. */
  readonly source?: Problem['source'] | undefined;
  /** The remaining problems, worst first. */
  readonly others: readonly Problem[];
  /** One sentence for each harmless activity, such as a write burst or an upgrade. */
  readonly notes: readonly string[];
  /** During node maintenance, whether it is safe to continue. */
  readonly goOn?: MaintenanceSignal | undefined;
};

/** The badge never understates a problem, and the headline always explains the badge. */
export const getDiagnosis: (view: ClusterView) => Diagnosis = memoizeRecent(diagnose);

function diagnose(view: ClusterView): Diagnosis {
  const state = findClusterState(view);
  const stage = deriveMaintenanceStage(view);
  const goOn = withholdApproval(view, stage?.goOn ?? deriveEndSignal(view));
  const notes = view.causes.flatMap(({ cause, severity, headline }) =>
    severity === 'info' && findCauseDefinition({ cause })?.isNote ? [headline] : [],
  );
  const base = { ...noProblem, notes };
  if (state === undefined) {
    const unused = view.causes.find(isUnusedCluster)?.headline;
    const ended = unused === undefined ? summarizeEndedMaintenance(view) : undefined;
    const heading = unused === undefined ? (ended ?? describeHealthy(view)) : { headline: unused };
    return {
      ...base,
      badge: toBadge(view, state),
      ...addRecentPast(view, heading, ended === undefined ? lookBackSeconds : timings.startSeconds),
      effect: view.kubernetes ? needsNodeShell : '',
      notes: notes.filter((note) => note !== unused),
      goOn,
    };
  }
  if (state.level !== 'ok') return { ...addFallbackReason(view, diagnoseProblems(view, state, notes)), goOn };
  const effect = [stage?.detail, describeEffect(state, view)].filter(Boolean).join(' ');
  const badge = toBadge(view, state);
  const heading = addRecentPast(
    view,
    { headline: stage?.headline ?? state.headline(view), brief: stage?.brief },
    timings.startSeconds,
  );
  const others = rankProblems(view, undefined).filter(({ isStanding }) => isStanding);
  return { ...base, badge, ...heading, effect, goOn, others };
}

/** Line 2 starts with the way to a full view, whatever the partial one shows. */
function addFallbackReason({ fallbackReason, members }: ClusterView, diagnosis: Diagnosis): Diagnosis {
  if (fallbackReason === undefined) return diagnosis;
  const scope = members.length > 0 && diagnosis.headline !== partialViewText && partialViewText;
  return {
    ...diagnosis,
    effect: [`${capitalize(fallbackReason)}.`, scope, diagnosis.effect].filter(Boolean).join(' '),
  };
}

type Heading = Pick<Diagnosis, 'headline' | 'brief' | 'short' | 'present'> & {
  /** The headline adds nothing to `brief` that the user must know. */
  readonly isRoutine?: boolean;
};

/**
 * Adds what has failed recently. Line 1 stays as it is during a node's reboot, and mentions only the last moments while
 * it is about a maintenance.
 */
function addRecentPast(view: ClusterView, { isRoutine, ...heading }: Heading, windowSeconds: number): Heading {
  if (view.nodeSteps?.some(isMaintenanceOpen)) return heading;
  const brief = heading.brief ?? trimPeriod(heading.headline);
  const recap = recapRecentPast(view, windowSeconds);
  if (recap === undefined) return heading;
  const headline = `${isRoutine ? brief : trimPeriod(heading.headline)}. ${recap}.`;
  return { headline, brief: `${brief}. ${recap}`, short: brief, present: heading.headline };
}

/**
 * The drain gate can approve a member despite a fault: its own, or one that a larger cluster tolerates. Line 2 then
 * gives the gate's answer, but without `GO`. A warning is a fault only if a voter that must stay up struggles.
 */
function withholdApproval(view: ClusterView, signal: MaintenanceSignal | undefined): MaintenanceSignal | undefined {
  if (signal?.word !== 'GO' && signal?.word !== 'DONE') return signal;
  const { approved = [] } = signal;
  const { verdict } = assessCluster(omitStanding(view));
  const voters = view.members.filter(isVoter);
  const isNeeded = (member: MemberView) => approved.length !== 1 || !approved.includes(member);
  // Line 1 does not show such a fault if its check is disabled.
  const hasFault = voters.some((member) => {
    const problem = member.sample.node?.cordoned ? undefined : findVoterProblem(member);
    // The cluster does not rely on the member that goes down next, so it can be slow.
    return problem !== undefined && (!problem.isMinor || isNeeded(member));
  });
  const fault = hasFault ? describeWorstVoter(view, voters) : undefined;
  const isBlamed = approved.length > 0 && blamesVoter(view, voters.filter(isNeeded));
  if (fault === undefined && !isBlamed && verdict !== 'unhealthy' && verdict !== 'unknown') return signal;
  if (signal.word === 'DONE') return undefined;
  if (verdict === 'unknown') return signals.unknown('Keep all nodes up: the state of the cluster is unknown.');
  const answer = `drain-ready allows ${joinLabels(approved, 'or')}, but`;
  const general = `${answer} check the problem first.`;
  return signals.instruct(
    fault ? `${answer} ${fault}. Check that first.` : general,
    general,
    'Check the problem first.',
  );
}

/** Covers what the gate ignores by design, such as a custom threshold or failing client requests. */
function blamesVoter(view: ClusterView, needed: readonly MemberView[]): boolean {
  const [first] = rankProblems(view, undefined);
  if (first === undefined || first.isStanding) return false;
  const findings = 'check' in first.source ? [first.source] : first.source.explains;
  const isNeeded = (id: string | undefined) => needed.some((member) => member.id === id);
  const faults = findings.filter(({ severity }) => severity !== 'info');
  if (view.members.some(({ id }) => id === first.subject)) return faults.length > 0 && isNeeded(first.subject);
  // A problem of several members, such as a slow network, has a finding for each.
  return faults.some(({ check, subject }) => findCheck(check)?.tags !== undefined && isNeeded(subject));
}

function diagnoseProblems(view: ClusterView, state: StateDefinition, notes: readonly string[]): Diagnosis {
  const badge = toBadge(view, state);
  const problems = rankProblems(view, state.id);
  const [first] = problems;
  const reboot = problems.find(({ isPlanned }) => isPlanned);
  // If requests fail or a voter is lost, the state describes the effect better than the problem does.
  const isStateWorse = state.outage || state.label === 'AT RISK' || assessService(view) === 'no-connection';
  const effect = (isStateWorse ? undefined : first?.effect) ?? describeEffect(state, view);
  if (first === undefined)
    return { ...noProblem, badge, headline: state.headline(view), effect, notes, do: state.steps ?? [] };
  // Several unreachable members share one headline.
  const isUnreachable = ({ isAbsence, subject }: Problem) =>
    isAbsence && view.members.some((member) => member.id === subject && isUnavailable(member));
  const down = isUnreachable(first) ? problems.filter((other) => isUnreachable(other) && !other.isPlanned) : [];
  const isMinor = ({ severity, isSymptom }: Problem) =>
    severity === 'info' || (severity === 'warning' && isSymptom && !first.isSymptom);
  const others = problems.filter((other) => other !== first && !down.includes(other) && !isMinor(other));
  const { why, do: steps, next, exports, chart, subject, source, headline, brief, short } = first;
  const dont = first.dont ?? reboot?.dont;
  const diagnosis = { badge, effect, why, do: steps, next, exports, dont, chart, subject, source, others, notes };
  const names = joinNames(down.map((other) => findLabelById(view.members, other.subject)).sort(compareNames));
  const heading = down.length < 2 ? { headline, brief, short } : { headline: `${names} are unreachable.` };
  if (reboot && !first.isPlanned && (first.explainsState || !state.outage))
    return { ...diagnosis, ...addReboot({ ...first, brief: undefined, ...heading }, reboot.subjectName) };
  if (!state.isGeneric && !first.explainsState) return { ...diagnosis, headline: state.headline(view) };
  return { ...diagnosis, ...heading };
}

/** "cp-3 is not responding while cp-2 reboots." The details of the headline move to the evidence. */
function addReboot(problem: Problem, name: string): Pick<Diagnosis, 'headline' | 'brief' | 'short' | 'why'> {
  const { headline, brief, short, why, source, isAbsence, explainsState } = problem;
  const rebooting = `${name} is rebooting`;
  if (!explainsState) return { headline: `${rebooting}. ${headline}`, brief: `${rebooting}. ${short}`, short, why };
  const fault = 'check' in source && isAbsence ? `${source.subjectName} stopped responding` : brief;
  if (fault === undefined) return { headline, short, why };
  const details = fault === trimPeriod(headline) ? [] : [trimPeriod(headline)];
  const reasons = why.filter((reason) => !details.some((text) => text.includes(reason)));
  return { headline: `${fault} while ${name} reboots.`, brief: fault, short, why: [...details, ...reasons] };
}

const needsNodeShell = 'Alarms, writers, logs and drain checks need a shell on a node.';

const noProblem = { why: [], do: [], chart: 'load', subject: 'cluster', others: [] } as const;

/** "3/3 members up. Tolerates 1 failure." */
function describeHealthy(view: ClusterView): Heading {
  const { members, kubernetes } = view;
  if (!areMembersKnown(view)) return { headline: 'The metrics show no problem.' };
  const unread = members.filter(({ sample }) => isReconnecting(sample));
  const brief = `${members.filter(({ access }) => access !== 'down').length + unread.length}/${members.length} ${plural(members, 'member')} up`;
  const learners = members.filter(({ role }) => role === 'learner');
  if (learners.length > 0 && members.every(({ access }) => access !== 'down'))
    return { headline: `${brief}. ${describeLearners(learners)}.`, brief: describeLearners(learners) };
  const joining = members.filter((member) => isStarting(member, 'joining'));
  if (kubernetes && joining.length > 0)
    return { headline: `${brief}. Waiting for ${formatMembers(joining)} to join.`, brief };
  if (unread.length > 0) return { headline: `${brief}. Waiting for the metrics of ${formatMembers(unread)}.`, brief };
  // The nodes are not the member list, so the fault tolerance is unknown.
  if (kubernetes) return { headline: `${brief}. The metrics show no problem.`, brief, isRoutine: true };
  const limit = describeLimit(view);
  const tolerance = `Tolerates ${plural(view.quorum.canLose, '# failure')}`;
  return { headline: `${brief}. ${limit ?? tolerance}.`, brief, isRoutine: limit === undefined };
}

/** Why the cluster cannot simply be said to tolerate a failure. */
function describeLimit(view: ClusterView): string | undefined {
  const { members, quorum } = view;
  const down = members.filter(({ access }) => access === 'down');
  if (down.length > 0) return `Waiting for ${formatMembers(down)}`;
  const unknown = members.filter(
    ({ access, readings }) => access !== 'full' && readings.walFsyncP99.value === undefined,
  );
  if (unknown.length > 0)
    return `Disk latency${unknown.length === members.length ? '' : ` of ${formatMembers(unknown)}`} is unknown`;
  if (quorum.canLose === 0) return 'No fault tolerance';
  const voters = members.filter(isVoter);
  // The lock does not reduce the fault tolerance, and the line below the headline names its holder.
  const findRefusal = ({ blockers }: DrainAssessment) =>
    blockers.find(({ id, answer }) => answer === 'no' && id !== 'lock');
  if (!voters.every((member) => findRefusal(getDrain(view, member)))) return undefined;
  const [refusal] = sortWorstFirst(voters.map((member) => getDrain(view, member))).map(findRefusal);
  return refusal && `Not safe to take one down: ${refusal.brief ?? refusal.reason}`;
}

const formatMembers = (members: readonly MemberView[]): string =>
  members.length > 3 ? `${members.length} members` : joinLabelsWithCommas(members);

/** "No writes since 14:01:20 (51s). Reads and deletes still work." */
function describeEffect(state: StateDefinition, view: ClusterView): string {
  const { outage } = state;
  const works = typeof state.stillWorks === 'string' ? state.stillWorks : state.stillWorks(view);
  if (outage === undefined) return works;
  const alert = view.alerts.find(({ check, clearedAt }) => check === outage.check && clearedAt === undefined);
  return `${outage.text}${alert === undefined ? '' : formatSince(alert, view.at)}. ${works}`.trimEnd();
}

/** A problem that predates etcdoc's start could be hours old. */
function formatSince({ raisedAt, preexisting, flaps }: Alert, at: number): string {
  const seconds = Math.round((at - raisedAt) / 1000);
  if (flaps > 0) return `, on and off since ${formatClock(raisedAt)}`;
  if (!preexisting) return ` since ${formatClock(raisedAt)} (${formatDuration(seconds)})`;
  return seconds === 0 ? '' : ` for at least ${formatDuration(seconds)}`;
}
