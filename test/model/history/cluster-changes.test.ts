import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { findLastRestart, listEpisodes } from '../../../src/model/history/episodes/episodes.ts';
import { createHistory } from '../../../src/model/history/history.ts';

/** The runs of member c, each with its version. Samples are two seconds apart. */
function listRuns(plans: readonly (MemberPlan | 'down')[]): string[] {
  const history = createHistory();
  const last = plans.map((c, number) => history.push(sampleCluster(number * 2, { c }))).at(-1);
  const restarts = listEpisodes(last ?? expect.fail(), toMemberId('c')).flatMap((episode) => episode.restarts);
  const first = history.at(0)?.member(toMemberId('c'))?.status?.version;
  return [first, ...restarts.map(({ versions }) => versions?.[1] ?? first)].map((version, run) => `${run} ${version}`);
}
const makeMemberPlan = (version: string, page: NonNullable<MemberPlan['page']>): MemberPlan => ({
  status: { version },
  page,
});

describe('a version change implies a restart', () => {
  const young = makePage(0);
  test('even if counters and start time do not show it', () =>
    expect(
      listRuns([makeMemberPlan('3.5.16', young), makeMemberPlan('3.6.1', young), makeMemberPlan('3.6.1', young)]),
    ).toEqual(['0 3.5.16', '1 3.6.1']));
  test('without metrics and across an outage', () => {
    expect(listRuns([makeMemberPlan('3.5.16', false), makeMemberPlan('3.6.1', false)])).toEqual([
      '0 3.5.16',
      '1 3.6.1',
    ]);
    expect(listRuns([makeMemberPlan('3.5.16', young), 'down', 'down', makeMemberPlan('3.6.1', young)])).toEqual([
      '0 3.5.16',
      '1 3.6.1',
    ]);
  });
  test('for a downgrade too', () =>
    expect(listRuns([makeMemberPlan('3.6.1', young), makeMemberPlan('3.5.16', young)])).toEqual([
      '0 3.6.1',
      '1 3.5.16',
    ]));
  test('counts once, even if the metrics show the restart a sample later', () => {
    const before = makePage(100);
    const after = makePage(1, { process_start_time_seconds: startTimeMs / 1000 + 1 });
    expect(
      listRuns([makeMemberPlan('3.5.16', before), makeMemberPlan('3.6.1', after), makeMemberPlan('3.6.1', after)]),
    ).toHaveLength(2);
    expect(
      listRuns([makeMemberPlan('3.5.16', before), makeMemberPlan('3.6.1', false), makeMemberPlan('3.6.1', after)]),
    ).toEqual(['0 3.5.16', '1 3.6.1']);
  });
  test('and is reported with the restart', () => {
    const history = createHistory();
    history.push(sampleCluster(0, { c: makeMemberPlan('3.5.16', young) }));
    expect(
      findLastRestart(history.push(sampleCluster(2, { c: makeMemberPlan('3.6.1', young) })), toMemberId('c')),
    ).toMatchObject({
      sampleNumber: 1,
      versions: ['3.5.16', '3.6.1'],
    });
  });
});

test('an unchanged version implies no restart', () => {
  const page = (seconds: number) => makeMemberPlan('3.5.16', makePage(seconds));
  expect(listRuns([page(0), page(2), 'down', page(6)])).toEqual(['0 3.5.16']);
});

test('detects a restart dated just before the last page, as kernel boot time has one-second resolution', () => {
  // The new process has higher counters than the old one.
  const startedBefore = (seconds: number) =>
    makeMemberPlan('3.5.16', makePage(1, { process_start_time_seconds: startTimeMs / 1000 - seconds }));
  const before = makeMemberPlan('3.5.16', makePage(0));
  expect(listRuns([before, 'down', startedBefore(0.9)])).toEqual(['0 3.5.16', '1 3.5.16']);
  expect(listRuns([before, 'down', startedBefore(3.1)])).toEqual(['0 3.5.16']);
});
