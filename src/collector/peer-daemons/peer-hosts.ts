import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { isLoopback } from '../../model/basics/loopback.ts';
import type { HostSample } from '../../model/sample/host-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import type { PeerDaemonAccess } from './peer-daemons.ts';
import { createPeerMetrics, type PeerMetrics } from './peer-metrics.ts';

/** How long a sample waits for the daemons. A later answer counts for the next one. */
const waitMs = 100;
const timeoutMs = 2000;
/** Beside most members there is no daemon. One that has answered before is likely to come back. */
const pauseMs = { unknown: 300_000, known: 10_000 };

type Asked = {
  readonly daemon: PeerMetrics;
  host?: HostSample | undefined;
  /** Monotonic ms. */
  againAt: number;
  /** How many failures in a row still count as those of a daemon that restarts. */
  failuresLeft: number;
};

const mostFailures = 12;

/** Adds their hosts to members of other hosts whose own metrics page is read, from the daemon beside each. No verdict depends on it, so it says no error. */
export function createPeerHosts({ pages, urlsBeside }: Pick<PeerDaemonAccess, 'pages' | 'urlsBeside'>) {
  const asked = new Map<string, Asked>();

  /** Only where the member itself has just answered. */
  const urlOf = (member: MemberSample): string | undefined => {
    const { host, status, metrics, endpoint } = member;
    if (host !== undefined || status === undefined || metrics === undefined || metrics.relay) return undefined;
    return isLoopback(URL.parse(endpoint)?.hostname ?? 'localhost') ? undefined : urlsBeside(member, endpoint, true)[0];
  };

  const ask = async (member: MemberSample, clusterId: string) => {
    const url = urlOf(member);
    if (url === undefined) return;
    const one = getOrCreate(
      asked,
      member.id,
      (): Asked => ({
        daemon: createPeerMetrics(pages),
        againAt: 0,
        failuresLeft: 0,
      }),
    );
    if (performance.now() < one.againAt) return;
    one.againAt = Number.POSITIVE_INFINITY;
    one.host = await one.daemon
      .read(url, { memberId: member.id, clusterId }, timeoutMs)
      .then(one.daemon.hostWith, () => undefined);
    one.failuresLeft = one.host ? mostFailures : one.failuresLeft - 1;
    one.againAt = one.host ? 0 : performance.now() + (one.failuresLeft > 0 ? pauseMs.known : pauseMs.unknown);
  };

  return async (sample: ClusterSample): Promise<ClusterSample> => {
    const { clusterId } = sample;
    for (const id of asked.keys()) if (!sample.members.some((member) => member.id === id)) asked.delete(id);
    if (clusterId === undefined || !sample.members.some(urlOf)) return sample;
    await endsWithin(Promise.all(sample.members.map((member) => ask(member, clusterId))), waitMs);
    const members = sample.members.map((member) => {
      const host = urlOf(member) && asked.get(member.id)?.host;
      return host ? { ...member, host } : member;
    });
    return { ...sample, members };
  };
}
