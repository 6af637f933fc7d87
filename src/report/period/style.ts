import { html, type Markup } from './markup.ts';

/** How many looks of a line the style has: `line0` and so on. */
export const lineLooks = 7;

/** The style of the page. What differs by colour differs by lightness or by dashes too, for print without colour. */
export const style: Markup = html`
body { max-width: 860px; margin: 40px auto; padding: 0 20px; background: #fff; color: #1c2530; font: 15px/1.45 system-ui, sans-serif;
  font-variant-numeric: tabular-nums; overflow-wrap: anywhere; print-color-adjust: exact }
h1 { margin: 0; font-size: 1em; font-weight: 500; color: #566270 }
h2 { margin: 1.6em 0 .4em; font-size: 1.1em; break-after: avoid }
p { margin: .35em 0 }
.info { border-color: #1b7a4b; background: #edf7f1 }
.warning { border-color: #946000; background: #fdf5e3 }
.critical { border-color: #b3261e; background: #fcefee }
.answer { margin: .6em 0 1.1em; padding: .7em .9em; border-width: 0 0 0 5px; border-style: solid; font-size: 1.3em }
b.warning { color: #946000 }
b.critical { color: #b3261e }
section { overflow-x: auto }
table { width: 100%; border-collapse: collapse }
th, td { padding: .3em 1.6em .3em 0; border-bottom: 1px solid #e1e5ea; text-align: left; vertical-align: top; white-space: nowrap }
th { font-size: .85em; font-weight: 500; color: #566270 }
td:last-child { width: 100%; min-width: 9em; padding-right: 0; white-space: normal }
tr, figure { break-inside: avoid }
figure { margin: 0 0 .7em }
figcaption { display: flex; flex-wrap: wrap; justify-content: end; gap: 0 1em; font-size: .8em }
figcaption b { margin-right: auto }
figcaption svg { width: 24px; height: 10px; margin-right: .35em }
figure > svg { display: block; width: 100% }
text { font-size: 11.5px; fill: #566270; stroke: #fff; stroke-width: 3; paint-order: stroke }
.name { fill: #1c2530 }
.grid { stroke: #e1e5ea }
.step { stroke: #7b8794; stroke-dasharray: 2 3 }
.answers { fill: #c9dcee }
.work { fill: #b5dcc5 }
.leads { fill: #5b96cc }
.away, .fail { fill: #8f1d17 }
.planned { fill: #fff; stroke: #39434e }
.cordon { fill: #f0b93a }
.shade { fill: #f0b93a; opacity: .13 }
.gap { fill: url(#gap) }
.line { fill: none; stroke-width: 1.5; stroke-linejoin: round; stroke-linecap: round }
.line0 { stroke: #1667ad }
.line1 { stroke: #d1600a; stroke-dasharray: 6 3 }
.line2 { stroke: #0b8a63; stroke-dasharray: 1 3 }
.line3 { stroke: #a0479a; stroke-dasharray: 8 3 1 3 }
.line4 { stroke: #39434e; stroke-dasharray: 3 4 }
.line5 { stroke: #a58500; stroke-dasharray: 12 4 }
.line6 { stroke: #3aa6d0; stroke-dasharray: 1 3 1 7 }
@page { margin: 14mm }
@media print { body { max-width: none; margin: 0; padding: 0; font-size: 8.8pt } section { overflow: visible } }
`;
