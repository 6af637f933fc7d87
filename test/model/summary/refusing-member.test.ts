import { expect, test } from 'vitest';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { samplesUntil, slowPage, viewOf } from '../causes/views.ts';
import { idOf } from '../samples.ts';

test('a member that refuses connections ranks above other warnings, even if its metrics respond', () => {
  const statusError = { kind: 'refused', code: 'port-closed', text: 'connection refused' } as const;
  const refuse = (member: MemberSample) =>
    member.id === idOf('c') ? { ...member, status: undefined, statusError } : member;
  const samples = samplesUntil(90, (at) => ({ b: { page: slowPage(at, 0.064, 0.064) } }));
  const view = viewOf(samples.map((sample) => ({ ...sample, members: sample.members.map(refuse) })));
  const { subject, others } = getDiagnosis(view);
  expect([subject, ...others.map(({ id }) => id)]).toEqual([idOf('c'), 'slow-disk']);
});
