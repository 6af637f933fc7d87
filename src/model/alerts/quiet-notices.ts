import { quietChecks } from '../checks/checks.ts';
import type { Alert } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';
import type { QuietNotice } from './notice.ts';

/** Takes the views one after the other, and tells each alert of a quiet check once, when it is this daemon's to tell. */
export function createQuietNotices(): (view: ClusterView, isOurs: (alert: Alert) => boolean) => readonly QuietNotice[] {
  let told: readonly Alert[] = [];
  return ({ at, alerts }, isOurs) => {
    const isTold = ({ key, raisedAt }: Alert) => told.some((one) => one.key === key && one.raisedAt === raisedAt);
    const quiet = alerts.filter(({ check }) => quietChecks.includes(check));
    const news = quiet.filter((alert) => alert.clearedAt === undefined && !isTold(alert) && isOurs(alert));
    told = [...quiet.filter(isTold), ...news];
    return news.map((alert) => ({ kind: 'quiet', at, alert }));
  };
}
