import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runAsNobody } from './as-nobody.ts';

// HOME often belongs to another user: under runuser, in cron and in containers.

/** Checks an unreachable endpoint with a config file under HOME. `close` removes a permission first. */
async function checkWith(close: (home: string, file: string) => void) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdoc-home-'));
  const home = join(folder, 'home');
  const file = join(home, '.config/etcdoc/config.yaml');
  onTestFinished(() => {
    chmodSync(home, 0o700);
    rmSync(folder, { recursive: true, force: true });
  });
  mkdirSync(join(home, '.config/etcdoc'), { recursive: true });
  writeFileSync(file, 'etcd:\n  endpoints: http://127.0.0.1:1\n');
  close(home, file);
  const words = ['check', '--quick', '--endpoints', 'http://127.0.0.1:1'];
  return { file, ended: await runAsNobody(folder, words, { HOME: home, XDG_CONFIG_HOME: '' }) };
}

test('an inaccessible directory counts as having no config file', async () => {
  const { ended } = await checkWith((home) => chmodSync(home, 0));
  expect(ended).toMatchObject({ code: 3, stderr: '', stdout: expect.stringMatching(/^UNKNOWN/) });
});

test('an unreadable config file is not silently skipped', async () => {
  const { ended, file } = await checkWith((_, config) => chmodSync(config, 0));
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining(`cannot read ${file}: permission denied`) });
});
