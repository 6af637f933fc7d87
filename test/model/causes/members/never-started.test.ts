import { describe, expect, test } from 'vitest';
import { toMemberId } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { toStepTexts } from '../../steps.ts';
import { withFailingEndpoints } from '../cases/endpoints-unlisted.ts';
import { unstartedMember } from '../cases/never-started.ts';
import {
  formatFirstSteps,
  formatStatusLine,
  healthyLine,
  listSeriousCauses,
  type MemberPlans,
  simulateView,
} from '../views.ts';

describe('a member that has never started', () => {
  const addedAt10 =
    (learner: boolean): MemberPlans =>
    (at) =>
      at < 10 ? {} : { d: { ...unstartedMember, learner } };

  test('is not a problem for 30 seconds after being added', () => {
    expect(formatStatusLine(simulateView(30, addedAt10(true)))).toMatch(healthyLine);
    expect(listSeriousCauses(simulateView(30, addedAt10(false)))).toEqual([]);
    expect(formatStatusLine(simulateView(30, addedAt10(false)))).toBe(
      `AT RISK Voter ${toMemberId('d')} was added and has not started yet.`,
    );
    expect(formatStatusLine(simulateView(42, addedAt10(true)))).toBe(
      `DEGRADED Learner ${toMemberId('d')} was added but never started.`,
    );
  });
  test('is reported with the flags to start it and the command to remove it', () => {
    const view = simulateView(42, addedAt10(false));
    expect(getDiagnosis(view).why[0]).toBe('it already counts toward quorum: 3 of 4 voters are needed');
    expect(getDiagnosis(view).others).toEqual([]);
    const steps = toStepTexts(view.causes[0]?.next ?? []).join('\n');
    expect(steps).toContain('existing and --initial-cluster a=https://a:2380,b=https://b:2380,c=');
    expect(steps).toMatch(
      /^Start etcd at https:\/\/d:2380 with --initial-cluster-state existing\n.*,NAME=https:\/\/d:2380\n/s,
    );
    expect(formatFirstSteps(view)).toContain(` rescue member ${toMemberId('d')}`);
  });
  test('accounts for the configured endpoint on its host', () => {
    const view = simulateView(42, addedAt10(true), () => withFailingEndpoints('d'));
    expect(listSeriousCauses(view).map(({ cause }) => cause)).toEqual(['never-started']);
    expect(assessCluster(view).exitCode).toBe(1);
  });
});
