import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { createWalWriter } from '../../../lab/files/wal-writer.ts';
import type { LocalEtcdSearch } from '../../../src/etcd/discovery/local-etcd.ts';
import { findQueriedEtcd } from '../../../src/etcd/wal/local-connection.ts';
import { createLocalWalSampler } from '../../../src/etcd/wal/wal-sampler.ts';

let root = '';
const toLocalEtcd = (name: string) => ({ dataDir: join(root, name) });
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-behind-'));
  createWalWriter(toLocalEtcd('one').dataDir, 0xc1n);
  createWalWriter(toLocalEtcd('two').dataDir, 0xc2n);
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const buildConnection = (search: LocalEtcdSearch) =>
  toLabConnection({ endpoints: ['http://127.0.0.1:1'], tls: undefined }, { searchLocal: async () => search });
const findDataDirs = async (search: LocalEtcdSearch, clusterId: string | undefined) => {
  const { found, reason } = await findQueriedEtcd(buildConnection(search), clusterId);
  return { found: found.map(({ dataDir }) => dataDir?.replace(`${root}/`, '')), why: reason };
};
const [first, second] = ['c1', 'c2'];

describe('the etcd that listens at the endpoint', () => {
  test('is selected if its data matches the responding cluster, or nothing responds', async () => {
    const search = { found: [toLocalEtcd('one')] };
    expect(await findDataDirs(search, undefined)).toMatchObject({ found: ['one'] });
    expect(await findDataDirs(search, first)).toMatchObject({ found: ['one'] });
  });

  test('is not selected if another cluster responds there', async () => {
    const { found, why } = await findDataDirs({ found: [toLocalEtcd('one')] }, second);
    expect(found).toEqual([]);
    expect(why).toContain(`/one holds the data of another cluster (${first}), not of the queried one (${second})`);
  });

  test('is matched by its data behind a proxy if it is the only candidate', async () => {
    const reason = 'not known';
    expect(
      await findDataDirs({ found: [], others: [toLocalEtcd('one'), toLocalEtcd('two')], reason }, second),
    ).toMatchObject({
      found: ['two'],
      why: undefined,
    });
    createWalWriter(toLocalEtcd('three').dataDir, 0xc2n);
    const all = [toLocalEtcd('one'), toLocalEtcd('two'), toLocalEtcd('three')];
    expect(await findDataDirs({ found: [], others: all, reason }, second)).toEqual({ found: [], why: reason });
  });

  test('is selected by listen address if its WAL is unreadable', async () => {
    expect(await findDataDirs({ found: [toLocalEtcd('none')] }, first)).toMatchObject({ found: ['none'] });
  });
});

describe('write attribution', () => {
  const read = async (search: LocalEtcdSearch) => {
    const log = createLocalWalSampler(buildConnection(search));
    const sample = await log.read(1, first);
    log.close();
    return sample;
  };

  test('is read if the queried etcd is found locally', async () => {
    expect(await read({ found: [toLocalEtcd('one')] })).toMatchObject({ seconds: 0, memberId: expect.any(String) });
  });

  test('is omitted for a remote etcd, and explained if etcd may be local', async () => {
    expect(await read({ found: [], reason: 'it is not here' })).toBeUndefined();
    expect(await read({ found: [], reason: 'run as root', couldBeLocal: true })).toMatchObject({
      problem: 'run as root',
    });
  });
});
