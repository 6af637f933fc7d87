import { Command, Option } from 'commander';
import { parseDuration } from '../../text/duration.ts';
import { UsageError } from '../../text/errors.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { count, type MomentOrClock, momentOrAge, momentOrClock, oneOf, type Parser } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Find who deleted a key, and when', 'etcdoc entries /var/lib/etcd --key /registry/pods/shop/web-1 --kind delete'],
    [
      'List the writes to a resource in a period',
      'etcdoc entries /var/lib/etcd --prefix configmaps/ci --from 14:00 --to 14:05',
    ],
    ['Follow one writer', 'etcdoc entries /var/lib/etcd --follow --writer kubectl-edit'],
  ],
  notes: [
    'The WAL of one member contains every write to the cluster. --key also matches range deletes and lease expiry. No request is sent to etcd, and no value is printed.',
    'The WAL has no timestamps. Times are in UTC and come from the Kubernetes objects in it, so every entry that could be in the requested period is shown.',
  ],
  exitCodes: [
    ['0', 'the WAL was read, even if no entry matched'],
    ['2', 'invalid usage, or no WAL was found'],
    ['3', 'the WAL is damaged, so entries can be missing'],
  ],
};

export function entriesCommand(): Command {
  const command = new Command('entries')
    .description('list or follow WAL entries')
    .argument('<path>', 'a data directory or WAL directory; the member can be running')
    .option('-f, --follow', 'print new entries as they are written; add --from to include past ones')
    .option(
      '-o, --output <format>',
      'text, or json with one entry per line',
      oneOf(['text', 'json'])('--output'),
      'text',
    );
  addHelp(command, help);
  return runBy(addEntryFilters(command), async () => (await import('../run/entries.ts')).listEntries);
}

/** Gives a command the flags that choose entries of a log. */
export const addEntryFilters = (command: Command): Command =>
  command
    .addOption(new Option('--key <key>', 'only writes to this key').conflicts('prefix'))
    .option('--prefix <prefix>', 'only keys with this prefix, or a Kubernetes resource such as pods/shop')
    .option('--kind <kinds>', 'comma-separated: put, delete, transaction, compaction, lease-revoke, election, ...')
    .option('--writer <name>', 'only this Kubernetes field manager or etcd user')
    .option('--from <time>', 'start at this time (UTC) or age, such as 14:02 or 10m', time('--from'))
    .option('--to <time>', 'stop at this time', time('--to'))
    .option('--from-index <index>', 'start at this raft index', index('--from-index'))
    .option('--to-index <index>', 'stop at this raft index', index('--to-index'))
    .addOption(new Option('--from-snapshot', "start after the member's last raft snapshot").conflicts('fromIndex'))
    .option('--limit <count>', 'print at most this many entries', count('--limit'));

const time: Parser<MomentOrClock> = (from) => (text) =>
  parseDuration(text) === undefined ? momentOrClock(from)(text) : momentOrAge(from)(text);

const index: Parser<number> = (from) => (text) => {
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(from, `invalid index "${text}"`, 'use an integer');
  return Number(text);
};
