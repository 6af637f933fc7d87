import { describe, expect, test } from 'vitest';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { withFailingEndpoints } from '../cases/endpoints-unlisted.ts';
import { formatStatusLine, healthyLine, type MemberPlans, simulateView } from '../views.ts';

describe('a configured endpoint that matches no member', () => {
  const well: MemberPlans = () => ({});

  test.each(['refused', 'timeout', 'dns', 'reset', 'rpc', 'http', 'tls', 'other'] as const)(
    'fails the check: %s',
    (kind) => {
      const view = simulateView(0, well, () => withFailingEndpoints('x', kind));
      expect(formatStatusLine(view)).toBe('UNHEALTHY 1 of 2 endpoints is not in the member list.');
      expect(assessCluster(view).exitCode).toBe(1);
    },
  );
  test('is ignored if it was auto-discovered', () => {
    expect(formatStatusLine(simulateView(0, well, () => ({ ...withFailingEndpoints('x'), given: undefined })))).toMatch(
      healthyLine,
    );
  });
  test('may be another address of a member that is down, unless it failed before', () => {
    const listChecksWithOutage = (downAt: number) =>
      simulateView(
        6,
        (at) => (at < downAt ? {} : { c: 'down' }),
        () => withFailingEndpoints('x'),
      ).findings.map(({ check }) => check);
    expect(listChecksWithOutage(0)).not.toContain('unlisted-endpoint');
    expect(listChecksWithOutage(4)).toContain('unlisted-endpoint');
  });
});
