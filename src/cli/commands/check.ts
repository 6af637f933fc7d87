import { Command, Option } from 'commander';
import { rulesOptions } from '../../model/basics/rules-option.ts';
import { colorChoices } from '../../model/basics/screen-options.ts';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { moment, oneOf, seconds } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const exitCodes = `
Exit codes:
  0  healthy (warnings and a planned reboot allowed unless --fail-on warning)
  1  a finding at or above --fail-on
  2  wrong usage or configuration, nothing was asked of etcd
  3  no member could be measured, or the result could not be written
With --once it is 1, too, when no member could be measured.

With --can-drain:
  0  yes, it can be taken down now; with "all": each can, the leader after it hands over
  1  no, or not before what the answer names first
  2  there is no such member; the names there are are listed
  3  not known
With --wait the code is that of the last answer. The leader gets its yes when it has handed over: etcdoc move-leader.
A member whose disk hangs shows it only when something is written: without two writes within 15 seconds the answer is "not known".
--write-test writes, a few times: it removes a key that does not exist.
Members whose metrics cannot be read do not tell how long they have run: they are watched for a minute first.

A voter that sees no leader while others have one is watched for a few seconds more: it may be an election.`;

export function checkCommand(): Command {
  const command = new Command('check')
    .description('one evaluation of the whole cluster, a report, an exit code')
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option('-w, --window <seconds>', 'time between the first and the last sample', seconds(0.5)('--window'), 5)
    .addOption(
      new Option('--quick', 'one look without a window: state, quorum, leader, alarms, sizes; no rates').conflicts([
        'window',
        'canDrain',
        'writeTest',
        'rules',
        'replay',
      ]),
    )
    .option('--fail-on <severity>', 'warning or critical', oneOf(['warning', 'critical'])('--fail-on'), 'critical')
    .option('--once', 'for scripts that know two exit codes: 0 healthy, 1 all else, also an etcd that is gone')
    .option('--rules <set>', `whose rules judge: ${rulesOptions.join(', ')}`, oneOf(rulesOptions)('--rules'), 'etcdoc')
    .option('--can-drain <member>', 'can this member (name, node, id or all) be taken down now? 0 yes, 1 no')
    .option(
      '--wait <time>',
      'with --can-drain: wait so long for yes, as 10m; each other answer goes to stderr',
      seconds(1)('--wait'),
    )
    .option(
      '--write-test',
      'with --can-drain: pass entries that change nothing through the log, to see who stores them',
    )
    .option(
      '-v, --verbose',
      'all that is known, and every check: what passed, what it read, or why it could not be judged',
    )
    .option('--color <when>', colorChoices.join(', '), oneOf(colorChoices)('--color'), 'auto')
    .option('--replay <file>', 'evaluate the end of a recording')
    .option('--at <time>', 'evaluate the recording as it was at this moment', moment('--at'))
    .addHelpText('after', exitCodes);
  return runBy(addConnectionFlags(command), async () => (await import('../run/check.ts')).check);
}
