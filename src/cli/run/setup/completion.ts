import type { Command, Option } from 'commander';
import { diagnosticArguments, diagnosticIds } from '../../../model/core/diagnostic.ts';

export const completionScripts: Readonly<Record<string, (program: Command) => string>> = { bash, zsh, fish };

type CommandInfo = ReturnType<typeof listCommands>[number];

function listCommands(program: Command) {
  return program.commands.map((command) => ({
    name: command.name(),
    help: command.description(),
    options: command.options,
    values: listPositionals(command.name()),
  }));
}

function listPositionals(name: string): readonly string[] {
  if (name === 'diagnose') return diagnosticIds;
  return name === 'completion' ? Object.keys(completionScripts) : [];
}

/** These diagnostics take a name that only etcd knows, so nothing can be completed after them. */
const idsWithArgument = Object.keys(diagnosticArguments);

const listFlags = (options: readonly Option[]) =>
  options.flatMap(({ short, long }) => [short, long]).filter((flag) => flag !== undefined);

function bash(program: Command): string {
  const commands = listCommands(program);
  const cases = commands.map(
    ({ name, options, values }) => `    ${name}) words="${[...values, ...listFlags(options)].join(' ')}" ;;`,
  );
  return `_etcdoc() {
  local current=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD-1]} words
  case $previous in
    ${listFileFlags(commands).join('|')}) COMPREPLY=($(compgen -f -- "$current")); return ;;
  esac
  case "\${COMP_WORDS[1]} $previous" in
    ${idsWithArgument.map((id) => `"diagnose ${id}"`).join('|')}) COMPREPLY=(); return ;;
  esac
  case \${COMP_WORDS[1]} in
${cases.join('\n')}
    *) words="${commands.map(({ name }) => name).join(' ')} --help --version" ;;
  esac
  if [ "$COMP_CWORD" -eq 1 ]; then words="${commands.map(({ name }) => name).join(' ')} --help --version"; fi
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _etcdoc etcdoc
`;
}

function zsh(program: Command): string {
  const commands = listCommands(program);
  const cases = commands.map(({ name, options, values }) => {
    const specs = options.map((option) =>
      quote(`${option.long}[${escapeZsh(option.description)}]${formatZshValue(option)}`),
    );
    const rest = values.length > 0 ? ` ${quote(`*:value:(${values.join(' ')})`)}` : ` ${quote('*:file:_files')}`;
    return `    ${name}) _arguments ${specs.join(' ')}${rest} ;;`;
  });
  return `#compdef etcdoc
_etcdoc() {
  local -a commands
  commands=(${commands.map(({ name, help }) => quote(`${name}:${escapeZsh(help)}`)).join(' ')})
  if (( CURRENT == 2 )); then _describe command commands; return; fi
  local name=$words[2]
  case "$name $words[CURRENT-1]" in
    ${idsWithArgument.map((id) => `"diagnose ${id}"`).join('|')}) _message ${quote('a name')}; return ;;
  esac
  shift words; (( CURRENT-- ))
  case $name in
${cases.join('\n')}
  esac
}
# A file in fpath is loaded by the first completion, which it then also has to answer.
if [[ $funcstack[1] = _etcdoc ]]; then _etcdoc "$@"; else compdef _etcdoc etcdoc; fi
`;
}

function fish(program: Command): string {
  const lines = listCommands(program).flatMap(({ name, help, options, values }) => {
    const inCommand = `__fish_seen_subcommand_from ${name}`;
    const exception = name === 'diagnose' ? `; and not __fish_prev_arg_in ${idsWithArgument.join(' ')}` : '';
    const flags = options.map((option) => {
      const short = option.short === undefined ? '' : ` -s ${option.short.slice(1)}`;
      const completion = takesPath(option) ? ' -r -F' : ' -x';
      const value = option.required ? completion : '';
      return `${quote(inCommand)}${short} -l ${option.long?.slice(2)}${value} -d ${quote(option.description)}`;
    });
    const positionals = values.length > 0 ? [`${quote(inCommand + exception)} -f -a ${quote(values.join(' '))}`] : [];
    const rules = [`__fish_use_subcommand -f -a ${name} -d ${quote(help)}`, ...flags, ...positionals];
    return rules.map((rule) => `complete -c etcdoc -n ${rule}`);
  });
  return `${lines.join('\n')}\n`;
}

const takesPath = (option: Option) => /<(file|dir)>/.test(option.flags);
const listFileFlags = (commands: readonly CommandInfo[]) => [
  ...new Set(commands.flatMap(({ options }) => options.filter(takesPath).map(({ long }) => long))),
];
const formatZshValue = (option: Option) => (option.required ? `:value:${takesPath(option) ? '_files' : ''}` : '');
const quote = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;
const escapeZsh = (text: string) => text.replace(/[[\]:]/g, (character) => `\\${character}`);
