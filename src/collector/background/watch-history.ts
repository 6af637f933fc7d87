import type { Connection } from '../../etcd/transport/connection.ts';
import { toDataLocation } from '../../etcd/wal/local-connection.ts';
import { isLearner, isOnThisHost, seesLeader } from '../../model/sample/access.ts';
import type { OtherHistory } from '../../model/sample/auto-diagnostics.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { isHistoryConflict } from '../../model/stored/data-history.ts';
import type { FindServers } from './local-servers.ts';
import type { Watcher } from './watcher.ts';

/** A comparison can fail, and a conflict ends when the operator moves the data. Neither shows in a sample. */
const recheckMs = 30_000;
/** With a password, each comparison logs in, which is a write to raft. */
const maxAttempts = 3;

/** Compares the data of a local member with the cluster, while the cluster serves without that member. */
export function watchHistory(findServers: FindServers, connection: Connection): Watcher {
  let otherHistory: OtherHistory | undefined;
  /** The absent members and the term at the last run. */
  let situation = '';
  let attemptsLeft = 0;
  let lastRunMono = 0;

  async function compare(sample: ClusterSample): Promise<OtherHistory | undefined> {
    const serving = findServingVoter(sample);
    const isFollowing = (id: string) => sample.members.some((member) => member.id === id && seesLeader(member));
    const server = (await findServers(sample)).find(
      ({ memberId, listedId }) => memberId && !listedId && !isFollowing(memberId),
    );
    const location = server && toDataLocation(server.location);
    if (serving === undefined || location === undefined || server?.memberId === undefined) {
      attemptsLeft = 0;
      return undefined;
    }
    const { compareWithMember, readDataDirHistory } = await import('../../etcd/data-history/compare-history.ts');
    const stored = await readDataDirHistory(location);
    if (stored === undefined) return undefined;
    if (stored.revision === otherHistory?.revision) return otherHistory;
    const canReadKeys = !connection.skipNodes && sample.lockProblem !== 'denied';
    const verdict = await compareWithMember(canReadKeys ? stored : { ...stored, writes: [] }, serving, connection);
    if (verdict !== 'unknown') attemptsLeft = 0;
    if (!isHistoryConflict(verdict)) return undefined;
    // A member that was once replaced has another ID in a cluster that started from the initial settings.
    const peerUrls = stored.raft?.member?.peerUrls ?? [];
    const listed = sample.members.find((member) => member.peerUrls.some((url) => peerUrls.includes(url)));
    return { memberId: listed?.id ?? server.memberId, revision: stored.revision, conflict: verdict };
  }

  return {
    observe(sample) {
      const current = describeSituation(sample);
      if (current !== situation) {
        situation = current;
        otherHistory = undefined;
        attemptsLeft = current === '' ? 0 : maxAttempts;
      }
      const isRecheckDue = sample.mono >= lastRunMono + recheckMs;
      return attemptsLeft === maxAttempts || (isRecheckDue && (attemptsLeft > 0 || otherHistory !== undefined));
    },
    async run(sample) {
      lastRunMono = sample.mono;
      attemptsLeft -= 1;
      const found = await compare(sample);
      if (describeSituation(sample) === situation) otherHistory = found;
    },
    report: () => otherHistory && { otherHistory },
  };
}

const findServingVoter = ({ members }: ClusterSample): MemberSample | undefined =>
  members.find((member) => member.status !== undefined && seesLeader(member) && !isLearner(member));

/** Empty unless a cluster serves without one of its members, or without a member on this host. */
function describeSituation(sample: ClusterSample): string {
  const absent = sample.members.filter((member) => !seesLeader(member));
  const serving = absent.length === 0 && sample.members.some(isOnThisHost) ? undefined : findServingVoter(sample);
  return serving === undefined ? '' : `${absent.map(({ id }) => id)} ${serving.status?.term}`;
}
