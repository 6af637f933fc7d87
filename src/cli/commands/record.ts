import { Command } from 'commander';
import { timings } from '../../model/core/timings.ts';
import { parseDuration } from '../../util/duration.ts';
import { addHelp } from '../options/help.ts';
import { asCount, asEnum, asSeconds, asTimeOrClock } from '../options/parsers.ts';
import { addConnectionFlags } from '../options/shared-flags.ts';
import type { ReportStart } from '../run/recording/report.ts';
import { setRunner } from './set-runner.ts';

export function createRecordCommand(): Command {
  const command = new Command('record')
    .description('record samples to a file for later replay')
    .argument('<file>', 'a new NDJSON file, readable only by its owner; a .gz name compresses it')
    .option('-d, --interval <seconds>', 'time between samples, at least 0.5', asSeconds(0.5)('--interval'), 2)
    .option('-n, --count <count>', 'stop after this many samples', asCount('--count'))
    .option('--duration <time>', 'stop after this time, such as 90s or 8h', asSeconds(1)('--duration'));
  addHelp(command, {
    examples: [
      ['Record overnight in the background', 'nohup etcdoc record night.ndjson --duration 8h &'],
      ['Replay it at 60 times the speed', 'etcdoc top --replay night.ndjson --speed 60'],
    ],
    notes: [
      'A sample takes about 1.4 kB per member, or about 60 MB in eight hours for three members at the default interval.',
      'At 64 MiB the file is rotated to FILE.1, FILE.2 and so on. The newest 16 files (1 GiB) are kept, and only files of this recording are deleted. Keep them in one directory: --replay FILE plays them all.',
    ],
  });
  return setRunner(
    addConnectionFlags(command),
    async () => (await import('../run/recording/record.ts')).runRecordCommand,
  );
}

function parseReportStart(text: string): ReportStart {
  const msBeforeEnd = parseDuration(text);
  return msBeforeEnd === undefined ? asTimeOrClock('--from')(text) : { msBeforeEnd };
}

export function createReportCommand(): Command {
  const command = new Command('report')
    .description('summarize a recording on one page')
    .argument('<recording>', 'a file from record, top --record or bundle')
    .option('-o, --output <format>', 'text, md or html', asEnum(['text', 'md', 'html'])('--output'), 'text')
    .option('--from <time>', 'start at this time, or this long before the end, such as 10m', parseReportStart)
    .option('--to <time>', 'stop at this time', asTimeOrClock('--to'))
    .option('--config <file>', 'config file with thresholds');
  addHelp(command, {
    examples: [
      ['Print the impact, its cause and a timeline', 'etcdoc report night.ndjson'],
      ['Write a self-contained page with charts', 'etcdoc report night.ndjson -o html > night.html'],
      ['Write one hour as Markdown for a ticket', 'etcdoc report night.ndjson -o md --from 02:00 --to 03:00'],
    ],
    notes: [
      'Times in the report are UTC, and so is a time of day such as 02:00. A full timestamp without Z or an offset is local time.',
    ],
    exitCodes: [
      ['0', 'the report was written, whatever it says'],
      ['2', 'invalid usage, not a recording, or no sample in that period'],
      ['3', 'a part of the recording was not read, or the report could not be written'],
    ],
  });
  return setRunner(command, async () => (await import('../run/recording/report.ts')).runReportCommand);
}

export function createBundleCommand(): Command {
  const command = new Command('bundle')
    .description('collect one archive to send to support')
    .argument('[file]', 'a new tar.gz file, or - for standard output (default: etcdoc-TIME-HOST.tar.gz)');
  addHelp(command, {
    examples: [
      ['Collect a bundle on an etcd node, even if etcd is down', 'sudo etcdoc bundle'],
      ['Fetch one over SSH', 'ssh cp-1 sudo etcdoc bundle - > cp-1.tar.gz'],
      ['Read it on another machine', 'etcdoc inspect cp-1.tar.gz'],
    ],
    notes: [
      `A bundle has the report of check, a ${timings.bundleSeconds}-second recording, the read-only diagnostics and the last day of the server log. It takes about a minute. Diagnostics that read a whole database run only on a healthy cluster.`,
      'It has host names, addresses and the keys of Kubernetes, but no stored values, private keys, passwords or tokens. Of other keys, it has only the first word and a hash. Only its owner can read the file.',
    ],
    exitCodes: [
      ['0', 'the bundle was written, whatever the health of the cluster'],
      ['2', 'invalid usage, or the file exists or cannot be created'],
      ['3', 'the bundle lacks a part that could not be read, or it could not be written'],
    ],
  });
  return setRunner(addConnectionFlags(command), async () => (await import('../run/bundle/bundle.ts')).runBundleCommand);
}
