import type { KnownAlarm } from '../../../model/sample/alarms.ts';
import { EtcdError } from '../etcd-error.ts';
import { asRoot } from './as-root.ts';
import { type KeepAlive, whilePinged } from './keep-alive.ts';
import { createMemberCaller, type MemberContext } from './member-caller.ts';
import { type Put, writingRpcs as rpcs } from './rpcs.ts';

/**
 * The calls to one endpoint that write to etcd, or change what a member does. Only for what a person has agreed to. Each has its own deadline and
 * rejects with an EtcdError.
 *
 * Keys are put with a lease. They go with it, also those whose put arrives after it has ended, and also when etcdoc is killed: then etcd ends
 * the lease by itself.
 */
export type WritingClient = ReturnType<typeof createWritingClient>;

export function createWritingClient(endpoint: string, context: MemberContext) {
  const { ask, askMember, close } = createMemberCaller(endpoint, context);
  return {
    /** Gives the id of a lease that ends by itself after so many seconds. */
    grantLease: async (seconds: number, deadlineMs: number, signal?: AbortSignal) =>
      (await ask(rpcs.grantLease({ seconds }), deadlineMs, signal)).message.ID,
    /** Gives how many seconds it took. */
    put: async (put: Put, deadlineMs: number, signal?: AbortSignal) =>
      (await ask(rpcs.put(put), deadlineMs, signal)).seconds,
    /** Puts a key unless it has changed since `modRevision`. Returns whether it was put. */
    putIf: async (put: Put, modRevision: bigint, deadlineMs: number) =>
      (await ask(rpcs.putIf({ ...put, modRevision }), deadlineMs)).message.succeeded,
    delete: async (key: Uint8Array, deadlineMs: number) => void (await ask(rpcs.delete({ key }), deadlineMs)),
    /** Lets a lease begin anew. Gives whether it was still there. */
    renewLease: async (lease: bigint, deadlineMs: number) =>
      (await ask(rpcs.keepAlive({ lease }), deadlineMs)).message.TTL > 0n,
    /**
     * Passes an entry through the log of all members that changes nothing: it removes a key that does not exist. etcd takes it also when the
     * database is full, and looks at the permission and the alarm CORRUPT only when it is committed. Resolves when the entry is committed.
     */
    passEntry: (deadlineMs: number) =>
      unless(/permission denied|corrupt cluster/, ask(rpcs.delete({ key: noKey }), deadlineMs)),
    /** Ends a lease and removes its keys. One that has ended already is no error. */
    revokeLease: (lease: bigint, deadlineMs: number, signal?: AbortSignal) =>
      unless(/lease not found/, ask(rpcs.revokeLease({ lease }), deadlineMs, signal)),
    /** Removes the revisions before this one. Answers when this member has removed them, also when the cluster was told to do it before. */
    compact: (revision: bigint, deadlineMs: number, keepAlive: KeepAlive) => {
      const compacted = asRoot(askMember(whilePinged(rpcs.compact({ revision }), keepAlive), deadlineMs));
      return unless(/required revision has been compacted/, compacted);
    },
    /** Gives unused space of the database file back to the disk. The member answers no other request meanwhile, and goes on when the call is given up. */
    defragment: async (deadlineMs: number, keepAlive: KeepAlive) => {
      await asRoot(askMember(whilePinged(rpcs.defragment, keepAlive), deadlineMs));
    },
    /** Hands the leadership to a voter. Only the leader takes this call. */
    moveLeader: async (to: string, deadlineMs: number) => {
      await asRoot(askMember(rpcs.moveLeader({ to: BigInt(`0x${to}`) }), deadlineMs));
    },
    /** Ends an alarm that a member has raised, or that of no member, whose id is 0. All others stay on. */
    disarm: async (type: KnownAlarm, id: string, deadlineMs: number) => {
      await asRoot(ask(rpcs.disarm({ type, memberId: BigInt(`0x${id}`) }), deadlineMs));
    },
    close,
  };
}

/** Nobody has this key. It is longer than the largest packet: where only small ones get through, this entry does not. */
const noKey = new TextEncoder().encode(`etcdoc/no-such-key/${'-'.repeat(10_000)}`);

/** Waits for a call. An error that says that it was done before is none. */
async function unless(doneBefore: RegExp, call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!(error instanceof EtcdError) || !doneBefore.test(error.message)) throw error;
  }
}
