import type { Step } from '../model/core/step.ts';
import { answerLabels, type DrainAssessment, getDrainExitCode } from '../model/maintenance/can-drain.ts';
import { suggestIgnoreFlag, summarizeConditions } from '../model/maintenance/condition-text.ts';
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

/** The answer for one member lists its conditions. Among several answers, each names only what it has not checked. */
export function formatDrainAnswers(drains: readonly DrainAssessment[], isForAll: boolean): PrintableText {
  const answers = drains.flatMap(({ label, leader, answer, reasons, caveats, conditions, first, ignorable }) => [
    wrapParagraph(
      `${answerLabels[answer]}, ${[...reasons, ...(isForAll ? caveats : [])].join('; ')}`,
      `${label}${leader ? ' (leader)' : ''}: `,
    ),
    ...(isForAll ? [] : summarizeConditions(conditions)).map(([group, texts]) => formatGroup(group, texts)),
    formatPrerequisites(first),
    ignorable.length > 0 ? wrapParagraph(suggestIgnoreFlag(ignorable), '  or:    ') : '',
  ]);
  // Explains exit code 0 although the leader has no yes. It has no verdict word, because scripts can match those.
  if (isForAll && getDrainExitCode(drains, isForAll) === 0)
    answers.push(
      "The firewall and the rest of a node's boot are not checked.\n",
      'Safe to take down one member at a time. Move the leader before you stop it.\n',
    );
  return cleanLines(answers.join(''));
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
        `${label}: ${answerLabels[answer]}, ${brief}${remaining}${ignorable.length > 0 ? `; ${suggestIgnoreFlag(ignorable)}` : ''}`,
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
