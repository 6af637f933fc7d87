import { formatDuration } from '../model/basics/format.ts';
import type { Drain, DrainAnswer } from '../model/maintenance/can-drain.ts';
import { refusalOf, refusedErrors } from '../model/sample/refusal.ts';
import { causeText } from '../model/view/cause.ts';
import type { ClusterView } from '../model/view/view.ts';
import { clean, cleanLines, type PrintableText } from '../text/clean.ts';
import { paragraph, stepParagraph } from './paragraph.ts';

const words: Readonly<Record<DrainAnswer, string>> = {
  yes: 'YES',
  after: 'NOT YET',
  wait: 'WAIT',
  no: 'NO',
  unknown: 'UNKNOWN',
};

/** The answer where no member is known: why, and what to do first. */
export function noMemberText(view: ClusterView): PrintableText {
  const [refused] = refusedErrors(view);
  if (refused !== undefined) {
    const { why, remedy } = refusalOf(refused);
    return cleanLines([paragraph(why, 'UNKNOWN: '), stepParagraph(remedy, '  first: ')].join(''));
  }
  const [worst] = view.causes;
  const why = worst === undefined ? '' : `. ${causeText(worst)}`;
  const [first] = worst?.next ?? [];
  return cleanLines(
    [
      paragraph(`no member was found${why}`, 'UNKNOWN: '),
      first === undefined ? '' : stepParagraph(first, '  first: '),
    ].join(''),
  );
}

/** "Can it be taken down now?" for people: a line per member, why, and what to do first. */
export function canDrainText(drains: readonly Drain[]): PrintableText {
  const answers = drains.flatMap(({ label, leader, answer, reasons, first }) => [
    paragraph(`${words[answer]}, ${reasons.join('; ')}`, `${label}${leader ? ' (leader)' : ''}: `),
    ...first.map((text) => stepParagraph(text, '  first: ')),
  ]);
  return cleanLines(answers.join(''));
}

/** One line for who waits for a yes, and a second one where there is something to do. */
export function notYetText({ label, answer, brief, secondsLeft, isTransient, first }: Drain): PrintableText {
  const left = secondsLeft === undefined ? '' : `; ${formatDuration(secondsLeft)} left`;
  const steps = first
    .filter((step) => !isTransient || typeof step === 'object')
    .map((step) => stepParagraph(step, '  first: '));
  return cleanLines([clean(`${label}: ${words[answer]}, ${brief}${left}`), '\n', ...steps].join(''));
}
