import { Command } from 'commander';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { oneOf } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const more = `
Examples:
  eval "$(etcdoc env)"       bash, zsh and other POSIX shells; then: etcdctl endpoint status
  etcdoc env | source        fish

The endpoints are all voters that answer, the leader last: etcdctl defrag takes them in this order. Run it again when a member has gone
down or come back. A password is never printed: etcdctl takes it from ETCDCTL_PASSWORD, or asks.
Where HTTPS_PROXY is set, the hosts of the members are added to NO_PROXY and no_proxy: etcdctl would ask them through the proxy.`;

export function envCommand(): Command {
  const command = new Command('env')
    .description('the connection as ETCDCTL_* variables: eval "$(etcdoc env)", then etcdctl needs no flags')
    .option('--shell <shell>', 'sh or fish (the one that calls)', oneOf(['sh', 'fish'])('--shell'))
    .addHelpText('after', more);
  return runBy(addConnectionFlags(command), async () => (await import('../run/env.ts')).printExports);
}
