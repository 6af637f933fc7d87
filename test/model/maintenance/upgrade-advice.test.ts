import { expect, test } from 'vitest';
import { lastAdvisoryReview } from '../../../src/model/checks/config/advisories.ts';
import {
  type ClusterConditions,
  conditionNames,
  describeCondition,
} from '../../../src/model/checks/config/conditions.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import { addUpgradeAdvice, summarizeKnownBugs } from '../../../src/model/maintenance/upgrade-advice.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { compareVersions } from '../../../src/model/sample/versions.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import type { Finding } from '../../../src/model/view/finding.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { everyRelease } from '../releases.ts';
import { makePage, sampleCluster } from '../samples.ts';

function viewOf(...versions: readonly string[]): ClusterView {
  const members = versions.map((version, at) => ['abc'[at] ?? '', { status: { version }, page: makePage(0) }]);
  return createMonitor({ windowSeconds: 60 }).push(sampleCluster(0, Object.fromEntries(members)));
}
const all = (version: string) => viewOf(version, version, version);
const added = (view: ClusterView, by?: DistributionId) =>
  addUpgradeAdvice(view, { distribution: by }).findings.slice(view.findings.length);
const isKnown = ({ text }: Finding) => / known bugs?\b/.test(text);
const advised = (view: ClusterView, by?: DistributionId) => added(view, by).filter((one) => !isKnown(one));
const known = (view: ClusterView, by?: DistributionId) => added(view, by).filter(isKnown);

test('reports 3.6 prerequisites once, with source and date, without degrading health', () => {
  expect(advised(viewOf('3.5.25', '3.5.16', '3.5.26'))).toMatchObject([
    {
      ...{ check: 'version-advisory', severity: 'info', subject: 'cluster' },
      text: expect.stringMatching(
        /^before upgrading to 3\.6: upgrade all members to 3\.5\.32 or later \(at least 3\.5\.26\), because .*v2 data/,
      ),
      remedy: {
        where: 'Verify first, then upgrade to the latest 3.6 (3.6.17 or later)',
        command: 'etcdoc check --upgrade-to 3.6',
      },
      source: expect.stringMatching(/zombie_members_upgrade \(2025-12-21\)$/),
    },
  ]);
  const same = all('3.5.16');
  expect(assessCluster(addUpgradeAdvice(same), 'warning')).toEqual({ verdict: 'healthy', exitCode: 0 });
  expect(same.alerts).toEqual([]);
});

test('the brief form counts known bugs and shows the worst', () => {
  const view = all('3.5.16');
  const texts = addUpgradeAdvice(view, { brief: true }).findings.map(({ text }) => text);
  expect(texts.at(-1)).toMatch(/^3\.5\.16 has \d+ known bugs$/);
});

test.each([
  ['3.4.23', '3.5', '--log-output'],
  ['3.5.30', '3.6', '--enable-v2'],
  ['3.5.30', '3.6', '3.5.32 or later, as etcd recommends'],
  ['3.5.37', '3.6', '--enable-v2'],
  ['3.6.10', '3.7', '3.6.11 or later'],
  ['3.6.17', '3.7', '--experimental-*'],
])('reports the upgrade path from %s to %s: %s', (version, next, step) => {
  const [advice, ...others] = advised(all(version));
  expect(others).toEqual([]);
  expect(advice?.text.startsWith(`before upgrading to ${next}: `)).toBe(true);
  expect(advice?.text).toContain(step);
});

test.each([
  ['an upgrade that has begun: then it is a warning', viewOf('3.5.16', '3.5.16', '3.6.1')],
  ['the newest minor release', all('3.7.4')],
  ['a release that is bad itself', viewOf('3.5.1', '3.5.16', '3.5.16')],
  ["others' rules", { ...all('3.5.16'), rules: 'mixin' as const }],
  ['versions that nobody tells', { ...viewOf(), versions: [] }],
])('no advice: %s', (_, view) => expect(advised(view)).toEqual([]));

test('advises upgrading the distribution that bundles etcd, and omits flags that it never sets', () => {
  expect(advised(all('3.5.30'), 'kubeadm')).toEqual([]);
  expect(advised(all('3.5.26'), 'rke2')[0]?.text).toMatch(/3\.6: note that RKE2 .* v1\.33\.11$/);
  expect(advised(all('3.5.30'), 'kubespray')[0]?.text).toContain('ETCD_ENABLE_V2');
  const [advice] = advised(all('3.5.16'), 'rke2');
  expect(advice?.text).not.toContain('--enable-v2');
  expect(advice?.remedy).toMatchObject({ where: 'Verify first, then upgrade RKE2, which bundles etcd' });
  const [faults] = known(all('3.5.16'), 'kubeadm');
  expect(faults?.remedy).toBe('Upgrade kubeadm to a release with etcd 3.5.37 or later.');
  expect(faults?.text).not.toMatch(/Kubernetes|--client-crl-file/);
});

test.each(['3.4.23', '3.5.16', '3.5.35', '3.6.4', '3.6.17', '3.7.3'])(
  'a one-shot check reports known bugs of %s without degrading health',
  (version) => {
    const view = all(version);
    expect(known(view)).toMatchObject([{ severity: 'info', text: expect.stringContaining(version) }]);
    expect(assessCluster(addUpgradeAdvice(view), 'warning').verdict).toBe('healthy');
  },
);

test('the newest release has no known bugs, and later ones are reported as newer', () => {
  expect(known(all(lastAdvisoryReview.releases.at(-1) ?? ''))).toEqual([]);
  for (const version of ['3.5.99', '3.7.99', '3.8.0', '4.0.0']) {
    const view = all(version);
    const text = `${version} is newer than etcdoc's advisories (${lastAdvisoryReview.date})`;
    expect(added(view).map((one) => one.text)).toContain(text);
    expect(view.unmeasured?.filter(({ check }) => check === 'version-advisory')).toHaveLength(3);
  }
});

const conditions = conditionNames;
const none: ClusterConditions = Object.fromEntries(conditions.map((one) => [one, false]));

test.each(everyRelease)('%s: lists each undeterminable condition once and omits unmet ones', (version) => {
  const bare = summarizeKnownBugs(version, none)?.text ?? '';
  expect(bare).not.toMatch(/\bif /i);
  for (const condition of conditions) {
    const words = new RegExp(`\\bif ${describeCondition(condition).replaceAll(/[*]/g, '\\*')}: `, 'gi');
    const unsure = summarizeKnownBugs(version, { ...none, [condition]: undefined })?.text ?? '';
    const sure = summarizeKnownBugs(version, { ...none, [condition]: true })?.text ?? '';
    expect(unsure.match(words)?.length ?? 0).toBe(unsure === bare ? 0 : 1);
    expect(sure).not.toMatch(words);
    expect(sure === bare).toBe(unsure === bare);
  }
  expect((summarizeKnownBugs(version, {})?.text.match(/\bif /gi) ?? []).length).toBeLessThanOrEqual(conditions.length);
});

test.each(everyRelease)('%s: the target release has none of the bugs that prompt the upgrade', (version) => {
  const { fixVersion, isPatch } = summarizeKnownBugs(version, {}) ?? {};
  if (fixVersion === undefined) return;
  expect(compareVersions(fixVersion, version)).toBeGreaterThan(0);
  if (isPatch) expect(summarizeKnownBugs(fixVersion, {})?.isPatch ?? false).toBe(false);
});

test('asks to replace experimental settings only if some could be in use', () => {
  const advise = (hasExperimental: boolean | undefined, distribution: DistributionId) => {
    const view = all('3.6.17');
    const members = view.members.map((member) => ({
      ...member,
      sample: { ...member.sample, flags: { hasExperimental } },
    }));
    return advised({ ...view, members }, distribution)[0]?.text;
  };
  expect(advise(false, 'kubeadm')).toBeUndefined();
  expect(advise(true, 'kubeadm')).toContain('3.7: replace all');
  expect(advise(undefined, 'kubeadm')).toContain('3.7: if any experimental setting is in use');
  expect(advise(false, 'systemd')).toContain('3.7: if any experimental setting is in use');
});
