import { Command, Option } from 'commander';
import { rulesOptions } from '../../model/basics/rules-option.ts';
import { colorChoices } from '../../model/basics/screen-options.ts';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { moment, oneOf, seconds } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Check the cluster of this node', 'etcdoc check'],
    ['Get a report that fits on one screen', 'watch etcdoc check --brief'],
    ['Wait until cp-2 is safe to take down', 'etcdoc check --can-drain cp-2 --wait 10m'],
  ],
  notes: [
    'A voter that sees no leader while others do is watched for a few more seconds, because it could be an election.',
    'With --can-drain, the leader gets a yes only after etcdoc move-leader. With --wait, interim answers go to stderr and the last one sets the exit code.',
    'A hung disk shows only when something is written. Without two writes in 15 seconds, --can-drain answers UNKNOWN. --write-test then deletes a nonexistent key a few times. Members without metrics report no uptime and are watched for a minute first.',
  ],
  exitCodes: [
    ['0', 'healthy (including warnings and a planned reboot, unless --fail-on warning); with --can-drain, yes'],
    ['1', 'a finding at or above --fail-on; with --can-drain, no or not yet'],
    ['2', 'invalid usage or configuration, or an unknown member'],
    ['3', 'unknown, or the result could not be written; 1 with --once'],
  ],
};

export function checkCommand(): Command {
  const command = new Command('check')
    .description('check the cluster once and print a report')
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option('-w, --window <seconds>', 'time between the first and the last sample', seconds(0.5)('--window'), 5)
    .addOption(
      new Option('--quick', 'take a single sample: quorum, leader, alarms and sizes, but no rates').conflicts([
        'window',
        'canDrain',
        'writeTest',
        'rules',
        'replay',
      ]),
    )
    .option(
      '--fail-on <severity>',
      'lowest severity that exits with 1: warning or critical',
      oneOf(['warning', 'critical'])('--fail-on'),
      'critical',
    )
    .option('--once', 'use only two exit codes: 0 if healthy, 1 otherwise')
    .option('--rules <set>', `alert rule set: ${rulesOptions.join(', ')}`, oneOf(rulesOptions)('--rules'), 'etcdoc')
    .option('--can-drain <member>', 'check whether a member (name, node, id or all) is safe to take down now')
    .option('--wait <time>', 'with --can-drain, wait up to this long for a yes, such as 10m', seconds(1)('--wait'))
    .option('--write-test', 'with --can-drain, send test writes that change nothing, to verify the disks')
    .option('-v, --verbose', 'show all details and the result of every check')
    .addOption(new Option('--brief', 'print at most 23 lines (the default on a terminal)').conflicts('verbose'))
    .option('--color <when>', colorChoices.join(', '), oneOf(colorChoices)('--color'), 'auto')
    .option('--replay <file>', 'check the end of a recording')
    .option('--at <time>', 'check the recording at this time', moment('--at'));
  addHelp(command, help);
  return runBy(addConnectionFlags(command), async () => (await import('../run/check.ts')).check);
}
