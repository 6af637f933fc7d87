import type { DrainAnswer, DrainAssessment } from '../model/maintenance/can-drain.ts';
import { explainDenial, listAuthErrors } from '../model/sample/connection-errors.ts';
import { formatCause } from '../model/view/cause.ts';
import type { ClusterView } from '../model/view/view.ts';
import { clean, cleanLines, type PrintableText } from '../text/clean.ts';
import { formatDuration } from '../util/format.ts';
import { wrapParagraph, wrapStep } from './text-layout.ts';

const answerLabels: Readonly<Record<DrainAnswer, string>> = {
  yes: 'YES',
  after: 'NOT YET',
  wait: 'WAIT',
  no: 'NO',
  unknown: 'UNKNOWN',
};

/** The result of `--can-drain` if no member was found. */
export function formatNoMember(view: ClusterView): PrintableText {
  const [refused] = listAuthErrors(view);
  if (refused !== undefined) {
    const { reason, remedy } = explainDenial(refused);
    return cleanLines([wrapParagraph(reason, 'UNKNOWN: '), wrapStep(remedy, '  first: ')].join(''));
  }
  const [worst] = view.causes;
  const detail = worst === undefined ? '' : `. ${formatCause(worst)}`;
  const [first] = worst?.next ?? [];
  return cleanLines(
    [
      wrapParagraph(`no member was found${detail}`, 'UNKNOWN: '),
      first === undefined ? '' : wrapStep(first, '  first: '),
    ].join(''),
  );
}

export function formatDrainAnswers(drains: readonly DrainAssessment[]): PrintableText {
  const answers = drains.flatMap(({ label, leader, answer, reasons, first }) => [
    wrapParagraph(`${answerLabels[answer]}, ${reasons.join('; ')}`, `${label}${leader ? ' (leader)' : ''}: `),
    ...first.map((text) => wrapStep(text, '  first: ')),
  ]);
  return cleanLines(answers.join(''));
}

/** Progress output while waiting for a member to become safe to stop. */
export function formatDrainProgress({
  label,
  answer,
  brief,
  secondsLeft,
  isTransient,
  first,
}: DrainAssessment): PrintableText {
  const remaining = secondsLeft === undefined ? '' : `; ${formatDuration(secondsLeft)} left`;
  const steps = first
    .filter((step) => !isTransient || typeof step === 'object')
    .map((step) => wrapStep(step, '  first: '));
  return cleanLines([clean(`${label}: ${answerLabels[answer]}, ${brief}${remaining}`), '\n', ...steps].join(''));
}
