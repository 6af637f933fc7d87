// @module-tag safety

import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  createAuthority,
  issueClientCert,
  issueServerCert,
  issueWrongNameCert,
  makeExpiredOptions,
  writeAuthority,
  writePem,
} from '../../lab/cluster/certificates.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { assessDrains } from '../../src/model/maintenance/can-drain.ts';
import { retryUntilPassing } from '../cli/check/run-check.ts';
import { getClusterPki, selectClusters, setUpLab } from './lab.ts';
import { runOnCluster } from './program.ts';
import { getMemberRow, isClusterHealthy } from './view-queries.ts';
import { startWatch } from './watch.ts';

const lab = setUpLab();
const yesterday = () => new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);

describe.each(
  selectClusters([
    { members: 3, version: '3.4', tls: 'mtls' },
    { members: 3, version: '3.6', tls: 'mtls' },
  ]),
)('a cluster of $members ($version, $tls)', (options) => {
  test('a client certificate replaced while running interrupts nothing, and the new one is used', async () => {
    const cluster = await lab.cluster(options);
    const { authority, client } = getClusterPki(cluster);
    const watched = await lab.watch(cluster);
    const before = watched.views.length;
    const next = await issueClientCert(authority, { commonName: 'etcdoc-next' });
    // Mid-rotation, the new certificate does not match the old key.
    writeFileSync(client.cert, next.cert);
    await watched.expectView((view) => {
      expect(view.notices?.join()).toContain(client.key);
      expect(isClusterHealthy(view, 3)).toBe(true);
    });
    writeFileSync(client.key, next.key);
    await watched.untilView('the new pair in use', (view) => !view.notices?.length && isClusterHealthy(view, 3));
    await watched.nextSamples(2);
    for (const { members } of watched.views.slice(before)) {
      for (const { label, access } of members) expect(`${label} ${access}`).toBe(`${label} full`);
    }

    // An expired certificate is rejected, which proves that the files on disk are in use.
    writePem(cluster.directory, 'late', await issueClientCert(authority, makeExpiredOptions(1)));
    copyPair(join(cluster.directory, 'late'), client);
    await watched.expectView((view) => {
      expect(view.members.map(({ access }) => access)).toEqual(['down', 'down', 'down']);
      expect(getMemberRow(view, 'm1').sample.statusError?.kind).toBe('tls');
      expect(getMemberRow(view, 'm1').problem).toContain(client.cert);
    });
    const third = await issueClientCert(authority);
    writeFileSync(client.cert, third.cert);
    writeFileSync(client.key, third.key);
    await watched.untilView('all well', (view) => isClusterHealthy(view, 3));
  });

  test('reports an expired peer certificate and a replaced CA before any restart', async () => {
    const cluster = await lab.cluster(options);
    const { authority, client, server } = getClusterPki(cluster);
    const pki = join(cluster.directory, 'pki');
    writePem(pki, 'peer', await issueServerCert(authority, makeExpiredOptions(1)));
    const watched = lab.keep(startWatch(cluster));
    await watched.expectView((view) => {
      expect(view.causes.map(({ cause }) => cause)).toContain('peer-certificate');
      for (const { blockers } of assessDrains(view)) expect(blockers.map(({ id }) => id)).toContain('peer-certificate');
    });

    const next = await createAuthority('next CA');
    writePem(pki, 'next', await issueServerCert(next));
    for (const pair of [server, client]) copyPair(join(pki, 'next'), pair);
    writeAuthority(pki, next);
    await watched.expectView((view) =>
      expect(getMemberRow(view, 'm1').sample.statusError?.code).toBe('shared-ca-unknown'),
    );
  });

  test('an error names the CA, the expiry date or the host names that make the handshake fail', async () => {
    const cluster = await lab.cluster(options);
    const { authority, server } = getClusterPki(cluster);
    const ca = writeAuthority(cluster.directory, await createAuthority('another CA'), 'other-ca');
    await expectTlsError(cluster, { ca }, [ca, 'CN=etcdoc lab CA', '--cacert']);

    const over = writePem(cluster.directory, 'over', await issueClientCert(authority, makeExpiredOptions(1)));
    await expectTlsError(cluster, over, [over.cert, yesterday()]);

    writePem(cluster.directory, 'server-over', await issueServerCert(authority, makeExpiredOptions(1)));
    copyPair(join(cluster.directory, 'server-over'), server);
    await expectTlsError(cluster, {}, ['CN=etcd', yesterday()]);

    writePem(cluster.directory, 'elsewhere', await issueWrongNameCert(authority));
    copyPair(join(cluster.directory, 'elsewhere'), server);
    await expectTlsError(cluster, {}, ['CN=elsewhere', 'elsewhere.invalid', '192.0.2.1']);
  });
});

/** Expects every endpoint to fail with these TLS files, and both the view and `check` to show these details. */
async function expectTlsError(
  cluster: LabCluster,
  files: Partial<NonNullable<LabCluster['tls']>>,
  details: readonly string[],
): Promise<void> {
  const client = { ...cluster, tls: cluster.tls && { ...cluster.tls, ...files } };
  const watched = lab.keep(startWatch(client));
  const view = await watched.expectView(({ endpoints }) => {
    expect(endpoints).toMatchObject(cluster.endpoints.map((endpoint) => ({ endpoint, error: { kind: 'tls' } })));
    for (const detail of details) expect(endpoints[0]?.error.text).toContain(detail);
  });
  await watched.stop();
  expect(view.members).toEqual([]);
  expect(view.quorum.state).toBe('unknown');
  expect(view.leader.id).toBeUndefined();
  await retryUntilPassing(async () => {
    const { code, stdout } = await runOnCluster(client, 'check', ['--window', '0.5']);
    expect(code).toBe(3);
    for (const detail of details) expect(stdout.replace(/\s+/g, ' ')).toContain(detail);
    expect(stdout).not.toMatch(/^\s+at .*:\d+:\d+/m);
  });
}

function copyPair(from: string, to: { readonly cert: string; readonly key: string }): void {
  copyFileSync(`${from}.crt`, to.cert);
  copyFileSync(`${from}.key`, to.key);
}
