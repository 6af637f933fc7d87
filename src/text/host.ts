/** Puts an IPv6 address in brackets, as in a URL. */
export function hostPort(host: string, port: number | string): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Falls back to the default port of the scheme. */
export const portOf = ({ port, protocol }: URL): number => Number(port) || (protocol === 'https:' ? 443 : 80);

/** Removes the brackets around an IPv6 address, which socket APIs do not accept. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}
