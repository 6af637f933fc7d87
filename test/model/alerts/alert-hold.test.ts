import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createAlertGrouper } from '../../../src/model/alerts/alert-groups.ts';
import { createAlertHolder, formatEndNote, type RoutedAlert } from '../../../src/model/alerts/alert-hold.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import { makeNotification } from '../../daemon/outputs/notifications.ts';

/** Returns a function that takes the critical alerts ("check subject") of a sample, and the seconds since the last. */
function startHolding() {
  const groupAlerts = createAlertGrouper();
  const holdAlerts = createAlertHolder();
  let raised = new Map<string, number>();
  let at = 0;
  return (seconds: number, ...keys: string[]): readonly RoutedAlert[] => {
    at += seconds * 1000;
    raised = new Map(keys.map((key) => [key, raised.get(key) ?? at]));
    const firing = [...raised].map(([key, raisedAt]) => {
      const [check, subject = ''] = key.split(' ');
      return makeNotification({ check: check as CheckId, subject, severity: 'critical', at, raisedAt });
    });
    return holdAlerts(groupAlerts(firing, at), 'c1', { at, mono: at });
  };
}

const toIdentity = ({ first, episode }: RoutedAlert) => `${first.alert.key} ${episode}`;
const lost = 'quorum-lost cluster';

test('an ended alert keeps its labels for five minutes, and has its length', () => {
  const step = startHolding();
  const identities = step(0, lost, 'member-down b').map(toIdentity);
  const ended = step(20);
  expect(ended.map(toIdentity)).toEqual(identities.slice(0, 1));
  expect(ended.map(formatEndNote)).toEqual(['Ended at 1970-01-01T00:00:20.000Z, observed for 20s. ']);
  expect(step(299)).toEqual(ended);
  expect(step(1)).toEqual([]);
});

test('a member that fails again continues its alert', () => {
  const step = startHolding();
  const identities = step(0, 'member-down b').map(toIdentity);
  step(30);
  expect(step(60, 'member-down b').map(toIdentity)).toEqual(identities);
});

test('the early signs of a lost quorum wait for its proof, and are reported if none comes', () => {
  const signs = ['quorum-margin cluster', 'member-down b'];
  const [proven, lasting, ended] = [startHolding(), startHolding(), startHolding()];
  for (const step of [proven, lasting, ended]) expect(step(0, ...signs)).toEqual([]);
  expect(proven(10, lost, ...signs).map(toIdentity)).toEqual([`${lost} 0`]);
  expect(proven(10).map(toIdentity)).toEqual([`${lost} 0`]);
  expect(lasting(20, ...signs)).toHaveLength(2);
  expect(ended(10).map(({ endedAt }) => endedAt)).toEqual([10_000, 10_000]);
});

test('an outage outlasts its last sample, and neither inhibits nor merges with a later problem', () => {
  const keys = fc.subarray([lost, 'alarm-nospace cluster', 'member-down b', 'member-down c']);
  const samples = fc.array(fc.tuple(fc.integer({ min: 5, max: 60 }), keys), { maxLength: 30 });
  return fc.assert(
    fc.property(samples, (plan) => {
      const step = startHolding();
      let before: readonly RoutedAlert[] = [];
      let wasLost = false;
      for (const [seconds, firing] of plan) {
        const routed = step(seconds, ...firing).filter(({ isSymptom }) => !isSymptom);
        expect(new Set(routed.map(toIdentity)).size).toBe(routed.length);
        const isOutage = ({ first }: RoutedAlert) => first.alert.key === lost;
        const current = routed.filter(({ endedAt }) => endedAt === undefined);
        const added = current.filter((alert) => !before.some((old) => toIdentity(old) === toIdentity(alert)));
        const endedEpisodes = routed.filter((alert) => isOutage(alert) && !current.includes(alert));
        for (const { episode } of added) expect(endedEpisodes.map((alert) => alert.episode)).not.toContain(episode);
        if (wasLost) expect(routed.some(isOutage)).toBe(true);
        wasLost = firing.includes(lost);
        before = routed;
      }
    }),
  );
});
