import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findNewestFile } from '../../../src/logs/sources/follow-log.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

test('finds the newest of many logs, wherever its name sorts', async () => {
  const names = Array.from({ length: 40 }, (_, restarts) => `etcd/${61 + restarts}.log`);
  const root = makeTempDirectory(Object.fromEntries(names.map((name) => [name, ''])));
  for (const [at, name] of names.entries()) utimesSync(join(root, name), at, at);
  expect(await findNewestFile('/etcd/*.log', root)).toBe(join(root, 'etcd/100.log'));
});
