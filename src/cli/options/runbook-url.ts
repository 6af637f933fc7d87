import { UsageError } from '../../text/errors.ts';
import type { SettingParser } from './parsers.ts';

/** The link must leave room for the message in a Kubernetes Event, whose note has 1024 bytes. */
const maxLength = 500;

/** Errors omit the text, which can contain a secret. */
export const asRunbookUrl: SettingParser<string> = (from) => (text) => {
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(from, 'the value is not an http or https URL', 'use a URL such as http://HOST:8080/runbooks');
  if (url.username !== '' || url.password !== '')
    throw new UsageError(from, 'the URL contains a user name or password', 'remove it: every alert shows this URL');
  // Every output redacts queries, which would break the link.
  if (url.href.includes('?')) throw new UsageError(from, 'the URL has a query', 'use a URL without "?"');
  if (url.href.includes('#'))
    throw new UsageError(from, 'the URL has a fragment', 'remove "#" and the rest: each alert adds its own section');
  if (url.href.length > maxLength)
    throw new UsageError(from, `the URL is longer than ${maxLength} characters`, 'use a shorter URL');
  return url.href;
};
