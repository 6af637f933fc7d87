import { Command, Option } from 'commander';
import { addActionFlags, addConnectionFlags } from '../options/connection-flags.ts';
import { addDefragFlags } from '../options/defrag-settings.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { version } from '../process/version.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Defragment all members', 'etcdoc defrag --cluster'],
    ['Only members that use over 80% of their quota', "etcdoc defrag --cluster --defrag-rule 'dbQuotaUsage > 0.8'"],
  ],
  notes: [
    'Members are defragmented one at a time, the leader last, and each must catch up before the next starts. Nothing starts while a voter is missing. The health, id, leader, revision, term, index and size of each member are printed before and after.',
    'On a terminal, defrag shows its plan and asks. Elsewhere it runs without --yes, so that a CronJob can use it. It accepts the flags of etcdctl defrag and etcd-defrag, and the ETCD_DEFRAG_* variables.',
  ],
  exitCodes: [
    ['0', 'done, or nothing to do'],
    ['1', 'a member failed, the cluster was unhealthy, or the plan was not confirmed'],
    ['2', 'invalid usage or configuration'],
    ['3', 'all members are unreachable'],
  ],
};

const withoutEffect = [
  '-w, --write-out <format>',
  '--debug [bool]',
  '--hex [bool]',
  '--max-recv-bytes <bytes>',
  '--max-request-bytes <bytes>',
];

export function defragCommand(): Command {
  const command = new Command('defrag')
    .description('defragment members to free disk space')
    .version(version, '--version', 'print the version');
  addHelp(addDefragFlags(addActionFlags(command)), help);
  addConnectionFlags(command);
  // As etcdctl and etcd-defrag have them.
  const optionOf = (name: string) => command.options.find(({ long }) => long === name);
  const srv = optionOf('--discovery-srv');
  if (srv !== undefined) Object.assign(srv, { short: '-d', flags: `-d, ${srv.flags}` });
  Object.assign(optionOf('--insecure-skip-tls-verify') ?? {}, { optional: true });
  for (const flag of withoutEffect)
    command.addOption(new Option(flag, 'accepted for etcdctl compatibility and ignored').hideHelp());
  return runBy(command, async () => (await import('../run/defrag.ts')).defrag);
}
