import { afterEach, expect, test, vi } from 'vitest';
import { createPollRounds } from '../../../src/collector/poll/member-polls.ts';
import type { ListedMember } from '../../../src/etcd/transport/grpc/etcd-client.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';

const buildListedMember = (id: string): ListedMember => ({
  id,
  name: id,
  peerUrls: [],
  clientUrls: [],
  learner: false,
});
const members = [buildListedMember('a'), buildListedMember('b')];

function buildMemberSample(id: string, kind?: 'timeout' | 'refused'): MemberSample {
  const row = { id, name: id, peerUrls: [], clientUrls: [], endpoint: '', learner: false };
  const error = kind && { kind, text: kind };
  return { ...row, ...(error && { statusError: error }), metricsError: { kind: 'other', text: '-' } };
}

afterEach(() => vi.useRealTimers());

/** Member `a` responds immediately. Member `b` responds when the test releases it. */
function setUpRounds() {
  const waiting: ((sample: MemberSample) => void)[] = [];
  const asked: string[] = [];
  const one = createPollRounds(async ({ id }) => {
    asked.push(id);
    return id === 'a' ? buildMemberSample(id) : new Promise((resolve) => waiting.push(resolve));
  });
  const take = (listed = members) => {
    const now = performance.now();
    return one.poll(listed, { deadlineAt: now + 10_000, shortDeadlineAt: now + 50 });
  };
  return {
    ...one,
    asked,
    take,
    answer: (kind?: 'timeout' | 'refused') => waiting.shift()?.(buildMemberSample('b', kind)),
  };
}

const listErrorKinds = (samples: readonly MemberSample[]) => samples.map(({ statusError }) => statusError?.kind);

test('after a member times out, later rounds stop waiting for it while its poll continues', async () => {
  const { take, answer, asked, takeReusedFlag } = setUpRounds();
  const first = take();
  answer('timeout');
  expect(listErrorKinds(await first)).toEqual([undefined, 'timeout']);
  expect(listErrorKinds(await take())).toEqual([undefined, 'timeout']);
  expect(takeReusedFlag()).toBe(false);
  expect(listErrorKinds(await take([buildListedMember('a'), { ...buildListedMember('b'), name: 'renamed' }]))).toEqual([
    undefined,
    'timeout',
  ]);
  expect(takeReusedFlag()).toBe(true);
  expect(asked).toEqual(['a', 'b', 'a', 'b', 'a']);
  const fourth = take();
  answer();
  expect(listErrorKinds(await fourth)).toEqual([undefined, undefined]);
});

test('rounds resume waiting for a member after its delayed response', async () => {
  const { take, answer } = setUpRounds();
  const first = take();
  answer('timeout');
  await first;
  await take();
  answer();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  await vi.advanceTimersByTimeAsync(0);
  let done = false;
  const third = take().then((samples) => {
    done = true;
    return samples;
  });
  await vi.advanceTimersByTimeAsync(150);
  expect(done).toBe(false);
  answer('refused');
  expect(listErrorKinds(await third)).toEqual([undefined, 'refused']);
});
