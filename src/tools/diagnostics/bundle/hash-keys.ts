import { createHmac, randomBytes } from 'node:crypto';
import { findPublicPrefix } from '../../../etcd/files/public-keys.ts';
import type { KeyMask } from '../../../text/key-mask.ts';

/** Shorter than a member ID or a token, so that the readers and the redaction of a log leave the hash alone. */
const hashLength = 10;

/**
 * Keeps the keys of Kubernetes, and turns any other into its prefix and a hash: `/sessions/#3f9a1c07be`. The salt is
 * never stored, so a short ID cannot be found by hashing guesses.
 */
export function createKeyHasher(): KeyMask {
  const salt = randomBytes(32);
  return (key) => {
    const text = Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
    const prefix = findPublicPrefix(text);
    if (prefix === text) return key;
    return Buffer.from(`${prefix}#${createHmac('sha256', salt).update(key).digest('hex').slice(0, hashLength)}`);
  };
}
