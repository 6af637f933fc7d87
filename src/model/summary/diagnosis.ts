import { clockTime } from '../basics/clock.ts';
import { formatDuration, joinNames, plural } from '../basics/format.ts';
import { rememberRecent } from '../basics/get-or-create.ts';
import type { Step } from '../basics/step.ts';
import { findCauseRow } from '../causes/cause-words.ts';
import { isUnusedCluster } from '../causes/unusual-load.ts';
import { listDrains } from '../maintenance/can-drain.ts';
import { type GoOn, stageOf } from '../maintenance/go-on.ts';
import { endedText } from '../maintenance/progress.ts';
import { labelById } from '../sample/access.ts';
import type { AnyChart } from '../view/cause.ts';
import type { Alert } from '../view/finding.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { healthy, rowFor } from './badge.ts';
import type { Badge, BadgeRow } from './badge-row.ts';
import { type Problem, rankProblems } from './problems.ts';

/** What a screen and a report say first: the state, what is wrong, what still works, why, and what to do. */
export type Diagnosis = {
  readonly badge: Badge;
  /** One sentence. */
  readonly headline: string;
  /** The headline without its details, then in a few words. */
  readonly brief?: string | undefined;
  readonly short?: string | undefined;
  /** What still works and since when the rest does not; '' when all is well. */
  readonly effect: string;
  readonly why: readonly string[];
  readonly do: readonly Step[];
  /** See `Cause`. */
  readonly exports?: string | undefined;
  readonly dont?: string | undefined;
  /** The chart that shows it best. */
  readonly chart: AnyChart;
  /** Member id, or 'cluster'. */
  readonly subject: string;
  /** What else is wrong, worst first. */
  readonly others: readonly Problem[];
  /** What happens and is no trouble: a burst of writes, an upgrade; each one sentence. */
  readonly notes: readonly string[];
  /** While nodes are in maintenance: whether to go on with it. */
  readonly goOn?: GoOn | undefined;
};

/** The diagnosis of a view. The badge is never greener than the truth, and the headline tells what the badge is about. */
export const diagnosisOf: (view: ClusterView) => Diagnosis = rememberRecent(diagnose);

function diagnose(view: ClusterView): Diagnosis {
  const row = rowFor(view);
  const stage = stageOf(view);
  const notes = view.causes.flatMap(({ cause, severity, headline }) =>
    severity === 'info' && findCauseRow({ cause })?.isNote ? [headline] : [],
  );
  const calm = { ...noProblem, notes };
  if (row === undefined) {
    const unused = view.causes.find(isUnusedCluster)?.headline;
    const special = unused ?? endedText(view);
    const words = special === undefined ? calmHeadline(view) : { headline: special };
    return { ...calm, badge: healthy, ...words, effect: '', notes: notes.filter((note) => note !== unused) };
  }
  if (row.level !== 'ok') return { ...diagnoseProblems(view, row, notes), goOn: stage?.goOn };
  const effect = [stage?.detail, effectOf(row, view)].filter(Boolean).join(' ');
  const badge = { word: row.word, level: row.level };
  return {
    ...calm,
    badge,
    headline: stage?.headline ?? row.headline(view),
    brief: stage?.brief,
    effect,
    goOn: stage?.goOn,
  };
}

function diagnoseProblems(view: ClusterView, row: BadgeRow, notes: readonly string[]): Diagnosis {
  const badge: Badge = { word: row.word, level: row.level, why: row.why };
  const problems = rankProblems(view, row.id);
  const [first] = problems;
  // The state says more than the problem does when requests fail or a voter is lost.
  const effect = (row.fails || row.word === 'AT RISK' ? undefined : first?.effect) ?? effectOf(row, view);
  if (first === undefined) return { ...noProblem, badge, headline: row.headline(view), effect, notes };
  // Several unreachable members share one headline.
  const isSilence = ({ isAbsence, subject }: Problem) =>
    isAbsence && view.members.some((member) => member.id === subject && member.access === 'down');
  const silent = isSilence(first) ? problems.filter(isSilence) : [];
  const others = problems.filter((one) => one !== first && !silent.includes(one) && one.severity !== 'info');
  const { why, do: steps, exports, dont, chart, subject, headline, brief, short } = first;
  const diagnosis = { badge, effect, why, do: steps, exports, dont, chart, subject, others, notes };
  if (row.tellsItself && !first.explainsState) return { ...diagnosis, headline: row.headline(view) };
  if (silent.length < 2) return { ...diagnosis, headline, brief, short };
  const names = joinNames(silent.map((one) => labelById(view.members, one.subject)));
  return { ...diagnosis, headline: `${names} are unreachable.` };
}

const noProblem = { why: [], do: [], chart: 'load', subject: 'cluster', others: [] } as const;

/** "3/3 members up. Tolerates 1 failure." */
function calmHeadline(view: ClusterView): Pick<Diagnosis, 'headline' | 'brief'> {
  const { members, clusterId } = view;
  if (clusterId === undefined) return { headline: 'The metrics show no problem.' };
  const brief = `${members.filter(({ access }) => access !== 'down').length}/${members.length} ${plural(members, 'member')} up`;
  return { headline: `${brief}. ${describeTolerance(view)}.`, brief };
}

function describeTolerance(view: ClusterView): string {
  const { members, quorum } = view;
  const silent = members.filter(({ access }) => access === 'down');
  if (silent.length > 0) return `Waiting for ${nameList(silent)}`;
  const unknown = members.filter(
    ({ access, readings }) => access !== 'full' && readings.walFsyncP99.value === undefined,
  );
  if (unknown.length > 0)
    return `Disk latency${unknown.length === members.length ? '' : ` of ${nameList(unknown)}`} is unknown`;
  if (quorum.canLose === 0) return 'No fault tolerance';
  const drains = listDrains(view).filter(({ memberId }) => members.some((one) => one.id === memberId && isVoter(one)));
  const refusal = drains.every((drain) => drain.answer === 'no') ? drains[0] : undefined;
  return refusal ? `Not safe to take one down: ${refusal.brief}` : `Tolerates ${plural(quorum.canLose, '# failure')}`;
}

const nameList = (members: readonly MemberView[]): string =>
  members.length > 3 ? `${members.length} members` : members.map(({ label }) => label).join(', ');

/** "No writes since 14:01:20 (51s). Reads and deletes still work." */
function effectOf(row: Pick<BadgeRow, 'works' | 'fails'>, view: ClusterView): string {
  const { fails } = row;
  const works = typeof row.works === 'string' ? row.works : row.works(view);
  if (fails === undefined) return works;
  const alert = view.alerts.find(({ check, clearedAt }) => check === fails.since && clearedAt === undefined);
  return `${fails.what}${alert === undefined ? '' : sinceText(alert, view.at)}. ${works}`.trimEnd();
}

/** What was so when etcdoc began to look may have been so for hours. */
function sinceText({ raisedAt, wasFound }: Alert, at: number): string {
  const seconds = Math.round((at - raisedAt) / 1000);
  if (!wasFound) return ` since ${clockTime(raisedAt)} (${formatDuration(seconds)})`;
  return seconds === 0 ? '' : ` for at least ${formatDuration(seconds)}`;
}
