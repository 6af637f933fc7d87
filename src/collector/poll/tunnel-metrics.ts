import type { EtcdNode } from '../../etcd/kubernetes/etcd-nodes.ts';
import type { Tunnel } from '../../etcd/kubernetes/tunnel.ts';
import type { Tunnels, TunnelsOptions } from '../../etcd/kubernetes/tunnels.ts';
import { collectMemberHosts } from '../../etcd/transport/member-addresses.ts';
import { isHostUnreachable, isStatusDenied } from '../../model/sample/access.ts';
import { guessNodeNames } from '../../model/sample/kubernetes-sample.ts';
import type { MemberSample, MetricsSample, SampleError } from '../../model/sample/sample.ts';
import { getRemainingMs, waitAtMost } from '../../system/deadline.ts';
import { isReadable } from '../../system/regular-file.ts';
import { isLoopback, stripBrackets } from '../../util/address.ts';

/** Adds the metrics of members for which a Kubernetes port-forward is the only source, or the freshest. */
export type TunnelMetrics = {
  /** Starts the reads, so that they run in parallel with the poll. */
  readonly start: (intervalSeconds: number) => void;
  readonly add: (members: readonly MemberSample[]) => Promise<readonly MemberSample[]>;
};

type MemberState = {
  /** The polls in a row without direct metrics. */
  failures: number;
  hadDirectMetrics?: boolean;
  /** The start of the first poll in which Status failed. Undefined while it works. */
  downSince?: number | undefined;
  isWanted?: boolean;
  tunnel?: Tunnel | undefined;
  /** The read that this poll waits for. */
  read?: Promise<void> | undefined;
  /** The last page that went into a sample. */
  shownPage?: MetricsSample | undefined;
  lastPage?: MetricsSample | undefined;
};

/** A poll waits this long, and only for a tunnel whose last read was as fast. The next sample gets a late page. */
const readWaitMs = 150;
/** A few direct scrapes can fail while a member is busy or stopping, which needs no tunnel. */
const maxDirectFailures = 3;
const kubeconfigCheckMs = 30_000;

export const tunnelOpening: SampleError = {
  kind: 'other',
  code: 'tunnel-opening',
  text: 'waiting for a port-forward from the API server',
};

const importTunnels = async (options: TunnelsOptions): Promise<Tunnels> =>
  (await import('../../etcd/kubernetes/tunnels.ts')).createTunnels(options);

/** The first poll that needs a tunnel waits up to `openWaitMs` for it. The others never wait for one to open. */
export function createTunnelMetrics(options: TunnelsOptions, openWaitMs: number, load = importTunnels): TunnelMetrics {
  const states = new Map<string, MemberState>();
  let round = { startedAt: 0, previousAt: 0, intervalSeconds: 1 };
  let loading: Promise<Tunnels> | undefined;
  let checkedAt = Number.NEGATIVE_INFINITY;

  function loadTunnels(): Promise<Tunnels> | undefined {
    if (loading !== undefined || performance.now() - checkedAt < kubeconfigCheckMs) return loading;
    checkedAt = performance.now();
    if (options.access.isChosen || options.access.files.some(isReadable)) loading = load(options);
    return loading;
  }

  async function open(member: MemberSample, state: MemberState, isBack: boolean): Promise<void> {
    const tunnels = await loadTunnels();
    if (!state.isWanted) return;
    state.tunnel ??= tunnels?.create((nodes) => pickNode(member, nodes), member.id);
    if (isBack) state.tunnel?.retryNow();
    await state.tunnel?.refresh(round.intervalSeconds);
  }

  /** Returns a promise if it starts to open a tunnel for a member that responds. */
  function update(member: MemberSample): Promise<void> | undefined {
    const state = states.getOrInsertComputed(member.id, (): MemberState => ({ failures: 0 }));
    const isUp = member.status !== undefined || isStatusDenied(member);
    const isBack = isUp && state.downSince !== undefined;
    state.downSince = isUp ? undefined : (state.downSince ?? round.startedAt);
    if (member.metrics !== undefined && !isInfrequent(member.metrics, round.intervalSeconds)) {
      state.tunnel?.close();
      Object.assign(state, { failures: 0, hadDirectMetrics: true, isWanted: false, tunnel: undefined });
      return undefined;
    }
    state.failures = isUp ? state.failures + 1 : 0;
    state.isWanted = state.hadDirectMetrics ? state.failures >= maxDirectFailures : isUp || isHung(member);
    if (!state.isWanted || (state.tunnel !== undefined && !isBack) || loadTunnels() === undefined) return undefined;
    const opened = open(member, state, isBack);
    return isUp && !member.metrics ? opened : undefined;
  }

  function addPage(member: MemberSample): MemberSample {
    const state = states.get(member.id);
    if (state === undefined || loading === undefined || (member.metrics && !member.metrics.relay)) return member;
    const page = state.tunnel?.page();
    const isUsable = page !== undefined && isCurrent(page, state, round.intervalSeconds);
    state.lastPage = page;
    if (isUsable) state.shownPage = page;
    // Counters must not go back to an older page of the daemon when the tunnel fails.
    if (isUsable || (member.metrics && state.shownPage && state.shownPage.mono > member.metrics.mono))
      return { ...member, metrics: state.shownPage, metricsError: undefined };
    return state.isWanted && !member.metrics
      ? { ...member, tunnelError: state.tunnel?.problem() ?? tunnelOpening }
      : member;
  }

  return {
    start: (intervalSeconds) => {
      round = { startedAt: performance.now(), previousAt: round.startedAt, intervalSeconds };
      for (const state of states.values()) {
        const page = state.tunnel?.page();
        const read = state.isWanted || page ? state.tunnel?.refresh(intervalSeconds) : undefined;
        const isFast = page !== undefined && page.mono >= round.previousAt && page.seconds * 1000 < readWaitMs;
        state.read = isFast ? read : undefined;
      }
    },
    add: async (members) => {
      for (const [id, { tunnel }] of states) {
        if (members.some((member) => member.id === id)) continue;
        tunnel?.close();
        states.delete(id);
      }
      const isFirst = loading === undefined;
      const opening = members.flatMap((member) => update(member) ?? []);
      if (loading === undefined) return members;
      if (isFirst && openWaitMs > 0) await waitAtMost(Promise.all(opening), openWaitMs);
      const reads = [...states.values()].flatMap(({ read }) => read ?? []);
      if (reads.length > 0) await waitAtMost(Promise.all(reads), getRemainingMs(round.startedAt + readWaitMs));
      return members.map(addPage);
    },
  };
}

/** A port-forward is read with every poll, so it is fresher than a daemon that polls less often. */
const isInfrequent = ({ relay }: MetricsSample, intervalSeconds: number): boolean =>
  relay !== undefined && relay.everySeconds > 2 * intervalSeconds;

/** A member that accepts connections but does not respond can still serve metrics, which then show why. */
const isHung = ({ statusError }: MemberSample): boolean =>
  statusError?.kind === 'timeout' && !isHostUnreachable(statusError);

/** A page is repeated briefly while Status works. Otherwise it must be new, because it proves that the member runs. */
function isCurrent(page: MetricsSample, { downSince, lastPage }: MemberState, intervalSeconds: number): boolean {
  if (downSince === undefined) return performance.now() - page.mono < Math.max(5000, 2500 * intervalSeconds);
  return page !== lastPage && page.mono - page.seconds * 1000 >= downSince;
}

/** A wrong guess is harmless, because the page must have the member's ID. */
function pickNode(member: MemberSample, nodes: readonly EtcdNode[]): EtcdNode {
  const names = guessNodeNames(member.name.toLowerCase());
  const hosts = [...collectMemberHosts(member, [])].map(stripBrackets).filter((host) => !isLoopback(host));
  return (
    names.flatMap((name) => nodes.find((node) => node.name === name) ?? [])[0] ??
    nodes.find(({ addresses }) => addresses.some((address) => hosts.includes(address))) ?? {
      name: names.at(-1) ?? member.id,
      addresses: [],
    }
  );
}
