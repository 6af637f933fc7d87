import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Search } from '../../../src/collector/discovery/etcd-here.ts';
import { etcdBehind } from '../../../src/collector/write-log/connection-here.ts';
import { createLocalLog } from '../../../src/collector/write-log/local-log.ts';
import { connectionTo } from '../../lab/connection-to.ts';
import { createLogWriter } from '../../lab/log-writer.ts';

let root = '';
const place = (name: string) => ({ dataDir: join(root, name) });
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-behind-'));
  createLogWriter(place('one').dataDir, 0xc1n);
  createLogWriter(place('two').dataDir, 0xc2n);
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const connection = (search: Search) =>
  connectionTo({ endpoints: ['http://127.0.0.1:1'], tls: undefined }, { searchHere: async () => search });
const behind = async (search: Search, clusterId: string | undefined) => {
  const { found, why } = await etcdBehind(connection(search), clusterId);
  return { found: found.map(({ dataDir }) => dataDir?.replace(`${root}/`, '')), why };
};
const [first, second] = ['c1', 'c2'];

describe('the etcd that listens at the endpoint', () => {
  test('is selected if its data matches the responding cluster, or nothing responds', async () => {
    const search = { found: [place('one')] };
    expect(await behind(search, undefined)).toMatchObject({ found: ['one'] });
    expect(await behind(search, first)).toMatchObject({ found: ['one'] });
  });

  test('is not selected if another cluster responds there', async () => {
    const { found, why } = await behind({ found: [place('one')] }, second);
    expect(found).toEqual([]);
    expect(why).toContain(`/one holds the data of another cluster (${first}), not of the queried one (${second})`);
  });

  test('is found by its data behind a proxy, when there is one alone', async () => {
    const why = 'not known';
    expect(await behind({ found: [], others: [place('one'), place('two')], why }, second)).toMatchObject({
      found: ['two'],
      why: undefined,
    });
    createLogWriter(place('three').dataDir, 0xc2n);
    const all = [place('one'), place('two'), place('three')];
    expect(await behind({ found: [], others: all, why }, second)).toEqual({ found: [], why });
  });

  test('is selected by listen address if its WAL is unreadable', async () => {
    expect(await behind({ found: [place('none')] }, first)).toMatchObject({ found: ['none'] });
  });
});

describe('write attribution', () => {
  const read = async (search: Search) => {
    const log = createLocalLog(connection(search));
    const sample = await log.read(1, first);
    log.close();
    return sample;
  };

  test('is read if the queried etcd is found locally', async () => {
    expect(await read({ found: [place('one')] })).toMatchObject({ seconds: 0, memberId: expect.any(String) });
  });

  test('is omitted for a remote etcd, and explained if etcd may be local', async () => {
    expect(await read({ found: [], why: 'it is not here' })).toBeUndefined();
    expect(await read({ found: [], why: 'run as root', mayBeHere: true })).toMatchObject({ problem: 'run as root' });
  });
});
