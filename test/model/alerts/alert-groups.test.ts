import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createAlertGrouper, type GroupedAlert } from '../../../src/model/alerts/alert-groups.ts';
import type { AlertNotification } from '../../../src/model/alerts/notification.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import type { Severity } from '../../../src/model/core/severity.ts';
import type { CauseId } from '../../../src/model/view/cause.ts';
import { makeNotification, slowDiskCause } from '../../daemon/outputs/notifications.ts';

/** Parses "check subject severity [cause [its subject]]". */
function parseAlert(text: string): AlertNotification {
  const [check, subject = '', severity, id, causeSubject = subject] = text.split(' ');
  const cause = id ? { ...slowDiskCause, cause: id as CauseId, subject: causeSubject, because: [] } : undefined;
  const plan = { check: check as CheckId, subject, name: subject, severity: severity as Severity, cause };
  return { ...makeNotification(plan), memberId: subject === 'cluster' ? undefined : subject };
}

const formatAlert = ({ first: { alert }, severity }: GroupedAlert) => `${alert.key} ${severity}`;
const listPrimaries = (alerts: readonly GroupedAlert[]) =>
  alerts.filter(({ isSymptom }) => !isSymptom).map(formatAlert);

/** Returns a function that keeps these alerts firing for some seconds, and lists each new set of primary alerts. */
function startGrouping() {
  const groupAlerts = createAlertGrouper();
  let mono = 0;
  let last = '';
  return (seconds: number, ...alerts: string[]): string[] =>
    Array.from({ length: seconds / 15 }).flatMap(() => {
      mono += 15_000;
      const before = last;
      last = listPrimaries(groupAlerts(alerts.map(parseAlert), mono)).join(', ');
      return last === before ? [] : [last];
    });
}

const down = 'member-down b critical member-down';
const margin = 'quorum-margin cluster warning member-down b';
const quorumLoss = ['member-down b', 'member-down c', 'no-leader cluster', 'quorum-lost cluster'].map(
  (key) => `${key} critical quorum-lost cluster`,
);

describe('one problem has one primary alert', () => {
  test('through a quorum loss and a recovery in steps', () => {
    const run = startGrouping();
    expect(run(120, ...quorumLoss)).toEqual(['quorum-lost cluster critical']);
    expect(run(30, down, margin)).toEqual(['']);
    expect(run(45, 'proposals-failed a warning', 'grpc-failed a critical')).toEqual([]);
    expect(run(300)).toEqual([]);
  });

  test('through a quorum loss whose members return with other diagnoses', () => {
    const run = startGrouping();
    const returning = ['member-down c critical member-hung', 'quorum-margin cluster critical member-hung c'];
    expect(run(30, 'quorum-lost cluster critical', 'member-down c critical')).toEqual(['quorum-lost cluster critical']);
    expect(run(30, ...returning)).toEqual(['']);
  });

  test('through a crash loop, whose early warning does not return afterwards', () => {
    const run = startGrouping();
    const loop = 'repeated-failure b warning';
    expect(run(30, loop)).toEqual(['repeated-failure b warning']);
    const changes = [1, 2, 3, 4].flatMap(() => [...run(60, loop, down, margin), ...run(30, loop)]);
    expect(changes).toEqual(['repeated-failure b warning, member-down b critical']);
    expect(run(600, loop)).toEqual(['']);
  });

  test('while the slowest member, its figure and the diagnosis change', () => {
    const run = startGrouping();
    const stages = ['peer-rtt-p99 a warning slow-network', 'wal-fsync-p99 b warning slow-disk', 'slow-apply c warning'];
    const changes = [...stages, ...stages].flatMap((alert) => run(400, alert));
    expect(changes).toEqual(['peer-rtt-p99 a warning']);
    expect(run(15)).toEqual(['']);
  });

  test('and one more if it becomes critical, however often its severity changes', () => {
    const run = startGrouping();
    const changes = [1, 2, 3].flatMap(() => [...run(60, 'quota-used a warning'), ...run(60, 'quota-used a critical')]);
    expect(changes).toEqual(['quota-used a warning', 'quota-used a warning, quota-used a critical']);
    expect(run(600, 'quota-used a warning')).toEqual(['quota-used a warning']);
  });
});

describe('another problem gets a primary alert of its own', () => {
  test.each([
    ['a second member goes down', down, 'member-down c critical member-down'],
    ['a second member goes down without a known cause', down, 'member-down c critical'],
    ['another disk becomes slow', down, 'wal-fsync-p99 c warning slow-disk'],
    ['a slow member goes down', 'wal-fsync-p99 b critical busy-host', 'member-down b critical busy-host'],
    ['writes stop', down, 'nothing-committed cluster critical member-down b'],
    ['quorum is lost during NOSPACE', 'alarm-nospace cluster critical quota-exhausted', 'quorum-lost cluster critical'],
    ['a standing condition begins', down, 'fragmentation a warning'],
  ])('at once if %s', (_, first, second) => {
    const run = startGrouping();
    run(60, first);
    expect(run(15, first, second).join()).toContain(second.split(' ').slice(0, 3).join(' '));
  });

  test('if a member stays down after quorum is back', () => {
    const run = startGrouping();
    run(60, ...quorumLoss);
    expect(run(105, down, margin)).toEqual(['', 'member-down b critical']);
  });

  test('after an hour if only their timing links it to the first', () => {
    const run = startGrouping();
    run(60, 'slow-apply a warning');
    const both = ['slow-apply a warning', 'peer-rtt-p99 b warning slow-network'];
    expect(run(3000, ...both)).toEqual([]);
    expect(run(600, ...both)).toEqual([both.join(', ').replace(' slow-network', '')]);
  });
});

test('no critical alert goes without a page, and no symptom without an alert that inhibits it', () => {
  const alert = fc
    .tuple(
      fc.constantFrom('member-down', 'quorum-lost', 'quorum-margin', 'wal-fsync-p99', 'apply-lag', 'quota-used'),
      fc.constantFrom('a', 'b'),
      fc.constantFrom('warning', 'critical'),
      fc.constantFrom('', 'busy-host a', 'member-down b'),
    )
    .map((words) => parseAlert(words.join(' ').trim()));
  const firing = fc.uniqueArray(alert, { selector: (one) => one.alert.key, maxLength: 4 });
  return fc.assert(
    fc.property(fc.array(fc.tuple(firing, fc.integer({ min: 1, max: 12 })), { maxLength: 12 }), (stages) => {
      const groupAlerts = createAlertGrouper();
      let [mono, unpagedSeconds] = [0, 0];
      for (const alerts of stages.flatMap(([one, samples]) => Array<typeof one>(samples).fill(one))) {
        mono += 15_000;
        const grouped = groupAlerts(alerts, mono);
        const severities = grouped.filter(({ isSymptom }) => !isSymptom).map(({ severity }) => severity);
        for (const { isSymptom, severity } of grouped)
          if (isSymptom) expect(severities.includes(severity) || severities.includes('critical')).toBe(true);
        const isUnpaged = alerts.some(({ severity }) => severity === 'critical') && !severities.includes('critical');
        unpagedSeconds = isUnpaged ? unpagedSeconds + 15 : 0;
        expect(unpagedSeconds).toBeLessThanOrEqual(90);
        if (alerts.length === 0) expect(grouped).toEqual([]);
      }
    }),
    { numRuns: 300 },
  );
});
