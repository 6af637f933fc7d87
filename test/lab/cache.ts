import { homedir } from 'node:os';
import { join } from 'node:path';

/** Where a downloaded or built server is cached. The cache is outside the clone, so all clones share it. */
export function resolveCachePath(name: string): string {
  const { ETCDOC_LAB_CACHE: own, XDG_CACHE_HOME: caches } = process.env;
  return join(own || join(caches || join(homedir(), '.cache'), 'etcdoc-lab'), name);
}
