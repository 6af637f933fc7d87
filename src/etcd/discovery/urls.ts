import { getUrlPort, isLoopback } from '../../util/address.ts';
import { getOwn } from '../../util/json.ts';

/** Picks the listen URLs to connect to from the same host: only the loopback ones, if there are any. */
export function pickReachableUrls(list: string | undefined, sameNetwork = true): string[] {
  const urls = splitUrls(list);
  const hosts = sameNetwork ? urls : urls.filter((url) => !isLoopback(url.hostname));
  const toOrigins = (subset: readonly URL[]) => [...new Set(subset.map(toConnectableUrl))];
  const loopback = toOrigins(hosts.filter(({ hostname }) => isLoopback(hostname)));
  return loopback.length > 0 ? loopback : toOrigins(hosts);
}

/** Parses a comma-separated list and keeps the http and https URLs, except for those with an unexpanded variable. */
export function splitUrls(list: string | undefined): URL[] {
  return (list ?? '').split(',').flatMap((text) => {
    const url = URL.parse(text.trim());
    return url !== null && /^https?:$/.test(url.protocol) && /^[^$]+$/.test(url.hostname) ? [url] : [];
  });
}

/** Returns `https://host:port`, always with a port. A wildcard address becomes loopback. */
export function toConnectableUrl(url: URL): string {
  const replacements: Readonly<Record<string, string>> = {
    '0.0.0.0': '127.0.0.1',
    '[::]': '[::1]',
    localhost: '127.0.0.1',
  };
  return `${url.protocol}//${getOwn(replacements, url.hostname) ?? url.hostname}:${getUrlPort(url)}`;
}

/** Parses a client's comma-separated endpoints, where the scheme and the port (2379) are optional. */
export function parseClientEndpoints(list: string | undefined, defaultScheme: 'http' | 'https'): string[] {
  const texts = (list ?? '').split(',').flatMap((text) => {
    const trimmed = text.trim();
    if (trimmed === '') return [];
    const url = /^[a-z]+:\/\//i.test(trimmed) ? trimmed : `${defaultScheme}://${trimmed}`;
    return [/:\d+\/?$/.test(url) ? url : `${url.replace(/\/+$/, '')}:2379`];
  });
  return [...new Set(splitUrls(texts.join(',')).map(toConnectableUrl))];
}
