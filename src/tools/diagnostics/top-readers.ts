import { setTimeout as sleep } from 'node:timers/promises';
import { type ReaderSource, readerCaveat } from '../../model/view/readers.ts';
import { formatBytes, formatSeconds, plural } from '../../util/format.ts';
import type { HostContext } from './diagnostic.ts';

/** The time between the two scrapes of the API server. */
const windowMs = 3000;
const maxRows = { text: 4, data: 30 };
/** Smaller reads do not slow a cluster, so the verdict does not name them. */
const minNotableBytes = 1024 * 1024;

/** Scrapes the API server twice if a kubeconfig is at hand. A named log can be from another cluster. */
export async function scrapeApiReaders({
  kubernetes,
  log,
  signal,
}: Pick<HostContext, 'kubernetes' | 'log' | 'signal'>): Promise<readonly ReaderSource[]> {
  if (kubernetes === undefined || log.files !== undefined) return [];
  const { createApiReadCounter } = await import('../../etcd/kubernetes/api-reads.ts');
  const scrape = createApiReadCounter(kubernetes, signal);
  const first = await scrape();
  if (first.every(({ rows }) => rows.length === 0)) return first;
  await sleep(windowMs, undefined, { signal }).catch(() => undefined);
  return scrape();
}

/** Names the first resource of etcd's log and of the API server's window. */
export function summarizeReaders(sources: readonly ReaderSource[]): string | undefined {
  const parts = sources.flatMap(({ id, label, rows: [top] }) =>
    top === undefined || top.bytes < minNotableBytes || id === 'api-server-total'
      ? []
      : `${top.resource} (${formatBytes(top.bytes)}, ${label})`,
  );
  return parts.length === 0 ? undefined : `top readers: ${parts.join(', ')}`;
}

export function buildReaderNotes(sources: readonly ReaderSource[]): readonly string[] {
  const notes = sources.flatMap(({ id, label, rows, note }) => {
    // The summary already says that the log has no slow requests.
    if (rows.length === 0) return id === 'etcd-log' ? [] : `Top readers (${label}): ${note ?? 'no reads'}`;
    const listed = rows
      .slice(0, maxRows.text)
      .map(
        ({ resource, count, bytes, seconds }) =>
          `${resource} ${formatBytes(bytes)} (${plural(count, '# read')}, ${formatSeconds(seconds)})`,
      );
    return `Top readers (${label}): ${listed.join(', ')}`;
  });
  return sources.some(({ id, rows }) => id !== 'etcd-log' && rows.length > 0) ? [...notes, readerCaveat] : notes;
}

export const toReaderData = (sources: readonly ReaderSource[]) =>
  sources.flatMap(({ id, rows }) => rows.slice(0, maxRows.data).map((row) => ({ source: id, ...row })));
