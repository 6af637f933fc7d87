import { parseNodeState } from '../../etcd/files/kubernetes-objects.ts';
import { readAnnouncement } from '../../etcd/files/raft-requests.ts';
import { decodeRequestDetails } from '../../etcd/files/request-details.ts';
import type { RaftEntry } from '../../etcd/files/wal-file.ts';
import type { WalEvent } from '../../model/sample/past-sample.ts';
import { shorten } from '../../util/shorten.ts';

/** Whether the entry is a put, a delete or a transaction, going by its first byte. */
export const isKeyWrite = ({ type, data: [firstByte] }: RaftEntry): boolean =>
  type === 0 && (firstByte === 0x22 || firstByte === 0x2a || firstByte === 0x32);

/**
 * Finds elections, member starts, alarms, missing entries, cordons and reboots. `newId` is the owner if this is its
 * first WAL file, in which a snapshot can replace the entry that added it.
 */
export function createWalEventTracker(newId: string | undefined) {
  const events: WalEvent[] = [];
  const added = new Set([newId]);
  const cordoned = new Set<string>();
  const bootIds = new Map<string, string>();
  const alarmed = new Set<string | undefined>();
  let last: Pick<RaftEntry, 'term' | 'index'> | undefined;

  function addMemberEntry(entry: RaftEntry, at: number): void {
    const change = decodeRequestDetails(entry);
    if (change?.action === 'add') added.add(change.memberId);
    if (change?.alarm === 'NOSPACE' && change.action !== 'list')
      addAlarm(change.action === 'raise', change.memberId, at);
    const memberId = readAnnouncement(entry);
    if (memberId !== undefined) events.push({ kind: added.delete(memberId) ? 'join' : 'restart', at, memberId });
  }

  /** Each rejected write raises its member's alarm again. Writes fail until the last alarm is disarmed. */
  function addAlarm(isRaised: boolean, memberId: string | undefined, at: number): void {
    const wasActive = alarmed.size > 0;
    if (isRaised) alarmed.add(memberId);
    else alarmed.delete(memberId);
    if (alarmed.size > 0 !== wasActive) events.push({ kind: isRaised ? 'nospace-raised' : 'nospace-disarmed', at });
  }

  return {
    events,
    /** Whether the entry can become an event by its header or its type. */
    isNotable: (entry: RaftEntry): boolean =>
      entry.term !== last?.term || entry.index !== last.index + 1 || !isKeyWrite(entry),
    addEntry(entry: RaftEntry, at: number): 'election' | undefined {
      const { term, index } = entry;
      const before = last ?? entry;
      last = entry;
      if (index > before.index + 1) events.push({ kind: 'hole', at });
      if (!isKeyWrite(entry)) addMemberEntry(entry, at);
      // The entries of the bootstrap have term 1, so the next term has the first leader.
      if (term <= before.term || before.term <= 1) return undefined;
      events.push({ kind: 'election', at, term });
      return 'election';
    },
    addNode(key: string, value: Uint8Array, at: number): void {
      const node = shorten(key.slice(key.lastIndexOf('/') + 1));
      const state = parseNodeState(value);
      if (state === undefined) return;
      const { bootId = bootIds.get(node) } = state;
      if ((bootIds.get(node) ?? bootId) !== bootId) events.push({ kind: 'reboot', at, node });
      if (bootId !== undefined) bootIds.set(node, bootId);
      if (state.cordoned === cordoned.has(node)) return;
      if (state.cordoned) cordoned.add(node);
      else cordoned.delete(node);
      events.push(
        state.cordoned ? { kind: 'cordon', at: state.cordonedAt ?? at, node } : { kind: 'uncordon', at, node },
      );
    },
  };
}
