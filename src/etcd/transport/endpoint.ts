import { memoizeRecent } from '../../util/collections.ts';
import { EtcdError } from './etcd-error.ts';

/** Defaults to http and strips credentials. Throws an EtcdError if the endpoint is invalid. */
export function parseEndpoint(text: string): URL {
  if (/^unixs?:/.test(text))
    throw new EtcdError('other', `${text}: unix sockets are not supported, use an http(s) URL`);
  const url = URL.parse(/^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `http://${text}`);
  if (url === null || url.hostname === '')
    throw new EtcdError('other', `${text} is not a URL of the form https://HOST:PORT`);
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    throw new EtcdError('other', `${text}: only http:// and https:// endpoints are supported`);
  }
  url.username = '';
  url.password = '';
  return url;
}

/** A key that is the same for every spelling of one endpoint. */
export const toEndpointKey = memoizeRecent((text: string): string => URL.parse(text)?.origin ?? text, 64);

/** Drops the user, password and query, which can be secrets and must never be shown or stored. */
export const toRedactedUrl = ({ origin, pathname }: URL): string => `${origin}${pathname}`;

/** Duplicate keys get a suffix such as `#2`. */
export function indexByRedactedUrl(urls: readonly string[]): ReadonlyMap<string, URL> {
  const index = new Map<string, URL>();
  for (const text of urls) {
    const url = new URL(text);
    const redacted = toRedactedUrl(url);
    index.set(index.has(redacted) ? `${redacted}#${index.size + 1}` : redacted, url);
  }
  return index;
}
