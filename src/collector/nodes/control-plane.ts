import { seesLeader } from '../../model/sample/access.ts';
import type { ControlPlaneSample } from '../../model/sample/control-plane-sample.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../text/shorten.ts';
import { isDenied } from '../wire/grpc/rpc-error-text.ts';
import { readLeases, type StoredLeases } from './component-leases.ts';
import type { ReadValues } from './node-keys.ts';
import { type NodeReaders, readingCluster } from './node-reads.ts';
import { createNodeRoles } from './node-roles.ts';
import { afterRefusalMs } from './read-nodes.ts';

const everyMs = 15_000;
/** How long a sample waits for its read. The first one may be the only one. */
const waitMs = { first: 1000, usual: 100 };
/** What could not be read again for so long no longer counts. */
const outdatedMs = 30_000;

/**
 * Adds to the samples of one cluster what it holds of the control plane of Kubernetes, under `prefix`. `hasAllMembers`: the samples have every member, so
 * that they can be compared with the nodes.
 */
export function createControlPlane(prefix: string, hasAllMembers: boolean) {
  const roles = createNodeRoles(prefix);
  let stored: StoredLeases | undefined;
  let last: ControlPlaneSample | undefined;
  /** Monotonic ms. */
  let dueAt = 0;
  let isBusy = false;

  const readAll = async (read: ReadValues, { at, mono, members }: ClusterSample) => {
    isBusy = true;
    dueAt = mono + everyMs;
    const failed = (error: unknown): undefined => {
      if (isDenied(error)) dueAt = mono + afterRefusalMs;
    };
    let problem: string | undefined;
    stored = await readLeases(read, prefix, at, stored).catch((error) => {
      problem = isDenied(error)
        ? 'this user is not allowed to read leases'
        : `leases cannot be read: ${errorMessage(error)}`;
      return failed(error);
    });
    if (stored?.hasUnreadable) problem = 'leases are encrypted in etcd, or in an unknown format';
    const leases = [...(stored?.leases.values() ?? [])].map(({ lease }) => lease);
    last = { ...last, readAt: at, leases, problem: problem && shorten(problem) };
    // An etcd on hosts of its own has nothing to do with the roles of nodes.
    const ofMembers = hasAllMembers ? members.flatMap(({ node }) => node?.name ?? []) : [];
    const roleNodes = ofMembers.length === 0 ? undefined : await roles.read(read, ofMembers, mono).catch(failed);
    last = { ...last, roleNodes };
    isBusy = false;
  };

  return async (sample: ClusterSample, readers: NodeReaders): Promise<ClusterSample> => {
    const read = isBusy || sample.mono < dueAt ? undefined : bestReader(sample, readers);
    if (read !== undefined) await endsWithin(readAll(read, sample), last === undefined ? waitMs.first : waitMs.usual);
    return last === undefined || sample.mono > dueAt + outdatedMs ? sample : { ...sample, controlPlane: last };
  };
}

/** In the data of a member that is cut off or behind, leases would seem to have run out. */
function bestReader(sample: ClusterSample, readers: NodeReaders): ReadValues | undefined {
  const [best] = sample.members
    .filter((member) => readers.has(member.id) && seesLeader(member) !== false)
    .toSorted((a, b) => Number((b.status?.revision ?? 0n) - (a.status?.revision ?? 0n)));
  const values = best && readers.get(best.id);
  return values && readingCluster(values, sample.clusterId, best.status?.revision ?? 0n);
}
