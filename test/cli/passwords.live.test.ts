import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { addUser } from '../../lab/cluster/auth.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import { startRecordingTcp } from '../../lab/fakes/hostile-tcp.ts';
import { textEncoders } from '../../lab/files/file-formats.ts';
import { runProgram } from '../../lab/program/program.ts';

const passwords = ['0123', '12345678901234567890', '1e10', '0x1F', '1.50', 'true'];

let cluster: LabCluster;
beforeAll(async () => {
  cluster = await startCluster({ members: 1, auth: { password: 'secret' } });
  const { api } = await waitForLeader(cluster);
  for (const [index, password] of passwords.entries()) {
    await addUser(cluster, `00${index}`, password);
    await api.grantRole(`00${index}`, 'root');
  }
});
afterAll(() => cluster.stop());

function checkWith(config: string, env: Readonly<Record<string, string>> = {}) {
  const file = join(cluster.directory, 'config.yaml');
  writeFileSync(file, textEncoders['UTF-16 of PowerShell']?.(config) ?? '');
  const endpoints = cluster.members.map(({ clientUrl }) => clientUrl).join();
  return runProgram(['check', '--quick', '--endpoints', endpoints, '--daemon-port', '0', '--config', file], { env });
}

test.each(passwords)('etcd accepts the password %s from the config file', async (password) => {
  const result = await checkWith(`etcd:\n  user: 00${passwords.indexOf(password)}\n  password: ${password}\n`);
  expect(result).toMatchObject({ code: 0, stderr: '', stdout: expect.not.stringContaining('authentication failed') });
});

test('etcd rejects a different password', async () =>
  expect((await checkWith('etcd:\n  user: 000\n  password: 123\n')).stdout).toContain('authentication failed'));

test('a TLS port gets no password if the endpoint lacks https://', async () => {
  const tlsAlert = Buffer.from('15030100020246', 'hex');
  const server = await startRecordingTcp(tlsAlert);
  onTestFinished(server.close);
  const flags = ['--endpoints', `127.0.0.1:${server.port}`, '--user', 'root:the-password', '--daemon-port', '0'];
  const { code, stdout } = await runProgram(['check', '--quick', ...flags]);
  expect([code, stdout]).toEqual([3, expect.stringContaining(`https://127.0.0.1:${server.port}`)]);
  expect(server.received()).toContain('PRI * HTTP/2.0');
  expect(server.received()).not.toContain('the-password');
});

test('a rejected password gets a hint about how it was written', async () => {
  const readCheckOutput = async (...given: Parameters<typeof checkWith>) =>
    (await checkWith(...given)).stdout.replace(/\s+/g, ' ');
  expect(await readCheckOutput('', { ETCDCTL_USER: '"000:0123"' })).toContain(
    'ETCDCTL_USER contains quotes: remove the quotes',
  );
  expect(await readCheckOutput('user: 000\npassword: 01 #23')).toContain(
    'line 2 (etcd.password) was possibly truncated by YAML',
  );
});

test('null is not a password, which is reported if no other is set', async () => {
  const config = 'etcd:\n  user: 000\n  password: null\n';
  expect(await checkWith(config)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('line 3 (etcd.password): is read as null by YAML'),
  });
  expect(await checkWith(config, { ETCDCTL_PASSWORD: '0123' })).toMatchObject({ code: 0 });
});

test('reports etcdctl v2 variables', async () =>
  expect(await checkWith('user: 000:0123', { ETCDCTL_CA_FILE: '/a', ETCDCTL_KEY_FILE: '/b' })).toMatchObject({
    code: 0,
    stderr:
      'etcdoc: ETCDCTL_CA_FILE, ETCDCTL_KEY_FILE is ignored, because only etcdctl 2 used it: set ETCDCTL_CACERT, ETCDCTL_KEY\n',
  }));
