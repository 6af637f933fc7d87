import { EtcdError } from './etcd-error.ts';

/** The URL of an endpoint that a person or a member list gives. Throws an EtcdError that says what is wrong with it. */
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
export function endpointKey(text: string): string {
  return URL.parse(text)?.origin ?? text;
}

/** Scheme, host and path of a URL. A user, a password and a query may be secrets, and are never shown or stored. */
export const urlWithoutSecrets = ({ origin, pathname }: URL): string => `${origin}${pathname}`;

/** The URLs by their text without secrets. Where two have the same text, the second gets a number: `#2`. */
export function byUrlWithoutSecrets(urls: readonly string[]): ReadonlyMap<string, URL> {
  const found = new Map<string, URL>();
  for (const text of urls) {
    const url = new URL(text);
    const plain = urlWithoutSecrets(url);
    found.set(found.has(plain) ? `${plain}#${found.size + 1}` : plain, url);
  }
  return found;
}
