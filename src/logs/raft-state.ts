import type { ServerEvent } from './events.ts';
import { getMessageWithError, getPeerId } from './format-line.ts';
import { copyString } from './parse/line-meta.ts';
import type { LogLine } from './parse/log-entry.ts';

/**
 * The latest that a member logged about elections and its peers. Times are in epoch ms, or 0 in a log without
 * timestamps. They decide what is latest, because lines come in any order.
 */
export type RaftState = {
  leader?: { readonly at: number; readonly id: string; readonly term: number } | undefined;
  /** The last election that this member won, if the time is etcd's own. */
  victory?: { readonly at: number; readonly term: number } | undefined;
  /** Its last request for votes. `logTerm` is the term of its last entry. */
  campaign?: { readonly at: number; readonly term: number; readonly logTerm: number; readonly line: LogLine };
  readonly peers: Map<string, PeerState>;
};

type PeerEvent = 'connectedAt' | 'lostAt' | 'askedAt' | 'answeredAt';
export type PeerState = { [event in PeerEvent]?: number } & { host?: string };

/** IDs are untrusted input, so their number is capped. */
const maxPeers = 50;

export const createRaftState = (): RaftState => ({ peers: new Map() });

export function trackRaftEvent(state: RaftState, event: ServerEvent, line: LogLine): void {
  const { kind, at, memberId: id, term = 0, logTerm } = event;
  if (kind === 'victory' && line.level !== 'unknown' && isLater({ at, term }, state.victory))
    state.victory = { at, term };
  if (id === undefined) return;
  if (kind === 'leader' && isLater({ at, term }, state.leader)) state.leader = { at, id, term };
  if (logTerm !== undefined && isLater({ at, term }, state.campaign)) state.campaign = { at, term, logTerm, line };
  const peerEvent = peerEvents[kind];
  if (peerEvent !== undefined) notePeer(state, id, peerEvent, at);
}

const peerEvents: Readonly<Partial<Record<ServerEvent['kind'], PeerEvent>>> = {
  'peer-back': 'connectedAt',
  'vote-request': 'askedAt',
  'vote-answer': 'answeredAt',
};

export function trackLostPeer(state: RaftState, line: LogLine): void {
  const id = getPeerId(line);
  const peer = id === undefined ? undefined : notePeer(state, id, 'lostAt', line.at ?? 0);
  if (peer === undefined || peer.host !== undefined) return;
  const host = /dial tcp (\S{1,260}?:\d+): /.exec(getMessageWithError(line))?.[1];
  if (host !== undefined) peer.host = copyString(host);
}

export function mergeRaftStates(states: readonly RaftState[]): RaftState {
  const merged = createRaftState();
  for (const { leader, victory, campaign, peers } of states) {
    if (leader && isLater(leader, merged.leader)) merged.leader = leader;
    if (victory && isLater(victory, merged.victory)) merged.victory = victory;
    if (campaign && isLater(campaign, merged.campaign)) merged.campaign = campaign;
    for (const [id, { host, ...times }] of peers)
      for (const [event, at] of Object.entries(times)) {
        const peer = notePeer(merged, id, event as PeerEvent, at);
        if (peer !== undefined && host !== undefined) peer.host = host;
      }
  }
  return merged;
}

type TermTime = { readonly at: number; readonly term: number };

const isLater = (a: TermTime, b: TermTime | undefined): boolean =>
  b === undefined || (a.at - b.at || a.term - b.term) >= 0;

function notePeer({ peers }: RaftState, id: string, event: PeerEvent, at: number): PeerState | undefined {
  if (peers.size >= maxPeers && !peers.has(id)) return undefined;
  const peer = peers.getOrInsertComputed(id, (): PeerState => ({}));
  peer[event] = Math.max(peer[event] ?? 0, at);
  return peer;
}
