import { compareSeverity, type Severity } from '../core/severity.ts';
import type { Cause, CauseId, Confidence } from '../view/cause.ts';
import { findCauseDefinition } from './causes.ts';

/** What the comparator knows about a cause, or about a finding that no cause explains. */
export type Rank = {
  /** The problem is a planned reboot that is on track, or that a second fault has joined. */
  readonly isPlanned?: boolean | undefined;
  readonly explainsState?: boolean | undefined;
  readonly severity: Severity;
  readonly isStanding?: boolean | undefined;
  readonly isInactive?: boolean | undefined;
  readonly isSymptom?: boolean | undefined;
  readonly confidence: Confidence;
  /** The length of the longest chain of causes that this one outranks. */
  readonly depth: number;
};

/** The first criterion that two problems do not share decides. `text` describes the one that ranks lower. */
const criteria: readonly {
  readonly text: string;
  readonly isLower: (rank: Rank, other: Rank) => boolean | undefined;
}[] = [
  { text: 'was planned', isLower: ({ isPlanned }) => isPlanned },
  { text: 'does not explain the state of the cluster', isLower: ({ explainsState }) => !explainsState },
  { text: 'is less severe', isLower: (rank, other) => compareSeverity(rank.severity, other.severity) > 0 },
  { text: 'is a standing condition', isLower: ({ isStanding }) => isStanding },
  { text: 'is not happening now', isLower: ({ isInactive }) => isInactive },
  { text: 'is only a symptom', isLower: ({ isSymptom }) => isSymptom },
  { text: 'has no certain cause', isLower: ({ confidence }) => confidence === 'low' },
  { text: 'explains less', isLower: (rank, other) => rank.depth < other.depth },
  { text: 'is less certain', isLower: ({ confidence }) => confidence !== 'high' },
];

/** Decides which cause gets a finding, and which problem gets the headline. */
export function compareRanks(a: Rank, b: Rank): number {
  const criterion = findDecidingCriterion(a, b);
  if (criterion === undefined) return 0;
  return criterion.isLower(a, b) ? 1 : -1;
}

export const findDecidingCriterion = (a: Rank, b: Rank) =>
  criteria.find(({ isLower }) => !isLower(a, b) !== !isLower(b, a));

export function rankCause(cause: CauseId, traits: Pick<Cause, 'severity' | 'confidence' | 'isForecast'>): Rank {
  const { severity, confidence, isForecast } = traits;
  const isInactive = isForecast || findCauseDefinition({ cause })?.isPast;
  return { severity, confidence, isInactive, depth: getCauseDepth(cause) };
}

const depths = new Map<CauseId, number>();

const getCauseDepth = (cause: CauseId): number =>
  depths.getOrInsertComputed(
    cause,
    () => 1 + Math.max(0, ...(findCauseDefinition({ cause })?.outranks ?? []).map(getCauseDepth)),
  );
