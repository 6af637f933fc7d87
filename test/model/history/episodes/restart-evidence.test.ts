import { expect, test } from 'vitest';
import { makeMember } from '../../../../lab/samples/samples.ts';
import { hasRestartedSince, markProcess } from '../../../../src/model/history/episodes/restart-evidence.ts';

const appliedIndex = 40;

test.each([
  ['is older than the mark', appliedIndex - 1, false],
  ['was the last entry of an idle cluster at the mark', appliedIndex, false],
  ['is newer than the mark', appliedIndex + 1, true],
])('an announcement that %s', (_, announcedIndex, isRestart) => {
  const member = makeMember('a', { status: { appliedIndex: BigInt(appliedIndex) } }, 0);
  const mark = markProcess(member, { at: 0, members: [member] });
  expect(hasRestartedSince(mark, { ...member, announcedIndex })).toBe(isRestart);
});
