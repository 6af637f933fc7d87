import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { diagnosticArguments, diagnosticIds, isDiagnosticId } from '../../../model/core/diagnostic.ts';
import { UsageError } from '../../../text/errors.ts';
import { type DiagnosticRequest, diagnosticEntries } from '../../../tools/diagnostics/diagnostics.ts';
import { findClosestMatch, quoteShellArg, suggestValue } from '../../../util/strings.ts';
import { formatHelpCommand, pointToHelp } from '../../options/help-pointer.ts';

/** Splits the arguments into diagnostics and log files. */
export function parseDiagnoseArgs(args: readonly string[]) {
  const takesFiles = listFlagOwners('--log-file').some((id) => args.includes(id));
  const [requested, files]: [DiagnosticRequest[], string[]] = [[], []];
  const rest = args.values();
  for (const arg of rest) {
    if (isDiagnosticId(arg)) requested.push(readRequest({ id: arg }, rest));
    else if (takesFiles && (existsSync(arg) || /[/.]|^-$/.test(arg))) files.push(arg);
    else throw unknownDiagnosticError(arg);
  }
  return { requested, files };
}

/** An option without effect is an error, because the user would assume that it was applied. */
export function rejectUnusedOptions(command: Command, requested: readonly DiagnosticRequest[]): void {
  for (const option of command.options) {
    const { long = '' } = option;
    if (command.getOptionValueSource(option.attributeName()) !== 'cli' || alwaysAccepted.includes(long)) continue;
    const ids = listFlagOwners(long);
    if (ids.length === 0 || requested.some(({ id }) => ids.includes(id))) continue;
    const hint = `remove it, or run ${ids.join(' or ')}`;
    const error = new UsageError(long, `it applies only to diagnose ${ids.join(' and ')}`, hint);
    throw pointToHelp(error, formatHelpCommand('diagnose', ...ids.slice(0, 1)));
  }
}

export function unknownDiagnosticError(id: string): UsageError {
  const toError = (hint: string, ...topic: string[]) =>
    pointToHelp(new UsageError(`unknown diagnostic ${id}`, hint), formatHelpCommand(...topic));
  if (/[/.]/.test(id) && existsSync(id))
    return toError(`to read that file, use etcdoc inspect ${quoteShellArg(id)}`, 'inspect');
  const closest = findClosestMatch(id, diagnosticIds);
  return toError(suggestValue(id, diagnosticIds), 'diagnose', ...(closest === undefined ? [] : [closest]));
}

/** Scripts pass these to every diagnostic. */
const alwaysAccepted = ['--yes', '--window'];

const listFlagOwners = (flag: string): string[] =>
  diagnosticEntries.filter(({ flags }) => flags?.includes(flag)).map(({ id }) => id);

function readRequest({ id }: DiagnosticRequest, rest: Iterator<string, undefined>): DiagnosticRequest {
  const name = diagnosticArguments[id];
  if (name === undefined) return { id };
  const argument = rest.next().value;
  if (argument) return { id, argument };
  const error = new UsageError(`diagnose ${id}`, `${name} is missing`, `use diagnose ${id} ${name}`);
  throw pointToHelp(error, formatHelpCommand('diagnose', id));
}
