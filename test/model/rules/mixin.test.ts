import { describe, expect, test } from 'vitest';
import { mixinRules } from '../../../src/model/rules/mixin.ts';
import { listFiringMinutes, makeValues, type Scene, type Series } from './evaluate-scene.ts';

const minutes = 30;
const makeSeries = (name: string, instance: string, of: (minute: number) => number | undefined): Series => ({
  name,
  labels: { job: 'etcd', instance },
  values: makeValues(minutes, of),
});
const makeScene = (...series: readonly Series[]): Scene => ({ name: '', stepSeconds: 60, series });
const listAlertMinutes = (alert: string, ...series: readonly Series[]) =>
  listFiringMinutes(mixinRules, makeScene(...series), alert);

/** These cases are adapted from the mixin's own tests. */
describe('the mixin', () => {
  test('three members go down in turn: fires at 24 min, once one has been down for 20', () => {
    const down = (from: number) => (minute: number) => (minute < from ? 1 : 0);
    const seen = listAlertMinutes(
      'etcdMembersDown',
      makeSeries('up', 'a', down(2)),
      makeSeries('up', 'b', down(3)),
      makeSeries('up', 'c', down(4)),
    );
    expect(seen).toContain(24);
    expect(seen[0]).toBe(22);
  });
  test('one of three up: insufficient members at 11 min', () => {
    const down = (from: number) => (minute: number) => (minute < from ? 1 : 0);
    const up = () => 1;
    const two = [makeSeries('up', 'a', up), makeSeries('up', 'b', down(8))];
    expect(listAlertMinutes('etcdInsufficientMembers', ...two, makeSeries('up', 'c', down(6)))).toContain(11);
    expect(listAlertMinutes('etcdInsufficientMembers', ...two, makeSeries('up', 'c', down(6)))[0]).toBe(11);
    expect(listAlertMinutes('etcdInsufficientMembers', ...two, makeSeries('up', 'c', up))).toEqual([]);
  });
  test('four leader changes: fires at 10 min, even if the series starts with the first', () => {
    const changes = [0, 0, 1, 2, 3, 4];
    const getChangeCount = (minute: number) => changes[minute] ?? 4;
    const seen = listAlertMinutes(
      'etcdHighNumberOfLeaderChanges',
      makeSeries('etcd_server_leader_changes_seen_total', 'a', getChangeCount),
    );
    expect(seen).toContain(10);
    const one = (minute: number) => (minute < 5 ? 0 : 1);
    expect(
      listAlertMinutes('etcdHighNumberOfLeaderChanges', makeSeries('etcd_server_leader_changes_seen_total', 'a', one)),
    ).toEqual([]);
  });
  test('8 KiB/min against a 512 KiB quota: full within four hours, fires at 11 min', () => {
    const seen = listAlertMinutes(
      'etcdExcessiveDatabaseGrowth',
      makeSeries('etcd_mvcc_db_total_size_in_bytes', 'a', (minute) => 8192 * minute),
      makeSeries('etcd_server_quota_backend_bytes', 'a', () => 524288),
    );
    expect(seen[0]).toBe(11);
  });
  test('300 MB of 1000 MB in use: fragmented at 11 min, but not 30 of 100', () => {
    const sizes = (scale: number) => [
      makeSeries('etcd_mvcc_db_total_size_in_bytes', 'a', (minute) => (minute === 0 ? 300e6 : 1000e6) * scale),
      makeSeries('etcd_mvcc_db_total_size_in_use_in_bytes', 'a', () => 300e6 * scale),
    ];
    expect(listAlertMinutes('etcdDatabaseHighFragmentationRatio', ...sizes(1))[0]).toBe(11);
    expect(listAlertMinutes('etcdDatabaseHighFragmentationRatio', ...sizes(0.1))).toEqual([]);
  });
});

describe('over time', () => {
  const planOutage = (from: number, to: number) => (minute: number) => (minute >= from && minute < to ? 0 : 1);
  test('one false evaluation resets the pending time', () => {
    const leader = (minute: number) => (minute >= 3 && minute !== 5 && minute < 9 ? 0 : 1);
    expect(listAlertMinutes('etcdNoLeader', makeSeries('etcd_server_has_leader', 'a', leader))).toEqual([4, 7, 8]);
  });
  test('an alert resolves when its series ends', () => {
    const leader = (minute: number) => (minute < 10 ? planOutage(2, 30)(minute) : undefined);
    expect(listAlertMinutes('etcdNoLeader', makeSeries('etcd_server_has_leader', 'a', leader))).toEqual([
      3, 4, 5, 6, 7, 8, 9,
    ]);
  });
  test('a counter reset on restart does not count as a failure', () => {
    const getFailureCount = (minute: number) => (minute < 12 ? 100_000 + minute : minute - 12);
    expect(
      listAlertMinutes(
        'etcdHighNumberOfFailedProposals',
        makeSeries('etcd_server_proposals_failed_total', 'a', getFailureCount),
      ),
    ).toEqual([]);
  });
});
