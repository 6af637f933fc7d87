import { formatInteger, joinNames } from '../../util/format.ts';
import type { FileNote } from './assessment.ts';
import type { DatabaseOutline } from './database.ts';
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

/** Reports damage to the archive, and the parts of it that were not verified. */
export function listArchiveNotes(archive: ArchiveInfo | undefined, snapshot?: DatabaseOutline): FileNote[] {
  if (archive === undefined) return [];
  const { entry, fault, others, closed, logFiles } = archive;
  const steps = ['to check the rest, unpack the archive and inspect its files'];
  const toInfo = (text: string): FileNote => ({ severity: 'info', text, steps });
  const notes: (FileNote | false)[] = [
    fault !== undefined && {
      // A correct checksum proves that the damage comes after the snapshot.
      severity: snapshot?.checksum === 'right' ? 'warning' : 'critical',
      text: `The file cannot be fully unpacked: ${fault}.`,
      steps: damagedSnapshotSteps,
    },
    others.length > 0 &&
      toInfo(
        `The archive has ${others.length + 1} snapshots. Only ${entry} was verified, not ${summarizeNames(others)}.`,
      ),
    closed.length > 0 && toInfo(`Not verified, because it cannot be opened here: ${summarizeNames(closed)}.`),
    logFiles > 0 &&
      toInfo('The archive also contains a WAL, which was not verified. Whether a member can start from it is unknown.'),
  ];
  return notes.filter((note) => note !== false);
}
