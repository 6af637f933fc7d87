import type { CheckId } from '../../../../model/core/check-id.ts';
import type { Step } from '../../../../model/core/step.ts';
import type { Finding } from '../../../../model/view/finding.ts';

/** The rows of saved output before they are merged by member, in the order in which they were read. */
export type SavedEvidence = {
  /** Only the JSON and fields formats have a cluster id. */
  readonly clusterIds: readonly string[];
  readonly lists: readonly SavedMemberList[];
  readonly states: readonly SavedState[];
  readonly hashes: readonly SavedHash[];
};

export type SavedMemberList = {
  readonly file: string;
  /** `urls` has the peer and client URLs. It is undefined until the member has started. */
  readonly members: readonly { readonly id: string; readonly urls: string | undefined }[];
};

/** Rows with the same `command` were read one after another, normally within milliseconds. */
type SavedRow = { readonly address: string; readonly isLocal: boolean; readonly command: string };

/** What one status row or metrics page says. A page has no term, and names only its own member as the leader. */
export type SavedState = SavedRow & {
  readonly origin: 'status' | 'page';
  /** A placeholder unless `isIdentified`. */
  readonly id: string;
  readonly isIdentified: boolean;
  /** The address, or the file of a page without one. It tells apart servers that have the same id. */
  readonly server: string;
  readonly leaderId: string | undefined;
  readonly isLeader: boolean | undefined;
  readonly version: string | undefined;
  readonly term: number | undefined;
  readonly raftIndex: number | undefined;
  readonly appliedIndex: number | undefined;
  readonly revision: number | undefined;
  readonly sizeBytes: number | undefined;
  readonly inUseBytes: number | undefined;
  readonly startedAt: number | undefined;
};

export type SavedHash = SavedRow & {
  readonly id: string | undefined;
  readonly hash: string;
  readonly revision: number | undefined;
  readonly compactRevision: number | undefined;
};

/** Three contradictions have no live check. */
export type SavedFinding = Omit<Finding, 'check'> & {
  readonly check: CheckId | 'duplicate-id' | 'hash-mismatch' | 'size-mismatch';
};

/** Something that can be a problem or harmless, and the step that decides. It rules out the level `ok`. */
export type OpenQuestion = { readonly text: string; readonly step: Step };

/** Returns the id itself for an unknown member. */
export type LabelLookup = (id: string) => string;

export const savedSource = 'saved output';

/** jq before 1.7 rounds 64-bit numbers. */
export const roundIdLikeJq = (id: string): string => BigInt(String(Number(`0x${id.slice(0, 16)}`))).toString(16);

/** A figure that either row lacks gives NaN, for which every comparison is false. */
export const measureChange = (
  from: SavedState,
  to: SavedState,
  field: 'term' | 'raftIndex' | 'appliedIndex' | 'revision' | 'sizeBytes' | 'startedAt',
): number => (to[field] ?? Number.NaN) - (from[field] ?? Number.NaN);

/** Only rows this close are compared. A loop can print thousands, and a contradiction shows in nearby ones too. */
const maxPairDistance = 100;

/** Whether any two nearby rows pass the test. It gets the row that was read first as `earlier`. */
export const hasPair = <Row>(rows: readonly Row[], test: (earlier: Row, later: Row) => boolean): boolean =>
  rows.some((later, end) =>
    rows.slice(Math.max(0, end - maxPairDistance), end).some((earlier) => test(earlier, later)),
  );

/** Whether one row has the higher term but fewer entries. A new term starts with all committed entries. */
export const hasOtherHistory = (a: SavedState, b: SavedState): boolean =>
  measureChange(a, b, 'term') * measureChange(a, b, 'raftIndex') < 0;

export const separateClustersRemedy =
  'Run etcdctl member list against each endpoint, and compare --initial-cluster on the hosts. Snapshot each one before you change anything, because each can have its own data.';
