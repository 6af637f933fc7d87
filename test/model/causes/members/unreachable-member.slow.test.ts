import { describe, expect, test } from 'vitest';
import { toMemberId } from '../../../../lab/samples/samples.ts';
import { planRescue } from '../../../../src/model/actions/rescue.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { PortState } from '../../../../src/model/sample/peer-port-sample.ts';
import { makeView, simulateSamples } from '../views.ts';

describe('a silent member on a host that is up', () => {
  const status = {
    errors: [`memberID:${BigInt(`0x${toMemberId('a')}`)} alarm:NOSPACE `],
    dbSizeBytes: 2 ** 31,
    dbInUseBytes: 2 ** 30,
  };
  function describeAdvice(seconds: number, state: PortState): string {
    const samples = simulateSamples(seconds, (at) => ({
      a: { status },
      b: { status },
      c: at < 10 ? { status } : 'hung',
    }));
    const view = makeView(
      samples.map((sample) => {
        const peerPort = { at: sample.at, url: 'https://c:2380', state, clientState: state };
        return { ...sample, members: sample.members.map((one) => (one.status ? one : { ...one, peerPort })) };
      }),
    );
    return JSON.stringify([
      view.causes.map(({ headline, next }) => [headline, next.map(formatStep)]),
      planRescue(view),
    ]);
  }

  test('is possibly defragmenting, and gets time for that', () => {
    const advice = describeAdvice(40, 'answers');
    expect(advice).toMatch(/although its host is up.*on c: etcdoc check.*If it is defragmenting.*takes about 15s/);
    expect(advice).not.toMatch(/--without|rescue member|Restart/);
  });

  test.each([
    [40, 'silent'],
    [320, 'answers'],
  ] as const)('is not after %i s if its peer port is in the state %s', (seconds, state) => {
    expect(describeAdvice(seconds, state)).not.toContain('defragmenting');
    expect(describeAdvice(seconds, state)).toContain('--without c');
  });
});
