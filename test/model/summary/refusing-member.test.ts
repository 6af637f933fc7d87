import { expect, test } from 'vitest';
import { toMemberId } from '../../../lab/samples/samples.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { makeSlowPage, makeView, simulateSamples } from '../causes/views.ts';

test('a member that refuses connections ranks above other warnings, even if its metrics respond', () => {
  const statusError = { kind: 'refused', code: 'port-closed', text: 'connection refused' } as const;
  const refuse = (member: MemberSample) =>
    member.id === toMemberId('c') ? { ...member, status: undefined, statusError } : member;
  const samples = simulateSamples(90, (at) => ({ b: { page: makeSlowPage(at, 0.064, 0.064) } }));
  const view = makeView(samples.map((sample) => ({ ...sample, members: sample.members.map(refuse) })));
  const { subject, others } = getDiagnosis(view);
  expect([subject, ...others.map(({ id }) => id)]).toEqual([toMemberId('c'), 'slow-disk']);
});
