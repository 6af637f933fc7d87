import { onTestFinished, vi } from 'vitest';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import { decodeLock, encodeLock } from '../../../src/etcd/transport/lock-key.ts';
import { planDefragmentation } from '../../../src/model/actions/defrag.ts';
import type { ActionResult } from '../../../src/model/actions/outcome.ts';
import type { ActionPlan, NoPlan } from '../../../src/model/actions/plan.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { MaintenanceLock } from '../../../src/model/sample/lock-sample.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';
import type { ActionOptions } from '../../../src/tools/actions/action-context.ts';
import { type ActionIo, type MakePlan, prepareAction } from '../../../src/tools/actions/run-action.ts';
import { buildSample, type Cluster } from '../../model/maintenance/member-states.ts';

const io = {
  watchMembers: vi.fn<ActionIo['watchMembers']>(),
  createMemberClients: vi.fn<ActionIo['createMemberClients']>(),
};

/** Runs before a call to the named member. It can change the cluster, delay the call, or fail it by throwing. */
type Hook = (member: string) => unknown;

const connection = toLabConnection({ endpoints: ['https://a:2379'], tls: undefined });

export const sleep = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));

export function failWithTimeout(): never {
  throw new EtcdError('timeout', 'no response within 5000 ms');
}

/** Plans to defragment every member, with the leader moved away before its turn. */
export const defragAll: MakePlan = (view) =>
  planDefragmentation(view, { compaction: false, moveLeader: true, isWholeCluster: true });

/** Makes a plan for the named member. */
export const planFor =
  (name: string, plan: (member: MemberView, view: ClusterView) => ActionPlan | NoPlan): MakePlan =>
  (view) => {
    const member = view.members.find(({ label }) => label === name);
    if (member === undefined) throw new Error(`${name} is not a member`);
    return plan(member, view);
  };

/**
 * Replaces the poller and the gRPC clients with an in-memory etcd on a fake clock, until the end of the test.
 * The model, the plans and all of src/tools/actions run unchanged.
 */
export function startFakeCluster(members: Cluster = {}) {
  vi.useFakeTimers({ now: startTimeMs });
  const lock = createLockStore();
  const cluster = {
    members,
    leader: 'a',
    term: 2n,
    clusterId: 'cdf818194e3a8c32',
    /** The raft index of an idle cluster, which only the action's own entries advance. */
    idleIndex: undefined as bigint | undefined,
    /** The second at which each member's process started, as its lease ids show it. */
    startedAt: {} as Record<string, number>,
    /** The `errors` in the Status response of every member. */
    alarms: [] as string[],
    /** The result of HashKV by member; 1 unless listed. */
    hashes: {} as Record<string, number>,
    /** How long one poll takes. Longer polls make a long wait cheap to simulate. */
    pollSeconds: 1,
    hooks: {} as Partial<Record<keyof ReturnType<typeof createClient>, Hook>>,
    /** The changes that etcd carried out, such as "defragment b". */
    changes: [] as string[],
    lock,
    now: () => (Date.now() - startTimeMs) / 1000,
    set(changed: Cluster) {
      cluster.members = { ...cluster.members, ...changed };
    },
    after: (seconds: number, change: () => void) => void setTimeout(change, seconds * 1000),
  };

  const findName = (id: string) => ['a', 'b', 'c', 'd', 'e'].find((name) => toMemberId(name) === id) ?? id;

  function takeSample(): ClusterSample {
    const sample = buildSample(cluster.now(), cluster.members);
    const healthy = buildSample(cluster.now(), {}).members[0]?.status;
    const { term, idleIndex, alarms, clusterId } = cluster;
    const members = sample.members.map((member) => {
      const { status } = member;
      if (status === undefined) return member;
      const isIdle = idleIndex !== undefined && status.raftIndex === healthy?.raftIndex;
      const indexes = isIdle && { raftIndex: idleIndex, appliedIndex: idleIndex };
      const leaderId = status.leaderId && toMemberId(cluster.leader);
      return { ...member, status: { ...status, ...indexes, leaderId, term, errors: [...status.errors, ...alarms] } };
    });
    return { ...sample, intervalSeconds: 1, clusterId, members, reservation: lock.holder() };
  }

  function createClient(name: string) {
    const record = (change: string) => void cluster.changes.push(change);
    return {
      ...lock.calls,
      status: () => ({
        status: takeSample().members.find((member) => member.name === name)?.status ?? failWithTimeout(),
      }),
      read: () => ({ seconds: 0.001, revision: 900n }),
      memberList: () => ({ members: takeSample().members }),
      hashKv: () => ({ hash: cluster.hashes[name] ?? 1, hashRevision: 900n, compactRevision: 0n }),
      grantOwnLease: () => {
        const startMs = BigInt(startTimeMs + (cluster.startedAt[name] ?? -3600) * 1000);
        return ((BigInt(`0x${toMemberId(name)}`) & 0x7fffn) << 48n) | (BigInt.asUintN(40, startMs) << 8n);
      },
      commitNoop: () => {
        if (cluster.members[name] === 'stalled') failWithTimeout();
        if (cluster.idleIndex !== undefined) cluster.idleIndex += 1n;
      },
      compact: (revision: bigint) => record(`compact ${name} ${revision}`),
      defragment: () => record(`defragment ${name}`),
      moveLeader: (to: string) => {
        record(`move-leader ${findName(to)}`);
        cluster.leader = findName(to);
        cluster.term += 1n;
      },
      disarm: (type: string) => {
        record(`disarm ${type}`);
        cluster.alarms = cluster.alarms.filter((alarm) => !alarm.includes(type));
      },
    };
  }

  function connect(id: string) {
    const name = findName(id);
    const calls = Object.entries(createClient(name)).map(([method, call]) => [
      method,
      async (...args: unknown[]) => {
        await cluster.hooks[method as keyof typeof cluster.hooks]?.(name);
        return Reflect.apply(call, undefined, args);
      },
    ]);
    return Object.fromEntries(calls);
  }

  io.createMemberClients.mockReturnValue({ client: connect, writer: connect, setView() {}, close() {} });
  io.watchMembers.mockImplementation((_, { windowSeconds, enrich = (sample) => sample }) => {
    const monitor = createMonitor({ windowSeconds });
    const poll = () => sleep(cluster.pollSeconds).then(() => monitor.push(enrich(takeSample())));
    return { next: poll, sampleNow: poll, setWindow: monitor.setWindow, close() {} };
  });
  onTestFinished(() => {
    for (const mock of Object.values(io)) mock.mockReset();
    vi.useRealTimers();
  });
  return cluster;
}

/** Plans an action and leaves it unconfirmed. */
export const prepare = (makePlan: MakePlan) =>
  finish(prepareAction(makePlan, connection, new AbortController().signal, {}, io));

type RunOptions = ActionOptions & {
  readonly signal?: AbortSignal;
  readonly dataDir?: string;
  /** Runs between planning and the first step, while a user would read the plan. */
  readonly onPlanned?: () => void;
};

/** Plans, confirms and runs an action. The clock has to be advanced with `finish`. */
export async function startAction(makePlan: MakePlan, options: RunOptions = {}): Promise<ActionResult> {
  const { signal = new AbortController().signal, dataDir } = options;
  const prepared = await prepareAction(makePlan, { ...connection, dataDir }, signal, options, io);
  if (!('plan' in prepared)) throw new Error(`there is no plan: ${prepared.reason}`);
  options.onPlanned?.();
  const run = await prepared.confirm(async () => true);
  for await (const event of run?.(signal) ?? []) if (event.kind === 'result') return event.result;
  throw new Error('the action finished without a result');
}

export const runAction = (makePlan: MakePlan, options?: RunOptions) => finish(startAction(makePlan, options));

/** Advances the fake clock until the work has settled. */
export async function finish<T>(work: Promise<T>): Promise<T> {
  let isSettled = false;
  const settle = () => {
    isSettled = true;
  };
  work.then(settle, settle);
  for (let timersRun = 0; !isSettled; timersRun += 1) {
    if (timersRun > 3000) throw new Error('the action does not finish');
    await vi.advanceTimersToNextTimerAsync();
  }
  return work;
}

/** The lock key and its leases, which expire on the fake clock. */
function createLockStore() {
  type Entry = { readonly value: Uint8Array; readonly lease: bigint; readonly modRevision: bigint };
  const leases = new Map<bigint, { readonly seconds: number; expiresAt: number }>();
  let entry: Entry | undefined;
  const otherKeys: { key: Uint8Array; lease: bigint }[] = [];
  const isAlive = (lease: bigint) => (leases.get(lease)?.expiresAt ?? 0) > Date.now();
  const read = () => (entry && (entry.lease === 0n || isAlive(entry.lease)) ? entry : undefined);
  let revision = 0n;
  const store = (put: Omit<Entry, 'modRevision'>) => {
    revision += 1n;
    entry = { ...put, modRevision: revision };
  };
  let lastLease = 0n;
  const grantLease = (seconds: number) => {
    lastLease += 1n;
    leases.set(lastLease, { seconds, expiresAt: Date.now() + seconds * 1000 });
    return lastLease;
  };
  return {
    holder: (): MaintenanceLock | undefined => {
      const found = read();
      return found && decodeLock(found);
    },
    /** Ends all leases, as if none had been renewed in time. */
    expire: () => leases.clear(),
    /**
     * Gives the lock to another process, which has prepared `member` for a drain or else is defragmenting. With 0
     * seconds, the lock has no lease.
     */
    giveToOther(seconds: number, member?: string) {
      const action = member === undefined ? 'defrag' : 'drain-ready';
      const value = encodeLock({ action, by: 'other', since: Date.now(), memberId: member && toMemberId(member) });
      store({ value, lease: seconds === 0 ? 0n : grantLease(seconds) });
    },
    calls: {
      getLinearizable: () => ({ found: read() }),
      grantLease,
      revokeLease: (lease: bigint) => void leases.delete(lease),
      renewLease(lease: bigint) {
        const found = isAlive(lease) ? leases.get(lease) : undefined;
        if (found) found.expiresAt = Date.now() + found.seconds * 1000;
        return found !== undefined;
      },
      put({ key, lease }: { key: Uint8Array; lease: bigint }) {
        otherKeys.push({ key, lease });
        return 0.001;
      },
      values: () => ({ kvs: otherKeys.filter(({ lease }) => isAlive(lease)) }),
      putIf(put: Entry, modRevision: bigint) {
        const isUnchanged = (read()?.modRevision ?? 0n) === modRevision;
        if (isUnchanged) store(put);
        return isUnchanged;
      },
      delete() {
        entry = undefined;
      },
    },
  };
}
