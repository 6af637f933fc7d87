import { parseKeyScope } from './keys.ts';

/**
 * The first word of a key and the separator after it, or else only a leading slash. Any later segment can be an ID.
 * So can the first, if it has a digit or mixed case, is long or hexadecimal, or starts an email address.
 */
const prefixPattern = /^\/?(?:(?![a-f]{6,}[^a-z])[A-Z]?[a-z]{2,16}(?:[/:|#]|[-_. ](?![^/:|#]*@)))?/;

/** etcdoc's own keys, the bounds of the whole keyspace, and what Kubernetes uses outside of its prefix. */
const publicKey = /^(?:etcdoc\/|\0$|compact_rev_key$|\/registry0$)/;

/** Returns the part of a key that can leave the host, in a bundle or on /metrics. A Kubernetes key is kept whole. */
export function findPublicPrefix(key: string): string {
  if (publicKey.test(key) || parseKeyScope(key).kubernetes) return key;
  return prefixPattern.exec(key)?.[0] ?? '';
}

/** Returns the resource of a key as a bundle shows it, where a hash follows the public prefix. */
export function findPublicResource(key: string): string {
  const prefix = findPublicPrefix(key);
  return parseKeyScope(prefix === key ? key : `${prefix}#`).resource;
}
