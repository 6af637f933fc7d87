import { hourMs } from '../../util/time.ts';
import { type ComponentLease, findApiServerLease, isOnMemberHost } from '../sample/kubernetes-sample.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { getClockOffsetMs } from './episodes/process-start.ts';

/** When the programs on a member's node last renewed their leases, in elapsed ms. Undefined without a known lease. */
export type LeaseRenewals = { readonly kubelet?: number | undefined; readonly apiServer?: number | undefined };

type Renewal = { readonly timestamp: number; readonly mono: number; readonly seenMono: number };

/** A renewal appears in the samples within this time. */
export const leaseReadDelayMs = 15_000;

/** Returns a function that takes one member's samples in order. The result keeps its identity until it changes. */
export function createRenewalTracker(): (sample: ClusterSample, member: MemberSample) => LeaseRenewals {
  let kubelet: Renewal | undefined;
  let apiServer: Renewal | undefined;
  let readMono = 0;
  let renewals: LeaseRenewals = {};

  function trackApiServer(sample: ClusterSample, member: MemberSample, offsetMs: number): Renewal | undefined {
    const { controlPlane, mono } = sample;
    if (controlPlane && (controlPlane.problem === undefined || controlPlane.leases.length > 0)) readMono = mono;
    const { leases = [], addressLeases = [] } = controlPlane ?? {};
    const lease =
      findApiServerLease(leases, member) ??
      findApiServerLease(addressLeases, member) ??
      (apiServer ? undefined : findLeftoverLease(sample));
    // The collector has already moved a renewal that it observed to our clock.
    if (lease) return trackRenewal(apiServer, lease.renewedAt, apiServer ? 0 : Math.min(0, offsetMs), sample);
    // An API server whose key has been deleted is still expected, for as long as Kubernetes keeps an expired lease.
    const isReadable = mono - readMono <= 2 * leaseReadDelayMs;
    return apiServer && isReadable && mono - apiServer.seenMono <= hourMs ? apiServer : undefined;
  }

  return (sample, member) => {
    const offsetMs = member.metrics ? getClockOffsetMs(member.metrics) : 0;
    const kubeletAt = member.node?.kubeletAt;
    kubelet = kubeletAt === undefined ? undefined : trackRenewal(kubelet, kubeletAt, offsetMs, sample);
    apiServer = trackApiServer(sample, member, offsetMs);
    if (kubelet?.mono !== renewals.kubelet || apiServer?.mono !== renewals.apiServer)
      renewals = { kubelet: kubelet?.mono, apiServer: apiServer?.mono };
    return renewals;
  };
}

/**
 * A lease has a host name, which can differ from the node's. Every running API server also has a key with its address.
 * If all of those are on other members' hosts, a lease that is left over belongs to a member without one.
 */
function findLeftoverLease({ controlPlane, members }: ClusterSample): ComponentLease | undefined {
  const { leases = [], addressLeases = [] } = controlPlane ?? {};
  const isOnAny = ({ host = '' }: ComponentLease) => members.some((member) => isOnMemberHost(host, member));
  if (addressLeases.length === 0 || !addressLeases.every(isOnAny)) return undefined;
  const unnamed = members.filter((member) => findApiServerLease(leases, member) === undefined);
  const running = unnamed.filter((member) => findApiServerLease(addressLeases, member) !== undefined);
  const unmatched = leases.filter((lease) => lease.kind === 'apiserver' && !isOnAny(lease));
  const hosts = Map.groupBy(
    unmatched.toSorted((a, b) => b.renewedAt - a.renewedAt),
    ({ host }) => host,
  );
  return [...hosts.values()][running.length]?.[0];
}

/** A timestamp that has changed was written recently, whatever its holder's clock says. */
function trackRenewal(last: Renewal | undefined, timestamp: number, offsetMs: number, now: ClusterSample): Renewal {
  if (last?.timestamp === timestamp) return { ...last, seenMono: now.mono };
  const stated = now.mono - Math.max(0, now.at + offsetMs - timestamp);
  return { timestamp, mono: last ? Math.max(stated, last.seenMono - leaseReadDelayMs) : stated, seenMono: now.mono };
}
