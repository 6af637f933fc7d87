import { rank } from '../bench/figure.ts';
import type { Said } from './headline.ts';
import type { Played } from './play-state.ts';

/** A state with its plays, and why there are not more of them. */
export type Result = {
  readonly name: string;
  readonly description: string;
  readonly plays: readonly Played[];
  readonly failure?: string | undefined;
};

/** Markdown: a table of the times, and what line 1 said in each play. */
export function timesPage(results: readonly Result[]): string {
  return [
    '# What the headline of `etcdoc top` says of real faults, and when',
    '',
    'Seconds from the fault to the first true headline, and from its end to the HEALTHY or NOTICE that stayed. Of several runs: the median (least to most).',
    '',
    '| state | what happens | true after | well after |',
    '|---|---|---|---|',
    ...results.map(rowOf),
    ...results.flatMap(({ name, plays }) =>
      plays.flatMap(({ story }, run) => ['', `## ${name}, run ${run + 1}`, '', '```', ...linesOf(story), '```']),
    ),
    '',
  ].join('\n');
}

function rowOf({ name, description, plays, failure }: Result): string {
  const times = [cellOf(plays.map(({ named }) => named)), cellOf(plays.map(({ well }) => well))];
  return `| ${[name, failure === undefined ? description : `${description}; NOT PLAYED: ${failure}`, ...times].join(' | ')} |`;
}

function cellOf(times: readonly (number | undefined)[]): string {
  if (times.length === 0) return '-';
  const missed = times.filter((time) => time === undefined).length;
  const seconds = times.filter((time) => time !== undefined);
  const [least = 0, median = 0, most = 0] = [0, 0.5, 1].map((share) => rank(seconds, share));
  const range = seconds.length > 1 ? ` (${least.toFixed(1)} to ${most.toFixed(1)})` : '';
  return [
    ...(seconds.length > 0 ? [`${median.toFixed(1)} s${range}`] : []),
    ...(missed > 0 ? [`NEVER in ${missed} of ${times.length}`] : []),
  ].join(', ');
}

/** Headlines that differ from the one before in a figure only are left out. */
function linesOf(story: readonly Said[]): string[] {
  const plain = (headline = '') => headline.replaceAll(/(?<![\w-])\d[\d.,]*/g, '0');
  return story
    .filter(({ headline }, at) => plain(headline) !== plain(story[at - 1]?.headline))
    .map(({ headline, at }) => `${at.toFixed(1).padStart(6)}  ${headline}`);
}
