import { eachField, textOf } from './fields.ts';
import type { Entry } from './log-file.ts';

/** ★ What an entry asks for, by the field of its request. */
const kinds: Readonly<Record<number, string>> = {
  4: 'put',
  5: 'delete',
  6: 'transaction',
  7: 'compaction',
  8: 'lease grant',
  9: 'lease revoke',
  10: 'alarm',
  11: 'lease checkpoint',
  1300: 'cluster version',
  1301: 'member attributes',
  1302: 'downgrade',
};

/** Requests about users and roles. Their passwords stand in them: they are never looked into. */
const isAuth = (field: number): boolean => field >= 1000 && field < 1300;

/** ★ What else members write, up to 3.5 by their second API: the ends of its paths. */
const olderKinds: readonly (readonly [path: string, kind: string])[] = [
  ['/attributes', 'member attributes'],
  ['/0/version', 'cluster version'],
];

/** All that `kindOf` says. */
export const entryKinds = [...Object.values(kinds), 'users and roles', 'member change', 'election', 'other'];

/** What kind of entry it is, in a word or two. */
export function kindOf({ type, data }: Entry): string {
  if (type !== 0) return 'member change';
  if (data.length === 0) return 'election';
  let kind = 'other';
  let path: Uint8Array = data.subarray(0, 0);
  let isOlder = false;
  try {
    eachField(data, (number, value) => {
      if (typeof value !== 'number') {
        kind = kinds[number] ?? (isAuth(number) ? 'users and roles' : kind);
        if (number === 3) path = value;
      }
      // Requests of the second API have other fields under the same numbers: here one that says whether it is a directory.
      else if (number === 5) isOlder = true;
    });
  } catch {
    return 'other';
  }
  return isOlder ? (olderKinds.find(([end]) => textOf(path).endsWith(end))?.[1] ?? 'other') : kind;
}
