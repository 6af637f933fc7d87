import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { installPrograms } from '../../../lab/hosts/install-programs.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import type { CheckV1 } from '../../../src/report/schema/check-v1.ts';

let cluster: LabCluster;
let env: Readonly<Record<string, string>>;
beforeAll(async () => {
  cluster = await startCluster({ version: '3.5' });
  env = {
    PATH: await installPrograms(cluster.directory, '3.5'),
    HOME: cluster.directory,
    ETCDOC_DAEMON_PORT: '0',
    // Go bypasses the proxy for loopback addresses, but not for 0.0.0.0, which reaches the same host.
    ETCDCTL_ENDPOINTS: cluster.endpoints.join().replace('127.0.0.1', '0.0.0.0'),
    https_proxy: `http://me:secret@127.0.0.1:${await findFreePort()}`,
    no_proxy: '.example.org',
  };
});
afterAll(() => cluster?.stop());

const check = 'etcdoc check --quick -o json';
const listProxyCauses = (json: string) =>
  (JSON.parse(json) as CheckV1).causes.filter(({ cause }) => cause === 'proxy-set');

test('etcdoc reports that etcdctl fails behind the proxy, and its step fixes that', async () => {
  const failed = await runShellLine('etcdctl --command-timeout=1s member list', env);
  expect(failed.stderr).toContain('context deadline exceeded');
  const { stdout } = await runShellLine(check, env);
  expect(stdout).not.toContain('secret');
  const [step = ''] = listProxyCauses(stdout).map(({ next }) => next[0]?.replace(/ +# .*/, ''));
  const after = await runShellLine(`${step} && etcdctl member list >&2 && ${check}`, env);
  expect(after.stderr).toContain('started');
  expect(listProxyCauses(after.stdout)).toEqual([]);
});

test('the step works in fish and preserves NO_PROXY entries', async () => {
  const line = 'etcdoc env --shell fish | source; etcdctl member list >&2; and echo $NO_PROXY $no_proxy';
  expect(await runShellLine(line, env, 'fish')).toMatchObject({
    stdout: '.example.org,0.0.0.0 .example.org,0.0.0.0\n',
  });
});
