import { formatInteger, joinNames } from '../basics/format.ts';
import type { Outline } from './database.ts';
import type { FileNote } from './judgement.ts';
import { otherSnapshot } from './remedies.ts';

/** How a snapshot lies in a compressed file or an archive, and what lies beside it. */
export type Packed = {
  /** What it was packed with, the outermost first. */
  readonly packing: readonly string[];
  /** Its name in the archive. */
  readonly entry: string | undefined;
  /** The command that writes it to a plain file; undefined for what came through a pipe. */
  readonly unpack: string | undefined;
  /** Why the file cannot be unpacked to its end. */
  readonly fault: string | undefined;
  /** The other snapshots in the archive, and the files in it that could not be opened. */
  readonly others: readonly string[];
  readonly closed: readonly string[];
  /** How many files of etcd's log are in the archive. */
  readonly logFiles: number;
};

const mostNamed = 3;

/** "a, b, c and 12 more". */
export function someOf(names: readonly string[]): string {
  const more = names.length - mostNamed;
  return joinNames(more > 1 ? [...names.slice(0, mostNamed), `${formatInteger(more)} more`] : names);
}

/** What is wrong with the file around a snapshot, and what in it was not looked at. */
export function packedNotes(packed: Packed | undefined, snapshot?: Outline): FileNote[] {
  if (packed === undefined) return [];
  const { entry, fault, others, closed, logFiles } = packed;
  const steps = ['to check the rest, unpack the archive and inspect its files'];
  const info = (text: string): FileNote => ({ severity: 'info', text, steps });
  const notes: (FileNote | false)[] = [
    fault !== undefined && {
      // The checksum shows that the fault lies behind the snapshot.
      severity: snapshot?.checksum === 'right' ? 'warning' : 'critical',
      text: `The file cannot be fully unpacked: ${fault}.`,
      steps: otherSnapshot,
    },
    others.length > 0 &&
      info(`The archive has ${others.length + 1} snapshots. Only ${entry} was verified, not ${someOf(others)}.`),
    closed.length > 0 && info(`Not verified, because it cannot be opened here: ${someOf(closed)}.`),
    logFiles > 0 &&
      info('The archive also contains a WAL, which was not verified. Whether a member can start from it is unknown.'),
  ];
  return notes.filter((note) => note !== false);
}
