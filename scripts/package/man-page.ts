import type { Command, Option } from 'commander';
import { listConfigCandidates } from '../../src/cli/options/config-file.ts';
import { describeOption, readHelp } from '../../src/cli/options/help.ts';
import { listVariableNames } from '../../src/cli/options/read-settings.ts';
import { allSettings, type SettingDefinition, type SettingKey } from '../../src/cli/options/settings.ts';
import { formatDiagnosticUsage } from '../../src/model/core/diagnostic.ts';
import { diagnosticEntries } from '../../src/tools/diagnostics/diagnostics.ts';
import { bold, entry, escapeRoff, italic, paragraph, section, subsection } from './roff.ts';

/** Renders etcdoc(1) from the commands' help and the setting definitions. */
export function renderManPage(program: Command, version: string, date: Date): string {
  const { commands } = program;
  const lines = [
    `.TH ETCDOC 1 ${date.toISOString().slice(0, 10)} ${escapeRoff(`"etcdoc ${version}"`).replaceAll('\\(dq', '"')} "User Commands"`,
    section('Name'),
    `etcdoc \\- ${escapeRoff(program.description())}`,
    section('Synopsis'),
    `${bold('etcdoc')} [${italic('command')}] [${italic('options')}]`,
    section('Description'),
    'Without a command, etcdoc starts the live monitor on a terminal and prints its help elsewhere.',
    section('Options'),
    ...program.createHelp().visibleOptions(program).map(renderOption),
    section('Commands'),
    ...commands.flatMap((command) => [
      ...renderCommand(command),
      ...(readHelp(command).notes ?? []).map((note) => paragraph(escapeRoff(note))),
    ]),
    section('Diagnostics'),
    ...diagnosticEntries.flatMap(renderDiagnostic),
    ...[...groupSharedOptions(program)].flatMap(([heading, options]) => [
      section(toGroupName(heading)),
      ...options.map(renderOption),
    ]),
    section('Environment'),
    'A flag overrides its variable, which overrides its key in the config file.',
    ...(Object.keys(allSettings) as SettingKey[]).map(renderSetting),
    entry(bold('ETCDOC_CONFIG'), `same as ${bold('--config')}`),
    entry(bold('NO_COLOR'), 'disables colour if it is not empty'),
    section('Files'),
    ...listConfigCandidates(undefined, { HOME: '~' }).map(({ file }) =>
      entry(italic(file), 'the config file; the first one that exists is read'),
    ),
    entry(italic('/etc/etcdoc/etcdoc.env'), `the variables of the service ${bold('etcdoc.service')}`),
    section('Exit status'),
    ...commands.flatMap((command) => {
      const codes = (readHelp(command).exitCodes ?? []).map(([code, meaning]) =>
        entry(bold(code), escapeRoff(meaning)),
      );
      return codes.length === 0 ? [] : [subsection(`etcdoc ${command.name()}`), ...codes];
    }),
    section('Examples'),
    ...[program, ...commands].flatMap((command) => readHelp(command).examples ?? []).map(renderExample),
    section('See also'),
    `${bold('etcdctl')}(1), ${bold('etcd')}(1), ${bold('systemctl')}(1)`,
  ];
  return `${lines.join('\n')}\n`;
}

function renderCommand(command: Command): readonly string[] {
  const help = command.createHelp();
  // The man page also documents the options that the default help hides.
  const options = [...new Set([...command.options, ...help.visibleOptions(command)])];
  const groups = new Set(options.flatMap(({ helpGroupHeading }) => helpGroupHeading ?? []));
  const argumentEntries = command.registeredArguments.map((argument) =>
    entry(italic(argument.name()), escapeRoff(argument.description)),
  );
  return [
    subsection(help.commandUsage(command)),
    escapeRoff(command.description()),
    ...argumentEntries,
    ...options.filter(({ helpGroupHeading }) => helpGroupHeading === undefined).map(renderOption),
    ...[...groups].map((heading) =>
      paragraph(`See also the options under ${bold(toGroupName(heading).toUpperCase())}.`),
    ),
  ];
}

function renderDiagnostic(diagnostic: (typeof diagnosticEntries)[number]): readonly string[] {
  const { summary, help, flags = [], examples } = diagnostic;
  return [
    subsection(`diagnose ${formatDiagnosticUsage(diagnostic)}`),
    escapeRoff(summary),
    paragraph(escapeRoff(help)),
    ...(flags.length === 0 ? [] : [paragraph(`Options: ${flags.map(bold).join(', ')}.`)]),
    ...examples.map(renderExample),
  ];
}

const renderExample = ([purpose, ...lines]: readonly [string, ...string[]]): string =>
  entry(escapeRoff(purpose), lines.map((line) => bold(line.trim())).join('\n.br\n'));

/** Groups the options that several commands share by their help heading. */
function groupSharedOptions(program: Command): ReadonlyMap<string, readonly Option[]> {
  const options = program.commands.flatMap((command) => command.options);
  const grouped = Map.groupBy(options, ({ helpGroupHeading }) => helpGroupHeading ?? '');
  grouped.delete('');
  return new Map(
    [...grouped].map(([heading, group]) => [
      heading,
      [...new Map(group.map((option) => [option.flags, option])).values()],
    ]),
  );
}

/** Turns `Connection options:` into `Connection`. */
const toGroupName = (heading: string) => heading.replace(/[ :].*$/, '');

function renderOption(option: Option): string {
  const flags = option.flags
    .split(/(<[^>]+>|\[[^\]]+\])/)
    .map((part) => (/^[<[]/.test(part) ? italic(part) : bold(part)));
  return entry(flags.join(''), escapeRoff(describeOption(option)));
}

function renderSetting(key: SettingKey): string {
  const { flag, config, help }: SettingDefinition = allSettings[key];
  const names = listVariableNames(key);
  if (flag === undefined) return entry(bold(config), `${escapeRoff(help)} (config file only)`);
  return entry(names.map(bold).join(', '), `${bold(flag.split(' ')[0] ?? '')}; ${bold(config)} in the config file`);
}
