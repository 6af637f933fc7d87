import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { hasJournal, readJournal, toJournalFilter } from '../../etcd/host/read-journal.ts';
import type { LogSource } from './log-source.ts';

/** Keeps the read to a few seconds, even if other programs log to the same journal. */
const defaultMaxLines = 200_000;

export const invisibleJournal = "this pod cannot read the host's journal";

/** Reads the journal of a unit, or the kernel log if `unit` is undefined. `since` is in epoch ms. */
export function createJournalSource(
  unit: string | undefined,
  root: string,
  since: number,
  maxLines = defaultMaxLines,
): LogSource {
  const name = unit === undefined ? 'the kernel log' : `the journal of ${unit}`;
  return {
    name,
    unit,
    isLocal: true,
    open: ({ signal }) => [{ name, bytes: readJournal(toJournalFilter(unit, since), root, maxLines, signal) }],
  };
}

/** Like `createJournalSource`, but empty if the host has no journal or it is not visible. */
export async function findJournal(
  unit: string | undefined,
  { root, visibility }: EtcdLocation,
  since: number,
  maxLines?: number,
): Promise<LogSource[]> {
  return (await hasJournal(root, visibility)) ? [createJournalSource(unit, root, since, maxLines)] : [];
}
