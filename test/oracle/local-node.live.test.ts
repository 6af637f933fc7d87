// @module-tag safety

import { expect, test } from 'vitest';
import { etcdctl, startTlsNodes } from '../../lab/oracle/tls-nodes.ts';

test('a node names its fault before the restart and after it', async () => {
  await using nodes = await startTlsNodes('systemd', '3.5', 1);
  const { pki } = nodes;
  const run = (command: string) => nodes.on('m1', command);
  const expectCheck = (flags = '') =>
    expect.poll(async () => (await nodes.tryOn('m1', `etcdoc check --window 1 ${flags}`)).stdout.replace(/\s+/g, ' '), {
      timeout: 60_000,
    });

  await run(`mv ${pki}/peer.key /etc; touch ${pki}/peer.key`);
  await expectCheck('--can-drain m1').toContain(`${pki}/peer.key (--peer-key-file) is empty`);
  await nodes.powerOff('m1');
  await expectCheck().toMatch(/^UNHEALTHY.* peer.key \(--peer-key-file\) is empty. The cluster is down/);

  await run(`mv /etc/peer.key ${pki}; sed -i s/127.0.0.1:2379/127.0.0.1:12379/ /etc/default/etcd`);
  await nodes.powerOn('m1');
  await nodes.retryOn('m1', `${etcdctl.replace(':2379', ':12379')} put a b`);
  await expectCheck().toMatch(/^UNHEALTHY: The API server cannot use etcd: --listen-client-urls lacks/);

  await run(`: > ${pki}/server-ca.crt`);
  await expectCheck().toMatch(/^UNHEALTHY.* server-ca.crt \(--trusted-ca-file\) is empty/);
});
