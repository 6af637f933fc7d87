import { expect, test } from 'vitest';
import { terminalThemes } from '../../lab/terminal/colors.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';
import { renderRowSvg } from '../../scripts/picture/row-svg.ts';
import { captureScreen, renderScreenSvg } from '../../scripts/picture/screen-svg.ts';
import { makeCells } from './cells.ts';

const renderText = (text: string, style = {}) => renderRowSvg(makeCells(text, style), terminalThemes.dark);

test('a terminal picture preserves text and colors and is deterministic', async () => {
  const written =
    "printf 'a<b \\033[31;1mred\\033[0m \\033[7mback\\033[0m \\033[48;5;215;38;5;16mbadge\\033[0m'; read line";
  const terminal = openTerminal('/bin/sh', ['-c', written], { columns: 40, rows: 2 });
  try {
    await terminal.until((screen) => screen.includes('badge'), 'the words');
    const svg = renderScreenSvg(captureScreen(terminal, 40, 2), { title: 'a & b', theme: 'dark' });
    expect(svg).toContain('<title>a &amp; b</title>');
    expect(svg).toContain('<text x="0" y="15" textLength="30">a&lt;b</text>');
    expect(svg).toContain('<text x="40" y="15" textLength="30" class="bold" fill="#ef6b73">red</text>');
    expect(svg).toContain('<path fill="#d5dae2" d="M80 0h40v20h-40z"/>');
    expect(svg).toContain('<text x="80" y="15" textLength="40" fill="#14181f">back</text>');
    expect(svg).toContain('<path fill="#ffaf5f" d="M130 0h50v20h-50z"/>');
    expect(svg).toContain('<text x="130" y="15" textLength="50" fill="#000000">badge</text>');
    expect(renderScreenSvg(captureScreen(terminal, 40, 2), { title: 'a & b', theme: 'dark' })).toBe(svg);
    expect(renderScreenSvg(captureScreen(terminal, 40, 2), { title: '', theme: 'light' })).toContain(
      'fill="#c4313b">red<',
    );
  } finally {
    await terminal.close();
  }
});

test.each([
  ['a column of dots on the left, and one below on the right', '⡇⢀', 'M0 2.5h5M0 7.5h5M0 12.5h5M0 17.5h5m10 0h5'],
  ['dots side by side are one stroke across cells', '⠒⠒ ⠒', 'M0 7.5h20m10 0h10'],
])('braille: %s', (_, text, path) => {
  expect(renderText(text)).toBe(`<path class="braille" stroke="#d5dae2" d="${path}"/>`);
});

test.each([
  ['eighths of a block stand on the lower edge', '▁▁▄█', 'M0 17.5h20v2.5h-20zM20 10h10v10h-10zM30 0h10v20h-10z'],
  ['a block from the left, a half, a quarter', '▍▀▗', 'M0 0h3.75v20h-3.75zM10 0h10v10h-10zM25 10h5v10h-5z'],
  ['a heavy line goes on through its cells', '━━ ━', 'M0 8.8h20v2.4h-20zm30 0h10v2.4h-10z'],
  ['an axis: a line down with an arm to the left', '┤', 'M0 9.4h5.6v1.2h-5.6zM4.4 0h1.2v20h-1.2z'],
  ['a bend from below to the right', '╭', 'M4.4 20v-5a5.6 5.6 0 0 1 5.6 -5.6v1.2a4.4 4.4 0 0 0 -4.4 4.4v5z'],
  ['signs', '●▲■', 'M20.5 5.5h9v9h-9zM.5 10a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0zM15 5l5 9.5h-10z'],
])('shapes: %s', (_, text, path) => {
  expect(renderText(text)).toBe(`<path fill="#d5dae2" d="${path}"/>`);
});

test('same-color shapes share a path, and dim or shaded ones blend toward the background', () => {
  expect(renderText('█', { foreground: 78, defaultColor: false })).toContain('fill="#5fd787"');
  expect(renderText('█', { foreground: 239, defaultColor: false })).toContain('fill="#4e4e4e"');
  expect(renderText('█', { foreground: 0xff0000, defaultColor: false, dim: true, rgb: true })).toContain(
    'fill="#a10a0c"',
  );
  expect(renderText('▒', { foreground: 0xff0000, defaultColor: false, rgb: true })).toContain('fill="#8a0c10"');
});

test('separated words start at their own cells, and blank rows emit nothing', () => {
  expect(renderText('db  2.1 GB')).toBe(
    '<text x="0" y="15" textLength="20">db</text><text x="40" y="15" textLength="60">2.1 GB</text>',
  );
  expect(renderText('   ')).toBe('');
});
