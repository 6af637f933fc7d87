import { Command } from 'commander';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { oneOf } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Use etcdctl without flags in bash, zsh or sh', 'eval "$(etcdoc env)"'],
    ['Do the same in fish', 'etcdoc env | source'],
  ],
  notes: [
    'The endpoints are all reachable voters, the leader last, which is the right order for etcdctl defrag. Run it again after a member goes down or comes back.',
    'A password is never printed: etcdctl reads ETCDCTL_PASSWORD or prompts for it. If HTTPS_PROXY is set, the members are added to NO_PROXY and no_proxy.',
  ],
};

export function envCommand(): Command {
  const command = new Command('env')
    .description('print the connection as ETCDCTL_* variables')
    .option('--shell <shell>', 'sh or fish; by default the calling shell', oneOf(['sh', 'fish'])('--shell'));
  addHelp(command, help);
  return runBy(addConnectionFlags(command), async () => (await import('../run/env.ts')).printExports);
}
