// @module-tag safety

import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { installPrograms } from '../../../lab/hosts/install-programs.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import { eventually } from '../../../lab/wait.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { createClusterRunner } from './cluster-runner.ts';

runWithShortTimings();

const value = new Uint8Array(16 * 1024).fill(120);
/** These keys sort right before and after the events of `ci`. */
const neighbors = ['/registry/events/ci-2/a', '/registry/events/ci0/a', '/registry/pods/ci/a'];

test.each(['3.4', '3.7'] as const)('the printed steps restore writes on etcd %s, full of events', async (version) => {
  const cluster = await startCluster({ version, quotaBytes: 40 * 2 ** 20, inMemory: true });
  onTestFinished(cluster.stop);
  const { api } = cluster.members[0] ?? expect.fail('there is a member');
  const program = createClusterRunner(cluster);
  await api.putAll(neighbors.map((key) => [key, 'kept']));
  await api.compact((await api.status()).revision);
  let written = 0;
  // Each backend commit leaves free pages. With small batches and slow writes, a rescue would free enough.
  const writeEvents = () => api.putAll(Array.from({ length: 60 }, () => [`/registry/events/ci/e-${written++}`, value]));
  while ((await api.status()).errors.length === 0) await writeEvents().catch(() => undefined);

  const readDiagnosis = async () => JSON.parse((await program.run(['check', '-o', 'json'])).stdout);
  const { diagnosis, causes } = await eventually(async () => {
    const result = await readDiagnosis();
    return result.diagnosis.headline.includes('full of events') && result;
  });
  expect(diagnosis.why[0]).toMatch(/events \([\d,]+ keys, \S+ in ci;/);
  const PATH = await installPrograms(cluster.directory, version);
  const paste = async (pattern: RegExp, flags = '') => {
    const command = causes[0].next.flatMap((step: string) => pattern.exec(step)?.[0] ?? [])[0];
    const result = await runShellLine(`cd ${cluster.directory}; ${command}${flags}`, { PATH });
    expect(result.code, result.stdout + result.stderr).toBe(0);
    return result;
  };
  await paste(/ETCDCTL_ENDPOINTS=.* snapshot backup\.db/);
  const { stdout, stderr } = await paste(/ctl\(\) .*; done/);
  expect(stdout.trim().split('\n').length, 'batches').toBeGreaterThan(1);
  expect(stderr).toBe('');
  expect((await readDiagnosis()).diagnosis.do[0]).toContain('etcdoc rescue nospace');
  await paste(/ETCDCTL_ENDPOINTS=.* rescue nospace/, ' --yes');
  await api.put('/registry/pods/ci/b', 'new');
  const keys = await program.etcdctl('get', '/registry/', '--prefix', '--keys-only');
  expect(keys.split('\n').filter(Boolean)).toEqual([...neighbors, '/registry/pods/ci/b']);
});
