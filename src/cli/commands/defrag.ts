import { Command, Option } from 'commander';
import { addActionFlags, addConnectionFlags } from '../options/connection-flags.ts';
import { addDefragFlags } from '../options/defrag-settings.ts';
import { version } from '../process/version.ts';
import { runBy } from './run-by.ts';

const more = `
Takes the flags of etcdctl defrag and of etcd-defrag, and the variables of the latter (ETCD_DEFRAG_*).
One member after the other, the leader last; each is in step again before the next one. Nothing is begun while a voter is missing.
On a terminal it shows its plan and asks; elsewhere the command is enough, so that a CronJob can run it.
Before and after the run it prints health, id, leader, revision, term, index and size of each member.

Exit codes:
  0  done, or nothing was to do
  1  a member failed, the cluster was not well, or nobody agreed
  2  wrong usage or configuration
  3  no member answers`;

const withoutEffect = [
  '-w, --write-out <format>',
  '--debug [yes]',
  '--hex [yes]',
  '--max-recv-bytes <bytes>',
  '--max-request-bytes <bytes>',
];

export function defragCommand(): Command {
  const command = new Command('defrag')
    .description('give unused space of the databases back to the disks')
    .version(version, '--version', 'print the version');
  addDefragFlags(addActionFlags(command)).addHelpText('after', more);
  addConnectionFlags(command);
  // As etcdctl and etcd-defrag have them.
  const optionOf = (name: string) => command.options.find(({ long }) => long === name);
  const srv = optionOf('--discovery-srv');
  if (srv !== undefined) Object.assign(srv, { short: '-d', flags: `-d, ${srv.flags}` });
  Object.assign(optionOf('--insecure-skip-tls-verify') ?? {}, { optional: true });
  for (const flag of withoutEffect)
    command.addOption(new Option(flag, 'of etcdctl; it changes nothing here').hideHelp());
  return runBy(command, async () => (await import('../run/defrag.ts')).defrag);
}
