import { expect, test } from 'vitest';
import { startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { type MemberPlans, makePeersPage, simulateView } from '../views.ts';

test.each(['hung', 'down'] as const)('a member that is %s gets the steps while another one reboots', (c) => {
  const node = { cordoned: true };
  const plans: MemberPlans = (at) => ({
    b: at < 10 ? { node } : { node, status: false, page: false },
    c: at < 20 ? {} : c,
    d: {},
    e: {},
  });
  const { headline, do: steps, goOn } = getDiagnosis(simulateView(40, plans));
  expect(headline).toMatch(/^c is (not responding|down) while b reboots\.$/);
  expect(goOn?.text).toMatch(/^Bring c back/);
  expect(steps.map(formatStep).join()).not.toMatch(/\bb\b/);
});

test('a slow member without metrics is named while another one reboots', () => {
  const node = { cordoned: true };
  const plans: MemberPlans = (at) => {
    const linearizable = { at: startTimeMs + at * 1000, seconds: at < 20 ? 0.01 : 0.7 };
    return {
      a: { page: makePeersPage(at, { b: Number(at < 10), c: 1 }), linearizable },
      b: at < 10 ? { node } : { node, status: false, page: false },
      c: { page: false, linearizable, status: { rttSeconds: at < 20 ? 0.002 : 0.3 } },
    };
  };
  const { headline, do: steps } = getDiagnosis(simulateView(40, plans));
  expect(headline).toContain('c responds slowly');
  expect(steps.map(formatStep)[0]).toMatch(/^on c: etcdoc check/);
});

test('a replaced leader whose disk hangs gets the steps while another member reboots', () => {
  const node = { cordoned: true };
  const plans: MemberPlans = (at) => {
    const others = at < 24 ? {} : { status: { leaderId: toMemberId('c'), term: 3n } };
    const hung = at < 20 ? {} : { status: { raftIndex: 1020n, appliedIndex: 1020n } };
    return { a: hung, b: at < 10 ? { node } : { node, status: false, page: false }, c: others, d: others, e: others };
  };
  const { headline, do: steps, goOn } = getDiagnosis(simulateView(40, plans));
  expect(headline).toMatch(/^a has stored no new entry for \d+s while b reboots\.$/);
  expect(goOn?.text).toMatch(/^Bring a back/);
  expect(steps.map(formatStep)[0]).toMatch(/^on a: dmesg/);
});
