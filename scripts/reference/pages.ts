import { readFileSync } from 'node:fs';
import { checkBlocks } from './checks.ts';
import { commandBlocks } from './commands.ts';
import { configBlocks } from './config.ts';
import { exitCodeBlocks } from './exit-codes.ts';
import { keyBlocks } from './keys.ts';
import type { PageBlocks } from './markdown.ts';
import { metricBlocks } from './metrics.ts';

/** The text outside a page's generated blocks is edited in the page itself. */
export const referencePages: Readonly<Record<string, PageBlocks>> = {
  'docs/reference/commands.md': commandBlocks,
  'docs/reference/config.md': configBlocks,
  'docs/reference/checks.md': checkBlocks,
  'docs/reference/metrics.md': metricBlocks,
  'docs/reference/keys.md': keyBlocks,
  'docs/reference/exit-codes.md': exitCodeBlocks,
};

/** Returns the current and the regenerated text of each page. */
export const regeneratePages = () =>
  Promise.all(
    Object.entries(referencePages).map(async ([path, blocks]) => {
      const text = readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
      return { path, text, generated: await fillBlocks(path, text, blocks) };
    }),
  );

const blockPattern = /<!-- generated:([\w-]+) -->\n[\s\S]*?<!-- \/generated -->/g;

/** Throws unless the page has each block exactly once, because a missing or unknown one would go stale unnoticed. */
export async function fillBlocks(path: string, text: string, blocks: PageBlocks): Promise<string> {
  const found = [...text.matchAll(blockPattern)].map(([, name]) => name).sort();
  const expected = Object.keys(blocks).sort();
  if (found.join() !== expected.join())
    throw new Error(`${path} has the generated blocks ${found.join(', ')}, but needs ${expected.join(', ')}`);
  const contents = new Map<string, string>();
  for (const [name, render] of Object.entries(blocks)) contents.set(name, await render());
  return text.replace(
    blockPattern,
    (_, name: string) => `<!-- generated:${name} -->\n${contents.get(name)}\n<!-- /generated -->`,
  );
}
