import { Command, Option } from 'commander';
import { colorChoices } from '../../model/basics/screen-options.ts';
import { UsageError } from '../../text/errors.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { oneOf } from '../options/parsers.ts';
import type { EntriesFlags } from '../run/entries.ts';
import type { InspectFlags } from '../run/inspect.ts';
import { addEntryFilters } from './entries.ts';

const help: HelpSections = {
  examples: [
    ['Verify a snapshot and see what is in it', 'etcdoc inspect backup.db'],
    ['Read it from a pipe', 'gpg -d backup.db.gpg | etcdoc inspect -'],
    ['Check whether a member can start from its files', 'etcdoc inspect /var/lib/etcd'],
    ['Find the copy with the newest data', 'etcdoc inspect cp-1.db cp-2/etcd cp-3/etcd'],
  ],
  notes: [
    'A snapshot can be compressed, or inside a zip or tar archive. If such a snapshot is larger than 128 MiB, only its length and checksum are verified.',
    'The options from --key on filter the output of --follow. For past entries, use etcdoc entries.',
    'Nothing is written, no request is sent to etcd, and no value is printed. The numbers of a running database are approximate. For exact ones, inspect a snapshot (etcdoc snapshot FILE).',
  ],
  exitCodes: [
    ['0', 'the files are intact'],
    ['1', 'the files have a problem'],
    ['2', 'invalid usage, or the files do not exist'],
    ['3', "unknown: the files are unreadable, are not etcd's, or changed while they were read"],
  ],
};

export function inspectCommand(): Command {
  const command = new Command('inspect')
    .description('verify snapshots, databases and data directories offline')
    .argument('<path...>', 'snapshots, databases, WALs or data directories')
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option('-v, --verbose', 'list all resources and writers, and report on each path')
    .option('--wal-dir <dir>', 'WAL directory, if etcd uses --wal-dir')
    .addOption(
      new Option('-f, --follow', 'print WAL entries as they are written (names and sizes only)').conflicts([
        'verbose',
        'walDir',
      ]),
    )
    .option('--color <when>', colorChoices.join(', '), oneOf(colorChoices)('--color'), 'auto');
  addHelp(command, help);
  return addEntryFilters(command).action(async (paths: readonly string[], flags: InspectFlags & EntriesFlags) => {
    const [first = '', ...others] = paths;
    if (flags.follow !== true) {
      refuseFilters(command);
      process.exitCode = await (await import('../run/inspect.ts')).inspectFiles(paths, flags);
    } else if (others.length > 0) throw new UsageError('--follow', 'only one WAL can be followed', 'pass one path');
    else process.exitCode = await (await import('../run/entries.ts')).followEntries(first, flags);
  });
}

function refuseFilters(command: Command): void {
  const { options } = addEntryFilters(new Command());
  const given = options.find((option) => command.getOptionValue(option.attributeName()) !== undefined);
  if (given !== undefined)
    throw new UsageError(given.long, 'it filters WAL entries', 'use etcdoc entries, or add --follow');
}
