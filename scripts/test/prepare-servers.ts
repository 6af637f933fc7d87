import { spawnSync } from 'node:child_process';
import { type EtcdVersion, findEtcdBinary, resolveEtcdBinary } from '../../test/lab/binaries.ts';
import { goReleases, readPinnedVersion } from '../../test/lab/go-servers.ts';
import { printStatus, step } from '../steps.ts';

/**
 * Builds the etcd releases that Debian does not ship, unless they are cached. Without Go it returns these releases, and
 * their tests are left out. CI leaves out nothing: there a missing server fails its tests.
 */
export async function prepareServers(): Promise<readonly EtcdVersion[]> {
  const hasGo = spawnSync('go', ['version']).status === 0;
  const missing: EtcdVersion[] = [];
  for (const release of goReleases) {
    if ((await findEtcdBinary(release)) !== undefined) continue;
    if (!hasGo && !process.env.CI) missing.push(release);
    else
      await step(`Building etcd ${readPinnedVersion(release)} with Go`, () => resolveEtcdBinary(release)).catch(
        (error: unknown) => printStatus(String(error)),
      );
  }
  if (missing.length > 0) printStatus(`Go is not installed, so the tests do not run on etcd ${missing.join(', ')}.`);
  return missing;
}

// .ci/run starts this in the background.
if (import.meta.main) await prepareServers();
