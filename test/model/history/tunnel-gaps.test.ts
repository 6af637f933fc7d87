import { expect, test } from 'vitest';
import { makeMember, makePage, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

const errors = {
  late: { kind: 'address', text: 'the port-forward does not respond' },
  unidentified: { kind: 'address', text: 'waiting for a port-forward' },
  lost: { kind: 'other', code: 'lost-by-peers', text: 'the other members have no connection to it' },
} as const;

type State = 'up' | 'absent' | keyof typeof errors;

/** Watches three members through a kubeconfig for 30 s. The leader receives from c until `silentAt`. */
function watch(stateOfC: (second: number) => State, silentAt = Infinity) {
  const monitor = createMonitor({ windowSeconds: 60 });
  return Array.from({ length: 16 }, (_, index) => {
    const second = 2 * index;
    const sample = sampleCluster(second);
    const received = {
      [`etcd_network_peer_received_bytes_total{From="${toMemberId('c')}"}`]: Math.min(second, silentAt),
    };
    const members = Object.entries<State>({ a: 'up', b: 'up', c: stateOfC(second) }).flatMap(
      ([name, state]): MemberSample | [] => {
        if (state === 'absent') return [];
        const id = state === 'unidentified' ? `node/${name}` : toMemberId(name);
        const identity = { id, name, endpoint: '', peerUrls: [], clientUrls: [], learner: false };
        if (state !== 'up') return { ...identity, statusError: errors[state], tunnelError: errors.late };
        const page = makePage(second, name === 'a' ? { etcd_server_is_leader: 1, ...received } : {});
        return { ...identity, metrics: makeMember(name, { page }, sample.mono).metrics };
      },
    );
    return monitor.push({ ...sample, clusterId: undefined, kubernetes: { context: 'lab' }, members });
  });
}

const listBadges = (views: readonly ClusterView[]) => [...new Set(views.map((view) => getDiagnosis(view).badge.label))];
const change = (before: State, after: State) => (second: number) => (second < 10 ? before : after);

test.each([
  ['has one late page', (second: number): State => (second === 10 ? 'late' : 'up'), 0, ['HEALTHY']],
  ['loses its tunnel and keeps sending', change('up', 'late'), Infinity, ['HEALTHY']],
  ['loses its tunnel and stops sending', change('up', 'late'), 10, ['HEALTHY', 'UNKNOWN']],
  ['never had a tunnel', change('late', 'late'), Infinity, ['UNKNOWN']],
  ['goes down', change('up', 'lost'), 10, ['HEALTHY', 'AT RISK']],
  ['was down from the start', change('lost', 'lost'), 0, ['AT RISK']],
  ['is added and has not started', change('absent', 'lost'), 0, ['HEALTHY']],
])('the badges if a member %s', (_, stateOfC, silentAt, badges) => {
  expect(listBadges(watch(stateOfC, silentAt))).toEqual(badges);
});

test('a new member is no voter until its page says so', () => {
  const view = watch(change('absent', 'lost'), 0).at(-1) ?? expect.fail();
  expect(view.quorum.voters).toBe(2);
  expect(getDiagnosis(view).headline).toBe('2/3 members up. Waiting for c to join.');
});

test('replacing a placeholder ID changes no membership', () => {
  const { events } = watch(change('unidentified', 'up')).at(-1) ?? expect.fail();
  expect(events.filter(({ text }) => /added|removed|promoted/.test(text))).toEqual([]);
});
