import type { OutputContext } from '../../../src/daemon/outputs/delivery.ts';
import { createAlertGrouper } from '../../../src/model/alerts/alert-groups.ts';
import { createAlertHolder } from '../../../src/model/alerts/alert-hold.ts';
import type { AlertNotification } from '../../../src/model/alerts/notification.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import type { Severity } from '../../../src/model/core/severity.ts';

type NotificationPlan = {
  readonly check?: CheckId;
  readonly subject?: string;
  readonly name?: string;
  readonly severity?: Severity;
  readonly occasion?: AlertNotification['occasion'];
  readonly at?: number;
  readonly raisedAt?: number;
  readonly text?: string;
  readonly endpoint?: string;
  readonly cause?: AlertNotification['cause'];
  readonly findingGone?: boolean;
};

/** Builds an alert notification. The default is a slow disk on the member cp-1. */
export function makeNotification(plan: NotificationPlan = {}): AlertNotification {
  const { check = 'wal-fsync-p99', subject = '8e9e05c52164694d', severity = 'warning', occasion = 'raised' } = plan;
  const { at = Date.now(), raisedAt = at - 5_000 } = plan;
  const subjectName = plan.name ?? (subject === 'cluster' ? 'cluster' : 'cp-1');
  const finding = {
    subjectType: subject === 'cluster' ? ('cluster' as const) : ('member' as const),
    ...{ check, severity, subject, subjectName, value: 0.0382, threshold: 0.01, unit: 'seconds' as const },
    ...{ text: plan.text ?? 'WAL fsync p99 38 ms > 10 ms', remedy: 'give etcd a faster disk', source: 'etcd FAQ' },
  };
  const isResolved = occasion === 'cleared';
  const key = `${check} ${subject}`;
  const alert = {
    key,
    check,
    subject,
    subjectName,
    severity,
    raisedAt,
    forSeconds: 30,
    flaps: 0,
    finding,
    ...(isResolved && { clearedAt: at }),
  };
  return {
    ...{ kind: 'alert', at, state: isResolved ? 'resolved' : 'firing', occasion, alert, severity },
    clusterId: '9c1f2b71d04ae3f5',
    // An explicit subject is not a member. It is the cluster, an endpoint or a file.
    ...{ isFindingGone: plan.findingGone, memberId: plan.subject === undefined ? subject : undefined },
    ...{ endpoint: plan.endpoint ?? 'https://10.0.0.11:2379', cause: plan.cause },
  };
}

/** A slow disk on cp-1, which is the cause of the default notification. */
export const slowDiskCause: NonNullable<AlertNotification['cause']> = {
  ...{ cause: 'slow-disk', severity: 'warning', subject: '8e9e05c52164694d', subjectName: 'cp-1', confidence: 'high' },
  ...{ because: ['wal-fsync-p99'], explains: [], evidence: ['p99 38 ms'] },
  next: [{ command: 'iostat -x 1' }, 'move etcd to its own disk'],
  ...{ headline: 'cp-1 has a slow disk.', why: ['p99 38 ms'], do: [], chart: 'fsync' },
};

/** Builds the context of an output: one node. By default, no alert is firing. */
export function makeOutputContext(
  changes: Partial<OutputContext> = {},
  firing: () => readonly AlertNotification[] = () => [],
): OutputContext {
  const groupAlerts = createAlertGrouper();
  const holdAlerts = createAlertHolder();
  return {
    node: 'node-a',
    version: '0.0.0',
    environment: {},
    getState: () => {
      const now = { at: Date.now(), mono: performance.now() };
      return { localId: undefined, routed: holdAlerts(groupAlerts(firing(), now.mono), '9c1f2b71d04ae3f5', now) };
    },
    ...changes,
  };
}
