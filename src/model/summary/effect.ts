import { clockTime } from '../basics/clock.ts';
import { formatDuration } from '../basics/format.ts';
import type { Alert } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';
import type { BadgeRow } from './badge-row.ts';

/** "No writes since 14:01:20 (51s). Reads and deletes still work." */
export function effectOf(row: Pick<BadgeRow, 'works' | 'fails'>, view: ClusterView): string {
  const { fails } = row;
  const works = typeof row.works === 'string' ? row.works : row.works(view);
  if (fails === undefined) return works;
  const alert = view.alerts.find(({ check, clearedAt }) => check === fails.since && clearedAt === undefined);
  return `${fails.what}${alert === undefined ? '' : sinceText(alert, view.at)}. ${works}`.trimEnd();
}

/** What was so when etcdoc began to look may have been so for hours. */
function sinceText({ raisedAt, wasFound }: Alert, at: number): string {
  const seconds = Math.round((at - raisedAt) / 1000);
  if (!wasFound) return ` since ${clockTime(raisedAt)} (${formatDuration(seconds)})`;
  return seconds === 0 ? '' : ` for at least ${formatDuration(seconds)}`;
}
