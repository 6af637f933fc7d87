import { describe, expect, test } from 'vitest';
import { startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { diagnose, refused, withC } from '../cases/local-diagnostics.ts';
import { changeMember } from '../cases/witnesses.ts';

describe('a local member that refuses connections', () => {
  const listenOn = (...clients: string[]) =>
    diagnose(changeMember(withC(refused), 'c', { endpoint: 'http://10.0.0.3:2379' }), () => ({
      processes: [
        { pid: 7, startedAt: startTimeMs - 40_000, targets: [toMemberId('c')], listeners: { clients, peers: [] } },
      ],
    }));

  test.each([
    [['127.0.0.1:2379'], 'listens on 127.0.0.1:2379, not on 10.0.0.3:2379'],
    [['[::]:12379'], 'listens on [::]:12379, not on 10.0.0.3:2379'],
    [['[::]:2379'], '10.0.0.3:2379 refuses connections'],
    [[], 'serves no clients'],
  ])('is neither started nor replaced if it runs with the listeners %j', (clients, state) => {
    const { headline, why, steps } = listenOn(...clients);
    expect(headline).toBe(`c is running, but ${state}.`);
    expect(why).toContain('running on this host for 1m00s (pid 7)');
    expect(steps).not.toMatch(/\bstart\b|rescue/i);
  });
});
