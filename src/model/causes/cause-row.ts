import type { CheckId } from '../basics/check-id.ts';
import type { Severity } from '../basics/severity.ts';
import { isGiven, type Optional, type Step } from '../basics/step.ts';
import type { ChartId, ProblemTraits } from '../basics/traits.ts';
import { listChecksTagged } from '../checks/checks.ts';
import type { Commands } from '../commands/commands.ts';
import type { Moment } from '../history/moment.ts';
import type { CauseId, Confidence } from '../view/cause.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Alert, Finding } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';

/** One cause: a row of the table in causes.ts. */
export type CauseRow = ProblemTraits & {
  readonly id: CauseId;
  readonly title: string;
  /** What it reads, for the documentation. */
  readonly reads: string;
  /** At severity info, the screen shows the cause as a note. */
  readonly isNote?: true;
  /** Another field of the status line already shows the cause. */
  readonly isInStatusLine?: true;
  /** The timeline omits the title, because the finding repeats it. */
  readonly isTitleRedundant?: true;
  /** Checks whose finding already names this cause, so that it is not repeated behind the finding. */
  readonly namedBy?: readonly CheckId[] | undefined;
  /** Where it may apply now; `[]` when nowhere. */
  readonly find: (context: CauseContext) => PossibleCause | readonly PossibleCause[];
};

/** A possible cause, before evaluateCauses compares it with the others. */
export type PossibleCause = {
  /** The member or endpoint that it is about; the whole cluster unless given. */
  readonly about?: Pick<MemberView, 'id' | 'label'> | undefined;
  readonly confidence: Confidence;
  /** Unless given, the worst severity of the findings that it explains. */
  readonly severity?: Severity | undefined;
  /** See `Cause`. */
  readonly headline: string;
  readonly brief?: string | undefined;
  readonly effect?: string | undefined;
  /** The reasons, the strongest first; those of the findings that support it when there are none. */
  readonly evidence: readonly Optional<Detailed<string>>[];
  readonly against?: string | undefined;
  /** Names the measurement, if a host without idle CPU time would produce it too. */
  readonly canBeCpu?: Optional<string>;
  /** What to do, the safe things first. */
  readonly steps: readonly Optional<Detailed<Step>>[];
  readonly dont?: string | undefined;
  /** The chart that shows it, where it is not that of the cause. */
  readonly chart?: ChartId | undefined;
  /** Since when it can be seen, where no alert tells it. */
  readonly since?: number | undefined;
  /** Findings that make it likely. */
  readonly support: readonly Finding[];
  /** Findings that follow from it: of these checks all, or that one. */
  readonly consequences?: readonly (CheckId | Finding)[] | undefined;
  /** Checks of whose findings only those about its own subject follow from it. */
  readonly ownConsequences?: readonly CheckId[] | undefined;
};

/** A reason or step; one that is marked as detail is told only where all is told. */
export type Detailed<T> = T | { readonly detail: T };

export const detail = <T>(one: Optional<T>): Optional<{ readonly detail: T }> => isGiven(one) && { detail: one };

/** What a cause may look at. */
export type CauseContext = {
  readonly moment: Moment;
  readonly view: Facts;
  readonly findings: readonly Finding[];
  readonly alerts: readonly Alert[];
  readonly commands: Commands;
};

export const missingMember = listChecksTagged('absence');

/** What clients of a member notice when it cannot do what they ask. */
export const slowRequests = [
  'grpc-failed',
  'grpc-slow',
  'proposals-failed',
  'proposals-pending',
  'slow-read-index',
  'slow-apply',
] as const;

/** What all members notice when the leader is slow, or the way to it. */
export const slowLeader = [
  'leader-changes',
  'no-leader',
  'linearizable-read',
  'proposals-pending',
  'proposals-failed',
  'slow-read-index',
  'grpc-slow',
  'heartbeat-failures',
] as const;
