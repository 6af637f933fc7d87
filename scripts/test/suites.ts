import { spawnSync } from 'node:child_process';
import { type EtcdVersion, findEtcdBinary, resolveEtcdBinary } from '../../lab/servers/binaries.ts';
import { goReleases, readPinnedVersion } from '../../lab/servers/go-servers.ts';
import { provideEtcd } from '../shared/provide-etcd.ts';
import { printStatus, step } from '../shared/steps.ts';

/** One vitest process. The projects are defined in vitest.config.ts. */
export type Run = { readonly project: string; readonly env?: Readonly<Record<string, string>> };
/** `leftOut` names the tests that the runs do not cover, each with the reason or with the command that runs them. */
type Plan = { readonly runs: readonly Run[]; readonly leftOut: readonly string[] };
/** In CI, a missing server fails its tests. Elsewhere, they are left out. */
type Options = { readonly isCi: boolean };

/** Fetches or builds the servers that a suite needs, and returns the runs that this machine can do. */
export async function planSuite(suite: string, options: Options): Promise<Plan> {
  if (suite === 'default') return planDefaultSuite(options);
  if (suite === 'slow') return { runs: [{ project: 'slow' }], leftOut: [] };
  if (suite === 'live' || suite === 'packaging') return planWithGoReleases([suite], options);
  if (suite === 'variants') return planWithGoReleases(['newest', 'node', 'bun'], options);
  throw new Error(`unknown suite "${suite}": use default, slow, live, packaging or variants`);
}

async function planDefaultSuite({ isCi }: Options): Promise<Plan> {
  const otherSuites = [
    'the tests on whole recordings, large inputs and memory (npm run test:slow)',
    'most live tests (npm run test:live)',
    'the packaging tests (npm run test:packaging)',
    'the repeats on etcd 3.7, the Node.js bundle and Bun (npm run test:variants)',
  ];
  const unit: Run = { project: 'unit' };
  const etcd = await provideEtcd();
  if (etcd === undefined && !isCi)
    return { runs: [unit], leftOut: ['all tests on real etcd (set ETCD_BIN to an etcd 3.4 to 3.7)', ...otherSuites] };
  const smoke: Run = { project: 'smoke', env: { ETCDOC_LAB_VERSION: etcd?.[0] ?? '3.5' } };
  return { runs: [smoke, unit], leftOut: otherSuites };
}

async function planWithGoReleases(projects: readonly string[], options: Options): Promise<Plan> {
  const missing = await buildGoReleases(options);
  const runs = projects
    .filter((project) => project !== 'newest' || !missing.includes('3.7'))
    .map((project) => ({ project, env: { ETCDOC_LAB_WITHOUT: missing.join() } }));
  return { runs, leftOut: missing.length > 0 ? [`etcd ${missing.join(', ')} (install Go to build them)`] : [] };
}

/** Builds the releases that Debian does not ship, unless they are cached. Returns those that are left out. */
async function buildGoReleases({ isCi }: Options): Promise<readonly EtcdVersion[]> {
  const hasGo = spawnSync('go', ['version']).status === 0;
  const missing: EtcdVersion[] = [];
  for (const release of goReleases) {
    if ((await findEtcdBinary(release)) !== undefined) continue;
    if (!hasGo && !isCi) missing.push(release);
    else
      await step(`Building etcd ${readPinnedVersion(release)} with Go`, () => resolveEtcdBinary(release)).catch(
        (error: unknown) => printStatus(String(error)),
      );
  }
  return missing;
}
