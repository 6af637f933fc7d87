import { getOwn } from '../../../util/json.ts';
import { splitCommandLine } from '../command-line.ts';

export type UnitAssignment = { readonly section: string; readonly key: string; readonly value: string };

export function parseUnitAssignments(text: string): UnitAssignment[] {
  const assignments: UnitAssignment[] = [];
  let section = '';
  for (const line of joinContinuedLines(text)) {
    section = /^\[(.*)\]$/.exec(line)?.[1] ?? section;
    const [, key, value] = /^([^=[]*?)\s*=\s*(.*)$/s.exec(line) ?? [];
    if (key && value !== undefined) assignments.push({ section, key, value });
  }
  return assignments;
}

/** Joins continued lines and drops comments. A comment is never continued, and does not end a continued line. */
function joinContinuedLines(text: string): string[] {
  const lines: string[] = [];
  let pending = '';
  for (const line of text.split(/\r?\n|\r/)) {
    if (/^\s*[#;]/.test(line)) continue;
    const joined = pending + line;
    // An escaped backslash does not continue the line.
    const isContinued = (/\\*$/.exec(line)?.[0].length ?? 0) % 2 === 1;
    pending = isContinued ? `${joined.slice(0, -1)} ` : '';
    if (!isContinued) lines.push(joined.trim());
  }
  return pending === '' ? lines : [...lines, pending.trim()];
}

/**
 * Splits a setting into unquoted, unescaped words, and stops at the first malformed one. An unknown escape is kept as
 * it is, or counts as malformed if `isStrict` is set.
 */
export function splitUnitValue(
  text: string,
  { isStrict = false }: { readonly isStrict?: boolean | undefined } = {},
): string[] {
  const rawWords = splitRawWords(text);
  const malformedIndex = isStrict ? rawWords.findIndex((word) => unknownEscape.test(word)) : -1;
  return rawWords.slice(0, malformedIndex < 0 ? undefined : malformedIndex).map(unquoteWord);
}

/** Splits a setting into words that keep their quotes and escapes. */
function splitRawWords(text: string): string[] {
  const next = /\s*((?:[^\s"'\\]|\\[\s\S]|"(?:[^"\\]|\\[\s\S])*"|'(?:[^'\\]|\\[\s\S])*')+)(?=\s|$)/y;
  const words: string[] = [];
  for (let word = next.exec(text)?.[1]; word !== undefined; word = next.exec(text)?.[1]) words.push(word);
  return words;
}

const unquoteWord = (word: string): string =>
  word.replace(
    /"((?:[^"\\]|\\[\s\S])*)"|'((?:[^'\\]|\\[\s\S])*)'|((?:[^"'\\]|\\[\s\S])+)/g,
    (_, double, single, bare) => unescapeText(double ?? single ?? bare),
  );

const escapedCharacters: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  s: ' ',
  '\\': '\\',
  '"': '"',
  "'": "'",
};
const escapes = /\\(?:x([\da-fA-F]{2})|([0-3][0-7]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([\s\S]))/g;
const unknownEscape = /(?<!\\)(?:\\\\)*\\(?!x[\da-fA-F]{2}|[0-3][0-7]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|[abfnrtvs\\"'])/;

const unescapeText = (text: string): string =>
  text.replace(escapes, (match, hex, octal, short, long, letter) => {
    if (letter !== undefined) return escapedCharacters[letter] ?? match;
    const code = octal === undefined ? Number.parseInt(hex ?? short ?? long, 16) : Number.parseInt(octal, 8);
    return code > 0 && code <= 0x10ffff ? String.fromCodePoint(code) : match;
  });

type CommandContext = {
  /** Expands the specifiers in a text. */
  readonly expand: (text: string) => string;
  readonly environment: Readonly<Record<string, string>>;
};

/** Returns the arguments of the first command in an `ExecStart=` line, or of the script in `sh -c '...'`. */
export function parseExecStart(line: string, { expand, environment }: CommandContext): string[] {
  const [, prefixes = '', command = ''] = /^([-@:+!|]*)([\s\S]*)$/.exec(line) ?? [];
  const rawWords = splitRawWords(command);
  const end = rawWords.indexOf(';');
  const firstCommand = rawWords.slice(0, end < 0 ? undefined : end);
  const unquoted = firstCommand.map((word) => expand(word === '\\;' ? ';' : unquoteWord(word)));
  // With the `@` prefix, the second word is the process's argv[0].
  const words = prefixes.includes('@') ? unquoted.toSpliced(1, 1) : unquoted;
  const args = prefixes.includes(':') ? words : words.flatMap((word) => expandVariables(word, environment));
  const isScript = /(^|\/)(ba|da)?sh$/.test(args[0] ?? '') && args[1] === '-c';
  return isScript ? splitScript(args[2] ?? '', environment) : args;
}

/** systemd splits `$NAME` into words, but not `${NAME}`, and expands only the latter within a word. */
function expandVariables(word: string, environment: CommandContext['environment']): string[] {
  const bareName = /^\$(?![{$])([\s\S]*)$/.exec(word)?.[1];
  if (bareName !== undefined) return splitVariableValue(getOwn(environment, bareName) ?? '');
  return [
    word.replace(/\$(?:\$|\{(\w+)\})/g, (_, name?: string) =>
      name === undefined ? '$' : (getOwn(environment, name) ?? ''),
    ),
  ];
}

/** In a variable's value, a quote need not be closed, and a backslash only makes the next character literal. */
function splitVariableValue(value: string): string[] {
  const part = /"((?:[^"\\]|\\[\s\S]?)*)(?:"|$)|'((?:[^'\\]|\\[\s\S]?)*)(?:'|$)|((?:[^\s"'\\]|\\[\s\S]?)+)/g;
  const words = value.match(new RegExp(`(?:${part.source})+`, 'g')) ?? [];
  return words.map((word) =>
    word.replace(part, (_, double, single, bare) => (double ?? single ?? bare).replace(/\\([\s\S]?)/g, '$1')),
  );
}

/** Only removes quotes and redirections, and expands variables. No shell runs. */
const splitScript = (script: string, environment: CommandContext['environment']): string[] =>
  splitCommandLine(script.replace(/\s(?:\d?>>?|&>>?|<)\s*(?:&[\d-]|"[^"]*"|'[^']*'|[^\s;|&]+)|\s\|\s[^"']*$/g, '')).map(
    (word) =>
      word.replace(/\$(?:\{(\w+)\}|([A-Za-z_]\w*))/g, (_, braced, bare) => getOwn(environment, braced ?? bare) ?? ''),
  );

/**
 * Parses an `EnvironmentFile=`. Unlike a shell, systemd expands no variables and does not accept `export`. A quoted
 * value can span lines.
 */
export function parseUnitEnvFile(text: string): Record<string, string> {
  const values: Record<string, string> = {};
  let rest = text.replaceAll('\r\n', '\n');
  while (rest !== '') {
    const [line, name] = /^[^\S\n]*(?:[#;].*\n?|([^=\n]*)=|.*\n?)/.exec(rest) ?? [rest];
    rest = rest.slice(line.length);
    if (name === undefined) continue;
    const { value, length } = parseLeadingValue(rest);
    rest = rest.slice(length);
    if (/^[A-Za-z_]\w*$/.test(name.trim())) values[name.trim()] = value;
  }
  return values;
}

/** Returns the value at the start of `text`, and the number of characters consumed. */
function parseLeadingValue(text: string): { readonly value: string; readonly length: number } {
  let value = '';
  let offset = 0;
  const consume = (part: RegExp): string | undefined => {
    part.lastIndex = offset;
    const [match, inner = ''] = part.exec(text) ?? [];
    offset += match?.length ?? 0;
    return match === undefined ? undefined : inner;
  };
  // Quotes are special only until the first unquoted character.
  for (;;) {
    consume(/[^\S\n]+/y);
    const single = consume(/'([^']*)'?/y);
    const double = single === undefined ? consume(/"((?:[^"\\]|\\[\s\S])*)"?/y) : undefined;
    if (single === undefined && double === undefined) break;
    value += single ?? double?.replace(/\\(?:\n|(["\\`$]))/g, '$1');
  }
  const bare = consume(/((?:[^\\\n]|\\[\s\S]|\\$)*)\n?/y) ?? '';
  const [trimmed = ''] = /^(?:\s*(?:\\[\s\S]|[^\s\\]))*/.exec(bare) ?? [];
  return { value: value + trimmed.replace(/\\(?:\n|([\s\S]))/g, '$1'), length: offset };
}
