import { expect, test } from 'vitest';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { restart } from '../../../lab/inject/signals.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import type { CheckV1 } from '../../../src/report/schema/check-v1.ts';
import { setUpLab } from '../lab.ts';

const lab = setUpLab();

/** Waits until `check` reports the finding, and returns it. */
function waitForFinding({ endpoints, tls }: LabCluster, id: string): Promise<CheckV1['findings'][number]> {
  const files = tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
  const findInCheck = async () => {
    const { stdout } = await runProgram(['check', '-w', '1', '-o', 'json', '--endpoints', endpoints.join(), ...files]);
    return (JSON.parse(stdout) as CheckV1).findings.find(({ check }) => check === id);
  };
  return eventually(findInCheck, { label: id });
}

test.each(filterTestable('3.4', '3.5', '3.7'))(
  'etcd %s: detects mismatched timeouts from the flags',
  async (version) => {
    const cluster = await lab.cluster({ members: 3, version, tls: 'mtls', heartbeatMs: 600, electionMs: 3000 });
    const member = await pickFollower(cluster);
    member.flags = [...member.flags, '--heartbeat-interval=100', '--election-timeout=1000'];
    await restart(cluster, member);
    expect(await waitForFinding(cluster, 'election-timeout')).toMatchObject({
      subject: member.name,
      text: expect.stringMatching(/1000 ms.*600 ms/),
    });
  },
);

test('detects --force-new-cluster on the only remaining member', async () => {
  const cluster = await lab.cluster({ members: 1, version: '3.5' });
  for (const member of cluster.members) {
    member.flags = [...member.flags, '--force-new-cluster'];
    await restart(cluster, member);
  }
  expect(await waitForFinding(cluster, 'force-new-cluster')).toMatchObject({ subject: 'm1', severity: 'warning' });
});
