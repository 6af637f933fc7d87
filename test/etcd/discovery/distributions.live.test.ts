import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { dump } from 'js-yaml';
import { afterEach, describe, expect, test } from 'vitest';
import { killChild } from '../../../lab/children.ts';
import { createAuthority, issueServerCert, makeExpiringOptions } from '../../../lab/cluster/certificates.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { writeHostFile } from '../../../lab/hosts/write-host.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { lenientThresholds } from '../../scenarios/lenient-thresholds.ts';
import { startFromConfigFiles } from './config-file-cluster.ts';

const open: { readonly stop: () => Promise<void> | void }[] = [];
afterEach(async () => {
  for (const one of open.splice(0).reverse()) await one.stop();
});

function stopAfterTest<T extends { readonly stop: () => Promise<void> | void }>(one: T): T {
  open.push(one);
  return one;
}

function createEmptyRoot(): string {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-host-'));
  open.push({ stop: () => rmSync(root, { recursive: true, force: true }) });
  return root;
}

type CheckedMember = { readonly name: string; readonly source: string; readonly endpoint: string };

/** Runs `etcdoc check` with no connection flags but the host root, and returns the members sorted by name. */
async function check(hostRoot: string): Promise<CheckedMember[]> {
  const config = join(createEmptyRoot(), 'thresholds.yaml');
  writeFileSync(config, JSON.stringify({ thresholds: { metrics: lenientThresholds.metrics } }));
  const env = { ETCDOC_CONFIG: config };
  const { code, stdout, stderr } = await runProgram(['check', '-o', 'json', '-w', '2', '--host-root', hostRoot], {
    env,
  });
  expect(stderr).toBe('');
  const report = JSON.parse(stdout);
  expect({
    code,
    endpoints: report.endpoints ?? [],
    critical: report.findings.filter(({ severity }: { severity: string }) => severity === 'critical'),
  }).toEqual({ code: 0, endpoints: [], critical: [] });
  return report.members.toSorted((a: CheckedMember, b: CheckedMember) => a.name.localeCompare(b.name));
}

/** Copies the lab's client and server certificates to the paths that the distribution uses. */
function copyPki({ directory, tls }: LabCluster, root: string, files: Readonly<Record<string, string>>): void {
  expect(tls).toBeDefined();
  for (const [from, to] of Object.entries(files)) {
    mkdirSync(dirname(join(root, to)), { recursive: true });
    copyFileSync(join(directory, 'pki', from), join(root, to));
  }
}

describe.each([
  ['RKE2', '/var/lib/rancher/rke2'],
  ['K3s', '/var/lib/rancher/k3s'],
])('a %s server started from its config file', (name, data) => {
  test('is discovered with all members, with metrics only for the local one', async () => {
    const { hostRoot, names } = stopAfterTest(await startFromConfigFiles(data));
    const members = await check(hostRoot);
    expect(members.map((member) => [member.name, member.source])).toEqual([
      [names[0], 'full'],
      [names[1], 'api-only'],
      [names[2], 'api-only'],
    ]);
    const found = await runProgram(['discover', '-o', 'json', '--host-root', hostRoot]);
    expect(JSON.parse(found.stdout).chosen).toMatchObject({
      distribution: name,
      endpoints: expect.arrayContaining([members[0]?.endpoint]),
    });
    const top = await runProgram(['top', '--host-root', hostRoot, '-d', '1']);
    for (const member of names) expect(top.stdout).toContain(member);
  });
});

describe('while the local member does not respond', () => {
  const data = '/var/lib/rancher/rke2';
  const report = async (hostRoot: string, ...flags: string[]) =>
    JSON.parse((await runProgram(['check', '--quick', '-o', 'json', '--host-root', hostRoot, ...flags])).stdout);

  test.each(['SIGKILL', 'SIGSTOP'] as const)('the member list comes from its configured peers (%s)', async (signal) => {
    const { hostRoot, names, local } = stopAfterTest(await startFromConfigFiles(data));
    local?.kill(signal);
    const { members, endpoints = [], findings } = await report(hostRoot);
    expect(members.map(({ name }: CheckedMember) => name).toSorted()).toEqual(names);
    expect(endpoints).toEqual([]);
    expect(findings).toContainEqual(expect.objectContaining({ check: 'member-down', subject: names[0] }));
  });

  test('the peers are not used with --no-expand, or if they list no configured member', async () => {
    const { hostRoot, local } = stopAfterTest(await startFromConfigFiles(data));
    if (local !== undefined) await killChild(local);
    expect((await report(hostRoot, '--no-expand')).members).toEqual([]);
    const config = join(hostRoot, data, 'server/db/etcd/config');
    const moved = readFileSync(config, 'utf8').replace('cp-1=https://127.78.0.11', 'cp-1=https://127.78.0.99');
    writeFileSync(config, moved);
    expect((await report(hostRoot)).members).toHaveLength(3);
    writeFileSync(config, moved.replace(/cp-([23])=/g, 'old-$1='));
    expect((await report(hostRoot)).members).toEqual([]);
  });
});

test('discovers a kubeadm control plane from its static pod flags', async () => {
  const cluster = stopAfterTest(
    await startCluster({ members: 3, tls: 'mtls', metricsUrls: true, names: ['cp-1', 'cp-2', 'cp-3'] }),
  );
  const [member] = cluster.members;
  const root = createEmptyRoot();
  const pki = '/etc/kubernetes/pki/etcd';
  copyPki(cluster, root, {
    'ca.crt': `${pki}/ca.crt`,
    'server.crt': `${pki}/server.crt`,
    'server.key': `${pki}/server.key`,
    'client.crt': `${pki}/healthcheck-client.crt`,
    'client.key': `${pki}/healthcheck-client.key`,
  });
  const command = [
    'etcd',
    `--advertise-client-urls=${member?.advertisedUrl}`,
    `--cert-file=${pki}/server.crt`,
    '--client-cert-auth=true',
    `--key-file=${pki}/server.key`,
    `--listen-client-urls=${member?.listenClientUrls.join(',')}`,
    `--listen-metrics-urls=${member?.metricsUrl}`,
    `--peer-cert-file=${pki}/peer.crt`,
    `--trusted-ca-file=${pki}/ca.crt`,
  ];
  const pod = { apiVersion: 'v1', kind: 'Pod', spec: { hostNetwork: true, containers: [{ name: 'etcd', command }] } };
  writeHostFile(join(root, 'etc/kubernetes/manifests/etcd.yaml'), dump(pod));
  const members = await check(root);
  expect(members.map(({ name, source }) => [name, source])).toEqual([
    ['cp-1', 'full'],
    ['cp-2', 'full'],
    ['cp-3', 'full'],
  ]);

  // A client never sees the peer certificate in a handshake, but the file is next to the others.
  const { cert } = await issueServerCert(cluster.authority ?? (await createAuthority()), makeExpiringOptions(3));
  writeHostFile(join(root, pki, 'peer.crt'), cert);
  const { code, stdout } = await runProgram(['check', '-o', 'json', '-w', '1', '--host-root', root]);
  expect(code).toBe(1);
  expect(JSON.parse(stdout).findings).toContainEqual(
    expect.objectContaining({
      check: 'cert-expiry',
      severity: 'critical',
      subject: `peer certificate ${root}${pki}/peer.crt`,
    }),
  );
});

test('discovers all members from a k0s controller, although they advertise loopback', async () => {
  const names = ['k0s-a', 'k0s-b', 'k0s-c'];
  const cluster = stopAfterTest(await startCluster({ members: 3, tls: 'mtls', advertise: 'loopback', names }));
  const root = createEmptyRoot();
  const pki = '/var/lib/k0s/pki';
  copyPki(cluster, root, {
    'ca.crt': `${pki}/etcd/ca.crt`,
    'server.crt': `${pki}/etcd/server.crt`,
    'server.key': `${pki}/etcd/server.key`,
    'client.crt': `${pki}/apiserver-etcd-client.crt`,
    'client.key': `${pki}/apiserver-etcd-client.key`,
  });
  const extraArgs = { 'listen-client-urls': cluster.members[0]?.advertisedUrl ?? '' };
  writeHostFile(join(root, 'etc/k0s/k0s.yaml'), dump({ spec: { storage: { type: 'etcd', etcd: { extraArgs } } } }));
  const members = await check(root);
  expect(members.map(({ name, source }) => [name, source])).toEqual(names.map((name) => [name, 'full']));
  expect(new Set(members.map(({ endpoint }) => endpoint)).size).toBe(3);
});

test('if nothing responds, the error names the file in which discovery found the endpoint', async () => {
  const root = createEmptyRoot();
  writeHostFile(join(root, 'etc/default/etcd'), 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:9\n');
  const { code, stdout } = await runProgram(['check', '-w', '0.5', '--host-root', root]);
  expect(code).toBe(3);
  expect(stdout.replace(/\s+/g, ' ')).toContain('(from discovery: Debian, /etc/default/etcd)');
  const none = await runProgram(['check', '-w', '0.5', '--host-root', createEmptyRoot()]);
  expect(none.stdout.replace(/\s+/g, ' ')).toContain('http://127.0.0.1:2379');
});
