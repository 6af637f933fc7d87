import { Command } from 'commander';
import { addHelp, type HelpSections } from '../options/help.ts';
import { oneOf } from '../options/parsers.ts';
import { addFlags } from '../options/read-settings.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [['Show the endpoints and certificates that were found', 'sudo etcdoc discover']],
  exitCodes: [
    ['0', 'etcd was found; other commands use it when no endpoint is given'],
    ['1', 'no etcd was found'],
    ['2', 'invalid usage'],
    ['3', 'the result could not be written'],
  ],
};

export function discoverCommand(): Command {
  const command = new Command('discover')
    .description('show how etcd and its certificates are found on this host')
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text');
  addHelp(addFlags(command, ['hostRoot']), help);
  return runBy(command, async () => (await import('../run/discover.ts')).discoverHere);
}
