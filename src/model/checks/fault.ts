import { compareVersions, minorOf } from '../sample/versions.ts';
import type { Condition } from './conditions.ts';

export type Releases = readonly [from: string, below: string];

export type Fault = {
  /** Publication date. */
  readonly date: string;
  readonly releases: readonly Releases[];
  /** A cluster is affected only if it meets all of these conditions. */
  readonly when?: readonly Condition[] | undefined;
  /** Whether to warn before every defragmentation, or only for members that lack the disk space for it. */
  readonly defragmenting?: 'always' | 'without room' | undefined;
  /** Whether the bug needs a badly timed crash, pause or race, or an unusual client. */
  readonly rare?: boolean | undefined;
  /** Bugs with the same text are reported once. */
  readonly text: string;
  readonly source: string;
};

export const toldFault = ({ text, rare }: Pick<Fault, 'text' | 'rare'>): string => `${text}${rare ? ' (rare)' : ''}`;

export const releasesWith = ({ releases }: Pick<Fault, 'releases'>, version: string): Releases | undefined =>
  releases.find(([from, below]) => compareVersions(version, from) >= 0 && compareVersions(version, below) < 0);

export const affects = (bug: Pick<Fault, 'releases'>, version: string): boolean =>
  releasesWith(bug, version) !== undefined;

/** The ranges from x.y.0 up to each patch release that has the fix. */
export const until = (...fixes: readonly string[]): readonly Releases[] =>
  fixes.map((below) => [`${minorOf(below)}.0`, below]);
