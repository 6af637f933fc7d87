import type { Step } from '../model/core/step.ts';
import {
  answerLabels,
  type DrainAssessment,
  formatLeaderHint,
  getDrainExitCode,
} from '../model/maintenance/can-drain.ts';
import { addGaps, suggestIgnoreFlag, summarizeConditions } from '../model/maintenance/condition-text.ts';
import { explainDenial, listAuthErrors } from '../model/sample/connection-errors.ts';
import { formatCause } from '../model/view/cause.ts';
import { explainFailedSetup } from '../model/view/failed-discovery.ts';
import type { ClusterView } from '../model/view/view.ts';
import { clean, cleanLines, type PrintableText } from '../text/clean.ts';
import { formatDuration } from '../util/format.ts';
import { wrapParagraph, wrapSteps } from './text-layout.ts';

/** The result of `--can-drain` if no member was found. */
export function formatNoMember(view: ClusterView): PrintableText {
  const [denial] = listAuthErrors(view);
  if (denial !== undefined) {
    const { reason, remedy } = explainDenial(denial);
    return cleanLines(wrapParagraph(reason, 'UNKNOWN: ') + formatPrerequisites([remedy]));
  }
  const failure = explainFailedSetup(view);
  if (failure !== undefined) return cleanLines(wrapParagraph(failure, 'UNKNOWN: '));
  const [worst] = view.causes;
  const detail = worst === undefined ? '' : `. ${formatCause(worst)}`;
  const advice = formatPrerequisites(worst?.next.slice(0, 1) ?? []);
  return cleanLines(wrapParagraph(`no member was found${detail}`, 'UNKNOWN: ') + advice);
}

/** A yes is the answer and what was not checked, unless `isVerbose`. */
export function formatDrainAnswers(
  drains: readonly DrainAssessment[],
  isForAll: boolean,
  isVerbose = false,
): PrintableText {
  const isYes = getDrainExitCode(drains, isForAll) === 0;
  const leader = drains.find((drain) => drain.leader);
  const forAll = `YES: any one member is safe to take down.${leader ? formatLeaderHint([leader]) : ''}`;
  if (isYes && !isVerbose) {
    const answer = isForAll
      ? forAll
      : drains.map((drain) => `${formatHeading(drain)}${formatAnswer(drain, [], { isYes: true })}.`).join(' ');
    return cleanLines(wrapParagraph(addGaps(answer, drains)));
  }
  // Among several answers, each names only what it has not checked.
  const answers = drains.flatMap((drain) => [
    wrapParagraph(formatAnswer(drain, isForAll ? drain.caveats : [], { isYes }), formatHeading(drain)),
    ...(isForAll ? [] : summarizeConditions(drain.conditions)).map(([group, texts]) => formatGroup(group, texts)),
    formatPrerequisites(drain.first),
    drain.ignorable.length > 0 ? wrapParagraph(suggestIgnoreFlag(drain.ignorable), '  or:    ') : '',
  ]);
  if (isYes && isForAll)
    answers.push(wrapParagraph(`${forAll} The firewall and the rest of a node's boot are not checked.`));
  return cleanLines(answers.join(''));
}

const formatHeading = ({ label, leader }: DrainAssessment): string => `${label}${leader ? ' (leader)' : ''}: `;

/** With `all`, the leader counts as a yes, so its line must not read as a refusal. */
function formatAnswer(
  { answer, reasons }: DrainAssessment,
  caveats: readonly string[],
  { isYes }: { readonly isYes: boolean },
): string {
  const text = [...reasons, ...caveats].join('; ');
  return isYes && answer === 'after' ? text : `${answerLabels[answer]}, ${text}`;
}

/** Results share a line if they fit. Otherwise each starts its own. */
function formatGroup(group: string, texts: readonly string[]): string {
  const label = `  ${group.padEnd(12)}`;
  const joined = wrapParagraph(texts.join('; '), label);
  if (!joined.trimEnd().includes('\n')) return joined;
  const lines = texts.map((text, index) => (index < texts.length - 1 ? `${text};` : text));
  return lines.map((line, index) => wrapParagraph(line, index === 0 ? label : ' '.repeat(label.length))).join('');
}

/** Progress output while waiting for a member to become safe to stop. */
export function formatDrainProgress(drain: DrainAssessment): PrintableText {
  const { label, answer, reasons, secondsLeft, isTransient, first, ignorable } = drain;
  // The user can act on a lasting refusal while the command waits, so it is given in full.
  const brief = (answer === 'no' && !isTransient ? reasons[0] : undefined) ?? drain.brief;
  const remaining = secondsLeft === undefined ? '' : `; ${formatDuration(secondsLeft)} left`;
  const steps = formatPrerequisites(first.filter((step) => !isTransient || typeof step === 'object'));
  return cleanLines(
    [
      clean(
        `${label}: ${answerLabels[answer === 'after' ? 'wait' : answer]}, ${brief}${remaining}${ignorable.length > 0 ? `; ${suggestIgnoreFlag(ignorable)}` : ''}`,
      ),
      '\n',
      steps,
    ].join(''),
  );
}

/** Tells a user who waits for the leader that waiting is not enough. */
export const formatLeaderWait = ({ label }: DrainAssessment): PrintableText =>
  cleanLines(
    wrapParagraph(
      `${label} gets no yes while it is the leader. Run etcdoc move-leader, or use etcdoc check --can-drain all.`,
      '  note: ',
    ),
  );

const formatPrerequisites = (steps: readonly Step[]): string => wrapSteps(steps, '  first: ');
