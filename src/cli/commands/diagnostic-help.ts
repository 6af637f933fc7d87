import { Command } from 'commander';
import { formatDiagnosticUsage } from '../../model/core/diagnostic.ts';
import { diagnosticEntries } from '../../tools/diagnostics/diagnostics.ts';
import { addHelp, readHelp } from '../options/help.ts';
import { unknownDiagnosticError } from '../run/diagnose/diagnose-arguments.ts';

/** Returns a command whose help is the page of one diagnostic or, without an id, the list of them. */
export function createDiagnosePage(command: Command, id: string | undefined, showsAll: boolean): Command {
  if (id === undefined) return addDiagnosticList(command, showsAll);
  const entry = diagnosticEntries.find((candidate) => candidate.id === id);
  if (entry === undefined) throw unknownDiagnosticError(id);
  const { summary, help, examples, flags = [], isHeavy } = entry;
  const page = new Command(`etcdoc diagnose ${id}`)
    .usage(`[options] ${entry.argument ?? ''}`.trimEnd())
    .description(summary)
    .helpOption('-h, --help', 'print help');
  for (const option of command.options)
    if ([...flags, '--output', '--fail-on'].includes(option.long ?? '')) page.addOption(option);
  return addHelp(page, {
    details: isHeavy ? `${help} Expect extra load while it runs.` : help,
    examples,
    footer: 'Run etcdoc help connection for the connection options.',
  });
}

function addDiagnosticList(command: Command, showsAll: boolean): Command {
  const { omittedFlags = [], footer } = readHelp(command);
  const listed = diagnosticEntries.filter(({ isHidden }) => showsAll || !isHidden);
  const ownFlags = diagnosticEntries.flatMap(({ flags = [] }) => flags);
  return addHelp(command, {
    lists: [['Diagnostics:', listed.map((entry) => [formatDiagnosticUsage(entry), entry.summary])]],
    omittedFlags: [...omittedFlags, ...ownFlags],
    footer: `Run etcdoc help diagnose ID for the cost and the options of one diagnostic, and etcdoc help diagnose --all for all diagnostics and options. ${footer}`,
  });
}
