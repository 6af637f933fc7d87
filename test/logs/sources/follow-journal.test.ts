import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openLogFollower } from '../../../src/logs/sources/follow-log.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

/** Under a host root, etcdoc runs journalctl through chroot, which this script replaces. */
async function readJournal(script: string) {
  const root = makeTempDirectory({ chroot: `#!/bin/sh\n${script}`, 'run/log/journal/a': '' });
  chmodSync(join(root, 'chroot'), 0o755);
  vi.stubEnv('PATH', `${root}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const follower = await openLogFollower([{ unit: 'etcd' }], { root, clientPorts: [] }, 60_000);
  return follower?.read(new AbortController().signal);
}

/** Like systemd 239, it prints nothing with -n. */
const printLines = (perSecond: number) => `
while [ $# -gt 0 ]; do
  case $1 in -n) exit ;; --since) since=\${2#@} ;; --until) at=\${2#@} ;; esac
  shift
done
while [ $((at -= 1)) -ge $since ]; do yes "$at.5 a etcd[1]: line" | head -n ${perSecond}; done`;

test.each([
  [1, 60],
  [1000, 1800],
])('reads the whole minute of a journal with %i lines per second, in %i lines', async (perSecond, count) => {
  const chunks = (await readJournal(printLines(perSecond))) ?? [];
  const seconds = chunks.flatMap(({ text }) => text.trim().split('\n')).map(Number.parseFloat);
  expect(seconds).toHaveLength(count);
  expect(seconds).toEqual(seconds.toSorted());
  expect(Math.max(...seconds) - Math.min(...seconds)).toBeGreaterThanOrEqual(50);
});

test('a journal that the user cannot read is not a quiet one', async () => {
  const denied = 'echo "-- No entries --"; echo "You are currently not seeing messages from other users" >&2';
  await expect(readJournal(denied)).rejects.toThrow('only root');
});
