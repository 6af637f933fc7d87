import { expect, test } from 'vitest';
import { makeHealthyView } from '../../../../lab/samples/views.ts';
import type { ErrorKind } from '../../../../src/model/sample/sample.ts';
import { explainNoMember } from '../../../../src/model/view/members/members.ts';

const explainErrors = (...kinds: ErrorKind[]) =>
  explainNoMember(
    { ...makeHealthyView(), endpoints: kinds.map((kind) => ({ endpoint: 'a', error: { kind, text: kind } })) },
    [],
  );

test('an endpoint that rejects the password counts as reached', () => {
  expect(explainErrors('auth')).toBe('all members reject this user: a: auth');
  expect(explainErrors('refused')).toBe('all members are unreachable: a: refused');
});

test('lists the endpoints when there is no sample', () => {
  expect(explainNoMember(undefined, ['a', 'b'])).toBe('all members are unreachable: a, b');
});
