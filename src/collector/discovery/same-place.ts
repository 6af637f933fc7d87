import { statSync } from 'node:fs';
import { canBlockOn } from '../../system/guarded-fs/blocking-reads.ts';

/** Whether two paths lead to one directory; some name the directory `member` in it. */
export function isSamePlace(one: string, other: string): boolean {
  const [a, b] = [one, other].map((path) => path.replace(/\/+(member\/*)?$/, ''));
  if (a === b) return true;
  if (!canBlockOn(a ?? '') || !canBlockOn(b ?? '')) return false;
  try {
    const [first, second] = [statSync(a ?? ''), statSync(b ?? '')];
    return first.ino === second.ino && first.dev === second.dev;
  } catch {
    return false;
  }
}
