import { expect, test } from 'vitest';
import { summarizeKnownBugs } from '../../../src/model/maintenance/upgrade-advice.ts';
import {
  advisories,
  findAdvisories,
  findDefragBugs,
  lastAdvisoryReview,
} from '../../../src/model/releases/advisories.ts';
import type { KnownBug } from '../../../src/model/releases/bug.ts';
import { type ClusterCondition, conditionNames } from '../../../src/model/releases/conditions.ts';
import { bugCategories, findKnownBugs } from '../../../src/model/releases/known-bugs.ts';
import { compareVersions, toMinorVersion } from '../../../src/model/sample/versions.ts';
import { everyRelease } from '../releases.ts';

const lists: readonly (readonly [string, readonly KnownBug[]])[] = [
  ['advisories', advisories],
  ...bugCategories.map(({ label, bugs }) => [label, bugs] as const),
];

test.each(lists)('%s: each has releases, a date and a source, newest first', (_, faults) => {
  const dates = faults.map(({ date }) => date);
  expect(dates).toEqual(dates.toSorted().reverse());
  for (const { date, source, releases, text } of faults) {
    expect(date).toMatch(/^\d{4}-\d\d-\d\d$/);
    expect(date <= lastAdvisoryReview.date).toBe(true);
    expect(source).toMatch(/CVE-|GHSA-|issue|pull request|etcd\.io|CHANGELOG|postmortem/);
    expect(text).toMatch(/^(?:[a-z\d]|--).*[^.]$/);
    expect(releases.length).toBeGreaterThan(0);
    for (const [from, below] of releases) expect(compareVersions(from, below)).toBeLessThan(0);
  }
});

test.each(lists)('%s: the version ranges of a bug ascend and do not overlap', (_, faults) => {
  for (const { releases, text } of faults)
    for (const [at, [from]] of releases.entries())
      if (at > 0) expect(compareVersions(releases[at - 1]?.[1] ?? '', from), text).toBeLessThanOrEqual(0);
});

test('every release that fixes a bug was published', () => {
  const last = ['3.1.20', '3.2.32', '3.3.27', ...lastAdvisoryReview.releases];
  const newest = new Map<string, string>(last.map((release) => [toMinorVersion(release), release]));
  for (const [, faults] of lists)
    for (const [, below] of faults.flatMap(({ releases }) => releases))
      expect(compareVersions(below, newest.get(toMinorVersion(below)) ?? ''), below).toBeLessThanOrEqual(0);
});

test.each([
  ['3.1.10', 'critical', 'lose data'],
  ['3.2.9', 'critical', 'lose data'],
  ['3.2.10', 'warning', 'defragmentation can corrupt'],
  ['3.3.9', 'warning', 'defragmentation can corrupt'],
  ['3.3.27', 'warning', 'not recommended for production'],
])('%s raises an alarm and is not reported as supported until 2026', (version, severity, words) => {
  const found = findAdvisories(version, [version]);
  expect(found[0]?.severity).toBe(severity);
  expect(found.map(({ text }) => text).join()).toContain(words);
  const known = summarizeKnownBugs(version, {});
  expect(known).toMatchObject({ text: expect.stringContaining('since 2021'), fixVersion: '3.5.0' });
  expect(known?.text).not.toContain('2026');
});

test('every condition is used', () => {
  const used = new Set(lists.flatMap(([, faults]) => faults.flatMap(({ when = [] }) => when)));
  // These apply to upgrade steps.
  used.add('v2').add('experimental');
  expect([...used].sort()).toEqual([...conditionNames].sort());
});

test.each([
  ['3.4.37', 'can corrupt the member', true],
  ['3.4.38', 'can corrupt the member', false],
  ['3.4.41', 'reads can be stale', true],
  ['3.4.42', 'reads can be stale', false],
  ['3.4.41', 'only users with the root', false],
  ['3.4.45', 'only users with the root', true],
  ['3.5.27', 'only users with the root', false],
  ['3.5.31', 'only users with the root', true],
  ['3.5.32', 'only users with the root', false],
  ['3.6.11', 'only users with the root', true],
  ['3.6.12', 'only users with the root', false],
  ['3.5.35', '--force-new-cluster', true],
  ['3.6.17', '--force-new-cluster', false],
  ['3.6.17', 'leaves members inconsistent', true],
  ['3.7.0', 'leaves members inconsistent', false],
  ['3.7.0', 'can exhaust memory', true],
  ['3.7.1', 'can exhaust memory', false],
  ['3.6.17', 'right after defragmentation', true],
  ['3.6.18', 'right after defragmentation', false],
  ['3.7.4', 'right after defragmentation', true],
  ['3.7.5', 'right after defragmentation', false],
  ['3.5.36', 'bypass authorization', true],
  ['3.5.37', 'bypass authorization', false],
  ['3.6.17', 'bypass authorization', true],
  ['3.6.18', 'bypass authorization', false],
  ['3.7.4', 'bypass authorization', true],
  ['3.7.5', 'bypass authorization', false],
])('%s, "%s": %s', (version, text, expected) => {
  const texts = findKnownBugs(version).flatMap(({ bugs }) => bugs.map((one) => one.text));
  expect(texts.some((one) => one.includes(text))).toBe(expected);
});

test('a conditional bug raises an alarm only if its condition is known to hold', () => {
  const losesWrites = (version: string, single: boolean | undefined) =>
    findAdvisories(version, [version], () => ({ single })).some(({ text }) => text.includes('acknowledged writes'));
  for (const version of ['3.4.20', '3.5.4']) {
    expect(losesWrites(version, true)).toBe(true);
    expect(losesWrites(version, false)).toBe(false);
    expect(losesWrites(version, undefined)).toBe(false);
  }
  expect([losesWrites('3.4.21', true), losesWrites('3.5.5', true)]).toEqual([false, false]);
});

test('releases that distributions ship raise no alarm on any cluster', () => {
  const all = Object.fromEntries(conditionNames.map((one) => [one, true])) as Record<ClusterCondition, boolean>;
  for (const version of everyRelease) {
    const isGood = compareVersions(version, version < '3.5' ? '3.4.22' : '3.5.6') >= 0;
    expect(findAdvisories(version, [version], () => all).length === 0, version).toBe(isGood);
  }
});

test('lists the defragmentation bugs beforehand, except those that cannot apply', () => {
  const texts = (several?: boolean) => findDefragBugs('3.5.16', { several }).map(({ text }) => text);
  expect(texts(true)).toEqual(texts());
  expect(texts()).toEqual([
    expect.stringContaining('a snapshot received'),
    expect.stringContaining('runs out of disk space'),
  ]);
  expect(texts(false)).toEqual([expect.stringContaining('runs out of disk space')]);
});
