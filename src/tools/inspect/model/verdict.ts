import type { Verdict } from '../../../model/core/report.ts';
import { levelRank } from '../../../model/core/severity.ts';
import type { ExitCode } from '../../../model/summary/verdict.ts';
import { plural } from '../../../util/format.ts';

export type FilesVerdict<Part> = Verdict & {
  readonly exitCode: ExitCode;
  /** The part that the headline is from, unless the headline is about unread input. */
  readonly source: Part | undefined;
  /** Worst first. */
  readonly parts: readonly Part[];
};

/** The worst part decides, and the earlier one of two equal parts. Any unread input rules out `ok`. */
export function decideFilesVerdict<Part extends Verdict>(
  unsorted: readonly Part[],
  unreadCount: number,
): FilesVerdict<Part> {
  const parts = unsorted.toSorted((a, b) => levelRank[b.level] - levelRank[a.level]);
  const [worst] = parts;
  if (worst === undefined || (worst.level === 'ok' && unreadCount > 0))
    return { level: 'unknown', headline: describeUnknown(parts, unreadCount), exitCode: 3, source: undefined, parts };
  const { level, headline } = worst;
  const isIncomplete = unreadCount > 0 || parts.some((part) => part.level === 'unknown' || part.isIncomplete);
  if (level === 'critical') return { level, headline, exitCode: 1, source: worst, parts };
  return { level, headline, exitCode: isIncomplete ? 3 : 0, source: worst, parts };
}

function describeUnknown(parts: readonly Verdict[], unreadCount: number): string {
  if (unreadCount === 0) return 'The input has no etcd log, saved output, recording or etcd data.';
  const unread = `${plural(unreadCount, '# part')} of the input ${plural(unreadCount, 'was', 'were')} not read`;
  return parts.length === 0
    ? `${unread}, and the rest does not show etcd's health.`
    : `${unread}. The rest shows no problem.`;
}
