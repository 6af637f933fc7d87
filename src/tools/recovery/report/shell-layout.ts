import { tokenizeCommand } from '../../../text/step-lines.ts';
import { fillLines, measureWidth, type TextPiece } from '../../../text/width.ts';

const step = '  ';

/** Puts each command on a line of its own, and indents loops and groups. Only whitespace changes. */
export function splitCommands(script: string): string[] {
  const commands = listCommands(script);
  const lines: string[] = [];
  let indent = '';
  for (let command = commands.shift(); command !== undefined; command = commands.shift()) {
    if (command.startsWith('{ ') && commands[0]?.startsWith('}')) {
      lines.push(`${indent}${command} ${commands.shift()}`);
    } else if (/^(?:\{|do) /.test(command)) {
      lines.push(command.startsWith('{') ? `${indent}{` : `${lines.pop()} do`);
      commands.unshift(command.slice(command.indexOf(' ') + 1));
      indent += step;
    } else {
      if (/^(?:\}|done\b)/.test(command)) indent = indent.slice(step.length);
      lines.push(indent + command);
    }
  }
  return lines;
}

/** Wraps one command with a hanging indent. It prefers the line breaks that need no backslash. */
export function wrapShellLine(line: string, columns: number): string[] {
  const indent = line.slice(0, line.length - line.trimStart().length);
  if (measureWidth(line) <= columns) return [line];
  const room = columns - indent.length - step.length;
  const clauses = (line.match(clausePattern) ?? []).map((text) => ({ text: text.trim(), ending: '' }));
  const pieces = clauses.flatMap((clause) => splitClause(clause, room));
  return fillLines(pieces, room).map(({ text, ending }, index) => `${indent}${index > 0 ? step : ''}${text}${ending}`);
}

/** Splits after each `&&` and `;` that is neither quoted nor inside a command substitution. */
function listCommands(script: string): string[] {
  const commands: string[] = [];
  let words: string[] = [];
  let depth = 0;
  for (const { text } of tokenizeCommand(script)) {
    const unquoted = text.replace(quotedPattern, 'x');
    depth += unquoted.split('(').length - unquoted.split(')').length;
    words.push(text);
    if (depth > 0 || !(unquoted === '&&' || unquoted.endsWith(';'))) continue;
    commands.push(words.join(' '));
    words = [];
  }
  return words.length > 0 ? [...commands, words.join(' ')] : commands;
}

/** Splits a clause that does not fit into its arguments. A flag stays with its value. */
function splitClause(clause: TextPiece, columns: number): TextPiece[] {
  if (measureWidth(clause.text) <= columns) return [clause];
  const pieces: TextPiece[] = [];
  for (const { text, ending } of tokenizeCommand(clause.text)) {
    const isValue = /^--[\w-]+$/.test(pieces.at(-1)?.text ?? '') && !text.startsWith('-');
    // An operator must not start a line.
    const isAttached = isValue || /^(?:&&|\|\|?)$/.test(text);
    pieces.push({ text: isAttached ? `${pieces.pop()?.text} ${text}` : text, ending });
  }
  return pieces;
}

const quotedPattern = /'[^']*'|"(?:[^"\\]|\\.)*"|\\./g;

/** Matches up to and including the next unquoted `&&`, `||`, `|` or `;`, after which a line can end. */
const clausePattern = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^'"\\])+?(?:&& |\| |; |$)/g;
