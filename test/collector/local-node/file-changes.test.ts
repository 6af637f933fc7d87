import { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { trackFileChanges } from '../../../src/collector/local-node/file-changes.ts';
import { makeTempDirectory } from '../../diagnostics/log-files.ts';

test.each<[string, (path: string) => void]>([
  ['written', (path) => writeFileSync(path, 'b')],
  ['made unreadable', (path) => chmodSync(path, 0)],
  ['removed', (path) => rmSync(path, { force: true })],
])('notices a file that is %s', async (_, change) => {
  const path = `${makeTempDirectory({ key: 'a' })}/key`;
  const hasChanged = await trackFileChanges([`${path}.absent`, path], Date.now() + 5000);
  expect(await hasChanged()).toBe(false);
  // The change is repeated until the file system's clock has advanced.
  await expect.poll(() => Promise.resolve(change(path)).then(hasChanged)).toBe(true);
});

test('a file that was written while it was being inspected counts as changed', async () => {
  const since = Date.now();
  const hasChanged = await trackFileChanges([`${makeTempDirectory({ key: 'a' })}/key`], since);
  expect(await hasChanged()).toBe(true);
});
