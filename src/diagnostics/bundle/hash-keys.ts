import { createHmac, randomBytes } from 'node:crypto';
import { parseKeyScope } from '../../collector/etcd-files/keys.ts';
import type { KeyMask } from '../../text/key-mask.ts';

/** Shorter than a member ID or a token, so that the readers and the redaction of a log leave the hash alone. */
const hashLength = 10;

/**
 * The first word of a key and the separator after it, or else only a leading slash. Any later segment can be an ID.
 * So can the first, if it has a digit or mixed case, is long or hexadecimal, or starts an email address.
 */
const prefixPattern = /^\/?(?:(?![a-f]{6,}[^a-z])[A-Z]?[a-z]{2,16}(?:[/:|#]|[-_. ](?![^/:|#]*@)))?/;

/** etcdoc's own keys, the bounds of the whole keyspace, and what Kubernetes uses outside of its prefix. */
const publicKey = /^(?:etcdoc\/|\0$|compact_rev_key$|\/registry0$)/;

/**
 * Keeps the keys of Kubernetes, and turns any other into its prefix and a hash: `/sessions/#3f9a1c07be`. The salt is
 * never stored, so a short ID cannot be found by hashing guesses.
 */
export function createKeyHasher(): KeyMask {
  const salt = randomBytes(32);
  return (key) => {
    const text = Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
    const prefix = prefixPattern.exec(text)?.[0] ?? '';
    if (prefix === text || publicKey.test(text) || parseKeyScope(text).kubernetes) return key;
    return Buffer.from(`${prefix}#${createHmac('sha256', salt).update(key).digest('hex').slice(0, hashLength)}`);
  };
}
