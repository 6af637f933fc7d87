import { seesLeader } from '../../model/sample/access.ts';
import { furthestStatus } from '../../model/sample/furthest-status.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import type { LogNews } from './logged-nodes.ts';
import type { LastRead } from './node-reads.ts';

/** The least time between two reads. While a node is cordoned, the cordon of a second one has to be seen at once. */
const everyMs = { cordoned: 900, usual: 2900, withoutNodes: 7900 };

/** The last writes of a leader that has ended are applied only after the election: for so long each sample reads. */
const afterChangeMs = 2500;

/** How long a sample waits for its read. The first one may be the only one. */
const waitMs = { first: 1500, urgent: 800, usual: 150 };

/** See `NodeRequest` for `whole`. */
type DueRead = { readonly whole: boolean; readonly waitMs: number };

/** Decides for which samples the nodes are read. */
export function createReadSchedule() {
  let members: string | undefined;
  /** When a member last came, went or restarted, or a leader was elected; monotonic ms. */
  let changedAt = 0;
  /** The log does not tell how the nodes are until they were read at this time or later, from a member that has applied this index. */
  let doubt = { mono: 0, index: 0 };
  let awaitsChange = false;

  const isConfirmed = (last: LastRead | undefined): boolean =>
    last !== undefined &&
    last.sample.mono >= doubt.mono &&
    (last.from.status?.appliedIndex ?? doubt.index) >= doubt.index;

  return {
    /** To be called once for each sample. `isWanted`: somebody has asked for this one. */
    due: (sample: ClusterSample, news: LogNews, last: LastRead | undefined, isWanted: boolean): DueRead | undefined => {
      const { mono, writes } = sample;
      const before = members;
      members = stateOfMembers(sample);
      const hasChanged = members !== before;
      if (hasChanged) changedAt = mono;
      awaitsChange = news.changed || (awaitsChange && !isConfirmed(last));
      const lacksNode = sample.members.some(({ id }) => last?.nodes.get(id)?.name === undefined);
      if (hasChanged || news.changed || news.missed || (news.written && lacksNode) || !logHasAll(sample))
        doubt = { mono, index: writes?.index ?? 0 };

      if (last === undefined) return { whole: true, waitMs: before === undefined ? waitMs.first : waitMs.usual };
      const whole = last.sample.mono < changedAt;
      const hasNodes = last.prefix !== undefined;
      if (hasChanged && hasNodes) return { whole, waitMs: waitMs.urgent };
      const read = { whole, waitMs: isWanted && hasNodes ? waitMs.urgent : waitMs.usual };
      if (news.changed || (whole && hasNodes)) return read;
      const isUnchanged = isConfirmed(last) || (!whole && staysWithoutNodes(sample, last));
      if (isUnchanged && last.search?.next === undefined) return undefined;
      const isSoon = hasNodes && (isWanted || mono - changedAt < afterChangeMs);
      return awaitsChange || isSoon || mono - last.sample.mono >= pauseAfter(last) ? read : undefined;
    },
  };
}

const stateOfMembers = ({ members }: ClusterSample): string =>
  members
    .map(({ id, name, status, statusError }) => [
      id,
      name,
      status?.term,
      status?.leaderId,
      status?.connectedMono,
      statusError?.kind === 'auth',
    ])
    .join();

/** Whether all that the cluster has committed was read from the log of a member that is well. */
function logHasAll(sample: ClusterSample): boolean {
  const { index, memberId } = sample.writes ?? {};
  const member = sample.members.find(({ id }) => id === memberId);
  const committed = furthestStatus(sample, 'raftIndex')?.raftIndex;
  if (index === undefined || committed === undefined) return false;
  return index >= committed && (member === undefined || seesLeader(member) === true);
}

/** Whether etcd had no nodes, and nothing was written since. */
function staysWithoutNodes(sample: ClusterSample, { from, nodes }: LastRead): boolean {
  return (
    nodes.size === 0 &&
    from.status !== undefined &&
    furthestStatus(sample, 'revision')?.revision === from.status.revision
  );
}

function pauseAfter({ nodes, search }: LastRead): number {
  const states = [...nodes.values()].flatMap(({ state }) => state ?? []);
  if (search?.next !== undefined) return everyMs.usual;
  if (states.length === 0) return everyMs.withoutNodes;
  // Some clusters keep all of them cordoned for good.
  const cordoned = states.filter((state) => state.cordoned).length;
  return cordoned > 0 && cordoned < states.length ? everyMs.cordoned : everyMs.usual;
}
