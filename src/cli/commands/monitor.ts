import { Command, Option } from 'commander';
import {
  colorChoices,
  defaultCheckSeconds,
  defaultIntervalSeconds,
  defaultWindowSeconds,
  glyphChoices,
  rulesOptions,
} from '../../model/core/option-values.ts';
import { formatIds } from '../../report/format-id.ts';
import { addHelp } from '../options/help.ts';
import {
  asCount,
  asEnum,
  asEtcdVersion,
  asReplayTime,
  asSeconds,
  asSpeed,
  type TimeOrClock,
} from '../options/parsers.ts';
import { addFlags } from '../options/read-settings.ts';
import { daemonKeys } from '../options/settings.ts';
import {
  addConnectionFlags,
  createEnumOption,
  createFailOnOption,
  createIgnoreOption,
  createOutputOption,
} from '../options/shared-flags.ts';
import { setRunner } from './set-runner.ts';

export function createTopCommand(): Command {
  const quick = new Option('--quick', 'print one line from a single sample; no rates, and no quota before etcd 3.6.6');
  const command = new Command('top')
    .description('monitor the cluster live')
    .option(
      '-d, --interval <seconds>',
      `time between samples, at least 0.5 (default: ${defaultIntervalSeconds})`,
      asSeconds(0.5)('--interval'),
    )
    .option('-n, --count <count>', 'exit after this many samples', asCount('--count'))
    .option('-b, --batch', 'print one text block per sample (the default without a terminal)')
    .option(
      '-w, --window <seconds>',
      `window for rates and percentiles (default: ${defaultWindowSeconds})`,
      asSeconds(1)('--window'),
    )
    .addOption(quick.conflicts(['interval', 'window', 'rules', 'record', 'report', 'replay']))
    .addOption(createRulesOption())
    .addOption(createEnumOption('-o, --output <format>', 'batch format', formatIds))
    .option('--record <file>', 'also record the samples to a file, like etcdoc record')
    .option('--report <file>', 'write a report (.html, .md or .txt) after each maintenance and on exit')
    .option('--replay <file>', 'play a recording instead of polling a cluster')
    .option('--at <time>', 'start the replay at this time, such as 13:54:30 (UTC)', asReplayTime('--at'))
    .option('--speed <factor>', 'replay speed', asSpeed('--speed'), 1)
    // These two defaults are applied later, so that the config file can override them.
    .addOption(createEnumOption('--color <when>', 'use color', colorChoices, { suffix: ' (default: auto)' }))
    .addOption(
      createEnumOption('--glyphs <style>', 'chart characters', glyphChoices, {
        suffix: ' (default: auto)',
        hidden: ['braille'],
      }),
    )
    .option('--allow-actions', 'enable the X key, which runs actions after confirmation')
    .option('--no-alt-screen', 'keep the last screen on the terminal after exit');
  addHelp(command, {
    examples: [
      ['Monitor the cluster of this node; press ? for keys', 'sudo etcdoc top'],
      ['Sample every five seconds, with latencies over five minutes', 'etcdoc top -d 5 -w 5m'],
      ['Print one line for the tmux status bar', 'etcdoc top -b -n 1 -o status'],
      ['Export three samples as CSV', 'etcdoc top -b -n 3 -o csv > cp.csv'],
      ['Replay a recording', 'etcdoc top --replay night.ndjson --speed 10'],
    ],
  });
  command.hook('preAction', resolveReplayTime);
  return setRunner(addConnectionFlags(command), async () => (await import('../run/top/top.ts')).runTopCommand);
}

/** Gives a time of day in `--at` the date of the recording, so that the commands get a timestamp. */
async function resolveReplayTime(command: Command): Promise<void> {
  const { at, replay } = command.opts<{ at?: TimeOrClock; replay?: string }>();
  if (typeof at !== 'object' || replay === undefined) return;
  const { findTimeInRecording } = await import('../run/recording/recording-time.ts');
  command.setOptionValue('at', await findTimeInRecording(replay, at.msOfDay, '--at'));
}

const createRulesOption = () =>
  createEnumOption('--rules <set>', 'alert rule set', rulesOptions, { hidden: ['platform9', 'legacy'] }).default(
    'etcdoc',
  );

export function createCheckCommand(): Command {
  const quick = new Option('--quick', 'take a single sample: quorum, leader, alarms and sizes, but no rates');
  const upgradeTo = new Option(
    '--upgrade-to <version>',
    'check whether it is safe to upgrade or downgrade to this etcd version',
  )
    .argParser(asEtcdVersion('--upgrade-to'))
    .conflicts(['quick', 'canDrain', 'rules', 'failOn']);
  const replay = new Option('--replay <file>', 'check the end of a recording, with the window of top');
  const command = new Command('check')
    .description('check the cluster once and print a report')
    .addOption(createOutputOption())
    .option(
      '-w, --window <seconds>',
      'time between the first and the last sample',
      asSeconds(0.5)('--window'),
      defaultCheckSeconds,
    )
    .addOption(quick.conflicts(['window', 'canDrain', 'writeTest', 'rules', 'replay']))
    .addOption(createFailOnOption())
    .addOption(new Option('--once', 'use only two exit codes: 0 if healthy, 1 otherwise').hideHelp())
    .addOption(createRulesOption())
    .option(
      '--can-drain [member]',
      'check whether the member on this host, or another one (name, node, id or all), is safe to take down now',
    )
    .option('--wait <time>', 'with --can-drain, wait up to this long for a yes, such as 10m', asSeconds(1)('--wait'))
    .option('--write-test', 'with --can-drain, send test writes that change nothing, to verify the disks')
    .addOption(createIgnoreOption('with --can-drain, '))
    .addOption(upgradeTo)
    .option('--backups <dir>', 'with --upgrade-to, the snapshot directory (default: discovered)')
    .option('-v, --verbose', 'show all details and the result of every check or condition')
    .addOption(new Option('--brief', 'omit the details, also with --rules: at most 23 lines').conflicts('verbose'))
    .option('--color <when>', colorChoices.join(', '), asEnum(colorChoices)('--color'), 'auto')
    .addOption(replay.implies({ window: defaultWindowSeconds }))
    .option('--at <time>', 'check the recording at this time, such as 13:54:30 (UTC)', asReplayTime('--at'));
  addHelp(command, {
    examples: [
      ['Check the cluster of this node', 'etcdoc check'],
      ['Repeat the check', 'watch etcdoc check'],
      ['Check whether this node is safe to reboot', 'sudo etcdoc check --can-drain'],
      ['Before a drain, wait until any one member is safe to take down', 'etcdoc check --can-drain all --wait 10m'],
      ['Check whether the cluster is ready for etcd 3.6', 'sudo etcdoc check --upgrade-to 3.6'],
    ],
    notes: [
      'A voter that sees no leader while others do is watched for a few more seconds, because it could be an election.',
      'With --can-drain NAME, the leader gets a yes only after etcdoc move-leader, so use --can-drain all in a script that runs on every node. With --wait, interim answers go to stderr and the last one sets the exit code.',
      'A hung disk shows only when something is written. Without two writes in 15 seconds, --can-drain answers UNKNOWN. --write-test then deletes a nonexistent key a few times. Members without metrics report no uptime and are watched for a minute first.',
      "Run --upgrade-to as root on a member's host, so that it can read that member's settings and data.",
    ],
    exitCodes: [
      [
        '0',
        'healthy (including warnings and a planned reboot, unless --fail-on warning); with --can-drain or --upgrade-to, yes',
      ],
      ['1', 'a finding at or above --fail-on; with --can-drain or --upgrade-to, no or not yet'],
      ['2', 'invalid usage or configuration, or an unknown member'],
      ['3', 'unknown, or the result could not be written'],
    ],
  });
  command.hook('preAction', resolveReplayTime);
  return setRunner(addConnectionFlags(command), async () => (await import('../run/check/check.ts')).runCheckCommand);
}

export function createServeCommand(): Command {
  const command = new Command('serve').description('run the daemon: alerts on stdout, /health and /metrics');
  addHelp(addFlags(command, daemonKeys), {
    examples: [
      ["Monitor the cluster from a member's host", 'etcdoc serve'],
      ['Monitor the cluster from another host', 'etcdoc serve --scope cluster'],
    ],
    notes: [
      'Prometheus scrapes /metrics. The alert rules are in manifests/monitoring/prometheusrule.yaml, in the source and in the npm package, and under /usr/share/doc/etcdoc with the deb and rpm packages. With the Prometheus Operator, run kubectl apply -k manifests/monitoring in the source, which adds a Grafana dashboard too.',
      'Each option also has an ETCDOC_* variable and a key under serve: in the config file. The daemon reloads that file when it changes, and on SIGHUP.',
    ],
    exitCodes: [
      ['0', 'stopped by SIGTERM or SIGINT'],
      ['2', 'invalid usage or configuration, the port is in use, or a certificate is unreadable'],
    ],
  });
  return setRunner(addConnectionFlags(command), async () => (await import('../run/serve.ts')).runServeCommand);
}
