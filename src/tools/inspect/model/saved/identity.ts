import type { Severity } from '../../../../model/core/severity.ts';
import { clusterSubject } from '../../../../model/view/finding.ts';
import { listDistinct, listGroups } from '../../../../util/collections.ts';
import { formatInteger, plural } from '../../../../util/format.ts';
import { joinFirstFew } from '../../../../util/strings.ts';
import {
  hasOtherHistory,
  hasPair,
  type LabelLookup,
  measureChange,
  type SavedEvidence,
  type SavedFinding,
  type SavedMemberList,
  type SavedState,
  savedSource,
  separateClustersRemedy,
} from './evidence.ts';

/** An id that several servers use. It is critical if that is proven, and a warning if it is only likely. */
export type DuplicateId = { readonly id: string; readonly severity: Severity; readonly rows: readonly SavedState[] };

/** One member also repeats its id: behind a load balancer, at a second address, or in a later command. */
export function findDuplicateIds({ states, lists }: SavedEvidence): DuplicateId[] {
  const hasPeers = listDistinct(states, ({ id }) => id).length > 1 || lists.some(({ members }) => members.length > 1);
  return listGroups(states, ({ id }) => id).flatMap((rows): DuplicateId[] => {
    const id = rows[0]?.id ?? '';
    if (hasPair(rows, areDifferentServers)) return [{ id, severity: 'critical', rows }];
    const isLikely = hasPair(rows, areProbablyDifferentServers) || (!hasPeers && areProbablySeparateLeaders(rows));
    return isLikely ? [{ id, severity: 'warning', rows }] : [];
  });
}

export function reportDuplicateId({ id, severity, rows }: DuplicateId): SavedFinding {
  const areLeaders = rows.every(({ isLeader }) => isLeader);
  const servers = listDistinct(rows, ({ server }) => server);
  const indexes = listDistinct(rows, ({ raftIndex }) => raftIndex).map(formatInteger);
  const verb = severity === 'critical' ? 'are' : 'are probably';
  const result = `${verb} ${areLeaders ? 'separate clusters' : 'different servers'}`;
  const subject = servers.length > 1 ? `${servers.length} endpoints` : 'the responses of one endpoint';
  const evidence = [
    joinFirstFew(servers, 5),
    ...(areLeaders ? ['each is the leader'] : []),
    ...(indexes.length > 1 ? [`raft indexes ${joinFirstFew(indexes, 5, ' / ')}`] : []),
  ];
  return {
    ...clusterSubject,
    check: 'duplicate-id',
    severity,
    text: `${subject} ${result} with the same member ID ${id} (${evidence.join('; ')})`,
    remedy: `${separateClustersRemedy} Hosts get the same ID from the same peer URL, such as the default, or from a copied data directory.`,
    source: savedSource,
  };
}

/** Reports different cluster ids, member lists that disagree, or members that a list lacks. */
export function compareMemberships(evidence: SavedEvidence, getLabel: LabelLookup): SavedFinding[] {
  const { clusterIds } = evidence;
  const hasSeveralIds = clusterIds.length > 1;
  const text = hasSeveralIds
    ? `the output is from ${clusterIds.length} different clusters (${joinFirstFew(clusterIds, 5)})`
    : describeListConflict(evidence, getLabel);
  if (text === undefined) return [];
  const remedy = `If these members should form one cluster, check each host. ${separateClustersRemedy}`;
  const severity = hasSeveralIds ? 'critical' : 'warning';
  return [{ ...clusterSubject, check: 'cluster-mismatch', severity, text, remedy, source: savedSource }];
}

/** One member's log and revision never go back. */
function areDifferentServers(earlier: SavedState, later: SavedState): boolean {
  return earlier.server !== later.server && earlier.command === later.command && hasGoneBack(earlier, later);
}

const hasGoneBack = (earlier: SavedState, later: SavedState): boolean =>
  (['term', 'raftIndex', 'revision'] as const).some((field) => measureChange(earlier, later, field) < 0);

/** A restore, a defragmentation or a paste in the wrong order could also explain these. */
function areProbablyDifferentServers(earlier: SavedState, later: SavedState): boolean {
  const change = (field: Parameters<typeof measureChange>[2]) => measureChange(earlier, later, field);
  if (earlier.server === later.server) return earlier.command === later.command && hasGoneBack(earlier, later);
  const isReversed = change('raftIndex') * change('revision') < 0 || change('startedAt') * change('raftIndex') < 0;
  if (isReversed || hasOtherHistory(earlier, later)) return true;
  if (earlier.command !== later.command) return false;
  const hasOtherRole = change('term') === 0 && earlier.isLeader !== later.isLeader;
  return hasOtherRole || earlier.version !== later.version || change('sizeBytes') < 0;
}

/** The id of every server that was started without peer URL flags. */
const defaultMemberId = '8e9e05c52164694d';

/** More entries than a cluster commits between two rows of a command. */
const maxEntriesBetweenRows = 5000;

/** Whether the only member of a cluster is unlikely to have all these addresses or indexes. */
function areProbablySeparateLeaders(rows: readonly SavedState[]): boolean {
  if (!rows.every(({ isLeader }) => isLeader)) return false;
  const statuses = rows.filter(({ origin }) => origin === 'status');
  const remote = statuses.filter(({ isLocal }) => !isLocal);
  const hosts = remote.length > 0 ? remote : statuses;
  const addresses = listDistinct(hosts, ({ address }) => address);
  const hasSeveralIndexes = listDistinct(hosts, ({ raftIndex }) => raftIndex).length > 1;
  // Pages have no address, but the start times of their processes.
  if (addresses.length > 2 || listDistinct(rows, ({ startedAt }) => startedAt).length > 2) return true;
  if (addresses.length > 1 && hasSeveralIndexes && rows[0]?.id === defaultMemberId) return true;
  return hasPair(statuses, (earlier, later) => {
    const maxChange = Math.min(maxEntriesBetweenRows, (earlier.raftIndex ?? 0) / 2);
    const isNextRow = earlier.command === later.command && earlier.address !== later.address;
    return isNextRow && measureChange(earlier, later, 'raftIndex') > maxChange;
  });
}

function describeListConflict({ lists, states, hashes }: SavedEvidence, getLabel: LabelLookup): string | undefined {
  const explanation = 'the membership changed, or these are different clusters';
  const listIds = ({ members }: SavedMemberList) => listDistinct(members, ({ id }) => id).toSorted();
  const variants = [...new Map(lists.map((list) => [listIds(list).join(), list])).values()];
  if (variants.length > 1) {
    const texts = variants.map((list) => `${list.file} has ${joinFirstFew(listIds(list).map(getLabel).sort(), 7)}`);
    return `the member lists disagree (${joinFirstFew(texts, 3, '; ')}): ${explanation}`;
  }
  const listed = lists.flatMap(({ members }) => members);
  const [moved] = listGroups(listed, ({ id }) => id).find((rows) => listDistinct(rows, ({ urls }) => urls)[1]) ?? [];
  if (moved) return `the member lists disagree on the URLs of member ${moved.id}: ${explanation}`;
  const identified = states.filter(({ isIdentified }) => isIdentified);
  const named = [...identified.flatMap(({ id, leaderId }) => [id, leaderId]), ...hashes.map(({ id }) => id)];
  const unlisted = listDistinct(named, (id) => id).filter((id) => !listed.some((member) => member.id === id));
  if (lists.length === 0 || unlisted.length === 0) return undefined;
  const names = unlisted.map((id) => (id.startsWith(getLabel(id)) ? id : `${id} (${getLabel(id)})`));
  return `the member list lacks ${plural(names, 'member')} ${joinFirstFew(names, 5)} of the other output: ${explanation}`;
}
