import { isPresent } from '../../../model/core/step.ts';
import type { DatabaseOutline } from '../../../model/stored/database.ts';
import { formatInteger, joinNames } from '../../../util/format.ts';
import type { FileNote } from './assessment.ts';
import { damagedSnapshotSteps } from './remedies.ts';

/** The compressed file or archive that contains a snapshot. */
export type ArchiveInfo = {
  /** The compression and archive formats, outermost first. */
  readonly packing: readonly string[];
  /** The snapshot's name in the archive. */
  readonly entry: string | undefined;
  /** The command that extracts the snapshot. Undefined for piped input. */
  readonly unpack: string | undefined;
  /** Why the file cannot be fully unpacked. */
  readonly fault: string | undefined;
  /** Why the archive can have more files, although nothing proves damage. */
  readonly unverified?: string | undefined;
  /** The other snapshots in the archive. `closed` lists the files that could not be opened. */
  readonly others: readonly string[];
  readonly closed: readonly string[];
  /** The number of WAL files in the archive. */
  readonly logFiles: number;
};

const maxListedNames = 3;

/** "a, b, c and 12 more". */
export function summarizeNames(names: readonly string[]): string {
  const more = names.length - maxListedNames;
  return joinNames(more > 1 ? [...names.slice(0, maxListedNames), `${formatInteger(more)} more`] : names);
}

/** Reports damage to the archive. */
export function listArchiveNotes(archive: ArchiveInfo | undefined, snapshot?: DatabaseOutline): FileNote[] {
  if (archive?.fault === undefined) return [];
  const text = `The file cannot be fully unpacked: ${archive.fault}.`;
  // A correct checksum proves that the damage comes after the snapshot.
  if (snapshot?.checksum === 'right') return [{ severity: 'warning', text }];
  return [{ severity: 'critical', text, steps: damagedSnapshotSteps }];
}

/** Describes the etcd data in an archive that was not verified, phrased to follow the archive's name. */
export function listUnverifiedData({ entry, unverified, others, closed, logFiles }: ArchiveInfo): string[] {
  const advice = 'unpack the archive and inspect the folder';
  return [
    unverified,
    others.length > 0 && `only ${entry} was verified, not ${summarizeNames(others)}: ${advice}`,
    closed.length > 0 && `it has files that cannot be opened here (${summarizeNames(closed)}): ${advice}`,
    logFiles > 0 && `its WAL was not verified, so it is unknown whether a member can start from it: ${advice}`,
  ].filter(isPresent);
}
