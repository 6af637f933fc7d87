import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findEmptyStart } from '../../../src/collector/background/watch-local-data.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';
import { makePodLine, podDirectory } from '../../tools/diagnostics/pod-host.ts';

const served = (secondsAgo: number) => makePodLine(secondsAgo, 'info', 'ready to serve client requests');
const started = (message: string, fields = {}) => makePodLine(0, 'info', message, fields) + served(-1);
const joined = { 'initial-cluster-state': 'existing' };

test.each<[string, () => [string, string], boolean]>([
  ['a new cluster after an earlier run', () => [served(200_000), started('starting local member')], true],
  ['a restart soon after the install', () => [started('starting local member'), served(-3)], false],
  [
    'an install whose first try failed',
    () => [makePodLine(20, 'fatal', 'no'), started('starting local member')],
    false,
  ],
  [
    "the set-up after a package's default start",
    () => [
      makePodLine(60, 'info', 'published {Name:a ClientURLs:[http://localhost:2379]}') + served(60),
      started('starting local member'),
    ],
    false,
  ],
  ['a restore', () => [served(600), started('restarting local member')], false],
  ['a member that joins again', () => [served(600), started('starting local member', joined)], false],
])('whether %s is a start without data', async (_, createLogs, expected) => {
  const [first, second] = createLogs();
  const root = makeTempDirectory({
    [`${podDirectory}/0.log`]: first,
    [`${podDirectory}/1.log`]: second,
    'data/member/wal/0.tmp': '',
  });
  const location = { root, distribution: 'kubeadm', dataDir: join(root, 'data'), clientPorts: [] } as const;
  const start = await findEmptyStart({ location, memberId: undefined }, new AbortController().signal);
  expect(start?.dataDir).toBe(expected ? '/data' : undefined);
});
