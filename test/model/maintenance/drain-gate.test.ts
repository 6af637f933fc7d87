import { describe, expect, test } from 'vitest';
import { canDrain } from '../../../src/model/maintenance/can-drain.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { viewOf } from '../causes/views.ts';
import { idOf } from '../samples.ts';
import { buildSample, buildView, fiveMembers, listDrainable } from './member-states.ts';

const findDrain = (view: ClusterView, name: string) => canDrain(view).find(({ memberId }) => memberId === idOf(name));

describe('no member is safe to take down', () => {
  test.each(['sendingSnapshot', 'receivingSnapshot', 'defragmenting'] as const)(
    'while another member is %s, even with a voter to spare',
    (state) => {
      const view = buildView({ ...fiveMembers, c: state });
      for (const name of ['a', 'b']) expect(findDrain(view, name)).toMatchObject({ answer: 'no', passes: true });
    },
  );

  test('while the leader keeps changing', () => {
    const afterElections = (count: number) =>
      viewOf(
        [0, 1, 2, 3, 4].map((index) => {
          const elections = Math.min(index, count);
          const status = { leaderId: idOf(elections % 2 ? 'b' : 'a'), term: BigInt(2 + elections) };
          return buildSample(index * 4, { a: () => ({ status }), b: () => ({ status }), c: () => ({ status }) });
        }),
      );
    expect(listDrainable(afterElections(1))).toEqual(['a', 'b', 'c']);
    expect(listDrainable(afterElections(4))).toEqual([]);
  });
});
