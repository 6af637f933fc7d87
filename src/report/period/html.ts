import type { Period } from '../../model/summary/period/period.ts';
import { chartsOf } from './charts.ts';
import type { Content, Row, Section, Table } from './content.ts';
import { html, type Markup } from './markup.ts';
import { style } from './style.ts';
import { timelineOf } from './timeline.ts';

/** A report as one page that has no script and loads nothing. */
export const periodHtml = ({ title, answer, severity, sections }: Content, period: Period): string =>
  html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${style}</style>
</head>
<body>
<h1>${title}</h1>
<p class="answer ${severity}">${answer}</p>
${period.to > period.from ? [timelineOf(period), ...chartsOf(period)] : []}
${sections.map(sectionOf)}</body>
</html>
`.markup;

const sectionOf = ({ title, table, sentences }: Section): Markup =>
  html`<section><h2>${title}</h2>\n${table && tableOf(table)}${sentences.map((one) => html`<p>${one}</p>\n`)}</section>\n`;

const tableOf = ({ columns, rows }: Table): Markup =>
  html`<table><thead><tr>${columns.map((name) => html`<th>${name}</th>`)}</tr></thead>\n${rows.map(rowOf)}</table>\n`;

const rowOf = ({ cells, severity }: Row): Markup =>
  html`<tr>${cells.map((cell) => (cell === severity ? html`<td><b class="${severity}">${cell}</b></td>` : html`<td>${cell}</td>`))}</tr>\n`;
