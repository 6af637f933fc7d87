import { Command } from 'commander';
import { momentOrClock, oneOf } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const more = `
Examples:
  etcdoc report night.ndjson                        what was done, what was wrong, what was lost
  etcdoc report night.ndjson -o html > night.html   one file with charts; it loads nothing
  etcdoc report night.ndjson -o md --from 02:00 --to 03:00

The times in a report are UTC, and so is a time of day alone. With a date, as in
2026-11-21T02:00:00Z, a time without Z or an offset is local time.

Exit codes:
  0  the report was written, whatever it says
  2  wrong usage, no recording, or no sample in that time
  3  the report could not be written`;

export function reportCommand(): Command {
  const command = new Command('report')
    .description('a recording on one page: what was done, what was wrong, what was lost')
    .argument('<recording>', 'a file of `record` or `top --record`, as --replay takes it')
    .option('-o, --output <format>', 'text, md or html', oneOf(['text', 'md', 'html'])('--output'), 'text')
    .option('--from <time>', 'begin at this time of day (UTC) or moment', momentOrClock('--from'))
    .option('--to <time>', 'end at this time of day (UTC) or moment', momentOrClock('--to'))
    .option('--config <file>', 'config file, for its thresholds')
    .addHelpText('after', more);
  return runBy(command, async () => (await import('../run/report.ts')).report);
}
