import { compareVersions, toMinorVersion } from '../sample/versions.ts';
import type { ClusterCondition } from './conditions.ts';

export type ReleaseRange = readonly [from: string, below: string];

export type KnownBug = {
  /** Publication date. */
  readonly date: string;
  readonly releases: readonly ReleaseRange[];
  /** A cluster is affected only if it meets all of these conditions. */
  readonly when?: readonly ClusterCondition[] | undefined;
  /** Whether to warn before every defragmentation, or only for members that lack the disk space for it. */
  readonly defragWarning?: 'always' | 'low-disk-space' | undefined;
  /** Whether the bug needs a badly timed crash, pause or race, or an unusual client. */
  readonly rare?: boolean | undefined;
  /** Bugs with the same text are reported once. */
  readonly text: string;
  readonly source: string;
};

export const formatKnownBug = ({ text, rare }: Pick<KnownBug, 'text' | 'rare'>): string =>
  `${text}${rare ? ' (rare)' : ''}`;

export const findAffectedRange = ({ releases }: Pick<KnownBug, 'releases'>, version: string) =>
  releases.find(([from, below]) => compareVersions(version, from) >= 0 && compareVersions(version, below) < 0);

export const affectsVersion = (bug: Pick<KnownBug, 'releases'>, version: string): boolean =>
  findAffectedRange(bug, version) !== undefined;

/** The ranges from x.y.0 up to each patch release that has the fix. */
export const fixedIn = (...fixes: readonly string[]): readonly ReleaseRange[] =>
  fixes.map((below) => [`${toMinorVersion(below)}.0`, below]);
