import { expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../../lab/samples/samples.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import { addUpgradeAdvice, summarizeKnownBugs } from '../../../src/model/maintenance/upgrade-advice.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { lastAdvisoryReview } from '../../../src/model/releases/advisories.ts';
import { type ClusterConditions, conditionNames, describeCondition } from '../../../src/model/releases/conditions.ts';
import { compareVersions } from '../../../src/model/sample/versions.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import type { Finding } from '../../../src/model/view/finding.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { everyRelease } from '../releases.ts';

function makeVersionsView(...versions: readonly string[]): ClusterView {
  const members = versions.map((version, at) => ['abc'[at] ?? '', { status: { version }, page: makePage(0) }]);
  return createMonitor({ windowSeconds: 60 }).push(sampleCluster(0, Object.fromEntries(members)));
}
const makeUniformView = (version: string) => makeVersionsView(version, version, version);
const listAddedFindings = (view: ClusterView, by?: DistributionId) =>
  addUpgradeAdvice(view, { distribution: by }).findings.slice(view.findings.length);
const isKnownBug = ({ text }: Finding) => / known bugs?\b/.test(text);
const listAdvice = (view: ClusterView, by?: DistributionId) =>
  listAddedFindings(view, by).filter((one) => !isKnownBug(one));
const listKnownBugs = (view: ClusterView, by?: DistributionId) => listAddedFindings(view, by).filter(isKnownBug);

test('reports 3.6 prerequisites once, with source and date, without degrading health', () => {
  expect(listAdvice(makeVersionsView('3.5.25', '3.5.16', '3.5.26'))).toMatchObject([
    {
      ...{ check: 'version-advisory', severity: 'info', subject: 'cluster' },
      text: expect.stringMatching(
        /^before upgrading to 3\.6: upgrade all members to 3\.5\.32 or later \(at least 3\.5\.26\), because .*v2 data/,
      ),
      remedy: {
        where: 'Verify first, then upgrade to the latest 3.6 (3.6.18 or later)',
        command: 'etcdoc check --upgrade-to 3.6',
      },
      source: expect.stringMatching(/zombie_members_upgrade \(2025-12-21\)$/),
    },
  ]);
  const same = makeUniformView('3.5.16');
  expect(assessCluster(addUpgradeAdvice(same), 'warning')).toEqual({ verdict: 'healthy', exitCode: 0 });
  expect(same.alerts).toEqual([]);
});

test('the brief form counts known bugs and shows the worst', () => {
  const view = makeUniformView('3.5.16');
  const texts = addUpgradeAdvice(view, { brief: true }).findings.map(({ text }) => text);
  expect(texts.at(-1)).toMatch(/^3\.5\.16 has \d+ known bugs$/);
});

test.each([
  ['3.4.23', '3.5', '--log-output'],
  ['3.5.30', '3.6', '--enable-v2'],
  ['3.5.30', '3.6', '3.5.32 or later, as etcd recommends'],
  ['3.5.37', '3.6', '--enable-v2'],
  ['3.6.10', '3.7', '3.6.11 or later'],
  ['3.6.18', '3.7', '--experimental-*'],
])('reports the upgrade path from %s to %s: %s', (version, next, step) => {
  const [advice, ...others] = listAdvice(makeUniformView(version));
  expect(others).toEqual([]);
  expect(advice?.text.startsWith(`before upgrading to ${next}: `)).toBe(true);
  expect(advice?.text).toContain(step);
});

test.each([
  ['an upgrade that has begun: then it is a warning', makeVersionsView('3.5.16', '3.5.16', '3.6.1')],
  ['the newest minor release', makeUniformView('3.7.5')],
  ['a release that is bad itself', makeVersionsView('3.5.1', '3.5.16', '3.5.16')],
  ["others' rules", { ...makeUniformView('3.5.16'), rules: 'mixin' as const }],
  ['versions that nobody tells', { ...makeVersionsView(), versions: [] }],
])('no advice: %s', (_, view) => expect(listAdvice(view)).toEqual([]));

test('advises upgrading the distribution that bundles etcd, and omits flags that it never sets', () => {
  expect(listAdvice(makeUniformView('3.5.30'), 'kubeadm')).toEqual([]);
  expect(listAdvice(makeUniformView('3.5.26'), 'rke2')[0]?.text).toMatch(/3\.6: note that RKE2 .* v1\.33\.11$/);
  expect(listAdvice(makeUniformView('3.5.30'), 'kubespray')[0]?.text).toContain('ETCD_ENABLE_V2');
  const [advice] = listAdvice(makeUniformView('3.5.16'), 'rke2');
  expect(advice?.text).not.toContain('--enable-v2');
  expect(advice?.remedy).toMatchObject({ where: 'Verify first, then upgrade RKE2, which bundles etcd' });
  const [faults] = listKnownBugs(makeUniformView('3.5.16'), 'kubeadm');
  expect(faults?.remedy).toBe('Upgrade kubeadm to a release with etcd 3.5.37 or later.');
  expect(faults?.text).not.toMatch(/Kubernetes|--client-crl-file/);
});

test.each(['3.4.23', '3.5.16', '3.5.35', '3.6.4', '3.6.17', '3.6.18', '3.7.4'])(
  'a one-shot check reports known bugs of %s without degrading health',
  (version) => {
    const view = makeUniformView(version);
    expect(listKnownBugs(view)).toMatchObject([{ severity: 'info', text: expect.stringContaining(version) }]);
    expect(assessCluster(addUpgradeAdvice(view), 'warning').verdict).toBe('healthy');
  },
);

test('the newest release has no known bugs, and later ones are reported as newer', () => {
  expect(listKnownBugs(makeUniformView(lastAdvisoryReview.releases.at(-1) ?? ''))).toEqual([]);
  for (const version of ['3.5.99', '3.7.99', '3.8.0', '4.0.0']) {
    const view = makeUniformView(version);
    const text = `${version} is newer than etcdoc's advisories (${lastAdvisoryReview.date})`;
    expect(listAddedFindings(view).map((one) => one.text)).toContain(text);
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
    const view = makeUniformView('3.6.18');
    const members = view.members.map((member) => ({
      ...member,
      sample: { ...member.sample, flags: { hasExperimental } },
    }));
    return listAdvice({ ...view, members }, distribution)[0]?.text;
  };
  expect(advise(false, 'kubeadm')).toBeUndefined();
  expect(advise(true, 'kubeadm')).toContain('3.7: replace all');
  expect(advise(undefined, 'kubeadm')).toContain('3.7: if any experimental setting is in use');
  expect(advise(false, 'systemd')).toContain('3.7: if any experimental setting is in use');
});
