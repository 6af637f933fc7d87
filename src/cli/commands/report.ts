import { Command } from 'commander';
import { addHelp, type HelpSections } from '../options/help.ts';
import { momentOrClock, oneOf } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Summarize events, problems and losses', 'etcdoc report night.ndjson'],
    ['Write a self-contained page with charts', 'etcdoc report night.ndjson -o html > night.html'],
    ['Write one hour as Markdown for a ticket', 'etcdoc report night.ndjson -o md --from 02:00 --to 03:00'],
  ],
  notes: [
    'Times in the report are UTC, and so is a time of day such as 02:00. A full timestamp without Z or an offset is local time.',
  ],
  exitCodes: [
    ['0', 'the report was written, whatever it says'],
    ['2', 'invalid usage, not a recording, or no sample in that period'],
    ['3', 'the report could not be written'],
  ],
};

export function reportCommand(): Command {
  const command = new Command('report')
    .description('summarize a recording on one page')
    .argument('<recording>', 'a file from record or top --record')
    .option('-o, --output <format>', 'text, md or html', oneOf(['text', 'md', 'html'])('--output'), 'text')
    .option('--from <time>', 'start at this time', momentOrClock('--from'))
    .option('--to <time>', 'stop at this time', momentOrClock('--to'))
    .option('--config <file>', 'config file with thresholds');
  addHelp(command, help);
  return runBy(command, async () => (await import('../run/report.ts')).report);
}
