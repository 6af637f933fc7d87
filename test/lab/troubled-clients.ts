import type { LabCluster } from './lab-cluster.ts';
import type { LabMember } from './member.ts';
import { sleep } from './wait.ts';

/** A client that does the same again and again. */
export type Repeating = {
  /** The errors that it has got. */
  readonly errors: ReadonlySet<string>;
  readonly stop: () => Promise<void>;
};

/** Makes a call so often a second, whatever comes of it. */
export function repeat(perSecond: number, call: (turn: number) => Promise<unknown>): Repeating {
  const errors = new Set<string>();
  let isStopped = false;
  const run = async () => {
    const start = performance.now();
    for (let turn = 0; !isStopped; await sleep(20)) {
      const owed = Math.ceil(((performance.now() - start) / 1000) * perSecond) - turn;
      const calls = Array.from({ length: Math.min(owed, mostAtOnce) }, (_, at) => call(turn + at));
      turn += owed;
      await Promise.all(calls.map((one) => one.catch((error: Error) => errors.add(error.message))));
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

const mostAtOnce = 50;

/** The members in turn. */
export function memberAt({ members }: LabCluster, turn: number): LabMember {
  const member = members[turn % members.length];
  if (member === undefined) throw new Error('lab: the cluster has no member');
  return member;
}

const tooLarge = new Uint8Array(1_700_000);
const tooMany = Array.from({ length: 200 }, (_, at) => [`etcdoc-lab/many/${at}`, 'v'] as const);

/** Transactions of 200 operations, and each fifth time a value of 1.7 MB: both are beyond the usual limits. */
export const writeTooMuch = ({ api }: LabMember): Repeating =>
  repeat(7, (turn) => (turn % 5 === 0 ? api.put('etcdoc-lab/large', tooLarge) : api.putAll(tooMany)));

/** A lease of ten hours with each request, at all members. */
export const leakLeases = (cluster: LabCluster, perSecond: number): Repeating =>
  repeat(perSecond, (turn) => memberAt(cluster, turn).api.leaseGrant(36_000));
