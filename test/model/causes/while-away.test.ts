import { expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../lab/samples/samples.ts';
import { toStepTexts } from '../steps.ts';
import { type MemberPlans, simulateView } from './views.ts';

const nospace = { errors: [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `] };
/** The steps for `cause` in a cluster of three members, of which those in `down` are down. */
const simulateSteps = (cause: string, quota: number, status: object, ...down: string[]) => {
  const makeRunningMember = (at: number) => ({
    page: makePage(at, { etcd_server_quota_backend_bytes: quota }),
    status,
  });
  const plans: MemberPlans = (at) =>
    Object.fromEntries(
      ['a', 'b', 'c'].map((name) => [name, down.includes(name) ? ('down' as const) : makeRunningMember(at)]),
    );
  const found = simulateView(4, plans).causes.find((one) => one.cause === cause);
  return found === undefined ? expect.fail(`no cause ${cause}`) : toStepTexts(found.next).join('\n');
};

test('suggests the command that clears a full database on the responding members', () => {
  expect(simulateSteps('quota-exhausted', 19e6, nospace)).toMatch(
    /etcdoc rescue nospace .*\n(.*\n)*by hand: .*etcdctl defrag/,
  );
  const steps = simulateSteps('quota-exhausted', 19e6, nospace, 'c');
  expect(steps).toContain('etcdoc rescue nospace --without c  # ');
  expect(steps).not.toMatch(/etcdctl.* (defrag|compaction|alarm disarm)/);
  expect(simulateSteps('quota-exhausted', 19e6, nospace, 'b', 'c')).toContain(
    'Bring b and c back first: compaction needs quorum',
  );
});

test('reclaiming unused space waits until all members are up', () => {
  const status = { dbSizeBytes: 900e6, dbInUseBytes: 200e6 };
  expect(simulateSteps('fragmentation', 8e9, status)).toContain('etcdctl defrag');
  expect(simulateSteps('fragmentation', 8e9, status, 'c')).toBe('Bring c back first, then compact and defragment');
});
