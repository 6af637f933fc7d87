import type { CheckId } from '../basics/check-id.ts';
import { type DiagnosticId, diagnosticIds } from '../basics/diagnostic.ts';
import { causeOf } from '../causes/cause-words.ts';
import type { CauseId } from '../view/cause.ts';
import type { Happening } from '../view/happening.ts';
import type { ClusterView } from '../view/view.ts';
import { diagnosisOf } from './diagnosis.ts';
import { type Problem, problemsOf } from './problems.ts';

/** The diagnostic that tells more of a trouble. */
export type FittingDiagnostic = {
  readonly id: DiagnosticId;
  /** The member that has the trouble, by its id, or 'cluster'. */
  readonly subject: string;
  /** Whether etcd feels it although it has no question of its own: a person has to see what it costs before it runs. */
  readonly isCostly: boolean;
};

/** ★ The causes and checks that each diagnostic explains. What is not here has none, such as a certificate that ends. */
const explained: Readonly<Partial<Record<DiagnosticId, readonly (CauseId | CheckId)[]>>> = {
  health: [
    'member-down',
    'member-hung',
    'no-answer',
    'address-unknown',
    'endpoints-unlisted',
    'quorum-lost',
    'quorum-margin',
    'no-leader',
    'split-view',
    'endpoint-down',
    'linearizable-read',
    'no-new-entry',
    'nothing-committed',
    'learner-stalled',
    'learner-stuck',
    'revision-lag',
    'alarm-unknown',
  ],
  disk: ['slow-disk', 'entries-not-stored', 'wal-fsync-p99', 'backend-commit-p99', 'proposals-pending', 'disk-space'],
  network: [
    'slow-network',
    'partition',
    'leader-flapping',
    'timeouts-differ',
    'leader-lost',
    'peer-rtt-p99',
    'peer-disconnected',
    'leader-changes',
    'heartbeat-failures',
    'follower-lag',
    'slow-read-index',
  ],
  keyspace: ['quota-exhausted', 'quota-soon', 'alarm-nospace', 'quota-used', 'db-size'],
  writers: ['runaway-writer', 'write-burst', 'unusual-writes', 'write-load', 'growth-forecast'],
  clients: [
    'overload',
    'read-burst',
    'slow-apply',
    'apply-backlog',
    'grpc-slow',
    'slow-watchers',
    'many-watchers',
    'fd-usage',
    'requests-refused',
    'lease-leak',
  ],
  logs: [
    'member-starting',
    'peer-certificate',
    'restart',
    'member-restarted',
    'grpc-failed',
    'proposals-failed',
    'no-compaction',
    'compaction-stalled',
  ],
  hashkv: ['data-differs', 'alarm-corrupt'],
  'defrag-plan': ['fragmentation'],
};

export const isCostlyDiagnostic = (id: string | undefined): boolean => id === 'hashkv' || id === 'keyspace';

/** For the trouble that is told first, else for the next one that has a diagnostic, else for a burst that goes on. */
export function diagnosticForView(view: ClusterView): FittingDiagnostic | undefined {
  const { subject, chart } = diagnosisOf(view);
  const problems = problemsOf(view, ['write-burst', 'read-burst']);
  return firstFitting([...problems.filter((one) => one.subject === subject && one.chart === chart), ...problems]);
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
    ...causes.map(({ cause, subject }) => ({ id: cause, subject })),
    ...alerts.map(({ check, subject }) => ({ id: check, subject })),
  ]);
}

function firstFitting(troubles: readonly Pick<Problem, 'id' | 'subject'>[]): FittingDiagnostic | undefined {
  for (const { id: trouble, subject } of troubles) {
    const id = diagnosticIds.find((one) => explained[one]?.includes(trouble));
    if (id !== undefined) return { id, subject, isCostly: isCostlyDiagnostic(id) };
  }
  return undefined;
}
