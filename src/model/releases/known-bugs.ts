import { affectsVersion, fixedIn, type KnownBug } from './bug.ts';

const corruptionBugs: readonly KnownBug[] = [
  {
    date: '2026-12-15',
    releases: fixedIn('3.5.37', '3.6.18', '3.7.5'),
    rare: true,
    text: 'a power loss right after defragmentation can bring back older data',
    source: 'etcd pull requests 23096, 23097, 23098',
  },
  {
    date: '2026-11-18',
    releases: fixedIn('3.5.36', '3.6.17', '3.7.4'),
    rare: true,
    text: '--force-new-cluster can corrupt a member',
    source: 'etcd issue 22646, pull requests 22688, 22686, 22685',
  },
  {
    date: '2026-07-08',
    releases: [['3.4.0', '3.7.0']],
    when: ['several', 'otherClients'],
    rare: true,
    text: 'a transaction that writes and also reads a compacted revision leaves members inconsistent',
    source: 'etcd issue 18667, pull request 21432',
  },
  {
    date: '2025-09-19',
    releases: fixedIn('3.4.38', '3.5.23', '3.6.5'),
    when: ['several'],
    rare: true,
    defragWarning: 'always',
    text: 'a snapshot received during defragmentation can corrupt the member',
    source: 'etcd issue 20271, pull requests 20659, 20653, 20650',
  },
  {
    date: '2024-11-12',
    releases: fixedIn('3.5.17'),
    rare: true,
    text: 'a failed transaction can leave partial writes',
    source: 'etcd pull request 18799',
  },
  {
    date: '2024-03-29',
    releases: fixedIn('3.4.31', '3.5.13'),
    when: ['several', 'leases'],
    rare: true,
    text: 'a former leader can revoke active leases',
    source: 'etcd pull requests 17465, 17425',
  },
];

const crashBugs: readonly KnownBug[] = [
  {
    date: '2026-11-18',
    releases: fixedIn('3.7.4'),
    text: 'a member can fail to start on WAL entries from an earlier release',
    source: 'etcd issue 22633, pull request 22804',
  },
  {
    date: '2026-09-22',
    releases: fixedIn('3.5.35', '3.6.15', '3.7.2'),
    when: ['several'],
    rare: true,
    text: 'a member can fail to start after a power loss',
    source: 'etcd issue 22340, pull requests 22472, 22401, 22378',
  },
  {
    date: '2026-07-23',
    releases: fixedIn('3.5.33', '3.6.14', '3.7.1'),
    when: ['tls'],
    text: 'anyone who reaches the TLS port can exhaust memory',
    source: 'CVE-2026-73500, GHSA-6vch-q96h-7gc3',
  },
  {
    date: '2025-07-25',
    releases: fixedIn('3.6.4'),
    when: ['several'],
    text: 'a member can fail to start after a learner was promoted',
    source: 'etcd issue 20340, pull request 20387',
  },
  {
    date: '2024-11-12',
    releases: fixedIn('3.4.35', '3.5.17'),
    defragWarning: 'low-disk-space',
    text: 'a member that runs out of disk space during defragmentation crashes on the next write',
    source: 'etcd issue 18810, pull requests 18843, 18842',
  },
  {
    date: '2023-01-20',
    releases: [['3.5.5', '3.5.7']],
    rare: true,
    text: 'a member can fail to start after a power loss',
    source: 'etcd pull request 15068',
  },
];

const wrongResultBugs: readonly KnownBug[] = [
  {
    date: '2026-11-18',
    releases: fixedIn('3.5.36'),
    when: ['several'],
    rare: true,
    text: 'reads can be stale after a pause or a leader change',
    source: 'etcd pull request 22652',
  },
  {
    date: '2026-06-01',
    releases: fixedIn('3.5.31', '3.6.12'),
    when: ['learner'],
    text: 'a member update shows a learner as a voter',
    source: 'etcd issue 21694, pull requests 21736, 21737',
  },
  {
    date: '2026-03-20',
    releases: fixedIn('3.4.42', '3.5.28', '3.6.9'),
    when: ['several'],
    rare: true,
    text: 'reads can be stale after a pause or a leader change',
    source: 'etcd issue 20418, pull requests 21385, 21423, 21387, 21421, 21378, 21417',
  },
  {
    date: '2025-09-19',
    releases: fixedIn('3.4.38', '3.5.23', '3.6.5'),
    when: ['leases'],
    rare: true,
    text: 'a revoked lease can appear renewed',
    source: 'etcd pull requests 20813, 20616, 20615',
  },
  {
    date: '2025-07-09',
    releases: fixedIn('3.4.38', '3.5.22', '3.6.2'),
    rare: true,
    text: 'watches can miss events or receive wrong ones',
    source: 'etcd pull requests 20291, 20290, 20286',
  },
  {
    date: '2025-01-24',
    releases: fixedIn('3.4.36', '3.5.18'),
    rare: true,
    text: 'watches can miss events or receive wrong ones',
    source: 'etcd pull requests 19251, 19249',
  },
  {
    date: '2024-05-29',
    releases: fixedIn('3.4.32', '3.5.14'),
    rare: true,
    text: 'the revision can decrease after a crash during compaction',
    source: 'etcd issue 17780, pull requests 17864, 17865',
  },
  {
    date: '2024-03-29',
    releases: fixedIn('3.4.31', '3.5.13'),
    rare: true,
    text: 'watches can miss events or receive wrong ones',
    source: 'etcd pull requests 17610, 17612',
  },
];

const authorizationBugs: readonly KnownBug[] = [
  {
    date: '2026-12-15',
    releases: fixedIn('3.5.37', '3.6.18', '3.7.5'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'etcd pull requests 23026, 22867, 23024',
  },
  {
    date: '2026-11-18',
    releases: fixedIn('3.5.36'),
    when: ['users'],
    text: 'while the NOSPACE alarm is active, any user can delete keys and change users',
    source: 'etcd pull request 22386',
  },
  {
    date: '2026-07-23',
    releases: fixedIn('3.5.33', '3.6.14', '3.7.1'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2026-73499, GHSA-xg4h-6gfc-h4m8',
  },
  {
    date: '2026-07-01',
    releases: [
      ['3.5.8', '3.5.32'],
      ['3.6.0', '3.6.13'],
    ],
    when: ['revokedCertificates'],
    text: 'a revoked client certificate is accepted',
    source: 'GHSA-3wh4-j44w-pg92, etcd pull requests 22021, 22025',
  },
  {
    date: '2026-05-01',
    releases: fixedIn('3.4.44', '3.5.30', '3.6.11'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2026-44283, GHSA-x35m-3gp4-4fh5',
  },
  {
    date: '2026-03-20',
    releases: fixedIn('3.4.42', '3.5.28', '3.6.9'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2026-33413, CVE-2026-33343',
  },
  {
    date: '2023-05-11',
    releases: fixedIn('3.4.26', '3.5.9'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2023-32082, etcd pull requests 15814, 15815',
  },
];

const rejectedRequestBugs: readonly KnownBug[] = [
  {
    date: '2026-06-01',
    releases: [
      ['3.4.42', '3.5.0'],
      ['3.5.28', '3.5.32'],
      ['3.6.0', '3.6.12'],
    ],
    when: ['users'],
    text: 'only users with the root role can read member status',
    source: 'etcd issue 21663, pull requests 21815, 21811',
  },
  {
    date: '2026-05-01',
    releases: fixedIn('3.5.30', '3.6.11'),
    when: ['several'],
    text: 'no member can be added while another is down',
    source: 'etcd issue 21640, pull requests 21667, 21669',
  },
];

/** Bugs with the same impact, newest first. */
export type BugCategory = {
  readonly label: string;
  readonly rareLabel?: string | undefined;
  readonly bugs: readonly KnownBug[];
};

/** Older versions no longer get patch releases. */
export const oldestSupportedVersion = '3.5.0';

const endOfLifeNotices: readonly KnownBug[] = [
  {
    date: '2026-06-01',
    releases: [['3.4.0', oldestSupportedVersion]],
    text: 'bugs found since 2026-06-01 are not fixed',
    source: 'etcd.io/blog/2026/june-patch-release',
  },
  {
    date: '2021-10-15',
    releases: [['3.0.0', '3.4.0']],
    text: 'releases before 3.4 have had no fixes since 2021, and most of their bugs are not listed here',
    source: 'etcd CHANGELOG-3.3 (3.3.27)',
  },
];

/**
 * The known bugs by impact, worst first. They need rare timing, unusual clients or untrusted users, and distributions
 * ship affected releases for years, so unlike `advisories` they raise no alert. Bugs without a fix are omitted, because
 * there is nothing to upgrade to.
 */
export const bugCategories: readonly BugCategory[] = [
  createCategory('corrupt data', corruptionBugs),
  createCategory('stop a member', crashBugs),
  createCategory('return wrong results', wrongResultBugs),
  createCategory('allow unauthorized access', authorizationBugs),
  createCategory('reject valid requests', rejectedRequestBugs),
  { label: 'is unsupported', bugs: endOfLifeNotices },
];

export const findKnownBugs = (version: string): readonly BugCategory[] =>
  bugCategories.flatMap((category) => {
    const bugs = category.bugs.filter((bug) => affectsVersion(bug, version));
    return bugs.length === 0 ? [] : [{ ...category, bugs }];
  });

function createCategory(impact: string, bugs: readonly KnownBug[]): BugCategory {
  return { label: `can ${impact}`, rareLabel: `can rarely ${impact}`, bugs };
}
