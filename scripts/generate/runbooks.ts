import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { slug } from 'github-slugger';
import { Marked } from 'marked';
import { buildRuleFiles } from '../manifests/files.ts';
import { wrapParagraph } from '../reference/markdown.ts';

const pagePath = 'docs/runbooks.md';
const htmlPath = 'src/daemon/http/runbooks.json';

/** Returns the page with the current alert names in each section, and the data of `/runbooks` and `etcdoc help`. */
export function regenerateRunbooks(): readonly { readonly path: string; readonly generated: string }[] {
  const page = addContents(
    addAlertLines(readFileSync(new URL(`../../${pagePath}`, import.meta.url), 'utf8'), listAlertLinks()),
  );
  const styleHash = `sha256-${createHash('sha256').update(style).digest('base64')}`;
  const html = { styleHash, lines: renderRunbooksHtml(page).split('\n') };
  return [
    { path: pagePath, generated: page },
    { path: htmlPath, generated: `${JSON.stringify(html, null, 2)}\n` },
  ];
}

type AlertLink = { readonly alert: string; readonly section: string };

/** Reads the Prometheus rules, which include every alert that the daemon sends. */
function listAlertLinks(): readonly AlertLink[] {
  return buildRuleFiles()
    .flatMap(({ object }) => object.spec.groups.flatMap(({ rules }) => rules))
    .map(({ alert, annotations }) => ({ alert, section: annotations.runbook_url.split('#').at(-1) ?? '' }));
}

/** Ends each section with its "Alerts:" paragraph. Throws if an alert has no section, or a section has no alert. */
export function addAlertLines(page: string, links: readonly AlertLink[]): string {
  const [intro = '', ...sections] = page.split(/^(?=## )/m);
  const anchors = sections.map((text) => slug(text.slice('## '.length, text.indexOf('\n'))));
  const broken = links.find(({ section }) => !anchors.includes(section));
  if (broken) throw new Error(`${pagePath} has no section #${broken.section}, which ${broken.alert} links to`);
  const completed = sections.map((text, index) => {
    const names = new Set(links.filter(({ section }) => section === anchors[index]).map(({ alert }) => `\`${alert}\``));
    if (names.size === 0) throw new Error(`no alert links to ${pagePath}#${anchors[index]}`);
    return `${text.replace(/^Alerts: .*\n(?:.+\n)*/m, '').trimEnd()}\n\n${wrapParagraph(`Alerts: ${[...names].join(', ')}`)}\n`;
  });
  return `${intro}${completed.join('\n')}`;
}

/** Replaces the list of sections at the end of the introduction. */
function addContents(page: string): string {
  const links = Array.from(page.matchAll(/^## (.*)/gm), ([, title = '']) => `- [${title}](#${slug(title)})\n`);
  return page.replace(/^(?:- \[.*\n+)*(?=## )/m, `${links.join('')}\n`);
}

const style = [
  ':root{color-scheme:light dark}',
  'body{font:16px/1.5 system-ui,sans-serif;max-width:52em;margin:0 auto;padding:0 1em 80vh;overflow-wrap:break-word}',
  'ul:first-of-type{columns:16em}',
  'h2{margin-top:2em;border-bottom:1px solid #8886}',
  'pre{padding:.7em;overflow-x:auto;background:#8882}',
  'table{border-collapse:collapse}',
  'td,th{padding:.3em .6em;border:1px solid #8886;text-align:left}',
].join('');

/** The daemon serves no other page of the docs, so a link to one becomes its path. */
export function renderRunbooksHtml(page: string): string {
  const marked = new Marked({
    renderer: {
      heading({ tokens, text, depth }) {
        return `<h${depth} id="${slug(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        if (href.startsWith('#')) return false;
        return `${this.parser.parseInline(tokens)} (<code>${posix.join(posix.dirname(pagePath), href)}</code>)`;
      },
      html({ text }) {
        if (text.startsWith('<!--')) return '';
        throw new Error(`${pagePath} contains HTML: ${text}`);
      },
    },
  });
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>etcdoc runbooks</title>
<style>${style}</style>
</head>
<body>
${marked.parse(page, { async: false })}</body>
</html>
`;
}
