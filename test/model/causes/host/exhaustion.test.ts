import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { memberExits, refusingMember, withFreeDisk } from '../cases/member-down.ts';
import { listSeriousCauses, makeView, simulateView } from '../views.ts';

describe('the last observed state', () => {
  test('is in the headline', () => {
    expect(memberExits.map((samples) => makeView(samples).causes[0]?.headline)).toEqual([
      'd keeps restarting.',
      'c is down: its disk is full.',
      'c went down with 87% of its file descriptors in use.',
      "c went down with 98% of its host's memory in use.",
    ]);
  });

  test.each([
    ['was over', { process_open_fds: 20, process_max_fds: 200 }],
    ['was long before', {}],
  ])('is omitted when it %s', (_, later) => {
    const files = (at: number) => (at < 4 ? { process_open_fds: 190, process_max_fds: 200 } : later);
    const view = simulateView(70, (at) => ({ c: at < 50 ? { page: makePage(at, files(at)) } : 'down' }));
    expect(view.causes[0]?.headline).toBe('c is down.');
  });

  test('of a disk applies while it is unobservable, but not once it has free space', () => {
    const simulateExit = (now: MemberPlan) =>
      simulateView(30, (at) => ({ c: at < 10 ? { host: withFreeDisk(2 ** 21) } : now }));
    expect(simulateExit(refusingMember).causes[0]?.headline).toBe('c went down with only 2.0M free on its disk.');
    expect(simulateExit({ ...refusingMember, host: withFreeDisk(1e10) }).causes[0]?.headline).toBe('c is down.');
  });
});

test.each([
  [withFreeDisk(9e9), undefined],
  [withFreeDisk(3e8), 'warning'],
  [withFreeDisk(1e8), 'critical'],
  [{ ...withFreeDisk(9e9), logDiskFreeBytes: 0 }, 'critical'],
  [{ upSeconds: 1, diskBytes: 0, diskUsedBytes: 0 }, undefined],
])('a disk %o is %s', (host, severity) => {
  const view = simulateView(2, () => ({ c: { host } }));
  expect(view.findings.find(({ check }) => check === 'disk-space')?.severity).toBe(severity);
  expect(listSeriousCauses(view)).toEqual([]);
});

test('file descriptors count as exhausted if they were high and can no longer be counted', () => {
  const headline = (open: number) => {
    const files = (at: number) => (at < 4 ? { process_open_fds: open, process_max_fds: 200 } : {});
    return getDiagnosis(simulateView(20, (at) => ({ c: { page: makePage(at, files(at)) } }))).headline;
  };
  expect(headline(174)).toBe('c: out of file descriptors (87% were in use at the last reading).');
  expect(headline(20)).toMatch(/^3\/3 members up/);
});
