import type { Severity } from '../../../../model/core/severity.ts';
import { clusterSubject } from '../../../../model/view/finding.ts';
import { listDistinct, listGroups } from '../../../../util/collections.ts';
import { joinFirstFew } from '../../../../util/strings.ts';
import {
  hasOtherHistory,
  hasPair,
  type LabelLookup,
  measureChange,
  type SavedFinding,
  type SavedState,
  savedSource,
  separateClustersRemedy,
} from './evidence.ts';

/** Reports the strongest disagreement about the leader. Leaders of successive terms are just an election. */
export function compareLeaders(states: readonly SavedState[], getLabel: LabelLookup): SavedFinding[] {
  const claims = states.filter(({ leaderId }) => leaderId !== undefined);
  const conflict =
    findRivalsInTerm(claims, getLabel) ??
    findRivalsInCommand(claims, getLabel) ??
    findRivalHistories(claims, getLabel) ??
    findRivalPages(states, getLabel);
  if (conflict === undefined) return [];
  const remedy = `Repeat the command to rule out an election. ${separateClustersRemedy}`;
  return [{ ...clusterSubject, ...conflict, check: 'split-view', remedy, source: savedSource }];
}

type Conflict = { readonly severity: Severity; readonly text: string };

const listLeaders = (rows: readonly SavedState[]): string[] => listDistinct(rows, ({ leaderId }) => leaderId);

/** Raft elects at most one leader per term. */
function findRivalsInTerm(claims: readonly SavedState[], getLabel: LabelLookup): Conflict | undefined {
  const statuses = claims.filter(({ term }) => term !== undefined);
  // A masked id can be any of the known ones.
  const rows = listGroups(statuses, ({ term, isIdentified }) => `${term} ${isIdentified}`).find(
    (group) => listLeaders(group).length > 1,
  );
  if (rows === undefined) return undefined;
  const names = listLeaders(rows).map((leaderId) => {
    const followers = rows.filter((row) => row.leaderId === leaderId && !row.isLeader);
    const witnesses = listDistinct(followers, ({ id }) => getLabel(id));
    return getLabel(leaderId) + (witnesses.length > 0 ? ` according to ${joinFirstFew(witnesses, 3, ' and ')}` : '');
  });
  const text = `${names.length} leaders in term ${rows[0]?.term} (${joinFirstFew(names, 5)})`;
  if (names.length === 2 && rows.some(({ isLocal, isIdentified }) => isLocal && !isIdentified))
    return { severity: 'warning', text: `${text}: these are separate clusters, or two addresses of one member` };
  const caveat = listDistinct(rows, ({ command }) => command).length > 1 ? ', unless one was restored in between' : '';
  return { severity: 'critical', text: `${text}, so these are separate clusters${caveat}` };
}

/** A leader that lost its quorum steps down within an election timeout. */
function findRivalsInCommand(claims: readonly SavedState[], getLabel: LabelLookup): Conflict | undefined {
  const leaders = claims.filter(({ isLeader }) => isLeader);
  const rows = listGroups(leaders, ({ command }) => command).find((group) => listLeaders(group).length > 1);
  if (rows === undefined) return undefined;
  const text = `${describeLeaders(rows, getLabel)} in one command`;
  const isSuccessor = (a: SavedState, b: SavedState) => measureChange(a, b, 'term') > 0 && !hasOtherHistory(a, b);
  if (rows.length === 2 && hasPair(rows, isSuccessor))
    return { severity: 'warning', text: `${text}: an election ran at that moment, or these are separate clusters` };
  return { severity: 'critical', text: `${text}, so these are probably separate clusters` };
}

function findRivalHistories(claims: readonly SavedState[], getLabel: LabelLookup): Conflict | undefined {
  const leaders = claims.filter(({ isLeader, origin }) => isLeader && origin === 'status');
  if (!hasPair(leaders, (a, b) => a.id !== b.id && a.isIdentified === b.isIdentified && hasOtherHistory(a, b)))
    return undefined;
  const text = `${describeLeaders(leaders, getLabel)}, and a later term has a lower raft index: these are separate clusters, unless one was restored`;
  return { severity: 'critical', text };
}

/** A page has no term. Every election adds an entry, so the same raft index means the same leader. */
function findRivalPages(states: readonly SavedState[], getLabel: LabelLookup): Conflict | undefined {
  const identified = states.filter(({ isIdentified }) => isIdentified);
  const pages = identified.filter(({ origin, isLeader }) => origin === 'page' && isLeader);
  const elected = listLeaders(identified.filter(({ origin }) => origin === 'status'));
  const unelected = listLeaders(pages)
    .filter((id) => !elected.includes(id))
    .map(getLabel);
  if (unelected.length > 2) {
    const text = `${unelected.length} leaders in the metrics pages (${joinFirstFew(unelected, 5)}), so these are probably separate clusters`;
    return { severity: 'critical', text };
  }
  const rivals = pages.flatMap((page) => {
    const others = identified.filter(({ leaderId }) => leaderId !== undefined && leaderId !== page.id);
    const simultaneous = others.find((other) => measureChange(page, other, 'raftIndex') === 0);
    const other = simultaneous ?? (elected.includes(page.id) ? undefined : others[0]);
    return other ? [{ page, other, isProven: other === simultaneous }] : [];
  });
  const rival = rivals.find(({ isProven }) => isProven) ?? rivals[0];
  if (rival === undefined) return undefined;
  const { page, other, isProven } = rival;
  const otherSource = other.origin === 'page' ? 'another page' : 'endpoint status';
  const text = `a metrics page shows ${getLabel(page.id)} as the leader, but ${otherSource} shows ${getLabel(other.leaderId ?? '')}`;
  if (isProven) return { severity: 'critical', text: `${text} at the same raft index, so these are separate clusters` };
  return { severity: 'warning', text: `${text}: the leader changed in between, or these are separate clusters` };
}

function describeLeaders(rows: readonly SavedState[], getLabel: LabelLookup): string {
  const names = [...new Map(rows.map(({ id, term }) => [id, `${getLabel(id)} in term ${term}`])).values()];
  return `${names.length} leaders (${joinFirstFew(names, 5)})`;
}
