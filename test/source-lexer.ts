/**
 * The parts of a source file that the rules need. `code` has no comments, and its n-th string literal is replaced by
 * `"n"`. In `templates`, each expression is replaced by `${}`.
 */
export type LexedSource = {
  readonly code: string;
  readonly strings: readonly string[];
  readonly templates: readonly string[];
};

/**
 * Splits TypeScript into code, strings and templates. The code keeps the expressions of templates, but not regular
 * expressions. A quote that is not closed on its line is JSX text, and is dropped.
 */
export function lex(text: string): LexedSource {
  const strings: string[] = [];
  const templates: string[] = [];
  /** The unterminated templates, innermost last. */
  const openTemplates: string[] = [];
  const braces: ('brace' | 'template')[] = [];
  let code = '';
  let at = 0;
  const consume = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match !== null) at += match[0].length;
    return match;
  };
  const readTemplateText = (): void => {
    const chunk = consume(templateChunk)?.[0] ?? '';
    const text = (openTemplates.pop() ?? '') + chunk;
    if (chunk.endsWith('${')) {
      braces.push('template');
      openTemplates.push(`${text}}`);
    } else templates.push(text.replace(/`$/, ''));
  };
  while (at < text.length) {
    code += consume(plainCode)?.[0] ?? '';
    if (consume(comment) !== null) {
      code += ' ';
      continue;
    }
    const quoted = consume(string);
    if (quoted !== null) {
      code += `"${strings.length}"`;
      strings.push(quoted[1] ?? quoted[2] ?? '');
      continue;
    }
    if (canStartRegex(code) && consume(regex) !== null) {
      code += ' 0 ';
      continue;
    }
    const character = text[at++] ?? '';
    if (character === '`') {
      openTemplates.push('');
      readTemplateText();
    } else if (character === '{') braces.push('brace');
    else if (character === '}' && braces.pop() === 'template') {
      code += ' ';
      readTemplateText();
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

/** A slash after a value is a division. After an operator or a keyword, it starts a regular expression. */
function canStartRegex(code: string): boolean {
  const before = code.slice(-40).trimEnd();
  return (
    before === '' ||
    /[=(,:[!&|?{};+\-*%~^]$/.test(before) ||
    /(?:=>|\b(?:return|typeof|case|in|of|void|await))$/.test(before)
  );
}
