import { Command, Option } from 'commander';
import { rulesOptions } from '../../model/basics/rules-option.ts';
import { colorChoices, glyphChoices, usualInterval, usualWindow } from '../../model/basics/screen-options.ts';
import { formatIds } from '../../report/format-id.ts';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { count, moment, oneOf, seconds, speed } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Monitor the cluster of this node; press ? for keys', 'sudo etcdoc top'],
    ['Sample every five seconds, with rates over five minutes', 'etcdoc top -d 5 -w 5m'],
    ['Export three samples as CSV', 'etcdoc top -b -n 3 -o csv > cp.csv'],
    ['Replay a recording', 'etcdoc top --replay night.ndjson --speed 10'],
  ],
};

export function topCommand(): Command {
  const command = new Command('top')
    .description('monitor the cluster live')
    .option(
      '-d, --interval <seconds>',
      `time between samples, at least 0.5 (default: ${usualInterval})`,
      seconds(0.5)('--interval'),
    )
    .option('-n, --count <count>', 'exit after this many samples', count('--count'))
    .option('-b, --batch', 'print one text block per sample (the default without a terminal)')
    .option(
      '-w, --window <seconds>',
      `window for rates and percentiles (default: ${usualWindow})`,
      seconds(1)('--window'),
    )
    .addOption(
      new Option('--quick', 'print one line from a single sample; no rates, and no quota before etcd 3.6').conflicts([
        'interval',
        'window',
        'rules',
        'record',
        'report',
        'replay',
      ]),
    )
    .option('--rules <set>', `alert rule set: ${rulesOptions.join(', ')}`, oneOf(rulesOptions)('--rules'), 'etcdoc')
    .option('-o, --output <format>', `batch format: ${formatIds.join(', ')}`, oneOf(formatIds)('--output'))
    .option('--record <file>', 'also record the samples to a file, like etcdoc record')
    .option('--report <file>', 'write a report (.html, .md or .txt) after each maintenance and on exit')
    .option('--replay <file>', 'play a recording instead of polling a cluster')
    .option('--at <time>', 'start the replay at this time', moment('--at'))
    .option('--speed <factor>', 'replay speed', speed('--speed'), 1)
    .addOption(choice('--color', 'when', 'use color', colorChoices))
    .addOption(choice('--glyphs', 'style', 'chart characters', glyphChoices))
    .option('--allow-actions', 'enable the X key, which runs actions after confirmation')
    .option('--no-alt-screen', 'keep the last screen on the terminal after exit');
  addHelp(command, help);
  return runBy(addConnectionFlags(command), async () => (await import('../run/top.ts')).top);
}

/** A flag whose default is `auto`, unless the config file says otherwise. */
function choice(flag: string, value: string, meaning: string, words: readonly string[]): Option {
  return new Option(`${flag} <${value}>`, `${meaning}: ${words.join(', ')} (default: auto)`).argParser(
    oneOf(words)(flag),
  );
}
