import { Command, Option } from 'commander';
import { keyOrders } from '../../model/basics/key-order.ts';
import { UsageError } from '../../text/errors.ts';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { count, oneOf } from '../options/parsers.ts';
import type { KeysFlags } from '../run/keys.ts';

const more = `
Examples:
  etcdoc keys /registry/pods/                 the names of all keys that begin so
  etcdoc keys namespaces                      a resource of Kubernetes; in one namespace: deployments/shop
  etcdoc keys --sort size --limit 20          the largest values
  etcdoc keys --file backup.db --sort total   by the bytes of all versions of a key
  etcdoc keys --file backup.db --buckets      then: --bucket members

No value is printed. A running cluster is asked for a few keys at a time, all at one revision.

Exit codes:
  0  the list is printed, also when it is empty
  2  wrong usage, or there is no such file
  3  the list is not whole: no member answers, or the file is damaged or was written meanwhile`;

export function keysCommand(): Command {
  const ofKeys = ['long', 'sort', 'deleted'];
  const command = new Command('keys')
    .description('list keys, of the cluster or of a file: names, sizes and versions')
    .argument('[prefix]', 'what the keys begin with, or a resource of Kubernetes; without it all keys')
    .option('-l, --long', 'with size, writes and revision; from a file also the versions and their total size')
    .option('--sort <by>', `${keyOrders.join(', ')}; the largest number first`, oneOf(keyOrders)('--sort'), 'key')
    .option('--limit <count>', 'print no more than so many', count('--limit'))
    .option('--after <key>', 'go on after this key')
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option('--file <path>', 'read a snapshot (also a packed one), a database or a data directory, and ask no etcd')
    .option('--deleted', 'also the deleted keys whose versions are still in the file')
    .addOption(new Option('--buckets', 'list the buckets of the file').conflicts([...ofKeys, 'bucket']))
    .addOption(new Option('--bucket <name>', 'list what one bucket holds: names and sizes').conflicts(ofKeys))
    .addHelpText('after', more);
  return addConnectionFlags(command).action(async (prefix: string | undefined, flags: KeysFlags) => {
    refuseImpossible(prefix, flags);
    process.exitCode = await (await import('../run/keys.ts')).listKeys(prefix, flags);
  });
}

function refuseImpossible(prefix: string | undefined, { file, buckets, bucket, deleted, sort }: KeysFlags): void {
  const ofBuckets = (buckets && '--buckets') || (bucket !== undefined && '--bucket');
  if (ofBuckets && prefix !== undefined) throw new UsageError(ofBuckets, 'it takes no prefix', `leave ${prefix} out`);
  const ofFile = ofBuckets || (deleted && '--deleted') || (['versions', 'total'].includes(sort) && `--sort ${sort}`);
  if (ofFile && file === undefined)
    throw new UsageError(
      ofFile,
      'a running etcd does not tell that',
      'take a snapshot (etcdoc snapshot FILE) and add --file FILE',
    );
}
