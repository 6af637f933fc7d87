import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { openMemberPage, readMemberPage } from '../../../src/collector/peer-daemons/member-page.ts';
import { type IgnorableReason, ignorableReasons } from '../../../src/model/core/option-values.ts';
import { assessDrains, summarizeSafeToStop } from '../../../src/model/maintenance/can-drain.ts';
import { faultEffects } from '../../../src/model/sample/field-values.ts';
import type { HostSample } from '../../../src/model/sample/host-sample.ts';
import { volatileStorages } from '../../../src/model/sample/schema/host-sample.ts';
import { formatDrainAnswers } from '../../../src/report/can-drain-text.ts';
import { clusterId, makeDaemonSample, memberId } from '../../collector/peer-daemons/member-pages.ts';
import { makeView } from '../causes/views.ts';
import { buildSamples } from './member-states.ts';

type Claims = Omit<HostSample, 'upSeconds'>;

const marker = '/invented';

/** The view of a healthy cluster, in which the daemon of c serves these claims. */
function viewWithClaims(claims: Claims, isVerified: boolean) {
  const page = openMemberPage(() => 1000);
  page.update(makeDaemonSample(0, { host: { upSeconds: 999, ...claims } }), memberId);
  const { samples } = readMemberPage(page.text() ?? '', { memberId, clusterId, host: 'c:8080', isVerified });
  const host = { ...(samples[0]?.member.host ?? expect.fail()), from: 'http://c:8080/member' };
  return makeView(
    buildSamples({}).map((sample) => ({
      ...sample,
      members: sample.members.map((member) => (member.name === 'c' ? { ...member, host } : member)),
    })),
  );
}

const sometimes = <T>(arbitrary: fc.Arbitrary<T>) => fc.oneof(fc.constant(undefined), arbitrary);
const rarely = <T>(value: T) => fc.constantFrom(undefined, undefined, undefined, undefined, value);

const anyClaims: fc.Arbitrary<Claims> = fc.record({
  startFiles: fc.record({
    volatileFiles: sometimes(fc.constantFrom(...volatileStorages).map((storage) => [{ storage, path: marker }])),
    closedData: rarely({ file: marker, user: marker, dataDir: marker }),
    caFiles: rarely([{ flag: 'peer-trusted-ca-file', path: marker, notAfter: 2 ** 42, change: 'replaced' }] as const),
  }),
  startFaults: fc.array(
    fc.record({
      effect: fc.constantFrom(...faultEffects),
      answer: fc.constantFrom('no', 'unknown', 'note'),
      fact: fc.constant({ kind: 'not-mounted', mountPoint: marker } as const),
    }),
    { maxLength: 1 },
  ),
  nextStart: rarely({ forced: { kind: 'flag', file: marker } } as const),
  inspection: rarely({ launchFile: marker, isComplete: true, isWorking: true, changedFiles: [marker] }),
  isStartPending: rarely(true),
});

test('without TLS, the claims of a daemon withhold the same approvals, and have no other effect', () => {
  const { findings } = viewWithClaims({}, false);
  const check = (claims: Claims, ignoredReasons: IgnorableReason[]) => {
    const [verified, unverified] = [viewWithClaims(claims, true), viewWithClaims(claims, false)];
    const expected = assessDrains({ ...verified, ignoredReasons }).map(({ answer, blockers }) =>
      blockers.length > 0 ? 'unknown' : answer,
    );
    const drains = assessDrains({ ...unverified, ignoredReasons });
    expect(drains.map(({ answer }) => answer)).toEqual(expected);
    expect(unverified.findings).toEqual(findings);
    expect(JSON.stringify([drains, unverified.members[2]?.sample.host])).not.toContain(marker);
  };
  return fc.assert(fc.property(anyClaims, fc.subarray([...ignorableReasons]), check), { numRuns: 40 });
});

test('the gate and the screen say where to ask', () => {
  const view = viewWithClaims({ startFiles: { volatileFiles: [{ storage: 'deleted', path: marker }] } }, false);
  const reason = "c's daemon reports a restart risk: ask on c";
  expect(formatDrainAnswers(assessDrains(view).slice(2), false)).toContain(`c: UNKNOWN, ${reason}\n`);
  expect(summarizeSafeToStop(view).text).toContain(reason);
});

test.each<[Claims, boolean]>([
  [{ inspection: { isComplete: true, isWorking: true, changedFiles: [marker] } }, true],
  [{ startFaults: [{ effect: 'exit', answer: 'note', fact: { kind: 'token-unread' } }] }, false],
])('a yes mentions what the daemon has seen, but not what it cannot see: %j', (claims, isMentioned) => {
  const text = formatDrainAnswers(assessDrains(viewWithClaims(claims, false)).slice(2), false).replaceAll(/\s+/g, ' ');
  expect([text.startsWith('c: YES'), text.includes('(ask on c)')]).toEqual([true, isMentioned]);
});
