import { joinNames, plural } from '../basics/format.ts';
import type { Step } from '../basics/step.ts';
import { isUnusedCluster } from '../causes/unusual-load.ts';
import { listDrains } from '../maintenance/can-drain.ts';
import { type GoOn, stageOf } from '../maintenance/go-on.ts';
import { endedText } from '../maintenance/progress.ts';
import { labelById } from '../sample/access.ts';
import type { AnyChart, CauseId } from '../view/cause.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { healthy, rowFor } from './badge.ts';
import type { Badge, BadgeRow } from './badge-row.ts';
import { effectOf } from './effect.ts';
import { type Problem, problemsOf, withoutTrifles } from './problems.ts';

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
export function diagnosisOf(view: ClusterView): Diagnosis {
  const row = rowFor(view);
  const stage = stageOf(view);
  const notes = view.causes.flatMap(({ cause, severity, headline }) =>
    severity === 'info' && told.has(cause) ? [headline] : [],
  );
  const calm = { why: [], do: [], chart: 'load', subject: 'cluster', others: [], notes } as const;
  if (row === undefined) {
    const unused = view.causes.find(isUnusedCluster)?.headline;
    const special = unused ?? endedText(view);
    const words = special === undefined ? calmHeadline(view) : { headline: special };
    return { ...calm, badge: healthy, ...words, effect: '', notes: notes.filter((note) => note !== unused) };
  }
  if (row.level !== 'ok') return { ...troubleOf(view, row, notes), goOn: stage?.goOn };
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

function troubleOf(view: ClusterView, row: BadgeRow, notes: readonly string[]): Diagnosis {
  const { word, level, why } = row;
  const badge: Badge = { word, level, why };
  const problems = withoutTrifles(problemsOf(view, row.explainedBy));
  const first = problems.find(({ id }) => row.explainedBy.includes(id)) ?? problems[0];
  // Several members that do not answer are told in one sentence.
  const isSilence = ({ id, subject }: Problem) =>
    silences.has(id) && view.members.some((member) => member.id === subject && member.access === 'down');
  const silent = first && isSilence(first) ? problems.filter(isSilence) : [];
  const others = problems.filter((one) => one !== first && !silent.includes(one) && one.severity !== 'info');
  const effect = row.fails === undefined && first?.effect !== undefined ? first.effect : effectOf(row, view);
  if (first === undefined) {
    const nothing = { why: [], do: [], chart: 'load', subject: 'cluster' } as const;
    return { badge, headline: row.headline(view), effect, ...nothing, others, notes };
  }
  // Of a lost member the state of the cluster says more than the member's own effect.
  const said = word === 'AT RISK' ? effectOf(row, view) : effect;
  const { why: reasons, do: steps, exports, dont, chart, subject } = first;
  const isExplained = row.explainedBy.includes(first.id);
  const together =
    silent.length > 1
      ? `${joinNames(silent.map(({ subject: id }) => labelById(view.members, id)))} are unreachable.`
      : undefined;
  const own = row.tellsItself && !isExplained ? row.headline(view) : together;
  const { headline, brief, short }: Pick<Diagnosis, 'headline' | 'brief' | 'short'> =
    own === undefined ? first : { headline: own };
  return {
    badge,
    headline,
    brief,
    short,
    effect: said,
    why: reasons,
    do: steps,
    exports,
    dont,
    chart,
    subject,
    others,
    notes,
  };
}

/** Causes that say no more than that a member does not answer. */
const silences: ReadonlySet<Problem['id']> = new Set(['member-down', 'member-hung'] as const);

/** ★ Causes that are no trouble and that a person at the screen wants to know of. */
const told: ReadonlySet<CauseId> = new Set([
  'write-burst',
  'read-burst',
  'clients-gone',
  'upgrade-in-progress',
  'downgrade-in-progress',
  'member-hung',
] as const);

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
