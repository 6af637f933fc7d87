import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import GithubSlugger from 'github-slugger';
import { marked, type Token } from 'marked';

/** Files by their relative path. Each value reads the file's text. */
export type FileTree = ReadonlyMap<string, () => string>;

type Page = { readonly links: readonly Link[]; readonly anchors: ReadonlySet<string> };
type Link = { readonly line: number; readonly target: string };

const parsedPages = new Map<string, Page>();

/** Returns the given files of a directory, or all of them. */
export function readTree(directory: string, paths: readonly string[] = listFiles(directory)): FileTree {
  return new Map(paths.map((path) => [path, () => readFileSync(join(directory, path), 'utf8')]));
}

/** Returns "FILE:LINE: LINK (REASON)" for each dead link or image in these pages. External URLs are not checked. */
export function findDeadLinks(tree: FileTree, pages: readonly string[] = [...tree.keys()]): readonly string[] {
  return pages.filter(isMarkdown).flatMap((page) =>
    readPage(tree, page).links.flatMap(({ line, target }) => {
      const reason = checkLink(tree, page, target);
      return reason === undefined ? [] : `${page}:${line}: ${target} (${reason})`;
    }),
  );
}

/**
 * Like `findDeadLinks`, for the pages that `sources` mention in plain text. A mention with `docs/` must have the page's
 * exact path. Any other mention can leave out leading directories.
 */
export function findDeadMentions(sources: FileTree, pages: FileTree, ignored: readonly string[] = []): string[] {
  return [...sources].flatMap(([source, read]) => {
    const text = read();
    return [...text.matchAll(/(?<![\w-])((?:[\w-]+\/)*[\w-]+\.md)\b(?:#([\w-]+))?/g)].flatMap((match) => {
      const [mention, path = '', anchor = ''] = match;
      if (ignored.includes(path)) return [];
      const name = path.replace(/^.*\/(?=docs\/)|^.*share\/doc\/etcdoc\//, '');
      const candidates = [...pages.keys()].filter((page) => `/${page}`.endsWith(`/${name}`));
      if (candidates.some((page) => hasAnchor(pages, page, anchor))) return [];
      const reason = candidates.length === 0 ? 'no such file' : 'no such anchor';
      return `${source}:${findLine(text, match.index)}: ${mention} (${reason})`;
    });
  });
}

function checkLink(tree: FileTree, page: string, target: string): string | undefined {
  if (/^([a-z][a-z+.-]*:|\/\/)/i.test(target)) return undefined;
  if (target.startsWith('/')) return 'not a relative path';
  const [path = '', anchor = ''] = target.split('#').map(decodeURIComponent);
  const file = path === '' ? page : join(dirname(page), path);
  if (tree.has(file)) return hasAnchor(tree, file, anchor) ? undefined : 'no such anchor';
  const isDirectory = [...tree.keys()].some((other) => other.startsWith(join(file, '/')));
  return isDirectory ? undefined : 'no such file';
}

const isMarkdown = (path: string) => path.endsWith('.md');

const hasAnchor = (tree: FileTree, file: string, anchor: string) =>
  anchor === '' || (isMarkdown(file) && readPage(tree, file).anchors.has(anchor));

function readPage(tree: FileTree, path: string): Page {
  const text = tree.get(path)?.() ?? '';
  const page = parsedPages.get(text) ?? parsePage(text);
  parsedPages.set(text, page);
  return page;
}

function parsePage(text: string): Page {
  const slugger = new GithubSlugger();
  const anchors = new Set<string>();
  const links: Link[] = [];
  // Tokens have no positions, so each link is searched for after the previous one, within its top-level block.
  let [blockEnd, position] = [0, 0];
  const addLink = (raw: string, target: string) => {
    const index = text.indexOf(raw.split('\n')[0] ?? '', position);
    if (index >= 0 && index < blockEnd) position = index + 1;
    links.push({ line: findLine(text, position), target });
  };
  for (const block of marked.lexer(text)) {
    position = Math.max(blockEnd, text.indexOf(block.raw, blockEnd));
    blockEnd = position + block.raw.length;
    marked.walkTokens([block], (token) => {
      if (token.type === 'heading') anchors.add(slugger.slug(toPlainText(token)));
      if (token.type === 'link' || token.type === 'image') addLink(token.raw, token.href);
      if (token.type !== 'html') return;
      for (const [raw, name, value = ''] of token.raw.matchAll(/\b(href|src|srcset|id|name)="([^"]*)"/g)) {
        if (name === 'id' || name === 'name') anchors.add(value);
        else addLink(raw, value);
      }
    });
  }
  return { links, anchors };
}

function toPlainText(token: Token): string {
  if (token.type === 'html') return '';
  if ('tokens' in token && token.tokens !== undefined) return token.tokens.map(toPlainText).join('');
  return 'text' in token ? token.text : '';
}

const findLine = (text: string, index: number) => text.slice(0, index).split('\n').length;

function listFiles(directory: string): readonly string[] {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return entries.map(({ parentPath, name }) => relative(directory, join(parentPath, name)));
}
