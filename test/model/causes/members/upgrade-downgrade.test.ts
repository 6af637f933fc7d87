import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import { addUpgradeAdvice } from '../../../../src/model/maintenance/upgrade-advice.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import { toStepTexts } from '../../steps.ts';
import { type MemberPlans, simulateView } from '../views.ts';

/** Sets each member's version over time. A version after a slash is the target of an enabled downgrade. */
const planVersions =
  (versionsAt: (seconds: number) => readonly string[]): MemberPlans =>
  (seconds) =>
    Object.fromEntries(
      versionsAt(seconds).map((versionSpec, at): [string, MemberPlan] => {
        const [version = '', downgradeTo] = versionSpec.split('/');
        return ['abc'[at] ?? '', { status: { version, downgradeTo }, page: makePage(seconds) }];
      }),
    );
const summarizeView = ({ findings, causes }: ClusterView) => ({
  findings: findings
    .filter(({ check }) => check !== 'member-restarted')
    .map(({ check, severity }) => `${severity} ${check}`),
  causes: causes.map(({ cause, severity }) => `${severity} ${cause}`),
});
/** All text about versions that a one-time check prints. */
const formatVersionTexts = (view: ClusterView) =>
  [
    ...addUpgradeAdvice(view).findings.flatMap(({ text, remedy }) => [text, formatStep(remedy)]),
    ...view.causes.flatMap(({ headline, next }) => [headline, ...toStepTexts(next)]),
  ].join('\n');

describe('reverting to an earlier release', () => {
  const half = planVersions(() => ['3.6.14/3.5.0', '3.5.16', '3.6.14/3.5.0']);
  test('is reported as a downgrade, with no advice to upgrade', () => {
    const view = simulateView(10, half);
    expect(summarizeView(view)).toEqual({ findings: ['info version-skew'], causes: ['info downgrade-in-progress'] });
    expect(view.causes[0]?.headline).toBe('Downgrade in progress: a and c still run 3.6.14.');
    expect(formatVersionTexts(view)).not.toMatch(/upgrade (is|in)|finish the upgrade|stop upgrading|before upgrading/i);
  });
  test('is inferred from the last replaced member if no member reports it', () => {
    const back = simulateView(
      20,
      planVersions((at) => ['3.5.16', at < 10 ? '3.5.16' : '3.4.23', '3.5.16']),
    );
    expect(back.findings.find(({ check }) => check === 'version-skew')?.text).toBe(
      'members run 3.4.23, 3.5.16: a downgrade is in progress',
    );
    const on = simulateView(
      20,
      planVersions((at) => ['3.4.23', at < 10 ? '3.4.23' : '3.5.16', '3.4.23']),
    );
    expect(on.findings.find(({ check }) => check === 'version-skew')?.text).toBe(
      'members run 3.4.23, 3.5.16: an upgrade is in progress',
    );
  });
  test('is not distinguished from an upgrade without evidence', () => {
    const view = simulateView(
      10,
      planVersions(() => ['3.4.23', '3.5.16', '3.4.23']),
    );
    expect(view.findings[0]?.text).toBe('members run 3.4.23, 3.5.16: an upgrade or downgrade is in progress');
    expect(view.causes[0]?.headline).toBe('Upgrade in progress, or a downgrade: a and c still run 3.4.23.');
  });
  test('is ruled out on 3.6 and later unless a member reports it', () => {
    const view = simulateView(
      10,
      planVersions(() => ['3.5.30', '3.6.14', '3.5.30']),
    );
    expect(view.findings.at(-1)?.text).toBe('members run 3.5.30, 3.6.14: an upgrade is in progress');
  });
});

test('reports a forgotten enabled downgrade with the command to cancel it', () => {
  const view = simulateView(
    10,
    planVersions(() => ['3.6.14/3.5.0', '3.6.14/3.5.0', '3.6.14/3.5.0']),
  );
  expect(summarizeView(view)).toEqual({
    findings: ['warning downgrade-enabled'],
    causes: ['warning downgrade-in-progress'],
  });
  expect(view.findings[0]?.text).toBe('a downgrade to 3.5 is enabled, but no member runs 3.5');
  expect(toStepTexts(view.causes[0]?.next)[0]).toMatch(
    /^ETCDCTL_ENDPOINTS=https:\/\/a:2379 etcdctl downgrade cancel {2}# /,
  );
  expect(
    summarizeView(
      simulateView(
        10,
        planVersions(() => ['3.6.14', '3.6.14', '3.6.14']),
      ),
    ),
  ).toEqual({ findings: [], causes: [] });
});

test.each([
  [['3.6.10', '3.6.10', '3.7.0'], 'warning', /^Stop upgrading to 3\.7/],
  [['3.5.19', '3.5.19', '3.6.0'], 'warning', /^Stop upgrading to 3\.6/],
  [['3.5.1', '3.5.1', '3.6.0'], 'critical', /^Stop upgrading to 3\.6.*\nUpgrade to the latest 3\.5 immediately/],
])('does not advise continuing an upgrade that an advisory warns against: %s', (versions, severity, next) => {
  const view = simulateView(
    10,
    planVersions(() => versions),
  );
  expect(view.causes).toMatchObject([{ cause: 'upgrade-in-progress', severity }]);
  expect(toStepTexts(view.causes[0]?.next).join('\n')).toMatch(next);
  expect(formatVersionTexts(view)).not.toMatch(/go on|finish the upgrade/i);
});
