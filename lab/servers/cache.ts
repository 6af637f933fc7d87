import { homedir } from 'node:os';
import { join } from 'node:path';

/** Where a downloaded or built server is cached. The cache is outside the clone, so all clones share it. */
export function resolveCachePath(name: string): string {
  const { ETCDOC_LAB_CACHE: labCache, XDG_CACHE_HOME: cacheHome } = process.env;
  return join(labCache || join(cacheHome || join(homedir(), '.cache'), 'etcdoc-lab'), name);
}
