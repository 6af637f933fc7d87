/** Puts an IPv6 address in brackets, as in a URL. */
export function joinHostPort(host: string, port: number | string): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Falls back to the default port of the scheme. */
export const getUrlPort = ({ port, protocol }: URL): number => Number(port) || (protocol === 'https:' ? 443 : 80);

/** Removes the brackets around an IPv6 address, which socket APIs do not accept. */
export function stripBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}

/** Matches localhost, 127.0.0.0/8 and ::1, and also 0.0.0.0 and ::, which connect to the local machine too. */
export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?|\[::1?\])$/i.test(host);
}

/** Strips the brackets from an IPv6 address. */
export function parseUrlHost(url: string): string | undefined {
  const [, address, name] = /^[a-z]+:\/\/(?:\[([^\]]+)\]|([^:/]+))/i.exec(url) ?? [];
  return address ?? name;
}

export function parseUrlPort(url: string | undefined, defaultPort: number): string {
  return /:(\d+)(?:\/|$)/.exec(url ?? '')?.[1] ?? String(defaultPort);
}

export const stripUrlScheme = (url: string): string => url.replace(/^[a-z]+:\/\//i, '');

/** `host` has no brackets and no port. */
export const isIpAddress = (host: string): boolean => /^[\d.]+$|:/.test(host);
