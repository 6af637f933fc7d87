import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { kops } from '../../../src/etcd/discovery/distributions/static-pods.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-kops-'));
  cpSync('test/fixtures/hosts/kops', root, { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const encodeField = (number: number, ...parts: (string | Uint8Array)[]) =>
  new BinaryWriter()
    .tag(number, WireType.LengthDelimited)
    .bytes(Buffer.concat(parts.map((part) => Buffer.from(part))))
    .finish();

/** Writes etcd-manager's EtcdState, and returns the data directory. */
function addVolume(volume: string, token: string, port: number): string {
  const dataDir = join(root, volume, 'data', token);
  mkdirSync(dataDir, { recursive: true });
  const nodes = ['etcd-a', 'etcd-b', 'etcd-c'].map((name) => {
    const url = `https://${name}.internal.example.net`;
    return encodeField(
      7,
      encodeField(1, name),
      encodeField(2, `${url}:2380`),
      encodeField(3, `${url}:${port}`),
      encodeField(4, `${url}:3994`),
    );
  });
  writeFileSync(
    join(root, volume, 'state'),
    Buffer.concat([encodeField(2, encodeField(5, token), ...nodes), encodeField(3, '3.6.12')]),
  );
  return dataDir;
}

const findDataDirs = () => kops.probe(openHost(root)).map(({ outcome }) => outcome.server?.dataDir);

test.each(['/mnt/master-vol-1', '/mnt/disks/master-b', '/mnt/disks/main/mnt'])(
  'finds the current data directory of each cluster, with main on %s',
  (volume) => {
    const events = addVolume('/mnt/master-vol-0', 'Zk1uN0pXb2c4dGhSa0x3QQ', 4002);
    addVolume(volume, 'AbandonedByARestore00w', 4001);
    const main = addVolume(volume, 'q8-Jx_3TnV0cLw5yHd2mEg', 4001);
    mkdirSync(join(root, volume, 'data/etcd'));
    expect(findDataDirs()).toEqual([main, events]);
  },
);

test('does not choose between two volumes of one cluster, or take that of another', () => {
  addVolume('/mnt/master-vol-1', 'q8-Jx_3TnV0cLw5yHd2mEg', 4001);
  addVolume('/mnt/copy', 'q8-Jx_3TnV0cLw5yHd2mEg', 4001);
  addVolume('/mnt/master-vol-2', 'Zk1uN0pXb2c4dGhSa0x3QQ', 40021);
  expect(findDataDirs()).toEqual([undefined, undefined]);
});
