import { describe, expect, test } from 'vitest';
import { diagnoseLogs, makeLogLine } from './log-files.ts';

async function countKinds(lines: readonly string[]): Promise<Record<string, number>> {
  const { kinds } = (await diagnoseLogs(lines.join(''))).data as { kinds: { id: string; count: number }[] };
  return Object.fromEntries(kinds.map(({ id, count }) => [id, count]));
}

const makeRun = (at: number, directory: string, isForced = true) => {
  const fields = { name: 'cp-1', 'data-dir': `/var/lib/rancher/k3s/server/db/${directory}` };
  return [
    makeLogLine(at, 'starting an etcd server', fields),
    makeLogLine(at + 1, isForced ? 'forcing restart member' : 'restarting local member'),
    makeLogLine(at + 2, 'ready to serve client requests'),
    makeLogLine(at + 3, 'closed etcd server', fields),
  ];
};

describe.each(['forward', 'backward'])('in a log that is read %s', (order) => {
  const count = (lines: readonly string[]) => countKinds(order === 'forward' ? lines : lines.toReversed());

  test('the temporary etcd is neither a start nor a forced cluster', async () => {
    const log = [0, 20].flatMap((at) => [...makeRun(at, 'etcd-tmp'), ...makeRun(at + 5, 'etcd', false).slice(0, 3)]);
    expect(await count(log)).toEqual({ start: 2 });
  });

  test('a temporary etcd that crashes is still reported', async () => {
    const log = [...makeRun(0, 'etcd-tmp').slice(0, 2), makeLogLine(2, 'out of luck', {}, 'fatal')];
    expect(await count(log)).toEqual({ start: 1, fatal: 1 });
  });

  test('a real reset after it is still reported', async () => {
    expect(await count([...makeRun(0, 'etcd-tmp'), ...makeRun(5, 'etcd')])).toEqual({
      start: 1,
      'forced-new-cluster': 1,
    });
  });

  test('a removed peer is not a lost one, unless it was lost before', async () => {
    const lose = (at: number) =>
      makeLogLine(at, 'peer became inactive (message send to peer failed)', { 'peer-id': 'ab' }, 'warn');
    const removal = makeLogLine(60, 'removed remote peer', { 'removed-remote-peer-id': 'ab' });
    expect(await count([lose(60), removal])).toEqual({});
    expect(await count([lose(0), removal])).toEqual({ 'peer-lost': 1 });
  });
});

test.each([
  ['Maintenance/MoveLeader', {}],
  ['KV/Range', { 'slow-request': 1 }],
])('a slow call of %s', async (method, kinds) => {
  const fields = { 'time spent': '501ms', 'response type': `/etcdserverpb.${method}` };
  expect(await countKinds([makeLogLine(0, 'request stats', fields, 'warn')])).toEqual(kinds);
});
