import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage } from '../../../../lab/samples/samples.ts';
import { evaluateSamples, listFindingsFor, listUnmeasuredFor, sampleEvery } from '../check-findings.ts';

describe('write-load', () => {
  const writes = (perSecond: number) =>
    sampleEvery(2, 20, (at) => {
      const member = {
        status: {
          revision: BigInt(at * perSecond),
          raftIndex: BigInt(at * perSecond),
          appliedIndex: BigInt(at * perSecond),
        },
        page: makePage(at, { etcd_server_proposals_committed_total: 1000 + at * perSecond }),
      };
      return { a: member, b: member, c: member };
    });
  test('medium load is noted, and heavy load is a warning', () => {
    expect(listFindingsFor('write-load', writes(300))).toEqual([]);
    expect(listFindingsFor('write-load', writes(2000))).toMatchObject([
      { severity: 'info', text: 'write rate 2k/s >= 1k/s' },
    ]);
    expect(listFindingsFor('write-load', writes(9000))).toMatchObject([{ severity: 'warning' }]);
  });
});

describe('unusual-writes', () => {
  /** Twenty writes per second, plus `perSecond` between the seconds `from` and `to`. */
  const burst = (perSecond: number, from: number, to: number, seconds: number) =>
    sampleEvery(2, seconds, (at) => {
      const revision = BigInt(900 + at * 20 + Math.max(0, Math.min(at, to) - from) * perSecond);
      const member: MemberPlan = { page: false, status: { revision } };
      return { a: member, b: member, c: member };
    });

  test('are reported with the baseline', () => {
    expect(listFindingsFor('unusual-writes', burst(800, 60, 90, 80))).toMatchObject([
      { severity: 'warning', text: 'write rate 820/s, usually 20/s' },
    ]);
    expect(listFindingsFor('unusual-writes', burst(60, 60, 90, 80))).toEqual([]);
  });

  test('report that there is no baseline yet', () => {
    expect(listUnmeasuredFor('unusual-writes', burst(0, 0, 0, 10))).toMatchObject([{ secondsLeft: 20 }]);
    expect(listUnmeasuredFor('unusual-writes', burst(0, 0, 0, 30))).toEqual([]);
  });

  test.each([
    ['the database was full', { errors: ['memberID:1 alarm:NOSPACE '] }],
    ['there was no leader', { leaderId: undefined }],
  ])('are not reported when clients resume after %s', (_, outage) => {
    const sampleResumedWrites = (seconds: number) =>
      sampleEvery(2, seconds, (at) => {
        const revision = BigInt(900 + Math.max(0, at - 60) * 800);
        const member: MemberPlan = { page: false, status: { revision, ...(at < 60 ? outage : {}) } };
        return { a: member, b: member, c: member };
      });
    for (const seconds of [72, 84, 100, 160])
      expect(listFindingsFor('unusual-writes', sampleResumedWrites(seconds))).toEqual([]);
    expect(listUnmeasuredFor('unusual-writes', sampleResumedWrites(70))).toMatchObject([{ secondsLeft: 20 }]);
    expect(listUnmeasuredFor('unusual-writes', sampleResumedWrites(100))).toEqual([]);
  });

  test('log their start and end', () => {
    const { events } = evaluateSamples(burst(800, 60, 120, 180));
    const lines = events.map(({ kind, text }) => `${kind} ${text}`).reverse();
    expect(lines.filter((line) => /write rate/.test(line))).toEqual([
      expect.stringMatching(/^WARN write rate \d+\/s, usually 20\/s$/),
      'OK write rate is back to normal (max 820/s)',
    ]);
  });
});
