import { rmSync, writeFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { createAuthority, issueClientCert, issueServerCert, type Pem } from '../../../lab/cluster/certificates.ts';
import { makeMember } from '../../../lab/samples/samples.ts';
import { findLaunchChanges } from '../../../src/collector/local-node/changed-files.ts';
import type { StartContext } from '../../../src/collector/local-node/start-context.ts';
import { findStartFaults } from '../../../src/collector/local-node/start-faults.ts';
import { type HostFiles, openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readNextStart } from '../../../src/etcd/discovery/next-start.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import { describeFault } from '../../../src/model/commands/fault-advice.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const authority = await createAuthority();
const names = { names: ['10.0.0.1'] };
const [own, other, foreign, client] = await Promise.all([
  issueServerCert(authority, names),
  issueServerCert(authority),
  issueServerCert(await createAuthority(), names),
  issueClientCert(authority),
]);

const stock = {
  'data-dir': '/var/lib/etcd',
  'advertise-client-urls': 'https://10.0.0.1:2379',
  'listen-client-urls': 'https://127.0.0.1:2379,https://10.0.0.1:2379',
  'listen-peer-urls': 'https://10.0.0.1:2380',
  'initial-advertise-peer-urls': 'https://10.0.0.1:2380',
  'initial-cluster': 'gone=https://10.0.0.9:2380',
  'cert-file': '/pki/server.crt',
  'key-file': '/pki/server.key',
  'trusted-ca-file': '/pki/ca.crt',
  'peer-cert-file': '/pki/peer.crt',
  'peer-key-file': '/pki/peer.key',
  'peer-trusted-ca-file': '/pki/ca.crt',
};

const toFiles = (name: string, { cert, key }: Pem) => ({ [`pki/${name}.crt`]: cert, [`pki/${name}.key`]: key });
const rootMount = '1 0 8:1 / / rw - ext4 /dev/sda1 rw\n';
const running = { pid: undefined, startedAt: 0, given: {}, differing: {}, isWorking: false };
const listedAt = (url: string) => ({ ...makeMember('a', {}, 0), peerUrls: [url] });

type Change = { flags?: object; files?: Record<string, string>; context?: Partial<StartContext> };

const manifest = '/etc/kubernetes/manifests/etcd.yaml';

function makeHost({ flags, files }: Change) {
  const command = ['etcd', ...Object.entries({ ...stock, ...flags }).map(([name, value]) => `--${name}=${value}`)];
  const volumeMounts = ['/pki', '/var/lib/etcd', '/data'].map((path) => ({ name: path, mountPath: path }));
  const volumes = volumeMounts.map(({ name }) => ({ name, hostPath: { path: name } }));
  return openHost(
    makeTempDirectory({
      [manifest.slice(1)]: JSON.stringify({ spec: { containers: [{ command, volumeMounts }], volumes } }),
      'var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal': '',
      'proc/1/mountinfo': rootMount,
      'pki/ca.crt': authority.pem,
      ...toFiles('server', own),
      ...toFiles('peer', own),
      ...toFiles('client', client),
      ...files,
    }),
  );
}

function inspect(host: HostFiles, context?: Partial<StartContext>, distribution: DistributionId = 'kubeadm') {
  const next = readNextStart(host, { distribution });
  const place = { host, visibility: { kind: 'host' }, process: running, ...context } as const;
  const changes = findLaunchChanges({ ...place, next, unit: undefined });
  const faults = findStartFaults({
    launch: next?.launch ?? expect.fail('the launch is found'),
    version: '3.6.5',
    addresses: ['10.0.0.1'],
    member: listedAt('https://10.0.0.1:2380'),
    hasPeers: true,
    apiServer: { endpoints: ['https://127.0.0.1:2379'], ca: '/pki/ca.crt', cert: '/pki/client.crt' },
    isApiServerFailing: false,
    changes,
    ...place,
  });
  return { changes, faults: faults.map(describeFault).map(({ effect, text }) => `${effect}: ${text}`) };
}

const findFaults = (change: Change): string[] => inspect(makeHost(change), change.context).faults;

/** A working etcd that started after all files were written. `edit` then changes one of them. */
function startOn(host: HostFiles) {
  const startedAt = Date.now() + 1;
  const edit = (path: string, change: (text: string) => string = (text) => text) => {
    const text = change(host.text(path) ?? '');
    return vi.waitFor(() => {
      writeFileSync(host.path(path), text);
      expect(host.stat(path)?.ctimeMs).toBeGreaterThan(startedAt + 1);
    });
  };
  return { context: { process: { ...running, isWorking: true, startedAt } }, edit };
}

test.each<[RegExp, Change]>([
  [/^tls: \/pki\/server.key \(--key-file\) is empty/, { files: { 'pki/server.key': '' } }],
  [/^tls: .*peer.key .* does not match .*peer.crt/, { files: { 'pki/peer.key': other.key } }],
  [/^tls: .*peer.crt .* has no valid certificate/, { files: { 'pki/peer.crt': `\ufeff${own.cert}` } }],
  [/^tls: \/pki\/none .* does not exist/, { flags: { 'trusted-ca-file': '/pki/none' } }],
  [/^peers: .*ca.crt .* does not verify .*peer.crt/, { files: toFiles('peer', foreign) }],
  [/^peers: .* is not valid for 10.0.0.1/, { files: toFiles('peer', other) }],
  [/^peers: .* is not valid for 10.0.0.1/, { files: toFiles('peer', other), context: { member: undefined } }],
  [/^clients: .* is not valid for 10.0.0.1/, { files: toFiles('server', other) }],
  [/^clients: .* does not verify .*client.crt/, { files: toFiles('client', foreign) }],
  [/^clients: .* lacks the key usage serverAuth/, { files: toFiles('server', client) }],
  [/^clients: .* lacks https:..127.0.0.1:2379/, { flags: { 'listen-client-urls': 'http://0.0.0.0:2379' } }],
  [
    /^peers: the member list has 10.0.0.7/,
    { context: { member: listedAt('https://10.0.0.7:2380') }, flags: { 'listen-peer-urls': 'http://0.0.0.0:2380' } },
  ],
  [/^exit: 10.0.0.2 .* is not an address/, { flags: { 'listen-metrics-urls': 'http://10.0.0.2:2381' } }],
  [/^exit: --enable-v2 .* unknown to etcd 3.6.5/, { flags: { 'enable-v2': true } }],
  [/^exit: .* read-only/, { files: { 'proc/1/mountinfo': rootMount.replace(/rw\n/, 'ro\n') } }],
  [/^data: \/data \(--data-dir\) has no data/, { flags: { 'data-dir': '/data' } }],
  [/^data: .*db is truncated/, { files: { 'var/lib/etcd/member/snap/db': 'x' } }],
  [
    /^data: \/var\/lib is in .etc.fstab, but is not mounted/,
    { files: { 'etc/fstab': 'LABEL=a /var/lib/ xfs nofail' } },
  ],
])('finds %s', (expected, change) => {
  expect(findFaults(change)).toEqual([expect.stringMatching(expected)]);
});

test.each([
  ['etcd.yaml', /^exit: .*manifests.etcd.yaml does not exist/],
  ['manifests.old/etcd.yaml', /^exit: .*manifests.etcd.yaml does not exist/],
  ['manifests/etcd.yaml.bak', /^exit: the kubelet can start etcd from .*etcd.yaml.bak instead of etcd.yaml/],
])('explains an etcd that is down by its manifest at %s', (path, expected) => {
  const host = makeHost({});
  const pod = JSON.parse(host.text(manifest) ?? '');
  pod.spec.containers[0].image = 'etcd:3.6.5-0';
  const text = JSON.stringify({ ...pod, metadata: { name: 'etcd' } });
  const other = makeHost({ files: { [manifest.slice(1)]: text, [`etc/kubernetes/${path}`]: text } });
  if (!path.startsWith('manifests/')) rmSync(other.path(manifest));
  expect(inspect(other, { process: undefined }).faults).toEqual([expect.stringMatching(expected)]);
});

test.each<[string, Change]>([
  ['a stock node with an outdated --initial-cluster', {}],
  ['a file with CRLF and a comment', { files: { 'pki/peer.key': `# new\n${own.key}`.replaceAll('\n', '\r\n') } }],
  ["a newer release's flag", { flags: { future: 1 }, context: { version: '3.8.0' } }],
  [
    'a flag that the process has',
    { flags: { vendor: 1 }, context: { process: { ...running, given: { vendor: '1' } } } },
  ],
  ['values that the kubelet expands', { flags: { 'key-file': '/pki/$(NODE).key', 'snapshot-count': '$(N)' } }],
  ['a proxy in front of etcd', { context: { apiServer: { endpoints: ['https://127.0.0.1:23790'] } } }],
  ['the peer certificate of an only member', { files: toFiles('peer', foreign), context: { hasPeers: false } }],
  ['a first start', { flags: { 'data-dir': '/data' }, context: { process: undefined } }],
  ['mounts that are off or elsewhere', { files: { 'etc/fstab': '#a /var x\nb /var x noauto\nc /var/lib/etcd2 x' } }],
  [
    'files that a pod has not mounted',
    {
      flags: { 'key-file': '/none' },
      context: { visibility: { kind: 'pod', volumes: [], seesJournal: false, seesProcesses: false } },
    },
  ],
  [
    'files with which etcd is known to work',
    {
      files: toFiles('peer', foreign),
      context: { process: { ...running, isWorking: true, startedAt: Number.MAX_VALUE } },
    },
  ],
])('finds no fault in %s', (_, change) => {
  expect(findFaults(change)).toEqual([]);
});

test('a working etcd outweighs the rules about its files, until one of them changes', async () => {
  const host = makeHost({ flags: { 'enable-v2': true }, files: { 'pki/peer.key': '' } });
  const { context, edit } = startOn(host);
  expect(inspect(host, context)).toMatchObject({ faults: [], changes: { settings: [], tls: [] } });

  await edit('/pki/peer.key');
  expect(inspect(host, context)).toMatchObject({
    faults: [expect.stringMatching(/^tls: .*peer.key .* is empty/)],
    changes: { settings: [], tls: ['/pki/peer.key'] },
  });

  await edit(manifest);
  const { faults, changes } = inspect(host, context);
  expect([faults[0], changes.settings]).toEqual([expect.stringContaining('--enable-v2'), [manifest]]);
});

test('a working etcd does not prove that its address is still on the host', () => {
  const host = makeHost({});
  expect(inspect(host, { ...startOn(host).context, addresses: ['10.0.0.2'] }).faults.join()).toContain('10.0.0.1');
});

test.each<[string, RegExp | undefined]>([
  ['etcd-arg: [snapshot-count=5000]', undefined],
  ['etcd-arg: [a-flag-of-a-later-release=1]', undefined],
  ['etcd-arg: [snapshot-count=10k]', /^exit: etcd-arg snapshot-count in \S+config.yaml/],
  ['etcd-arg: [heartbeat-interval=900]', /^exit: etcd-arg election-timeout in \S+config.yaml/],
  ['etcd-arg: ["listen-metrics-urls=http://10.0.0.2:2381"]', /^exit: with the settings in \S+config.yaml, 10.0.0.2/],
  ['node-ip: 10.0.0.2', /^exit: with the settings in \S+config.yaml, 10.0.0.2/],
])('an edit of the K3s config is named, and refused only if a rule objects: %s', async (line, expected) => {
  const [config, directory] = ['/etc/rancher/k3s/config.yaml', '/var/lib/rancher/k3s/server/db/etcd'];
  const generated = { 'data-dir': directory, 'listen-peer-urls': 'http://10.0.0.1:2380', 'election-timeout': 1000 };
  const host = makeHost({
    files: {
      [config.slice(1)]: 'cluster-init: true\n',
      [`${directory.slice(1)}/member/wal/0000000000000000-0000000000000000.wal`]: '',
      [`${directory.slice(1)}/config`]: JSON.stringify(generated),
    },
  });
  const { context, edit } = startOn(host);
  await edit(config, (text) => text + line);
  const { faults, changes } = inspect(host, { ...context, apiServer: undefined, member: undefined }, 'k3s');
  expect([changes.supervisor, faults[0]]).toEqual([[config], expected && expect.stringMatching(expected)]);
});
