import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { formatCause } from '../../../src/model/view/cause.ts';
import { toStepTexts } from '../steps.ts';
import { makeSlowPage, makeView } from './views.ts';

const member = fc.oneof(
  fc.constantFrom('down' as const, 'hung' as const, 'gone' as const),
  fc.record({
    disk: fc.constantFrom(0.001, 0.032, 1),
    metrics: fc.boolean(),
    leader: fc.constantFrom('a', 'b', undefined),
    lag: fc.integer({ min: 0, max: 9000 }),
    learner: fc.boolean(),
    nospace: fc.boolean(),
    size: fc.integer({ min: 1, max: 2_000_000_000 }),
  }),
);

type Plan = Exclude<typeof member extends fc.Arbitrary<infer T> ? T : never, string>;

function toMemberPlan(
  name: string,
  { disk, metrics, leader, lag, learner, nospace, size }: Plan,
  at: number,
): MemberPlan {
  const status = {
    leaderId: leader && toMemberId(leader),
    raftIndex: BigInt(10_000 - lag),
    errors: nospace ? [`memberID:${BigInt(`0x${toMemberId(name)}`)} alarm:NOSPACE `] : [],
    dbSizeBytes: size,
  };
  const page = disk > 0.01 ? makeSlowPage(at, disk, disk) : makePage(at);
  return { learner, status, page: metrics ? page : false };
}

/** A random sequence of states of three members, each lasting a few samples. */
const stateSequence = fc.array(fc.record({ a: member, b: member, c: member, stay: fc.integer({ min: 1, max: 8 }) }), {
  minLength: 1,
  maxLength: 6,
});

test('every cause has a supporting finding or reading, and no two share a finding', async () => {
  await fc.assert(
    fc.property(stateSequence, (acts) => {
      const actsBySample = acts.flatMap((act) => Array.from({ length: act.stay }, () => act));
      const samples = actsBySample.map((act, index): ClusterSample => {
        const at = index * 2;
        const planned: Record<string, MemberPlan | 'down' | 'hung' | 'gone'> = {};
        for (const name of ['a', 'b', 'c'] as const) {
          const plan = act[name];
          planned[name] = typeof plan === 'string' ? plan : toMemberPlan(name, plan, at);
        }
        return sampleCluster(at, planned);
      });
      const { causes, findings } = makeView(samples);
      const explained = causes.flatMap(({ explains }) => explains);
      expect(new Set(explained).size).toBe(explained.length);
      for (const cause of causes) {
        expect(cause.evidence.length).toBeGreaterThan(0);
        expect(cause.next.length).toBeGreaterThan(0);
        for (const text of [formatCause(cause), ...cause.evidence, ...toStepTexts(cause.next)])
          expect(text).not.toMatch(/undefined|NaN|\[object/);
        for (const check of cause.because) expect(findings.map((finding) => finding.check)).toContain(check);
      }
      const ranks = causes.map(({ severity }) => ['critical', 'warning', 'info'].indexOf(severity));
      expect(ranks).toEqual(ranks.toSorted((x, y) => x - y));
    }),
    { numRuns: 150 },
  );
});
