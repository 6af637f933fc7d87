import { expect, test } from 'vitest';
import { createPeerWitness } from '../../../src/collector/poll/peer-witness.ts';
import { createShape } from '../../../src/model/sample/metric-set.ts';

type Role = 'leader' | 'follower' | 'leaderless';

/** The page of member `a`, which has sent to member `b` throughout. */
function createPages(seconds: number, role: Role, { receives = false, isActive = true } = {}) {
  const series = {
    etcd_server_is_leader: Number(role === 'leader'),
    etcd_server_has_leader: Number(role !== 'leaderless'),
    'etcd_network_active_peers{Local="a",Remote="b"}': Number(isActive),
    'etcd_network_peer_sent_bytes_total{To="b"}': seconds,
    'etcd_network_peer_received_bytes_total{From="b"}': receives ? seconds : 0,
  };
  const set = { shape: createShape(Object.keys(series)), values: Float64Array.from(Object.values(series)) };
  return new Map([['a', { from: '', seconds: 0, bytes: 0, mono: seconds * 1000, set }]]);
}

function report(...samples: ReturnType<typeof createPages>[]) {
  const witness = createPeerWitness();
  return samples.map((pages) => witness(pages)(['b'])).at(-1);
}

test.each([
  ['leader', 2, 'unknown'],
  ['leader', 4, 'silent'],
  ['leaderless', 4, 'unknown'],
  ['leaderless', 14, 'silent'],
  ['follower', 600, 'unknown'],
] as const)('a member that does not respond to a %s peer for %i seconds is %s', (role, seconds, expected) => {
  expect(report(createPages(0, role), createPages(1, role), createPages(seconds, role))).toBe(expected);
});

test('the time as a follower does not count as silence', () => {
  expect(report(createPages(0, 'follower'), createPages(60, 'leader'), createPages(62, 'leader'))).toBe('unknown');
});

test('traffic from a member shows that it runs', () => {
  expect(report(createPages(0, 'leader'), createPages(10, 'leader', { receives: true }))).toBe('running');
});

test('a lost connection is reported at once, but only if a page shows it', () => {
  expect(report(createPages(0, 'follower', { isActive: false }))).toBe('disconnected');
  expect(report(new Map())).toBe('unknown');
});
