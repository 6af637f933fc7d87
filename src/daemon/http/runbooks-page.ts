import { contentTypes, type PageResponse } from './page.ts';
// `npm run generate` renders this file from docs/runbooks.md.
import page from './runbooks.json' with { type: 'json' };

/** All requests share one buffer, so slow readers of this public page hold no copies of it. */
export const runbooksResponse: PageResponse = {
  status: 200,
  type: contentTypes.html,
  body: Buffer.from(page.lines.join('\n')),
  headers: { 'Content-Security-Policy': `default-src 'none'; style-src '${page.styleHash}'; frame-ancestors 'none'` },
};
