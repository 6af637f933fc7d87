import { toMemberSubject } from '../../../../model/checks/check.ts';
import { listDistinct, listGroups } from '../../../../util/collections.ts';
import { joinFirstFew } from '../../../../util/strings.ts';
import type { ClusterClaim } from '../contradictions.ts';
import { compareSavedRevisions, compareSavedSizes } from './data.ts';
import {
  type LabelLookup,
  roundIdLikeJq,
  type SavedEvidence,
  type SavedFinding,
  type SavedState,
  savedSource,
} from './evidence.ts';
import { compareSavedHashes, type SavedHashComparison } from './hashes.ts';
import { compareMemberships, type DuplicateId, reportDuplicateId } from './identity.ts';
import { compareLeaders } from './leaders.ts';

export type SavedComparison = Pick<SavedHashComparison, 'findings' | 'questions'> & {
  /** Whether the rows are probably from several clusters, so that their figures cannot be compared. */
  readonly isSplit: boolean;
  /** Whether the members are in dispute, so that the quorum is unknown. */
  readonly hasMixedMembers: boolean;
  readonly hasRivalLeaders: boolean;
  readonly areHashesEqual: boolean;
  readonly claims: readonly ClusterClaim[];
};

/** Finds the contradictions between the rows of saved output. */
export function compareSavedRows(
  evidence: SavedEvidence,
  duplicates: readonly DuplicateId[],
  getLabel: LabelLookup,
): SavedComparison {
  const { states, clusterIds } = evidence;
  const membership = [...duplicates.map(reportDuplicateId), ...compareMemberships(evidence, getLabel)];
  const hasSeveralClusters = clusterIds.length > 1 || duplicates.length > 0;
  const leaders = hasSeveralClusters ? [] : compareLeaders(states, getLabel);
  const isSplit = hasSeveralClusters || leaders.some(({ severity }) => severity === 'critical');
  const identity = [...leaders, ...membership];
  const claims = identity.length > 0 ? [] : buildClaims(evidence);
  const common = {
    isSplit,
    hasMixedMembers: isSplit || membership.length > 0,
    hasRivalLeaders: identity.length > 0,
    claims,
  };
  if (isSplit) return { ...common, findings: identity, questions: [], areHashesEqual: false };
  const hashes = compareSavedHashes(evidence, getLabel);
  const revisions = compareSavedRevisions(states, getLabel);
  // Different sizes only suggest comparing the data.
  const isDataCompared = revisions.length > 0 || (hashes.areEqual && coversAllMembers(evidence));
  const sizes = isDataCompared ? [] : compareSavedSizes(states, getLabel);
  const findings = [...identity, ...revisions, ...hashes.findings, ...sizes, ...compareVersions(states, getLabel)];
  return { ...common, findings, questions: hashes.questions, areHashesEqual: hashes.areEqual };
}

const coversAllMembers = ({ states, hashes }: SavedEvidence): boolean =>
  listDistinct(hashes, ({ id, address }) => id ?? address).length >= listDistinct(states, ({ id }) => id).length;

/** A page and a status row are shown as one member, which misleads if they are of different processes. */
function compareVersions(states: readonly SavedState[], getLabel: LabelLookup): SavedFinding[] {
  return listGroups(states, ({ id }) => id).flatMap((rows): SavedFinding[] => {
    const [pages = [], statuses = []] = (['page', 'status'] as const).map((wanted) =>
      listDistinct(rows, ({ origin, version }) => (origin === wanted ? version : undefined)),
    );
    if (pages.length === 0 || statuses.length === 0 || pages.some((version) => statuses.includes(version))) return [];
    const id = rows[0]?.id ?? '';
    return [
      {
        ...toMemberSubject({ id, label: getLabel(id) }),
        check: 'version-skew',
        severity: 'warning',
        text: `its metrics page is from etcd ${joinFirstFew(pages, 2)}, but its status from ${joinFirstFew(statuses, 2)}: it was upgraded in between, or these are different servers`,
        remedy: 'Save the metrics page and the status again, at the same time.',
        source: savedSource,
      },
    ];
  });
}

function buildClaims({ clusterIds, states }: SavedEvidence): ClusterClaim[] {
  const term = Math.max(0, ...states.map((state) => state.term ?? 0));
  const newest = states.filter((state) => state.term === term && state.isIdentified);
  const [leaderId] = listDistinct(newest, (state) => state.leaderId).filter(isExactId);
  const [clusterId] = clusterIds.filter(isExactId);
  if (leaderId === undefined && clusterId === undefined) return [];
  return [{ source: savedSource, clusterId, leader: leaderId === undefined ? undefined : { id: leaderId, term } }];
}

/** An id that jq has rounded would contradict the same id in a log. */
const isExactId = (id: string): boolean => Number.isSafeInteger(Number(`0x${id}`)) || roundIdLikeJq(id) !== id;
