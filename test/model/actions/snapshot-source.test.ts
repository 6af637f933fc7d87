import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toMemberId } from '../../../lab/samples/samples.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { isHashCheap, pickSource, type SourceEvidence } from '../../../src/model/actions/snapshot-source.ts';
import { noMemberId } from '../../../src/model/sample/alarms.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';

const view = makeHealthyView();
const [a, b, c] = view.members as [MemberView, MemberView, MemberView];
const preferred = { id: a.id, label: a.label };

const toCurrent = (member: MemberView, revision = 100n) => ({
  member,
  earlierRevision: revision,
  laterRevision: revision,
});
const withAlarm = (memberId: string): ClusterView => ({
  ...view,
  alarms: [{ type: 'CORRUPT', memberId, memberName: '' }],
});
const everyone = [a, b, c].map((member) => toCurrent(member));

test('one reachable member is a confirmed source, and the result says that it was not compared', () => {
  expect(pickSource(preferred, { current: [toCurrent(b)], hashes: undefined }, view)).toEqual({
    member: { id: b.id, label: 'b' },
    remark: 'its data was not compared, because etcdoc could read from no other voter',
  });
});

test('a large database is confirmed without hashes', () => {
  const source = pickSource(preferred, { current: everyone, hashes: undefined }, view);
  expect(source.unconfirmedReason).toBeUndefined();
  expect(source.remark).toContain('a hash would delay the clients');
});

test('without a linearizable read, the preferred member is unconfirmed', () => {
  expect(pickSource(preferred, { current: [], hashes: undefined }, view)).toEqual({
    member: preferred,
    unconfirmedReason: 'no member serves a linearizable read',
  });
});

test('a member that the CORRUPT alarm names is never confirmed', () => {
  const alarmed = withAlarm(toMemberId('a'));
  expect(pickSource(preferred, { current: everyone, hashes: [[[a, b, c]]] }, alarmed).member.label).toBe('b');
  const alone = pickSource(preferred, { current: [toCurrent(a)], hashes: undefined }, alarmed);
  expect(alone.unconfirmedReason).toContain('CORRUPT alarm for a');
});

test('a CORRUPT alarm without a member needs the hashes of a majority', () => {
  const pick = (hashes: SourceEvidence['hashes']) =>
    pickSource(preferred, { current: everyone, hashes }, withAlarm(noMemberId));
  expect(pick(undefined).unconfirmedReason).toContain('does not say which member');
  expect(pick([[[a], [b, c]]])).toMatchObject({ member: { label: 'b' }, remark: expect.stringMatching(/^a holds/) });
});

test('confirms only the data of the majority once a difference is visible, and every healthy cluster', () => {
  const state = fc.record({
    fault: fc.constantFrom('none', 'none', 'other value', 'lost writes'),
    isReachable: fc.boolean(),
    hasHash: fc.boolean(),
  });
  return fc.assert(
    fc.property(fc.array(state, { minLength: 3, maxLength: 3 }), fc.boolean(), (states, takesHashes) => {
      const members = states.map((entry, index) => ({ ...entry, index, member: view.members[index] ?? a }));
      type Member = (typeof members)[number];
      const reachable = members.filter(({ isReachable }) => isReachable);
      fc.pre(reachable.length > 0);
      // Two faulty members are not wrong in the same way.
      const toRevision = ({ fault, index }: Member) => (fault === 'lost writes' ? BigInt(90 - index) : 100n);
      const toData = ({ fault, index }: Member) => (fault === 'none' ? 'good' : `bad ${index}`);
      const hashed = takesHashes ? reachable.filter(({ hasHash }) => hasHash) : [];
      const sides = [...Map.groupBy(hashed, toData).values()].map((side) => side.map(({ member }) => member));
      const current = reachable.map((entry) => toCurrent(entry.member, toRevision(entry)));
      const source = pickSource(preferred, { current, hashes: takesHashes ? [sides] : undefined }, view);

      const chosen = members.find(({ member }) => member.id === source.member.id);
      const isVisible = sides.length > 1 || new Set(reachable.map(toRevision)).size > 1;
      const goodHashes = hashed.filter(({ fault }) => fault === 'none').length;
      const isConfirmed = source.unconfirmedReason === undefined;
      expect(chosen?.isReachable).toBe(true);
      if (!isVisible || goodHashes >= 2) expect(isConfirmed).toBe(true);
      if (isConfirmed && sides.length > 1) expect(chosen?.fault).toBe('none');
      if (isConfirmed && isVisible) expect(chosen?.fault).not.toBe('lost writes');
    }),
    { numRuns: 500 },
  );
});

test.each([
  [3000, 10, true],
  [150_000, 10, false],
  [3000, 600, false],
  [undefined, 1, true],
  [undefined, 10, false],
  [10, undefined, false],
])('a hash of %s keys in %s MiB is cheap: %s', (keys, mebibytes, expected) => {
  const bytes = { ...a.readings.dbSizeBytes, value: mebibytes && mebibytes * 2 ** 20 };
  const readings = {
    ...a.readings,
    keys: { ...a.readings.keys, value: keys },
    dbInUseBytes: bytes,
    dbSizeBytes: bytes,
  };
  expect(isHashCheap({ ...a, readings } as MemberView)).toBe(expected);
});
