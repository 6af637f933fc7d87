import type { HeadlineChange } from '../../lab/terminal/headline.ts';
import { pickQuantile } from '../bench/measurement.ts';
import type { FaultRun } from './run-fault.ts';

/** The completed runs of one fault. `failure` is the error that prevented further runs. */
export type FaultResult = {
  readonly name: string;
  readonly description: string;
  readonly completedRuns: readonly FaultRun[];
  readonly failure?: string | undefined;
};

/** Renders Markdown with a table of the timings and the headlines of each run. */
export function renderTimesPage(results: readonly FaultResult[]): string {
  return [
    '# What the headline of `etcdoc top` says of real faults, and when',
    '',
    'Seconds from the fault to the first true headline, and from its end to the HEALTHY or NOTICE that stayed. Of several runs: the median (least to most).',
    '',
    '| state | what happens | true after | well after |',
    '|---|---|---|---|',
    ...results.map(renderRow),
    ...results.flatMap(({ name, completedRuns }) =>
      completedRuns.flatMap(({ headlines }, run) => [
        '',
        `## ${name}, run ${run + 1}`,
        '',
        '```',
        ...formatHeadlines(headlines),
        '```',
      ]),
    ),
    '',
  ].join('\n');
}

function renderRow({ name, description, completedRuns, failure }: FaultResult): string {
  const times = [
    formatTimes(completedRuns.map(({ detectSeconds }) => detectSeconds)),
    formatTimes(completedRuns.map(({ clearSeconds }) => clearSeconds)),
  ];
  return `| ${[name, failure === undefined ? description : `${description}; NOT PLAYED: ${failure}`, ...times].join(' | ')} |`;
}

function formatTimes(times: readonly (number | undefined)[]): string {
  if (times.length === 0) return '-';
  const missed = times.filter((time) => time === undefined).length;
  const seconds = times.filter((time) => time !== undefined);
  const [min = 0, median = 0, max = 0] = [0, 0.5, 1].map((quantile) => pickQuantile(seconds, quantile));
  const range = seconds.length > 1 ? ` (${min.toFixed(1)} to ${max.toFixed(1)})` : '';
  return [
    ...(seconds.length > 0 ? [`${median.toFixed(1)} s${range}`] : []),
    ...(missed > 0 ? [`NEVER in ${missed} of ${times.length}`] : []),
  ].join(', ');
}

/** Omits headlines that differ from the previous one only in their numbers. */
function formatHeadlines(story: readonly HeadlineChange[]): string[] {
  const maskNumbers = (headline = '') => headline.replaceAll(/(?<![\w-])\d[\d.,]*/g, '0');
  return story
    .filter(({ headline }, index) => maskNumbers(headline) !== maskNumbers(story[index - 1]?.headline))
    .map(({ headline, at }) => `${at.toFixed(1).padStart(6)}  ${headline}`);
}
