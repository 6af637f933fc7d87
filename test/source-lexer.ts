/**
 * A source file reduced to what a rule needs: code without comments, where the n-th string literal reads `"n"`, and templates, in which
 * each expression reads `${}`.
 */
export type Lexed = {
  readonly code: string;
  readonly strings: readonly string[];
  readonly templates: readonly string[];
};

/**
 * Splits TypeScript into code, strings, templates and the rest. Regular expressions are dropped; of templates the code keeps the
 * expressions. Quotes that no quote on their line closes are text between JSX tags and are dropped too.
 */
export function lex(text: string): Lexed {
  const strings: string[] = [];
  const templates: string[] = [];
  /** Templates whose end has not come, the innermost last. */
  const open: string[] = [];
  const braces: ('brace' | 'template')[] = [];
  let code = '';
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match !== null) at += match[0].length;
    return match;
  };
  const templateText = (): void => {
    const chunk = take(templateChunk)?.[0] ?? '';
    const text = (open.pop() ?? '') + chunk;
    if (chunk.endsWith('${')) {
      braces.push('template');
      open.push(`${text}}`);
    } else templates.push(text.replace(/`$/, ''));
  };
  while (at < text.length) {
    code += take(plainCode)?.[0] ?? '';
    if (take(comment) !== null) {
      code += ' ';
      continue;
    }
    const quoted = take(string);
    if (quoted !== null) {
      code += `"${strings.length}"`;
      strings.push(quoted[1] ?? quoted[2] ?? '');
      continue;
    }
    if (regexMayStart(code) && take(regex) !== null) {
      code += ' 0 ';
      continue;
    }
    const character = text[at++] ?? '';
    if (character === '`') {
      open.push('');
      templateText();
    } else if (character === '{') braces.push('brace');
    else if (character === '}' && braces.pop() === 'template') {
      code += ' ';
      templateText();
      continue;
    }
    code += character.replace(/["'`]/, ' ');
  }
  return { code, strings, templates };
}

const plainCode = /[^/'"`{}]+/y;
const comment = /\/\/[^\n]*|\/\*[\s\S]*?(?:\*\/|$)/y;
const string = /'((?:[^'\\\n]|\\[\s\S])*)'|"((?:[^"\\\n]|\\[\s\S])*)"/y;
const templateChunk = /(?:[^`\\$]|\\[\s\S]|\$(?!\{))*(?:`|\$\{|$)/y;
const regex = /\/(?![*/])(?:[^/\\[\n]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\/[a-z]*/y;

/** A slash after a value divides; after an operator or a keyword it opens a regular expression. */
function regexMayStart(code: string): boolean {
  const before = code.slice(-40).trimEnd();
  return (
    before === '' ||
    /[=(,:[!&|?{};+\-*%~^]$/.test(before) ||
    /(?:=>|\b(?:return|typeof|case|in|of|void|await))$/.test(before)
  );
}
