import { expect, test } from 'vitest';
import { diagnosisOf } from '../../../src/model/summary/diagnosis.ts';
import { viewOf } from '../causes/views.ts';
import { hourUntil } from '../maintenance/hour.ts';
import { alarmErrors } from '../maintenance/member-states.ts';
import { type MemberPlan, memberOf, pageAfter } from '../samples.ts';

/** The diagnosis when the last node is back but still cordoned, with the members that change in the last sample. */
function diagnoseLastStep(changes: Readonly<Record<string, MemberPlan>>) {
  const samples = hourUntil(24, {
    b: { cordoned: 2, down: 4, back: 6, uncordoned: 8 },
    a: { cordoned: 10, down: 12, back: 14, uncordoned: 16 },
    c: { cordoned: 18, down: 20, back: 22 },
  });
  const changed = samples.slice(-1).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => {
      const plan = changes[member.name];
      return plan
        ? { ...memberOf(member.name, plan, sample.mono), node: member.node, metrics: member.metrics }
        : member;
    }),
  }));
  const { badge, goOn } = diagnosisOf(viewOf([...samples.slice(0, -1), ...changed]));
  return [badge.word, goOn?.word];
}

const leaderless = { status: { leaderId: undefined, errors: ['etcdserver: no leader'] }, page: pageAfter(24) };

test.each<[string, Record<string, MemberPlan>, string, string]>([
  ['all is well', {}, 'MAINTENANCE', 'GO'],
  ['a member only lags', { b: { status: { appliedIndex: 200n } } }, 'DEGRADED', 'GO'],
  ['the database is full', { a: { status: { errors: alarmErrors('a', 'NOSPACE') } } }, 'NO WRITES', 'STOP'],
  ['there is no leader', { a: leaderless, b: leaderless, c: leaderless }, 'NO WRITES', 'STOP'],
  ['one more failure would lose quorum', { b: leaderless }, 'AT RISK', 'STOP'],
])('the last step of a maintenance when %s', (_, changes, badge, word) => {
  expect(diagnoseLastStep(changes)).toEqual([badge, word]);
});
