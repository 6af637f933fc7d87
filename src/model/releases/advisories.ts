import { type Severity, sortBySeverity } from '../core/severity.ts';
import { compareVersions, toMinorVersion } from '../sample/versions.ts';
import { affectsVersion, type KnownBug } from './bug.ts';
import { type ClusterConditions, canConditionsApply } from './conditions.ts';
import { bugCategories, oldestSupportedVersion } from './known-bugs.ts';
import { minUpgradeVersions } from './upgrade-facts.ts';

/** A known bug in a release or an upgrade path that endangers data or the cluster, and so raises an alert. */
export type Advisory = KnownBug & {
  /** Affects the release only while another member runs this version or a later one. */
  readonly minPeerVersion?: string | undefined;
  readonly severity: Exclude<Severity, 'info'>;
  readonly remedy: string;
};

/** When the advisories and known bugs were last reviewed, and the latest patch releases on that date. */
export const lastAdvisoryReview = { date: '2027-01-09', releases: ['3.4.45', '3.5.37', '3.6.18', '3.7.5'] } as const;

/** Returns undefined for a minor release that the last review did not cover. */
export const findLatestPatch = (minor: string): string | undefined =>
  lastAdvisoryReview.releases.find((release) => toMinorVersion(release) === minor);

export function isNewerThanAdvisories(version: string): boolean {
  const latestPatch = findLatestPatch(toMinorVersion(version));
  return compareVersions(version, latestPatch ?? lastAdvisoryReview.releases.at(-1) ?? '') > 0;
}

const pre34Remedy = `Take a snapshot, then upgrade one minor release at a time, each to its latest patch, to at least ${toMinorVersion(oldestSupportedVersion)}.`;

const { '3.6': minFor36, '3.7': minFor37 } = minUpgradeVersions;

/** Newest first. Age alone is no reason to list a release. */
export const advisories: readonly Advisory[] = [
  {
    date: '2026-07-08',
    releases: [['3.6.0', minFor37]],
    minPeerVersion: '3.7.0',
    severity: 'warning',
    text: `a rolling upgrade to 3.7 from a release before ${minFor37} is not known to work`,
    remedy: `Stop upgrading to 3.7. Upgrade the remaining members to ${minFor37} or later first.`,
    source: 'etcd.io/docs/v3.7/upgrades/upgrade_3_7',
  },
  {
    date: '2025-12-21',
    releases: [['3.0.0', minFor36]],
    minPeerVersion: '3.6.0',
    severity: 'warning',
    text: `an upgrade to 3.6 from a release before ${minFor36} can bring removed members back and stop the cluster`,
    remedy: `Stop upgrading to 3.6. Upgrade the remaining members to ${minFor36} or later first, and verify that they are healthy.`,
    source: 'etcd.io/blog/2025/zombie_members_upgrade',
  },
  {
    date: '2025-03-27',
    releases: [['3.5.1', '3.5.20']],
    minPeerVersion: '3.6.0',
    severity: 'warning',
    text: 'an upgrade to 3.6 from a release before 3.5.20 can turn promoted voters back into learners and fail',
    remedy: `Stop upgrading to 3.6. Upgrade the remaining members to ${minFor36} or later first.`,
    source: 'etcd.io/blog/2025/upgrade_from_3.5_to_3.6_issue',
  },
  {
    date: '2022-11-21',
    releases: [['3.5.0', '3.5.6']],
    defragWarning: 'always',
    severity: 'warning',
    text: 'a crash during online defragmentation can leave a member with inconsistent data',
    remedy: 'Upgrade to the latest 3.5. Until then, defragment only offline (etcdutl defrag on a stopped member).',
    source: 'etcd CHANGELOG-3.5 (3.5.6), pull request 14730',
  },
  {
    date: '2022-11-02',
    releases: [['3.4.0', '3.4.22']],
    severity: 'warning',
    text: '3.4 releases before 3.4.22 can lose or corrupt data and are not recommended for production',
    remedy: 'Upgrade to the latest 3.4, then one minor release at a time.',
    source: 'etcd CHANGELOG: production recommendation',
  },
  {
    date: '2022-11-02',
    releases: [['3.0.0', '3.4.0']],
    severity: 'warning',
    text: 'releases before 3.4 are not recommended for production',
    remedy: pre34Remedy,
    source: 'etcd CHANGELOG: production recommendation',
  },
  {
    date: '2022-09-15',
    releases: [
      ['3.4.0', '3.4.21'],
      ['3.5.0', '3.5.5'],
    ],
    when: ['single'],
    severity: 'warning',
    text: 'a crash of a single-member cluster can lose acknowledged writes',
    remedy: 'Upgrade to the latest patch release of the same minor release.',
    source: 'etcd issue 14370, pull requests 14423, 14424',
  },
  {
    date: '2022-04-20',
    releases: [['3.5.0', '3.5.3']],
    severity: 'critical',
    text: 'a crash under load can leave 3.5.0 to 3.5.2 with inconsistent data',
    remedy: 'Upgrade to the latest 3.5 immediately, then compare the data of all members (etcdoc diagnose hashkv).',
    source: 'etcd postmortem v3.5-data-inconsistency',
  },
  {
    date: '2020-03-18',
    releases: [
      ['3.0.0', '3.2.29'],
      ['3.3.0', '3.3.19'],
    ],
    defragWarning: 'always',
    severity: 'warning',
    text: 'defragmentation can corrupt data in this release',
    remedy: pre34Remedy,
    source: 'etcd CHANGELOG-3.2 (3.2.29), CHANGELOG-3.3 (3.3.19), pull request 11613',
  },
  {
    date: '2017-11-21',
    releases: [
      ['3.0.0', '3.1.11'],
      ['3.2.0', '3.2.10'],
    ],
    severity: 'critical',
    text: 'this release can corrupt its database file and lose data',
    remedy: pre34Remedy,
    source: 'etcd pull requests 8813, 8902',
  },
];

/** Conditions are evaluated lazily: few advisories have any, and this runs for every member on every poll. */
function isMet({ when }: Advisory, getConditions: () => ClusterConditions): boolean {
  if (when === undefined) return true;
  const conditions = getConditions();
  return when.every((condition) => conditions[condition] === true);
}

/** The advisories for `version` in a cluster that runs `versions`, worst first. Unknown conditions do not match. */
export function findAdvisories(
  version: string,
  versions: readonly string[],
  getConditions: () => ClusterConditions = () => ({}),
): readonly Advisory[] {
  const hasPeer = ({ minPeerVersion }: Advisory) =>
    !minPeerVersion || versions.some((other) => compareVersions(other, minPeerVersion) >= 0);
  return sortBySeverity(
    advisories.filter((entry) => affectsVersion(entry, version) && hasPeer(entry) && isMet(entry, getConditions)),
  );
}

/** The bugs that defragmentation can trigger, newest first. Includes rare ones, because the user is about to run it. */
export const findDefragBugs = (version: string, conditions?: ClusterConditions): readonly KnownBug[] =>
  [...bugCategories.flatMap(({ bugs }) => bugs), ...advisories]
    .filter((bug) => bug.defragWarning && affectsVersion(bug, version) && canConditionsApply(bug.when, conditions))
    .toSorted((a, b) => (a.date < b.date ? 1 : -1));

export const findUpgradeAdvisory = (versions: readonly string[]): Advisory | undefined =>
  versions
    .flatMap((version) => findAdvisories(version, versions))
    .find(({ minPeerVersion }) => minPeerVersion !== undefined);
