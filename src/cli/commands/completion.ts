import { Command } from 'commander';
import { cleanLines } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import { addHelp } from '../options/help.ts';
import { print } from '../process/standard-output.ts';
import { completionScripts } from '../run/completion.ts';

export function completionCommand(): Command {
  const shells = Object.keys(completionScripts);
  return addHelp(new Command('completion'), {
    examples: [['Enable completion in this bash session', 'source <(etcdoc completion bash)']],
  })
    .description('print a shell completion script')
    .argument('<shell>', shells.join(', '))
    .action(async (shell: string, _flags: unknown, command: Command) => {
      const script = completionScripts[shell];
      if (script === undefined) throw new UsageError(`unknown shell ${shell}`, `valid values are ${shells.join(', ')}`);
      await print(cleanLines(script(command.parent ?? command)));
    });
}
