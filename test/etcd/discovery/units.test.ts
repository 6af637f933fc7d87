import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createAuthority, issueClientCert } from '../../../lab/cluster/certificates.ts';
import { textEncoders } from '../../../lab/files/file-formats.ts';
import { writeHostFile, writeProcess } from '../../../lab/hosts/write-host.ts';
import { discover, explainFailedDiscovery } from '../../../src/etcd/discovery/discover.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-units-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const authority = await createAuthority();
const client = await issueClientCert(authority);
const unitFile = '/etc/systemd/system/etcd.service';

function put(path: string, content: Buffer | string): void {
  writeHostFile(join(root, path), '');
  writeFileSync(join(root, path), content);
}

const writeUnit = (...lines: readonly string[]) => put(unitFile, `[Service]\n${lines.join('\n')}\n`);
const discoverConnection = () => discover({ hostRoot: root }).chosen?.found;
const explainFailure = () => explainFailedDiscovery(discover({ hostRoot: root }).candidates).replaceAll(root, '');
const listenVariable = 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:12379\n';

test('a masked unit still gives its data directory', () => {
  put('/usr/lib/systemd/system/etcd.service', '[Service]\nExecStart=/usr/bin/etcd --data-dir /var/lib/etcd/default\n');
  expect(discoverConnection()?.unit).toBeUndefined();
  put(unitFile, '');
  expect(discoverConnection()).toMatchObject({
    dataDir: join(root, 'var/lib/etcd/default'),
    unit: { name: 'etcd', isMasked: true },
  });
});

test.each([
  ['etcd.service', { name: 'etcd', isMasked: false }],
  ['ssh.service', undefined],
])('the unit of a process in %s', (name, unit) => {
  writeProcess(root, { pid: 70, words: ['etcd', '--listen-client-urls=http://127.0.0.1:12379'] });
  put('/proc/70/cgroup', `0::/system.slice/${name}\n`);
  expect(discoverConnection()).toMatchObject({ endpoints: ['http://127.0.0.1:12379'] });
  expect(discoverConnection()?.unit).toEqual(unit);
});

function writeCertificates(directory: string, save: (text: string) => Buffer | string = String): void {
  put(`${directory}/ca.crt`, save(authority.pem));
  put(`${directory}/client.crt`, save(client.cert));
  put(`${directory}/client.key`, save(client.key));
}

describe('files referenced by a unit', () => {
  test('reports a missing config file', () => {
    writeUnit('ExecStart=/usr/bin/etcd --config-file /etc/etcd/gone.yml');
    expect(explainFailure()).toContain(
      `(${unitFile}): the config file /etc/etcd/gone.yml is configured but does not exist`,
    );
  });

  test.each(['/etc/etcd/gone.env', '/etc/etcd/*.env', '/etc/etcd/%H.env'])(
    'without %s no address is guessed',
    (file) => {
      writeUnit(`EnvironmentFile=${file}`, 'ExecStart=/usr/bin/etcd');
      expect(explainFailure()).toContain(`the environment file ${file} is configured but does not exist`);
      writeUnit(`EnvironmentFile=-${file}`, 'ExecStart=/usr/bin/etcd');
      expect(discoverConnection()?.endpoints).toEqual(['http://127.0.0.1:2379']);
    },
  );

  test.each(['/etc/etcd/*.env', '/etc/etcd/%H.env', '-/etc/%p/m1.env'])('%s is read', (file) => {
    put('/etc/hostname', 'm1\n');
    put('/etc/etcd/m1.env', listenVariable);
    writeUnit(`EnvironmentFile=${file}`, 'ExecStart=/usr/bin/etcd');
    expect(discoverConnection()?.endpoints).toEqual(['http://127.0.0.1:12379']);
  });
});

describe('host files', () => {
  const secure =
    'ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:12379\nETCD_TRUSTED_CA_FILE=/pki/ca.crt\nETCD_CERT_FILE=/pki/server.crt\n';

  test.each(Object.entries(textEncoders))('are read from %s', (_, save) => {
    put(unitFile, save('[Service]\nEnvironmentFile=/etc/etcd/env\nExecStart=/usr/bin/etcd \\\n --data-dir /data\n'));
    put('/etc/etcd/env', save(secure));
    writeCertificates('/pki', save);
    expect(discoverConnection()).toMatchObject({
      endpoints: ['https://127.0.0.1:12379'],
      dataDir: join(root, 'data'),
      tls: { cert: join(root, 'pki/client.crt') },
    });
  });

  test('reports an unusable client certificate with the reason', () => {
    put('/etc/default/etcd', secure);
    writeCertificates('/pki');
    put('/pki/client.crt', new X509Certificate(client.cert).raw);
    expect(explainFailure()).toContain('but /pki/client.crt contains no PEM certificate: it is binary');
  });

  test('reads /proc files verbatim', () => {
    writeProcess(root, { pid: 7, words: ['etcd', '--data-dir=/a\rb', '--listen-client-urls=http://127.0.0.1:1'] });
    expect(discoverConnection()?.dataDir).toBe(join(root, 'a\rb'));
  });
});

describe('a unit that runs a container', () => {
  const run = (options: string, flags = '') =>
    writeUnit(`ExecStart=/usr/bin/docker run --rm --name etcd ${options} etcd:v3 etcd ${flags}`);

  test.each([
    '-v /data/etcd:/var/lib/etcd',
    '-v/data/etcd/:/var/lib/etcd/:rw,Z',
    '--volume=/data:/var/lib',
    '-v /other:/var -it --volume /data/etcd:/var/lib/etcd',
    '--mount type=bind,source=/data/etcd,target=/var/lib/etcd',
  ])('maps its data directory to the host: %s', (mount) => {
    run(`--net=host ${mount}`, '--data-dir /var/lib/etcd');
    expect(discoverConnection()?.dataDir).toBe(join(root, 'data/etcd'));
  });

  test('an unmounted directory or unknown volume has no host path', () => {
    for (const mount of ['', '-v data:/var/lib/etcd']) {
      run(`--network host ${mount}`, '--data-dir /var/lib/etcd');
      expect(discoverConnection()).toEqual({
        endpoints: ['http://127.0.0.1:2379'],
        metricsUrls: [],
        tls: {},
        certificateFiles: [],
      });
    }
    mkdirSync(join(root, 'var/lib/docker/volumes/data/_data'), { recursive: true });
    expect(discoverConnection()?.dataDir).toBe(join(root, 'var/lib/docker/volumes/data/_data'));
  });

  test('resolves its config file and certificates through mounts', () => {
    writeCertificates('/srv/etcd');
    const security = 'client-transport-security: { trusted-ca-file: /c/ca.crt, cert-file: /c/server.crt }';
    put('/srv/etcd/etcd.yml', `listen-client-urls: https://0.0.0.0:2379\n${security}\n`);
    run('-p 2379:2379 -v /srv/etcd:/c:ro', '--config-file /c/etcd.yml');
    expect(discoverConnection()?.tls).toMatchObject({
      ca: join(root, 'srv/etcd/ca.crt'),
      key: join(root, 'srv/etcd/client.key'),
    });
    run('-p 2379:2379', '--config-file /c/etcd.yml');
    expect(explainFailure()).toContain('the config file container:/c/etcd.yml is configured but does not exist');
  });

  test.each([
    ['-p 12379:2379', 'http://127.0.0.1:12379'],
    ['-p 2380:2380 --publish=10.0.0.1:2379:2379/tcp', 'http://10.0.0.1:2379'],
    ['-p 12378-12380:2378-2380', 'http://127.0.0.1:12379'],
    ['-p 2380:2380', 'http://etcd.example:2379'],
  ])('is reached at its published port: %s', (ports, endpoint) => {
    run(ports, '--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd.example:2379');
    expect(discoverConnection()?.endpoints).toEqual([endpoint]);
  });

  test('uses only variables passed to the container', () => {
    put('/etc/etcd/env', listenVariable);
    const endpointWith = (options: string) => {
      writeUnit(
        'Environment=ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:3',
        `ExecStart=/bin/podman run --net host ${options} etcd`,
      );
      return discoverConnection()?.endpoints.join();
    };
    expect(endpointWith('')).toBe('http://127.0.0.1:2379');
    expect(endpointWith('-e ETCD_LISTEN_CLIENT_URLS')).toBe('http://127.0.0.1:3');
    expect(endpointWith('--env-file /etc/etcd/env')).toBe('http://127.0.0.1:12379');
    expect(endpointWith('--env ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:4')).toBe('http://127.0.0.1:4');
  });
});

test('the certificates are found although the local endpoint needs none', () => {
  for (const [name, pem] of Object.entries({ ca: authority.pem, cert: client.cert, key: client.key }))
    put(`/${name}`, pem);
  const urls = '--listen-client-urls=https://192.0.2.1:2379,http://127.0.0.1:2379';
  writeUnit(`ExecStart=/usr/bin/etcd ${urls} --trusted-ca-file=/ca --cert-file=/cert --key-file=/key`);
  const endpoints = ['http://127.0.0.1:2379'];
  expect(discoverConnection()).toMatchObject({ endpoints, tls: { ca: join(root, 'ca'), key: join(root, 'key') } });
  rmSync(join(root, 'ca'));
  expect(discoverConnection()).toEqual(expect.objectContaining({ endpoints, tls: {} }));
});

test('--auto-tls needs no CA', () => {
  writeUnit('ExecStart=/usr/bin/etcd --listen-client-urls=https://127.0.0.1:2379 --auto-tls');
  expect(discoverConnection()?.isSelfSigned).toBe(true);
});

test("a pod's variables come from its manifest, or else from the running etcd", () => {
  const command = ['etcd', '--name=$(NODE)-main', '--listen-client-urls=http://$(POD_IP):$(PORT)'];
  const containers = [{ command, env: [{ name: 'PORT', value: '12379' }] }];
  put('/etc/kubernetes/manifests/etcd.yaml', JSON.stringify({ spec: { containers } }));
  expect(discoverConnection()).toBeUndefined();
  writeProcess(root, { pid: 70, words: ['etcd', '--name=cp-1-main', '--listen-client-urls=http://192.0.2.1:12379'] });
  const found = { endpoints: ['http://192.0.2.1:12379'], member: { name: 'cp-1-main' } };
  expect(discover({ hostRoot: root }).chosen).toMatchObject({ id: 'kubeadm', found });
});
