import { describe, expect, test } from 'vitest';
import { makePage, makeSample, makeWrites, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { AutoDiagnostics } from '../../../../src/model/sample/auto-diagnostics.ts';
import type { LocalNode } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { makeCallsPage } from '../cases/requests-refused.ts';
import { type MemberPlans, makeView, simulateSamples } from '../views.ts';

const memberId = toMemberId('a');
const at = startTimeMs + 20_000;
const exit = { memberId, at, count: 1, hasRestarted: false };
const leaderless = (seconds: number) => ({
  status: { leaderId: undefined },
  page: makePage(seconds, { etcd_server_has_leader: 0 }),
});

type Source = { diagnostics?: AutoDiagnostics; node?: LocalNode };
type State = 'down' | 'hung';

/** The local member is a. From second 20 on, it is away, and so are `away - 1` others. */
function diagnose({ diagnostics, node }: Source, state: State, away: number, others: State = 'down') {
  const plans: MemberPlans = (seconds) =>
    seconds < 20
      ? {}
      : { a: state, ...[{}, { b: others, c: leaderless(seconds) }, { b: others, c: others }][away - 1] };
  const samples = simulateSamples(60, plans).map((sample, index) =>
    index < 11 ? sample : { ...sample, diagnostics, localEtcd: { memberId, restarts: {} }, localNode: { ...node } },
  );
  const { headline, why, do: steps } = getDiagnosis(makeView(samples));
  return { headline, why: why.join('\n'), steps: steps.map(formatStep) };
}

const fault = { answer: 'no', fact: { kind: 'worded', text: 'REASON', brief: 'REASON', remedy: 'FIX' } } as const;
const failing = { unit: 'k3s', state: 'failing', lastError: 'REASON' } as const;
const failure = {
  effect: 'supervisor',
  ...fault,
  fact: { kind: 'supervisor-failing', unit: 'k3s', error: 'REASON' },
} as const;

describe.each([1, 2, 3])('with %i of 3 members away', (away) => {
  test.each<[string, State, Source, RegExp]>([
    ["etcd's exit", 'down', { diagnostics: { exits: [{ ...exit, kind: 'fatal', text: 'REASON' }] } }, /^Fix this/],
    [
      'an unfinished start',
      'hung',
      { diagnostics: { starts: [{ memberId, at, lastLine: 'REASON', advice: 'FIX' }] } },
      /^FIX/,
    ],
    ["the node's files", 'down', { node: { faults: [{ effect: 'exit', ...fault }] } }, /^FIX/],
    [
      "the state of etcd's unit",
      'down',
      {
        node: {
          supervisor: { unit: 'etcd', state: 'stopped', isEtcd: true },
          faults: [{ effect: 'supervisor', ...fault, answer: 'unknown', isSilent: true }],
        },
      },
      /^FIX/,
    ],
    ["the supervisor's error", 'down', { node: { supervisor: failing, faults: [failure] } }, /^Fix that error/],
    [
      "the supervisor's error beside systemd's status",
      'down',
      {
        node: { supervisor: failing, faults: [failure] },
        diagnostics: { exits: [{ ...exit, kind: 'service-failed', text: 'systemd: status=1/FAILURE' }] },
      },
      /^Fix that error/,
    ],
    [
      "the kubelet's error after a clean stop",
      'down',
      {
        node: { podError: { text: 'REASON: details', at: at + 1 } },
        diagnostics: { exits: [{ ...exit, kind: 'stopped', text: '' }] },
      },
      /^Fix that error/,
    ],
  ])('%s gives the reason and the first step', (_, state, source, step) => {
    const { headline, steps } = diagnose(source, state, away);
    expect(headline).toMatch(/\ba (?:exited|is down|has not finished starting): .*REASON/);
    expect(headline.startsWith('Quorum is lost')).toBe(away === 2);
    expect(steps[0]).toMatch(step);
  });

  const warnings = [{ memberId, count: 50, text: 'LINE', title: 'LOGGED', advice: 'ADVICE' }];

  test.each<[string, Source, string, string]>([
    ['a repeated warning', { diagnostics: { warnings } }, 'LOGGED', 'ADVICE'],
    [
      'a fault in the files',
      { diagnostics: { warnings }, node: { faults: [{ effect: 'peers', ...fault }] } },
      'REASON',
      'FIX',
    ],
  ])('%s explains members that wait for their peers', (_, source, reason, step) => {
    const { headline, why, steps } = diagnose(source, 'hung', away, 'hung');
    expect(headline).toMatch(new RegExp(`cannot connect.*: ${reason}`));
    expect([why.includes('LINE'), steps[0]]).toEqual([true, step]);
  });

  test('a clean stop is evidence, and the step is a start', () => {
    const stopped = { diagnostics: { exits: [{ ...exit, kind: 'stopped', text: 'SIGNAL' }] } };
    const { headline, why, steps } = diagnose(stopped, 'down', away);
    expect(headline).not.toMatch(/exit/);
    expect(why).toContain('SIGNAL');
    expect(steps[0]).toMatch(/^Start etcd/);
  });
});

test("the kubelet's error from before etcd's last run is no reason", () => {
  const exits = [{ ...exit, kind: 'stopped', text: '' }];
  expect(
    diagnose({ diagnostics: { exits }, node: { podError: { text: 'REASON', at: at - 1 } } }, 'down', 1).headline,
  ).toBe('a is down.');
});

test('a fault in the files names the file that the logged error does not', () => {
  const exits = [{ ...exit, kind: 'unknown-flag', subject: '--old', text: '', manifest: 'etcd.yaml' }];
  const faults = [{ effect: 'exit', ...fault, answer: 'unknown' } as const];
  const { headline, steps } = diagnose({ diagnostics: { exits }, node: { faults } }, 'down', 1);
  expect([headline, steps[0]]).toEqual(['a exited: unknown flag --old.', 'FIX']);
  expect(steps.join()).not.toContain('etcd.yaml');
});

describe('clients without a user', () => {
  const simulate = (kind: string, revisionsPerSecond: number, rejectedPerSecond: number) =>
    makeView(
      simulateSamples(60, (seconds) => {
        const status = { revision: BigInt(1 + revisionsPerSecond * seconds) };
        const calls = makeCallsPage('Put', 'InvalidArgument', rejectedPerSecond * seconds);
        return { a: { status, page: makePage(seconds, calls) }, b: { status }, c: { status } };
      }).map((sample) => {
        const finding = {
          kind,
          severity: 'warning',
          summary: 'LOGGED',
          firstAt: 0,
          lastAt: sample.at,
          periods: 9,
        } as const;
        const writes = makeWrites([{ resource: '/gateway/', puts: 14 }]);
        return { ...sample, writes, diagnostics: { warnings: [{ memberId, count: 50, text: 'LINE', finding }] } };
      }),
    );

  test('are one warning, with the logged error and only its advice', () => {
    const diagnosis = getDiagnosis(simulate('rejected-no-user', 0, 7));
    expect(diagnosis).toMatchObject({
      badge: { label: 'DEGRADED' },
      headline: 'a rejects 7 writes/s: missing user.',
      do: [expect.stringMatching(/^Give the client a user/), expect.objectContaining({ where: 'on a' })],
      others: [],
    });
    expect(diagnosis.why.join()).toContain('LINE');
  });

  test('do not absorb a warning about another error', () => {
    expect(getDiagnosis(simulate('rejected-denied', 0, 7)).headline).toBe('a: LOGGED (repeated in its log).');
  });

  test.each([
    [0, 7, 'these are attempts: etcd rejects all of them'],
    [4, 3, 'these are attempts: etcd rejects at least 43% of them'],
    // Transactions with several writes, and requests that are too large to reach the WAL.
    [1, 0, undefined],
    [7, 7, undefined],
  ])('with %i of 7 writes/s applied and %i rejected, the WAL says: %s', (applied, rejected, problem) => {
    expect(simulate('', applied, rejected).writes).toMatchObject({ problem, isRejected: problem && true });
  });
});

test('the only member of a cluster is started once after a clean stop', () => {
  const error = { kind: 'refused', code: 'port-closed', text: 'refused' } as const;
  const sample = makeSample({ seconds: 30, members: {}, endpoints: [{ endpoint: 'http://127.0.0.1:2379', error }] });
  for (const isOnlyMember of [true, false]) {
    const diagnostics = { isOnlyMember, exits: [{ ...exit, kind: 'stopped', text: '' }] };
    const steps = getDiagnosis(makeView([{ ...sample, clusterId: undefined, diagnostics }])).do.map(formatStep);
    expect(steps.filter((step) => step.startsWith('Start etcd'))).toEqual([steps[0]]);
  }
});
