import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, type Page, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { renderScreenText } from '../../../src/ui/dashboard.tsx';
import { dayMs } from '../../../src/util/time.ts';
import { makeScreen } from '../../ui/make-screen.ts';

type Condition = (
  second: number,
) => Omit<MemberPlan, 'page'> & { readonly page?: Page; readonly outlivesRestart?: boolean };

/** c is cordoned at second 10, down from 20 to 30, and uncordoned at 40. */
function reboot(condition: Condition, until: number) {
  const monitor = createMonitor(screenOptions);
  for (let second = 0; second <= until; second += 2) {
    const { page, ...plan } = condition(second);
    const up = { ...plan, page: makePage(second, page), node: {} };
    const node = { cordoned: second >= 10 && second < 40, podsLeft: 0, hasAllPods: true, bootId: `${second >= 30}` };
    const started = { process_start_time_seconds: startTimeMs / 1000 + 29 };
    const back = { ...up, page: makePage(second - 29, { ...(plan.outlivesRestart && page), ...started }) };
    const running = second < 20 ? up : back;
    const c: MemberPlan = second >= 20 && second < 30 ? { status: false, page: false } : running;
    monitor.push(sampleCluster(second, { a: up, b: up, c: { ...c, node } }));
  }
  const screen = renderScreenText(
    makeScreen({ monitor, now: () => startTimeMs + until * 1000, columns: 100, rows: 24 }).screen.frame(),
  );
  return { ...getDiagnosis(monitor.latest ?? expect.fail()), screen };
}

const withFsyncs = (buckets: Page[string]) => ({ page: { etcd_disk_wal_fsync_duration_seconds: buckets } });

describe.each<[string, Condition, RegExp]>([
  ['a certificate with weeks left', () => ({ servingCertNotAfter: startTimeMs + 20 * dayMs }), /certificate/],
  ['a version with a critical bug', () => ({ status: { version: '3.5.1' } }), /3\.5\.1|version/],
  [
    'missing compaction',
    (second) => ({
      status: { revision: BigInt(500_000 + second) },
      page: { etcd_debugging_mvcc_db_compaction_last: startTimeMs / 1000 - 86_400 },
    }),
    /compaction/,
  ],
  ['an earlier stall', (second) => withFsyncs({ 0.002: 9000 + 9 * second, 2.048: 0, Infinity: 1 }), /past stall/],
  [
    'a modest disk',
    (second) => ({ ...withFsyncs({ 0.008: 0, 0.016: 9000 + 9 * second, Infinity: 0 }), outlivesRestart: true }),
    /etcd's guideline/,
  ],
])('%s', (_, condition, row) => {
  test.each([16, 26, 100])('changes nothing above the table at second %i of a reboot, but stays visible', (second) => {
    const { screen } = reboot(condition, second);
    expect(screen).toMatch(/^ MAINTENANCE /);
    expect(screen.split('\n').slice(0, 3)).toEqual(
      reboot(() => ({}), second)
        .screen.split('\n')
        .slice(0, 3),
    );
    expect(/^Alerts.*\n.*/m.exec(screen)?.[0]).toMatch(row);
  });
});

test('an expired certificate is not a standing condition', () => {
  expect(reboot(() => ({ servingCertNotAfter: startTimeMs - dayMs }), 26).badge.label).toBe('AT RISK');
});
