import type { LabCluster } from '../cluster/lab-cluster.ts';
import type { LabMember } from '../cluster/member.ts';
import { sleep } from '../wait.ts';

export type RepeatingClient = {
  /** The distinct error messages received so far. */
  readonly errors: ReadonlySet<string>;
  readonly stop: () => Promise<void>;
};

/** Repeats a call at a fixed rate, even if it fails. */
export function repeatCall(perSecond: number, call: (sequence: number) => Promise<unknown>): RepeatingClient {
  const errors = new Set<string>();
  let isStopped = false;
  const run = async () => {
    const start = performance.now();
    for (let sequence = 0; !isStopped; await sleep(20)) {
      const due = Math.ceil(((performance.now() - start) / 1000) * perSecond) - sequence;
      const calls = Array.from({ length: Math.min(due, maxConcurrentCalls) }, (_, index) => call(sequence + index));
      sequence += due;
      await Promise.all(calls.map((pending) => pending.catch((error: Error) => errors.add(error.message))));
    }
  };
  const running = run();
  return {
    errors,
    stop: () => {
      isStopped = true;
      return running;
    },
  };
}

const maxConcurrentCalls = 50;

/** Picks members round-robin. */
export function pickMember({ members }: LabCluster, sequence: number): LabMember {
  const member = members[sequence % members.length];
  if (member === undefined) throw new Error('lab: the cluster has no member');
  return member;
}

const oversizedValue = new Uint8Array(1_700_000);
const oversizedTxn = Array.from({ length: 200 }, (_, index) => [`etcdoc-lab/many/${index}`, 'v'] as const);

/** Sends transactions of 200 operations, and a 1.7 MB value as every fifth request. Both exceed etcd's defaults. */
export const sendOversizedWrites = ({ api }: LabMember): RepeatingClient =>
  repeatCall(7, (sequence) =>
    sequence % 5 === 0 ? api.put('etcdoc-lab/large', oversizedValue) : api.putAll(oversizedTxn),
  );

/** Grants a ten-hour lease with each request, spread over all members. */
export const leakLeases = (cluster: LabCluster, perSecond: number): RepeatingClient =>
  repeatCall(perSecond, (sequence) => pickMember(cluster, sequence).api.leaseGrant(36_000));
