import { Command, Option } from 'commander';
import { rulesOptions } from '../../model/basics/rules-option.ts';
import { colorChoices, glyphChoices, usualInterval, usualWindow } from '../../model/basics/screen-options.ts';
import { formatIds } from '../../report/format-id.ts';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { count, moment, oneOf, seconds, speed } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const examples = `
Examples:
  etcdoc top -d 5 -w 5m                 every five seconds, rates over five minutes
  etcdoc top -b -n 3 -o csv > cp.csv    three samples as a table of numbers
  etcdoc top --replay night.ndjson --at 2026-11-21T03:00:00Z --speed 10

Keys are on the screen: ? shows them all.`;

export function topCommand(): Command {
  const command = new Command('top')
    .description('the live monitor; plain text blocks when the output is no terminal')
    .option(
      '-d, --interval <seconds>',
      `time between samples, 0.5 at least (default: ${usualInterval})`,
      seconds(0.5)('--interval'),
    )
    .option('-n, --count <count>', 'exit after this many samples', count('--count'))
    .option('-b, --batch', 'plain text, one block per sample')
    .option(
      '-w, --window <seconds>',
      `history behind rates and percentiles (default: ${usualWindow})`,
      seconds(1)('--window'),
    )
    .addOption(
      new Option('--quick', 'one line at once, from one look: no rates, and no quota before etcd 3.6').conflicts([
        'interval',
        'window',
        'rules',
        'record',
        'report',
        'replay',
      ]),
    )
    .option('--rules <set>', `whose rules judge: ${rulesOptions.join(', ')}`, oneOf(rulesOptions)('--rules'), 'etcdoc')
    .option('-o, --output <format>', `batch format: ${formatIds.join(', ')}`, oneOf(formatIds)('--output'))
    .option('--record <file>', 'write the raw samples to a file as well; past 64 MiB in several, as `record` does')
    .option('--report <file>', 'write a report (.html, .md or .txt) after each maintenance, and when top ends')
    .option('--replay <file>', 'play a recording instead of asking a cluster')
    .option('--at <time>', 'replay from this moment', moment('--at'))
    .option('--speed <factor>', 'replay this much faster', speed('--speed'), 1)
    .addOption(choice('--color', 'colours', colorChoices))
    .addOption(choice('--glyphs', 'what to draw charts with', glyphChoices))
    .option('--allow-actions', 'let the key X act on the cluster; it shows its plan and asks')
    .option('--no-alt-screen', 'leave the last screen on the terminal')
    .addHelpText('after', examples);
  return runBy(addConnectionFlags(command), async () => (await import('../run/top.ts')).top);
}

/** A flag whose default is `auto`, unless the config file says otherwise. */
function choice(flag: string, help: string, words: readonly string[]): Option {
  return new Option(`${flag} <when>`, `${help}: ${words.join(', ')} (default: auto)`).argParser(oneOf(words)(flag));
}
