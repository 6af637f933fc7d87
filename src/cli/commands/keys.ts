import { Command, Option } from 'commander';
import { keyOrders } from '../../model/basics/key-order.ts';
import { UsageError } from '../../text/errors.ts';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { count, oneOf } from '../options/parsers.ts';
import type { KeysFlags } from '../run/keys.ts';

const help: HelpSections = {
  examples: [
    ['List keys by prefix', 'etcdoc keys /registry/pods/'],
    ['List a Kubernetes resource in one namespace (short names work)', 'etcdoc keys deploy/shop'],
    ['Find the largest values', 'etcdoc keys --sort size --limit 20'],
    ['Sort a snapshot by the size of all versions of each key', 'etcdoc keys --file backup.db --sort total'],
  ],
  notes: ['No value is printed. A running cluster is read in small pages, all at one revision.'],
  exitCodes: [
    ['0', 'the list was printed, even if it is empty'],
    ['2', 'invalid usage, or the file does not exist'],
    ['3', 'the list is incomplete: the cluster is unreachable, or the file is damaged or changed while it was read'],
  ],
};

export function keysCommand(): Command {
  const ofKeys = ['long', 'sort', 'deleted'];
  const command = new Command('keys')
    .description('list keys in the cluster or in a snapshot')
    .argument('[prefix]', 'a key prefix or a Kubernetes resource; all keys by default')
    .option('-l, --long', 'show size, writes and revision; with --file also versions and their total size')
    .option('--sort <by>', `${keyOrders.join(', ')}; numbers sort largest first`, oneOf(keyOrders)('--sort'), 'key')
    .option('--limit <count>', 'print at most this many keys', count('--limit'))
    .option('--after <key>', 'continue after this key')
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option('--file <path>', 'read a snapshot (also compressed), database or data directory instead of the cluster')
    .option('--deleted', 'include deleted keys whose versions are still in the file')
    .addOption(new Option('--buckets', 'list the buckets of the file').conflicts([...ofKeys, 'bucket']))
    .addOption(new Option('--bucket <name>', 'list the names and sizes in one bucket').conflicts(ofKeys));
  addHelp(command, help);
  return addConnectionFlags(command).action(async (prefix: string | undefined, flags: KeysFlags) => {
    refuseImpossible(prefix, flags);
    process.exitCode = await (await import('../run/keys.ts')).listKeys(prefix, flags);
  });
}

function refuseImpossible(prefix: string | undefined, { file, buckets, bucket, deleted, sort }: KeysFlags): void {
  const ofBuckets = (buckets && '--buckets') || (bucket !== undefined && '--bucket');
  if (ofBuckets && prefix !== undefined) throw new UsageError(ofBuckets, 'it takes no prefix', `remove ${prefix}`);
  const ofFile = ofBuckets || (deleted && '--deleted') || (['versions', 'total'].includes(sort) && `--sort ${sort}`);
  if (ofFile && file === undefined)
    throw new UsageError(
      ofFile,
      'a running etcd does not report that',
      'take a snapshot (etcdoc snapshot FILE) and add --file FILE',
    );
}
