import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { ReadValues } from '../../../src/collector/nodes/node-keys.ts';
import { readNodes, type StoredNodes } from '../../../src/collector/nodes/read-nodes.ts';

const event = readFileSync(new URL('../../fixtures/kubernetes/objects/event-cp-1-rebooted.pb', import.meta.url));
const reportedBoot = '9eb9c6d4-7bab-4283-8f0e-eb711cc485ad';

test('a reboot event counts for its own boot, can arrive late, and outlives its expiry', async () => {
  let last: StoredNodes | undefined;
  let revision = 0n;
  async function readAfterUpdate(bootID: string, events: readonly Buffer[] | 'denied') {
    revision += 1n;
    const node = Buffer.from(JSON.stringify({ kind: 'Node', status: { nodeInfo: { bootID } } }));
    const read: ReadValues = async ({ key }) => {
      const values = String(key) === '/registry/events/default/cp-1.' ? events : [node];
      if (values === 'denied') throw new Error('permission denied');
      const kvs = values.map((value) => ({
        key,
        value,
        modRevision: revision,
        createRevision: 1n,
        version: 1n,
        lease: 0n,
      }));
      return { from: { clusterId: 'c', memberId: 'a' }, revision, count: kvs.length, more: false, kvs };
    };
    const members = [{ id: 'a', name: 'cp-1', endpoint: '', peerUrls: [], clientUrls: [] }];
    last = await readNodes({ read, members, isFull: false, readsEvents: true, now: 0 }, last);
    return last.nodes.get('a')?.reboots?.rebootedAt;
  }
  const reportedAt = Date.parse('2026-12-31T23:47:49Z');
  expect(await readAfterUpdate(reportedBoot, 'denied')).toBeUndefined();
  expect(await readAfterUpdate(reportedBoot, [event.subarray(0, 100), event])).toBe(reportedAt);
  expect(await readAfterUpdate(reportedBoot, [])).toBe(reportedAt);
  expect(await readAfterUpdate('a later boot', [event])).toBeUndefined();
});
