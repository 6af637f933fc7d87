import { delimiter, dirname } from 'node:path';
import { expect, test } from 'vitest';
import { createAuthority, makeExpiredOptions } from '../../../lab/cluster/certificates.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import type { ClusterOptions } from '../../../lab/cluster/options.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import { pause, resume } from '../../../lab/inject/signals.ts';
import {
  installPeerCertificate,
  moveToOtherHost,
  type PeerCertificateOptions,
  startAlone,
  startWithPeerCertificate,
} from '../../../lab/inject/startup-faults.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { getCommand } from '../../model/steps.ts';
import { setUpLab } from '../lab.ts';
import { getMemberRow, isClusterHealthy } from '../view-queries.ts';
import { startWatch } from '../watch.ts';
import { waitForCause } from './member-advice.ts';

const lab = setUpLab();

/** Starts a cluster with peer port = client port + 1. The lab assigns ports that way unless one is taken. */
async function startWithAdjacentPorts(options: ClusterOptions): Promise<LabCluster> {
  const cluster = await lab.cluster({ members: 3, version: '3.5', ...options });
  const isUsual = ({ clientUrl, peerUrl }: LabMember) =>
    Number(new URL(peerUrl).port) === Number(new URL(clientUrl).port) + 1;
  return cluster.members.every(isUsual) ? cluster : startWithAdjacentPorts(options);
}

test.each<[string, () => Promise<PeerCertificateOptions>, string]>([
  ['lacks its address', async () => ({ isForOtherHost: true }), 'elsewhere.invalid'],
  ['has expired', async () => makeExpiredOptions(), 'notAfter='],
  ['is another CA', async () => ({ authority: await createAuthority('other') }), 'other'],
])('reports and shows a peer certificate that %s, and a new file fixes it', async (_, pair, shown) => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'mtls' });
  const member = await pickFollower(cluster);
  await startWithPeerCertificate(cluster, [member], await pair());
  const watched = lab.keep(startWatch(cluster));
  const cause = await waitForCause(watched, 'peer-certificate');
  expect(cause.subject).toBe(member.id);
  const [, show = ''] = cause.do;
  expect((await runShellLine(getCommand(show) ?? '', { PATH: process.env.PATH ?? '' })).stdout).toContain(shown);
  await installPeerCertificate(cluster, member);
  await watched.untilView('a cluster that is well', (view) => isClusterHealthy(view, 3));
});

test('reports all peer certificates that lack clientAuth, even without a member list', async () => {
  const cluster = await startWithAdjacentPorts({ tls: 'mtls' });
  await startWithPeerCertificate(cluster, cluster.members, { usage: ['server'] });
  const watched = lab.keep(startWatch(cluster, { connection: { endpoints: cluster.endpoints } }));
  await watched.untilView('the missing key usage', (view) => /\b3\b.*clientAuth/.test(getDiagnosis(view).headline));
  for (const member of cluster.members) await installPeerCertificate(cluster, member);
  await watched.untilView('a cluster that is well', (view) => isClusterHealthy(view, 3));
});

test('the only restarted member shows as waiting for the others until it is frozen', async () => {
  const cluster = await startWithAdjacentPorts({});
  const [back] = cluster.members as [LabMember];
  await startAlone(cluster, back);
  const watched = lab.keep(startWatch(cluster, { connection: { endpoints: cluster.endpoints } }));
  await waitForCause(watched, 'member-starting');
  pause(back);
  await watched.untilView('no member that starts', ({ causes }) =>
    causes.every(({ cause }) => cause !== 'member-starting'),
  );
  resume(back);
});

test('probes no peer port while healthy, and does not report a frozen member as starting', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'mtls' });
  const watched = await lab.watch(cluster);
  const well = await watched.untilView('a cluster that is well', (view) => isClusterHealthy(view, 3));
  expect(well.members.flatMap(({ sample }) => sample.peerPort ?? [])).toEqual([]);
  const member = await pickFollower(cluster);
  pause(member);
  await watched.expectView((view) =>
    expect(getMemberRow(view, member.name)).toMatchObject({
      health: 'HUNG',
      sample: { peerPort: { state: 'silent' } },
    }),
  );
  resume(member);
});

test('the printed command reconnects a member on another host', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5' });
  const watched = await lab.watch(cluster);
  const member = await pickFollower(cluster);
  const peerUrl = await moveToOtherHost(member);
  const findUpdateCommand = (steps: readonly Parameters<typeof getCommand>[0][]) =>
    steps.map((step) => getCommand(step)).find((command) => command?.endsWith(`--peer-urls=${peerUrl}`));
  const view = await watched.untilView(
    '; use the address',
    (now) => findUpdateCommand(getDiagnosis(now).do) !== undefined,
  );
  const env = { PATH: [dirname((await resolveEtcdBinary('3.5')).etcdctl), process.env.PATH].join(delimiter) };
  expect(await runShellLine(findUpdateCommand(getDiagnosis(view).do) ?? '', env)).toMatchObject({ code: 0 });
  await watched.untilView('a cluster that is well', (now) => isClusterHealthy(now, 3));
});
