import { UsageError } from '../../text/errors.ts';
import { removeQuotes } from './typed-text.ts';

const defaultPort = '2379';

/** One endpoint as a URL with scheme, host and port; `secure` chooses the scheme that was left out. */
export function normaliseEndpoint(text: string, secure: boolean, from: string): string {
  const written = text.trim();
  if (/^[^?]*["'\u201c\u201d\u2018\u2019]/.test(written))
    throw new UsageError(from, 'an endpoint contains quotes', removeQuotes);
  const [member] = /^[\w.-]+=(?=[^@]*$)/.exec(written) ?? [];
  if (member !== undefined)
    throw new UsageError(
      from,
      `${shown(written)} is in --initial-cluster format, which lists peer ports`,
      `remove ${member} and use the client port, usually 2379`,
    );
  if (/^unixs?:/.test(written))
    throw new UsageError(
      from,
      `${shown(written)} is a unix socket`,
      'use an http or https endpoint, because unix sockets are not supported',
    );
  const withScheme = /^[a-z][a-z0-9+.-]*:\/\//i.test(written) ? written : `${secure ? 'https' : 'http'}://${written}`;
  const url = URL.parse(withScheme);
  if (withScheme.includes('@')) {
    throw new UsageError(from, 'an endpoint contains a user name or password', 'use --user or ETCDCTL_USER instead');
  }
  if (url === null || url.hostname === '')
    throw new UsageError(
      from,
      `invalid endpoint ${shown(written)}`,
      'use HOST:PORT or https://HOST:PORT, and [::1]:2379 for IPv6',
    );
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    throw new UsageError(from, `${shown(written)} has the unknown scheme ${url.protocol}//`, 'use http:// or https://');
  return `${url.protocol}//${url.hostname}:${portOf(withScheme, url)}`;
}

/** A metrics URL as given, once it is seen to be http or https without a user name. */
export function normaliseMetricsUrl(text: string, from: string): string {
  if (text.includes('@')) throw new UsageError(from, 'a metrics URL contains a user name or password', 'remove it');
  if (/^["'\u201c\u2018]/.test(text)) throw new UsageError(from, 'a metrics URL contains quotes', removeQuotes);
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(
      from,
      `${shown(text.trim())} is not an http or https URL`,
      'use a URL such as http://127.0.0.1:2381/metrics',
    );
  if (url.pathname === '/') url.pathname = '/metrics';
  return url.href;
}

/** What was written, as far as it may be repeated: a user, a password and a query may be secrets. */
function shown(written: string): string {
  return written.replace(/^([^/]*:\/\/)?[^/]*@/, '$1').replace(/\?.*/s, '?...');
}

/** URL drops the scheme's own port even when it was written. */
function portOf(written: string, url: URL): string {
  if (url.port !== '') return url.port;
  const explicit = /^[a-z]+:\/\/(?:\[[^\]]*\]|[^/:?#]*):(\d+)/i.exec(written)?.[1];
  return explicit ?? defaultPort;
}
