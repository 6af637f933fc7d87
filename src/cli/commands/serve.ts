import { Command } from 'commander';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { addFlags } from '../options/read-settings.ts';
import { daemonKeys } from '../options/settings.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Monitor the local member (one daemon per member)', 'etcdoc serve'],
    ['Monitor the whole cluster with one daemon', 'etcdoc serve --scope cluster'],
  ],
  notes: [
    'Each option also has an ETCDOC_* variable and a key under serve: in the config file. The daemon reloads that file when it changes, and on SIGHUP.',
  ],
  exitCodes: [
    ['0', 'stopped by SIGTERM or SIGINT'],
    ['2', 'invalid usage or configuration, the port is in use, or a certificate is unreadable'],
  ],
};

export function serveCommand(): Command {
  const command = new Command('serve').description('run the daemon: alerts on stdout, /health and /metrics');
  addHelp(addFlags(command, daemonKeys), help);
  return runBy(addConnectionFlags(command), async () => (await import('../run/serve.ts')).serve);
}
