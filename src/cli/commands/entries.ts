import { Command, Option } from 'commander';
import { parseDuration } from '../../text/duration.ts';
import { UsageError } from '../../text/errors.ts';
import { count, type MomentOrClock, momentOrAge, momentOrClock, oneOf, type Parser } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const more = `
Examples:
  etcdoc entries /var/lib/etcd --key /registry/pods/shop/web-1 --kind delete
  etcdoc entries /var/lib/etcd --prefix configmaps/ci --from 14:00 --to 14:05
  etcdoc entries /var/lib/etcd --follow --writer kubectl-edit
  etcdoc entries copy/member/wal --from-snapshot -o json

The log of one member has every write of the cluster. A key is also found in the delete of a range,
and at the end of its lease. No etcd is asked, and no value is printed.

The log has no clock: times come from the objects of Kubernetes in it, and are UTC. Every entry that
may lie in the wanted time is shown.

Exit codes:
  0  the log was read, also when no entry fits
  2  wrong usage, or there is no log
  3  entries may be missing: the log is damaged`;

export function entriesCommand(): Command {
  const command = new Command('entries')
    .description("single entries of etcd's log, past and coming: who wrote or deleted a key, and when")
    .argument('<path>', 'a data directory, also of a running member, or its log')
    .option('-f, --follow', 'print entries as they are written; past ones only with a beginning such as --from')
    .option('-o, --output <format>', 'text, or json: an entry a line', oneOf(['text', 'json'])('--output'), 'text')
    .addHelpText('after', more);
  return runBy(addEntryFilters(command), async () => (await import('../run/entries.ts')).listEntries);
}

/** Gives a command the flags that choose entries of a log. */
export const addEntryFilters = (command: Command): Command =>
  command
    .addOption(new Option('--key <key>', 'writes to this key').conflicts('prefix'))
    .option('--prefix <prefix>', 'writes to keys that begin so, or to a resource of Kubernetes, as pods/shop')
    .option('--kind <kinds>', 'comma list: put, delete, transaction, compaction, lease-revoke, election ...')
    .option('--writer <name>', 'a field manager of Kubernetes, or a user of etcd')
    .option('--from <time>', 'from this time of day (UTC), moment or age: 14:02, 10m', time('--from'))
    .option('--to <time>', 'up to this time', time('--to'))
    .option('--from-index <index>', 'from this raft index on', index('--from-index'))
    .option('--to-index <index>', 'up to this one', index('--to-index'))
    .addOption(new Option('--from-snapshot', "after the member's last snapshot of raft").conflicts('fromIndex'))
    .option('--limit <count>', 'end after so many', count('--limit'));

const time: Parser<MomentOrClock> = (from) => (text) =>
  parseDuration(text) === undefined ? momentOrClock(from)(text) : momentOrAge(from)(text);

const index: Parser<number> = (from) => (text) => {
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(from, `${text} is no index`, 'write a whole number');
  return Number(text);
};
