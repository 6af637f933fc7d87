import type { DiagnosticId } from '../basics/diagnostic.ts';
import { causeOf, findCauseRow } from '../causes/cause-words.ts';
import { checkById } from '../checks/own-limits.ts';
import type { Cause } from '../view/cause.ts';
import type { Happening } from '../view/happening.ts';
import type { ClusterView } from '../view/view.ts';
import { rowFor } from './badge.ts';
import { type Problem, rankProblems } from './problems.ts';

/** The diagnostic that tells more of a trouble. */
export type FittingDiagnostic = {
  readonly id: DiagnosticId;
  /** The member that has the trouble, by its id, or 'cluster'. */
  readonly subject: string;
  /** Whether etcd feels it although it has no question of its own: a person has to see what it costs before it runs. */
  readonly isCostly: boolean;
};

export const isCostlyDiagnostic = (id: string | undefined): boolean => id === 'hashkv' || id === 'keyspace';

/** For the trouble that is told first, else for the next one that has a diagnostic, else for a burst that goes on. */
export function diagnosticForView(view: ClusterView): FittingDiagnostic | undefined {
  const notes = view.causes.filter((cause) => findCauseRow(cause)?.isNote).map(withDiagnostic);
  return firstFitting([...rankProblems(view, rowFor(view)?.id), ...notes]);
}

/** For a breach that goes on: by its cause, else by the checks of its alerts. What is over cannot be asked any more. */
export function diagnosticForHappening(happening: Happening, view: ClusterView): FittingDiagnostic | undefined {
  if (happening.endedAt !== undefined || happening.severity === 'info') return undefined;
  const alerts = view.alerts.filter(
    ({ key, clearedAt }) => clearedAt === undefined && happening.alertKeys?.includes(key),
  );
  const causes = [
    ...alerts.flatMap((alert) => causeOf(alert, view.causes) ?? []),
    // A cause from readings alone has no alert: its happening is named for it.
    ...view.causes.filter(({ cause }) => cause === happening.cause),
  ];
  return firstFitting([
    ...causes.map(withDiagnostic),
    ...alerts.map(({ check, subject }) => ({ diagnostic: checkById(check)?.diagnostic, subject })),
  ]);
}

const withDiagnostic = (cause: Cause) => ({ diagnostic: findCauseRow(cause)?.diagnostic, subject: cause.subject });

function firstFitting(problems: readonly Pick<Problem, 'diagnostic' | 'subject'>[]): FittingDiagnostic | undefined {
  for (const { diagnostic: id, subject } of problems) if (id) return { id, subject, isCostly: isCostlyDiagnostic(id) };
  return undefined;
}
