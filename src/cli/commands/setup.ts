import { Command } from 'commander';
import { cleanLines } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import { getOwn } from '../../util/json.ts';
import { addHelp } from '../options/help.ts';
import { pointToHelp } from '../options/help-pointer.ts';
import { asEnum } from '../options/parsers.ts';
import { addFlags } from '../options/read-settings.ts';
import { addConnectionFlags, createOutputOption } from '../options/shared-flags.ts';
import { print } from '../process/standard-output.ts';
import { completionScripts } from '../run/setup/completion.ts';
import { setRunner } from './set-runner.ts';

export function createDiscoverCommand(): Command {
  const command = new Command('discover')
    .description('show how etcd and its certificates are found on this host')
    .addOption(createOutputOption());
  addHelp(addFlags(command, ['hostRoot']), {
    examples: [['Show the endpoints and certificates that were found', 'sudo etcdoc discover']],
    exitCodes: [
      ['0', 'etcd was found; other commands use it when no endpoint is given'],
      ['1', 'no etcd was found'],
      ['2', 'invalid usage'],
      ['3', 'a location that can hold the etcd was not read, or the result could not be written'],
    ],
  });
  return setRunner(command, async () => (await import('../run/setup/discover.ts')).runDiscoverCommand);
}

export function createEnvCommand(): Command {
  const command = new Command('env')
    .description('print the connection as ETCDCTL_* variables')
    .option('--shell <shell>', 'sh or fish (default: the calling shell)', asEnum(['sh', 'fish'])('--shell'));
  addHelp(command, {
    examples: [
      ['Use etcdctl without flags in bash, zsh or sh', 'eval "$(etcdoc env)"'],
      ['Do the same in fish', 'etcdoc env | source'],
    ],
    notes: [
      'The endpoints are all reachable voters, the leader last, which is the right order for etcdctl defrag. Run it again after a member goes down or comes back.',
      'A password is never printed: etcdctl reads ETCDCTL_PASSWORD or prompts for it. If HTTPS_PROXY is set, the members are added to NO_PROXY and no_proxy.',
    ],
  });
  return setRunner(addConnectionFlags(command), async () => (await import('../run/setup/env.ts')).runEnvCommand);
}

export function createCompletionCommand(): Command {
  const shells = Object.keys(completionScripts);
  return addHelp(new Command('completion'), {
    examples: [['Enable completion in this bash session', 'source <(etcdoc completion bash)']],
  })
    .description('print a shell completion script')
    .argument('<shell>', shells.join(', '))
    .action(async (shell: string, _flags: unknown, command: Command) => {
      const script = getOwn(completionScripts, shell);
      if (script === undefined)
        throw pointToHelp(new UsageError(`unknown shell ${shell}`, `valid values are ${shells.join(', ')}`));
      await print(cleanLines(script(command.parent ?? command)));
    });
}
