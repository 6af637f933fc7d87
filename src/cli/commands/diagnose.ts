import { existsSync } from 'node:fs';
import { Command } from 'commander';
import type { WantedDiagnostic } from '../../diagnostics/diagnostics.ts';
import {
  type DiagnosticId,
  diagnosticArguments,
  diagnosticIds,
  loadSizes,
  type ObjectEncoding,
  objectEncodings,
  usageOf,
} from '../../model/basics/diagnostic.ts';
import { suggestion } from '../../model/basics/did-you-mean.ts';
import { UsageError } from '../../text/errors.ts';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { addHelp } from '../options/help.ts';
import { oneOf, seconds } from '../options/parsers.ts';
import { since } from '../options/since.ts';
import type { DiagnoseFlags } from '../run/diagnose.ts';

export function diagnoseCommand(): Command {
  const command = new Command('diagnose')
    .description('run a diagnostic, or list them all')
    .argument('[id...]', diagnosticIds.map((id) => usageOf({ id, argument: diagnosticArguments[id] })).join(', '))
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option(
      '--fail-on <severity>',
      'lowest severity that exits with 1: warning or critical',
      oneOf(['warning', 'critical'])('--fail-on'),
      'critical',
    )
    .option('-w, --window <seconds>', 'how long to measure rates first', seconds(0.5)('--window'), 1)
    .option('--file <file>', 'object: read from this snapshot, database or data directory')
    .option('--show-value', 'object: print the whole object, except for Secrets')
    .option('--encode', 'object: convert a YAML or JSON file (or -) to its stored form')
    .option(
      '--encoding <name>',
      `object: format for --encode: ${objectEncodings.join(', ')}`,
      oneOf(objectEncodings)('--encoding'),
    )
    .option('--load <size>', `perf: load size: ${loadSizes.join(', ')}`, oneOf(loadSizes)('--load'), 's')
    .option('--duration <time>', 'perf: how long to write, such as 30s (60s)', seconds(1)('--duration'))
    .option('--yes', 'skip the confirmation')
    .option(
      '--log-file <file>',
      'logs: server log files, directories, archives or -; discovered by default',
      (file: string, before: readonly string[] = []) => [...before, file],
    )
    .option(
      '--since <time>',
      'logs: how far back to read, such as 2h or 2026-12-01 (one day; with --log-file everything, and 2h counts from the end of the log)',
      since('--since'),
    )
    .option('--compare <file>', 'keyspace: compare with an earlier -o json result or a recording')
    .option('--backups <dir>', 'backup: snapshot directory; discovered by default');
  addHelp(command, {
    examples: [
      ['List the diagnostics', 'etcdoc diagnose'],
      ['Find what fills the database', 'etcdoc diagnose keyspace'],
      ['Check that all members hold the same data', 'etcdoc diagnose hashkv'],
      ['Analyze a server log', 'etcdoc diagnose logs --log-file etcd.log'],
    ],
  });
  return addConnectionFlags(command).action(async (words: readonly string[], flags: DiagnoseFlags & EncodeFlags) => {
    const { wanted, files } = wantedIn(words, flags.logFile !== undefined);
    refuseUnused(command, wanted);
    if (flags.encode || flags.encoding) {
      const file = fileToEncode(wanted, flags);
      process.exitCode = await (await import('../run/encode-object.ts')).encodeObject(file, flags.encoding);
      return;
    }
    const { diagnose, listDiagnostics } = await import('../run/diagnose.ts');
    if (wanted.length === 0) await listDiagnostics(flags);
    else process.exitCode = await diagnose(wanted, { ...flags, logFile: flags.logFile?.concat(files) });
  });
}

type EncodeFlags = { readonly encode?: boolean | undefined; readonly encoding?: ObjectEncoding | undefined };

/** Bytes go to standard output, so that nothing else may be asked for. */
function fileToEncode(wanted: readonly WantedDiagnostic[], flags: DiagnoseFlags & EncodeFlags): string {
  if (!flags.encode) throw new UsageError('--encoding', 'it applies only with --encode', 'remove it, or add --encode');
  const file = wanted[0]?.argument;
  if (file === undefined || wanted.length > 1 || flags.file !== undefined || flags.showValue || flags.output !== 'text')
    throw new UsageError('--encode', 'it takes one file and prints no report', 'use diagnose object FILE --encode');
  return file;
}

/** ★ The diagnostics that an option is for; the others are for all. */
const usedBy: Readonly<Record<string, readonly DiagnosticId[]>> = {
  file: ['object'],
  showValue: ['object'],
  encode: ['object'],
  encoding: ['object'],
  load: ['perf'],
  duration: ['perf'],
  logFile: ['logs', 'clients'],
  since: ['logs', 'clients'],
  compare: ['keyspace'],
  backups: ['backup'],
};

/** An option without any effect is a mistake: the person believes that it was followed. */
function refuseUnused(command: Command, wanted: readonly WantedDiagnostic[]): void {
  for (const [name, ids] of Object.entries(usedBy)) {
    if (command.getOptionValueSource(name) !== 'cli' || wanted.some(({ id }) => ids.includes(id))) continue;
    const option = command.options.find((one) => one.attributeName() === name)?.long ?? name;
    throw new UsageError(
      option,
      `it applies only to diagnose ${ids.join(' and ')}`,
      `remove it, or run ${ids.join(' or ')}`,
    );
  }
}

/** Ids, each followed by its argument if it has one; and the files that a shell has made of a wildcard after --log-file. */
function wantedIn(words: readonly string[], takesFiles: boolean) {
  const [wanted, files]: [WantedDiagnostic[], string[]] = [[], []];
  const rest = words.values();
  for (const word of rest) {
    const id = diagnosticIds.find((one) => one === word);
    const name = id && diagnosticArguments[id];
    if (id === undefined) files.push(takesFiles && (existsSync(word) || /[/.]/.test(word)) ? word : unknown(word));
    else if (name === undefined) wanted.push({ id });
    else {
      const argument = rest.next().value;
      if (!argument) throw new UsageError(`diagnose ${id}`, `${name} is missing`, `use diagnose ${id} ${name}`);
      wanted.push({ id, argument });
    }
  }
  return { wanted, files };
}

function unknown(id: string): never {
  const isFile = /[/.]/.test(id) && existsSync(id);
  throw new UsageError(
    `unknown diagnostic ${id}`,
    isFile ? 'pass a log with --log-file' : suggestion(id, diagnosticIds),
  );
}
