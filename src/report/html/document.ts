import type { StateColor } from '../../model/summary/state-definition.ts';
import type { Markup } from './markup.ts';
import { html } from './markup.ts';

/** Renders a self-contained page without scripts. */
export const renderDocument = (title: string, stylesheet: Markup, body: Markup): string =>
  html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${stylesheet}</style>
</head>
<body>
${body}</body>
</html>
`.markup;

export const renderBadge = (label: string, color: StateColor): Markup => html`<b class="badge ${color}">${label}</b>`;

type Cell = string | Markup;

/** Each cell carries the name of its column, so that a narrow page can stack the cells. */
export function renderHtmlTable(columns: readonly string[], rows: readonly (readonly Cell[])[]): Markup {
  const head = columns.map((name) => html`<th>${name}</th>`);
  const renderCell = (cell: Cell, index: number) => html`<td data-name="${columns[index]}">${cell}</td>`;
  return html`<table><thead><tr>${head}</tr></thead>\n${rows.map((cells) => html`<tr>${cells.map(renderCell)}</tr>\n`)}</table>\n`;
}

/** The state colors are those of the screen's badges. A printed page is always light. */
export const baseStylesheet: Markup = html`
:root { --page: #fff; --text: #1c2530; --dim: #566270; --rule: #dde2e8; --panel: #f3f5f7 }
@media screen and (prefers-color-scheme: dark) {
  :root { --page: #14181d; --text: #e3e8ee; --dim: #9ba7b4; --rule: #333c46; --panel: #1e242b; color-scheme: dark }
}
.green { --state: #5fd787 }
.blue { --state: #5fafff }
.gray { --state: #8a8a8a }
.orange { --state: #ff8700 }
.red { --state: #d70000 }
body { max-width: 860px; margin: 24px auto; padding: 0 16px; background: var(--page); color: var(--text);
  font: 15px/1.45 system-ui, sans-serif; overflow-wrap: anywhere; print-color-adjust: exact }
h1 { margin: 0; font-size: 1em; font-weight: 500; color: var(--dim) }
h2 { margin: 1.6em 0 .4em; font-size: 1.1em; break-after: avoid }
p { margin: .35em 0 }
small { display: block; font-size: .9em; color: var(--dim) }
.answer { margin: .6em 0; padding: .7em .9em; border-left: 6px solid var(--state); background: var(--panel); font-size: 1.25em }
.badge { padding: .1em .45em; border-radius: 3px; background: var(--state); color: #000; font-size: .8em; white-space: nowrap }
.badge.red { color: #fff }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums }
tr { border-bottom: 1px solid var(--rule); break-inside: avoid }
th, td { padding: .3em 1.4em .3em 0; text-align: left; vertical-align: top; white-space: nowrap }
th, td::before { font-size: .85em; font-weight: 500; color: var(--dim) }
td:last-child { width: 100%; padding-right: 0; white-space: normal }
@media screen and (max-width: 640px) {
  thead, td:empty { display: none }
  tr { display: flex; flex-wrap: wrap; gap: 0 .9em; padding: .45em 0 }
  td, td:last-child { width: auto; padding: 0; white-space: normal }
  td:first-child { font-weight: 600 }
  td + td::before { content: attr(data-name) " " }
}
@page { margin: 14mm }
@media print { body { max-width: none; margin: 0; padding: 0; font-size: 9pt } }
`;
