import { isOnThisHost } from '../../model/sample/access.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { isLossy, type TcpSample } from '../../model/sample/tcp-sample.ts';
import { awaitWithTimeout } from '../../system/deadline.ts';
import { resolveHostName } from '../../system/host-addresses.ts';
import { getUrlPort, isLoopback, stripBrackets } from '../../util/address.ts';
import { sumBy } from '../../util/math.ts';
import { readProgramOutput } from './program-output.ts';

/** The kernel's counters for one TCP connection. */
type Connection = TcpSample & { readonly remoteAddress: string; readonly ackedBytes: number };

/** By local and remote address. */
type Connections = ReadonlyMap<string, Connection>;

/** Linux retransmits after 200 ms at the earliest. */
const lateSeconds = 0.19;
/** A measurement ends after this many reads without loss or a late response. */
const readsPerMeasurement = 3;
/** A distant or busy member is always late, so reads that find no loss are rate-limited. */
const budget = { reads: 12, refillSeconds: 20 };
const waitMs = 300;

/** On a member's host, measures the packet loss to the other members after a late response. */
export function createRetransmissionCounter(read = readSocketStatistics) {
  let previous: Connections | undefined;
  let stalled = new Set<string>();
  let remainingReads = 0;
  let isFirst = true;
  let allowance = budget.reads;

  /** A connection that a firewall blocks retransmits too, but gets no acknowledgement for a whole interval. */
  const listIncreases = (connections: Connections): readonly Connection[] => {
    const [earlier, wasStalled] = [previous, stalled];
    previous = connections;
    stalled = new Set();
    return [...connections].flatMap(([key, now]) => {
      const before = earlier?.get(key);
      if (before === undefined || now.sent < before.sent) return [];
      const [sent, retransmitted] = [now.sent - before.sent, now.retransmitted - before.retransmitted];
      if (now.ackedBytes === before.ackedBytes && (sent > 0 || wasStalled.has(key))) stalled.add(key);
      return stalled.has(key) || wasStalled.has(key) ? [] : { ...now, sent, retransmitted };
    });
  };

  return async (sample: ClusterSample): Promise<ClusterSample> => {
    allowance = Math.min(budget.reads, allowance + sample.intervalSeconds / budget.refillSeconds);
    const local = sample.members.find(isOnThisHost);
    const remote = sample.members.filter((member) => !isOnThisHost(member));
    if (local && allowance >= readsPerMeasurement && remote.some((member) => isLate(member, local, sample)))
      remainingReads = readsPerMeasurement;
    if (isFirst && local && remote.length > 0) {
      // A steady loss is measured from the start, without a late response. The first sample does not wait for that.
      isFirst = false;
      remainingReads = readsPerMeasurement - 1;
      void read(sample.members).then((output) => output && listIncreases(parseSocketStatistics(output)));
      return sample;
    }
    if (remainingReads === 0) {
      previous = undefined;
      return sample;
    }
    remainingReads -= 1;
    const reads = Promise.all([read(sample.members), Promise.all(remote.map(resolveAddresses))]);
    const [output, addresses = []] = await awaitWithTimeout(reads, waitMs).catch(() => []);
    const increases = output === undefined ? [] : listIncreases(parseSocketStatistics(output));
    const members = sample.members.map((member) =>
      addTcpSample(
        member,
        increases.filter(({ remoteAddress }) => addresses[remote.indexOf(member)]?.includes(remoteAddress)),
      ),
    );
    const hasLoss = members.some(({ tcp }) => isLossy(tcp));
    if (hasLoss) remainingReads = readsPerMeasurement;
    allowance = hasLoss ? budget.reads : allowance - 1;
    return { ...sample, members };
  };
}

/** Parses the output of `ss -tin state established`, in which an indented line with counters follows each socket. */
export function parseSocketStatistics(output: string): Connections {
  const connections = new Map<string, Connection>();
  for (const [, local, remote = '', counters = ''] of output.matchAll(/^\d+ +\d+ +(\S+) +(\S+) *\n\t(.*)/gm)) {
    // ss omits the counters that are zero. Kernels before 4.6 do not count the data segments.
    const readCounter = (pattern: RegExp) => Number(pattern.exec(counters)?.[1] ?? 0);
    const sent = readCounter(/\bdata_segs_out:(\d+)/);
    if (sent === 0) continue;
    connections.set(`${local} ${remote}`, {
      remoteAddress: stripBrackets(remote.replace(/(%[^:\]]*)?:\d+$/, '')).replace(/^::ffff:(?=\d+\.)/, ''),
      sent,
      retransmitted: readCounter(/\bretrans:\d+\/(\d+)/),
      ackedBytes: readCounter(/\bbytes_acked:(\d+)/),
    });
  }
  return connections;
}

/** The comparison with the local member rules out a busy etcdoc. */
function isLate(member: MemberSample, local: MemberSample, { at, intervalSeconds }: ClusterSample): boolean {
  const { status, metrics, linearizable: read } = member;
  if (status === undefined) return false;
  const isRecentRead = read !== undefined && at - read.at < 2 * intervalSeconds * 1000;
  return (
    status.rttSeconds - (local.status?.rttSeconds ?? 0) >= lateSeconds ||
    (metrics !== undefined && !metrics.relay && metrics.seconds - (local.metrics?.seconds ?? 0) >= lateSeconds) ||
    (isRecentRead && (read.seconds ?? 0) >= lateSeconds) ||
    member.isReadOverdue === true
  );
}

const listUrls = ({ peerUrls, clientUrls }: MemberSample): readonly string[] => [...peerUrls, ...clientUrls];

const parseUrls = (urls: readonly string[]): readonly URL[] => urls.flatMap((url) => URL.parse(url) ?? []);

/** /proc has no retransmission counter for a connection. Only port numbers go into the arguments. */
export function readSocketStatistics(members: readonly MemberSample[]): Promise<string | undefined> {
  const listPorts = (urls: readonly string[]) => [...new Set(parseUrls(urls).map(getUrlPort))];
  const filters = [
    ...listPorts(members.flatMap(({ peerUrls }) => peerUrls)).map((port) => `sport = :${port}`),
    ...listPorts(members.flatMap(listUrls)).map((port) => `dport = :${port}`),
  ];
  return readProgramOutput('ss', ['-tin', 'state', 'established', `( ${filters.join(' or ')} )`]);
}

async function resolveAddresses(member: MemberSample): Promise<readonly string[]> {
  const hosts = new Set(parseUrls(listUrls(member)).map(({ hostname }) => stripBrackets(hostname)));
  const resolved = await Promise.all([...hosts].map((host) => resolveHostName(host).catch(() => [])));
  // A member that advertises a loopback URL is not the other end of this host's loopback connections.
  return resolved.flat().flatMap(({ address }) => (isLoopback(address) ? [] : address));
}

function addTcpSample(member: MemberSample, increases: readonly Connection[]): MemberSample {
  const sent = sumBy(increases, (increase) => increase.sent);
  const retransmitted = sumBy(increases, (increase) => increase.retransmitted);
  return sent === 0 ? member : { ...member, tcp: { sent, retransmitted } };
}
