import { Command, Option } from 'commander';
import { colorChoices } from '../../model/basics/screen-options.ts';
import { UsageError } from '../../text/errors.ts';
import { oneOf } from '../options/parsers.ts';
import type { EntriesFlags } from '../run/entries.ts';
import type { InspectFlags } from '../run/inspect.ts';
import { addEntryFilters } from './entries.ts';

const more = `
Examples:
  etcdoc inspect backup.db                     is this snapshot whole, how new is it, and what fills it?
  gpg -d backup.db.gpg | etcdoc inspect -      the same of what comes through a pipe
  etcdoc inspect /var/lib/etcd                 can this member start from its files?
  etcdoc inspect cp-1.db cp-2/etcd cp-3/etcd   which of them has the newest data?
  etcdoc inspect --follow /var/lib/etcd        every write of the cluster, as it comes

A snapshot may be compressed, or lie in a zip or a tar. Above 128 MiB only its length and its checksum are read then.

The flags from --key on choose what --follow prints. For past entries use etcdoc entries.

Nothing is written, no etcd is asked, and no value of a key is kept or printed. A database changes while a running etcd writes it: its
numbers are not exact then. Take a snapshot (etcdoc snapshot FILE) and read that.

Exit codes:
  0  the files are whole
  1  something is wrong with them
  2  wrong usage, or there are no such files
  3  not known: they could not be read, are not etcd's, or a running etcd wrote to them meanwhile`;

export function inspectCommand(): Command {
  const command = new Command('inspect')
    .description("etcd's files at rest: are they whole, and what is in them")
    .argument('<path...>', 'snapshots, databases, logs or data directories')
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option('-v, --verbose', 'all resources and writers, and the report on each of several paths')
    .option('--wal-dir <dir>', 'the log of a data directory, where etcd runs with --wal-dir')
    .addOption(
      new Option('-f, --follow', 'print the entries of a log as they are written: names and sizes only').conflicts([
        'verbose',
        'walDir',
      ]),
    )
    .option('--color <when>', colorChoices.join(', '), oneOf(colorChoices)('--color'), 'auto')
    .addHelpText('after', more);
  return addEntryFilters(command).action(async (paths: readonly string[], flags: InspectFlags & EntriesFlags) => {
    const [first = '', ...others] = paths;
    if (flags.follow !== true) {
      refuseFilters(command);
      process.exitCode = await (await import('../run/inspect.ts')).inspectFiles(paths, flags);
    } else if (others.length > 0) throw new UsageError('--follow', 'only one log can be followed', 'name one path');
    else process.exitCode = await (await import('../run/entries.ts')).followEntries(first, flags);
  });
}

function refuseFilters(command: Command): void {
  const { options } = addEntryFilters(new Command());
  const given = options.find((option) => command.getOptionValue(option.attributeName()) !== undefined);
  if (given !== undefined)
    throw new UsageError(given.long, 'it chooses entries', 'use etcdoc entries, or add --follow');
}
