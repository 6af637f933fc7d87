import { listChecksTagged } from '../checks/checks.ts';
import type { Commands } from '../commands/commands.ts';
import type { CheckId } from '../core/check-id.ts';
import type { Severity } from '../core/severity.ts';
import { confirmStep, type DisruptiveStep, isPresent, type Optional, type Step } from '../core/step.ts';
import type { ProblemTraits } from '../core/traits.ts';
import type { Moment } from '../history/moment.ts';
import type { AnyChart, Cause, CauseId, Confidence } from '../view/cause.ts';
import type { Facts } from '../view/facts.ts';
import type { Alert, Finding } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';

/** An entry in the table in causes.ts. */
export type CauseDefinition = ProblemTraits & {
  readonly id: CauseId;
  readonly title: string;
  /** The first step in fixed wording, if the remedy of the check that points to the cause does not fit. */
  readonly alertRemedy?: string | undefined;
  /** The causes that this one can look like, or whose findings it accounts for. */
  readonly outranks?: readonly CauseId[] | undefined;
  /** The ids of the log patterns whose reason this cause names more exactly. It absorbs their warnings. */
  readonly explainsLog?: readonly string[] | undefined;
  /** The cause names only a state, such as "down", so local evidence can supply its reason at any confidence. */
  readonly acceptsLocalReason?: true;
  /** Set if the cause leaves after-effects. It follows the member's name: "was overloaded". */
  readonly pastState?: string | undefined;
  /** The cause describes something that is over. */
  readonly isPast?: true;
  /** At severity info, the screen shows the cause as a note. */
  readonly isNote?: true;
  /** Another field of the status line already shows the cause. */
  readonly isInStatusLine?: true;
  /** The timeline omits the title, because the finding repeats it. */
  readonly isTitleRedundant?: true;
  /** Its `effect` never claims that the cluster serves requests, so it needs no evidence of that. */
  readonly hasOutageEffect?: true;
  /** Its supporting findings do not name the cause, so its title is appended to them too. */
  readonly isInferred?: true;
  readonly find: (context: CauseContext) => PossibleCause | readonly PossibleCause[];
};

/** A candidate that `evaluateCauses` compares with the others. `Cause` documents the text fields. */
export type PossibleCause = {
  /** The affected member or endpoint. Defaults to the whole cluster. */
  readonly about?: Pick<MemberView, 'id' | 'label'> | undefined;
  readonly confidence: Confidence;
  /** Defaults to the worst severity of the findings that it explains. */
  readonly severity?: Severity | undefined;
  readonly title?: string | undefined;
  readonly hasLocalReason?: boolean | undefined;
  readonly publicText?: Cause['publicText'];
  readonly headline: string;
  readonly brief?: string | undefined;
  /** Shown only while `assessService` says that reads and writes work, unless `hasOutageEffect` is set. */
  readonly effect?: string | undefined;
  readonly isForecast?: boolean | undefined;
  readonly affectsClients?: boolean | undefined;
  /** Strongest first. If empty, the texts of the supporting findings are used. */
  readonly evidence: readonly Optional<Detailed<string>>[];
  /** The alternative that was ruled out, such as "not a crash: ...". */
  readonly against?: string | undefined;
  /** What is slow, such as "Commits", if a saturated host CPU could slow it too. */
  readonly cpuSymptom?: Optional<string>;
  /** Safest first. A disruptive step is shown only at high confidence. */
  readonly steps: readonly Optional<Detailed<Step | DisruptiveStep>>[];
  /** Adds the voters that the drain gate refuses to `dont`. A cause never decides that itself. */
  readonly holdsVoters?: boolean | undefined;
  readonly dont?: string | undefined;
  /** Overrides the chart of the definition. */
  readonly chart?: AnyChart | undefined;
  /** The start time (wall-clock ms), used if no alert provides one. */
  readonly since?: number | undefined;
  /** The findings that point to this cause. */
  readonly support: readonly Finding[];
  /** The findings that result from this cause. A check id stands for all findings of that check. */
  readonly consequences?: readonly (CheckId | Finding)[] | undefined;
  /** Like `consequences`, but limited to findings about the same subject. */
  readonly ownConsequences?: readonly CheckId[] | undefined;
  /** For a cause about several members, returns the texts that still apply once one member has a local reason. */
  readonly describeRemainder?: ((member: MemberView | undefined) => Remainder) | undefined;
};

/** `lead` precedes the reason in the headline. The evidence and the steps follow those of the reason. */
export type Remainder = Pick<PossibleCause, 'evidence' | 'steps' | 'effect' | 'dont'> & { readonly lead?: string };

/** Evidence or a step. Details appear only in the full output. */
export type Detailed<T> = T | { readonly detail: T };

export const detail = <T>(item: Optional<Detailed<T>>): Optional<{ readonly detail: T }> =>
  isPresent(item) && (isDetail(item) ? item : { detail: item });

export const isDetail = <T>(item: Detailed<T>): item is { readonly detail: T } =>
  typeof item === 'object' && item !== null && 'detail' in item;

export type CauseContext = {
  readonly moment: Moment;
  readonly view: Facts;
  readonly findings: readonly Finding[];
  readonly alerts: readonly Alert[];
  readonly commands: Commands;
  /** The causes of earlier samples, the oldest first. */
  readonly earlierCauses?: readonly Cause[] | undefined;
  /** The symptoms whose reason this host knows. */
  readonly locallyExplainedFindings?: readonly Finding[] | undefined;
};

/** The symptoms of a member that lacks its peers. Until it has joined them, it serves no clients either. */
export const connectionChecks: readonly CheckId[] = [
  'endpoint-down',
  'member-down',
  'address-unknown',
  'member-unstarted',
  'learner-stuck',
  'peer-disconnected',
  'no-leader',
  'quorum-lost',
];

export const downtimeChecks = listChecksTagged('absence');

/** The symptoms that clients see when a member cannot serve their requests. */
export const slowRequestChecks = listChecksTagged('request');

/** The symptoms on all members when the leader or its network is slow. */
export const slowLeaderChecks = listChecksTagged('slow-leader');

/** The symptoms on a member that cannot keep up. A complete standstill needs a cause of its own. */
export const slowMemberChecks = listChecksTagged('request', 'heartbeat', 'lag').filter((id) => id !== 'no-new-entry');

/** The steps that the confidence of a cause allows. */
export const listAllowedSteps = ({ steps, confidence }: PossibleCause): readonly Detailed<Step>[] =>
  steps.filter(isPresent).flatMap((step): Detailed<Step> | [] => {
    const allowed = confirmStep(isDetail(step) ? step.detail : step, confidence === 'high');
    if (allowed === undefined) return [];
    return isDetail(step) ? { detail: allowed } : allowed;
  });

/** A guess has low confidence whatever supports it. Otherwise, a second kind of evidence makes it high. */
export function rateConfidence({
  isGuess,
  isConfirmed,
}: {
  readonly isGuess: boolean;
  readonly isConfirmed: boolean;
}): PossibleCause['confidence'] {
  if (isGuess) return 'low';
  return isConfirmed ? 'high' : 'medium';
}
