import { type Step, shortStep } from '../model/basics/step.ts';
import { withExports } from '../model/commands/exports-command.ts';
import { type Diagnosis, diagnosisOf } from '../model/summary/diagnosis.ts';
import type { ClusterView } from '../model/view/view.ts';
import { cleanLines, withoutSecrets } from '../text/clean.ts';
import { advisoriesText, detailsHint, notCheckedText, notConfirmedText } from './check-text.ts';
import type { Format, ReportOptions } from './format.ts';
import { memberTable } from './member-table.ts';
import { paragraph, stepParagraph } from './paragraph.ts';
import { mainWriterText } from './writers-text.ts';

/** With the prompt behind it, all of the report stays in view on a terminal of 24 lines. */
const mostLines = 23;
const mostMembers = 9;

/** A part of the report; where there is too little room the higher ranks go first. Groups have a blank line between them. */
type Part = { readonly group: number; readonly rank: number; readonly text: string };

/** The report of `check` on a terminal, in the words of the screen: the state, why, what to do and what not, and a line a member. */
export const briefText: Format = (view, { off }) => {
  const parts = partsOf(view, diagnosisOf(view), off).filter(({ text }) => text !== '');
  let kept: readonly Part[] = [];
  for (const part of parts.toSorted((a, b) => a.rank - b.rank)) {
    const more = parts.filter((one) => one === part || kept.includes(one));
    if (linesOf(more) <= mostLines) kept = more;
  }
  const texts = kept.map(({ group, text }, at) => (at > 0 && kept[at - 1]?.group !== group ? `\n${text}` : text));
  return withoutSecrets(cleanLines(texts.join('')));
};

const linesOf = (parts: readonly Part[]): number =>
  parts.reduce((sum, { text }) => sum + text.split('\n').length - 1, 0) +
  new Set(parts.map(({ group }) => group)).size -
  1;

function partsOf(view: ClusterView, diagnosis: Diagnosis, off: ReportOptions['off']): readonly Part[] {
  const { badge, headline, effect, why, do: given, exports, dont, others, notes, goOn } = diagnosis;
  const { steps } = withExports(given, exports);
  const writes = mainWriterText(view.writes);
  const labelled = (word: string, text: Step) => stepParagraph(text, word.padEnd(6));
  return [
    { group: 1, rank: 0, text: paragraph(headline, `${badge.word}  `) },
    { group: 1, rank: 0.5, text: goOn ? paragraph(goOn.text, `${goOn.word.padEnd(badge.word.length)}  `) : '' },
    { group: 1, rank: 1, text: effect === '' ? '' : paragraph(effect) },

    { group: 1, rank: 1.2, text: notConfirmedText(view) },
    ...notes.map((note, at) => ({ group: 1, rank: 8 + at, text: paragraph(note) })),
    ...why.map((text, at) => ({ group: 2, rank: at === 0 ? 2 : 7, text: labelled(at === 0 ? 'why' : '', text) })),
    ...steps.map((step, at) => ({
      group: 2,
      rank: at === 0 ? 3 : 6 + at / 100,
      text: labelled(at === 0 ? 'do' : '', shortStep(step)),
    })),
    { group: 2, rank: 4, text: dont === undefined ? '' : labelled("don't", dont) },
    { group: 3, rank: 5, text: membersText(view) },
    { group: 4, rank: 7.5, text: writes === '' ? '' : labelled('load', writes) },
    ...others.map((other, at) => ({
      group: 4,
      rank: 5.1 + at / 100,
      text: labelled(at === 0 ? 'also' : '', other.headline),
    })),
    { group: 4, rank: 5.05, text: notCheckedText(view, off) },
    { group: 4, rank: 9, text: advisoriesText(view) },
    { group: 4, rank: 1.5, text: detailsHint() },
  ];
}

/** A line a member; of many, those that are sick. */
function membersText(view: ClusterView): string {
  const { members } = view;
  if (members.length === 0) return '';
  const sick = members.filter(({ level }) => level !== 'ok');
  const shown = members.length <= mostMembers ? members : (sick.length > 0 ? sick : members).slice(0, mostMembers);
  const more = members.length - shown.length;
  return `${memberTable({ ...view, members: shown })}${more === 0 ? '' : `and ${more} more\n`}`;
}
