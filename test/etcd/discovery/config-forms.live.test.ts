import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, test } from 'vitest';
import { killChild, removeDirectory, startChild } from '../../../lab/children.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { filterTestable, resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import { buildConfigForms } from './config-forms.ts';

test.each(filterTestable('3.4', '3.5', '3.6', '3.7'))(
  'etcd %s takes the expected URL from each form',
  async (version) => {
    const root = mkdtempSync(join(tmpdir(), 'etcdoc-config-forms-'));
    onTestFinished(() => removeDirectory(root));
    const { etcd } = await resolveEtcdBinary(version);
    const port = await findFreePort();
    const [url, peer] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${await findFreePort()}`];
    const rest = `data-dir: ${root}/data\nadvertise-client-urls: ${url}\nlisten-peer-urls: ${peer}`;
    for (const [label, content] of Object.entries(buildConfigForms(url, rest))) {
      writeFileSync(join(root, 'config'), content);
      const child = startChild(etcd, ['--config-file', join(root, 'config')], join(root, 'log'));
      await eventually(() => isListening(port), { label }).finally(() => killChild(child));
      removeDirectory(join(root, 'data'));
    }
  },
);

function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
