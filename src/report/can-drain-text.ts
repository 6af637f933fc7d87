import { formatDuration } from '../model/basics/format.ts';
import type { Drain, DrainAnswer } from '../model/maintenance/can-drain.ts';
import { refusalOf, refusedErrors } from '../model/sample/refusal.ts';
import { causeText } from '../model/view/cause.ts';
import type { ClusterView } from '../model/view/view.ts';
import { clean, cleanLines, type PrintableText } from '../text/clean.ts';
import { paragraph, stepParagraph } from './paragraph.ts';

const answerLabels: Readonly<Record<DrainAnswer, string>> = {
  yes: 'YES',
  after: 'NOT YET',
  wait: 'WAIT',
  no: 'NO',
  unknown: 'UNKNOWN',
};

/** The result of `--can-drain` if no member was found. */
export function noMemberText(view: ClusterView): PrintableText {
  const [refused] = refusedErrors(view);
  if (refused !== undefined) {
    const { why, remedy } = refusalOf(refused);
    return cleanLines([paragraph(why, 'UNKNOWN: '), stepParagraph(remedy, '  first: ')].join(''));
  }
  const [worst] = view.causes;
  const detail = worst === undefined ? '' : `. ${causeText(worst)}`;
  const [first] = worst?.next ?? [];
  return cleanLines(
    [
      paragraph(`no member was found${detail}`, 'UNKNOWN: '),
      first === undefined ? '' : stepParagraph(first, '  first: '),
    ].join(''),
  );
}

export function canDrainText(drains: readonly Drain[]): PrintableText {
  const answers = drains.flatMap(({ label, leader, answer, reasons, first }) => [
    paragraph(`${answerLabels[answer]}, ${reasons.join('; ')}`, `${label}${leader ? ' (leader)' : ''}: `),
    ...first.map((text) => stepParagraph(text, '  first: ')),
  ]);
  return cleanLines(answers.join(''));
}

/** Progress output while waiting for a member to become safe to stop. */
export function notYetText({ label, answer, brief, secondsLeft, isTransient, first }: Drain): PrintableText {
  const remaining = secondsLeft === undefined ? '' : `; ${formatDuration(secondsLeft)} left`;
  const steps = first
    .filter((step) => !isTransient || typeof step === 'object')
    .map((step) => stepParagraph(step, '  first: '));
  return cleanLines([clean(`${label}: ${answerLabels[answer]}, ${brief}${remaining}`), '\n', ...steps].join(''));
}
