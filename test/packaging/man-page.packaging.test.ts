import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { renderManPage } from '../../scripts/package/man-page.ts';
import { escapeRoff } from '../../scripts/package/roff.ts';
import { createProgram } from '../../src/cli/command-line.ts';

const program = createProgram();
const page = renderManPage(program, '1.2.3', new Date('2026-12-17'));
const mandoc = (input: string, ...flags: readonly string[]) =>
  // mandoc uses backspaces to overstrike bold and underlined letters.
  execFileSync('mandoc', flags, { input, encoding: 'utf8' }).replace(/.[\b]/g, '');

test('the man page is valid roff', () => {
  expect(mandoc(page, '-Tlint', '-Wwarning')).toBe('');
});

/** A short flag has its description on the same line. */
const hasEntry = (text: string, flags: string) =>
  [`\n       ${flags}\n`, `\n       ${flags} `].some((line) => text.includes(line));

test('it shows every command with every flag', () => {
  const text = mandoc(page, '-Tascii', '-Owidth=1000');
  const sections = new Map(text.split(/^(?= {0,3}\S)/m).map((part) => [part.split('\n')[0]?.trim() ?? '', part]));
  const missing = program.commands.flatMap((command) => {
    const own = [...sections].find(([title]) => title.startsWith(`etcdoc ${command.name()} `))?.[1] ?? '';
    const shown = own.includes('under CONNECTION.') ? own + sections.get('CONNECTION') : own;
    const flags = command.options.filter(({ flags }) => !hasEntry(shown, flags));
    return flags.map(({ flags }) => `${command.name()} ${flags}`);
  });
  expect(missing).toEqual([]);
  expect(program.commands.length).toBeGreaterThan(5);
});

test('escapes roff syntax in text', () => {
  const text = ".TH is no request, \\fB no font; --flag 'a' \"b\" `c` ^ ~ is ASCII\n'so is this";
  expect(mandoc(`.TH X 1 2026-12-17\n.SH NAME\nx \\- y\n.SH Z\n.nf\n${escapeRoff(text)}\n.fi\n`, '-Tascii')).toContain(
    text.replace(/^/gm, '       '),
  );
});
