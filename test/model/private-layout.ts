import { type MemberPlan, makePage, makeSample, toMemberId } from '../../lab/samples/samples.ts';
import { createWitnessTracker } from '../../src/model/history/witness-tracker.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { PortState } from '../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../src/model/sample/sample.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

/** `deaf`: it receives nothing from the leader, and asks for votes. `hung-disk`: only its raft loop is blocked. */
export const faults = ['killed', 'frozen', 'powered-off', 'deaf', 'hung-disk'] as const;

export type PrivateLayout = {
  readonly size: 3 | 5 | 7;
  /** The member on etcdoc's host. `a` is the leader. */
  readonly local: 'a' | 'b';
  readonly intervalSeconds: number;
  readonly heartbeatMs: number;
  /** When the first link heartbeat of each connection is sent, as a share of its period. */
  readonly phases: readonly number[];
  /** What happens to `c`, and at which second. */
  readonly fault?: { readonly kind: (typeof faults)[number]; readonly at: number } | undefined;
};

export const defaultLayout: PrivateLayout = { size: 3, local: 'a', intervalSeconds: 2, heartbeatMs: 100, phases: [0] };

const portStates: Readonly<Record<string, PortState>> = {
  killed: 'refuses',
  frozen: 'silent',
  'powered-off': 'unreachable',
};

/** The counters of the local member, with the message sizes of etcd 3.6 and one write per second. */
function countTraffic({ size, local, heartbeatMs, phases, fault }: PrivateLayout, seconds: number) {
  const page: Record<string, number> = { 'etcd_network_peer_received_bytes_total{From="0"}': 0 };
  const countBeats = (stream: number, until: number) =>
    20 * Math.floor(until / (5 / 3) + (phases[stream % phases.length] ?? 0));
  const countRaft = (until: number) => 40 * (Math.floor((until * 1000) / heartbeatMs) + 2 * Math.floor(until));
  for (const [index, name] of [...'abcdefg'.slice(0, size)].entries()) {
    if (name === local) continue;
    const { kind = '', at = Infinity } = (name === 'c' && fault) || {};
    const [id, until] = [toMemberId(name), Math.min(seconds, at)];
    const linkUntil = kind in portStates ? until : seconds;
    const hasRaft = local === 'a' || name === 'a';
    const votes = kind === 'deaf' ? 45 * Math.floor((seconds - until) / ((15 * heartbeatMs) / 1000)) : 0;
    const isLost = kind === 'killed' && seconds >= at;
    page['etcd_network_peer_received_bytes_total{From="0"}'] =
      (page['etcd_network_peer_received_bytes_total{From="0"}'] ?? 0) +
      countBeats(4 * index, linkUntil) +
      countBeats(4 * index + 1, linkUntil);
    page[`etcd_network_peer_received_bytes_total{From="${id}"}`] = (hasRaft ? countRaft(until) : 0) + votes;
    page[`etcd_network_peer_sent_bytes_total{To="${id}"}`] =
      (hasRaft ? countRaft(seconds) : 0) + countBeats(4 * index + 2, seconds) + countBeats(4 * index + 3, seconds);
    page[`etcd_network_active_peers{Local="${toMemberId(local)}",Remote="${id}"}`] = Number(!isLost);
  }
  return { ...page, etcd_server_is_leader: Number(local === 'a'), etcd_server_proposals_committed_total: seconds };
}

type Poll = { readonly seconds: number; readonly view: ClusterView; readonly probes: number };

/** Polls a cluster whose members serve clients only on their own hosts. A probe ends before the next poll. */
export function watchPrivateLayout(
  layout: PrivateLayout,
  untilSeconds: number,
  enrich = (sample: ClusterSample, _seconds: number) => sample,
): readonly Poll[] {
  const { size, local, intervalSeconds, fault } = layout;
  const [monitor, { listen, judge }] = [createMonitor({ windowSeconds: 60 }), createWitnessTracker()];
  const polls: Poll[] = [];
  let probed = new Map<string, PortState>();
  for (let seconds = 0; seconds <= untilSeconds; seconds += intervalSeconds) {
    const toPlan = (name: string): MemberPlan => ({
      clientUrls: ['https://127.0.0.1:2379'],
      ...(name === local ? { page: makePage(seconds, countTraffic(layout, seconds)) } : { status: false }),
    });
    const plans = Object.fromEntries([...'abcdefg'.slice(0, size)].map((name) => [name, toPlan(name)]));
    const polled = makeSample({ seconds, interval: intervalSeconds, members: plans });
    const heard = listen(polled.members, ({ name }) => name !== local);
    const unheard = heard.filter(({ witness }) => witness && witness.traffic !== 'heard');
    const getState = ({ name }: MemberSample) =>
      (name === 'c' && fault && seconds >= fault.at && portStates[fault.kind]) || 'answers';
    const started = new Map(unheard.map((member) => [member.id, getState(member)]));
    const results = seconds === 0 ? started : probed;
    probed = started;
    const members = heard.map((member): MemberSample => {
      const state = unheard.includes(member) ? results.get(member.id) : undefined;
      if (member.name === local)
        return { ...member, ownReads: { total: 0, slow: 0 }, linearizable: { at: polled.at, seconds: 0.002 } };
      return { ...member, peerPort: state && { at: polled.at, url: member.peerUrls[0] ?? '', state } };
    });
    polls.push({ seconds, view: monitor.push(enrich(judge({ ...polled, members }), seconds)), probes: started.size });
  }
  return polls;
}
