import type { Condition } from '../checks/conditions.ts';

/** What to do before the upgrade from one minor release to the next. */
export type UpgradeSteps = {
  readonly date: string;
  readonly from: string;
  readonly to: string;
  /** The least patch release from which it is safe, and why. */
  readonly least?: readonly [version: string, why: string] | undefined;
  readonly steps: readonly UpgradeStep[];
  readonly source: string;
};

type UpgradeStep = {
  /** Not told where this is known to be missing; said before it where nobody can know. */
  readonly when?: Condition | undefined;
  readonly text: string;
};

/** ★ One row for each upgrade, newest first, as etcd's guide and change log have it. What is said of flags was tried. */
export const upgrades: readonly UpgradeSteps[] = [
  {
    date: '2026-07-08',
    from: '3.6',
    to: '3.7',
    least: ['3.6.11', 'earlier releases are not known to work with 3.7'],
    steps: [
      {
        text: 'replace all --experimental-* settings, because etcd 3.7 does not start with these flags and ignores them in variables and in its config file',
      },
    ],
    source: 'etcd.io/docs/v3.7/upgrades/upgrade_3_7',
  },
  {
    date: '2025-12-21',
    from: '3.5',
    to: '3.6',
    least: ['3.5.26', 'upgrading from earlier releases can bring removed members back'],
    steps: [
      {
        when: 'v2',
        text: 'remove these flags and verify that etcdutl check v2store (3.5.32 or later) finds nothing, or etcd 3.6 does not start',
      },
    ],
    source: 'etcd.io/docs/v3.6/upgrades/upgrade_3_6, etcd.io/blog/2025/zombie_members_upgrade',
  },
  {
    date: '2021-06-15',
    from: '3.4',
    to: '3.5',
    steps: [
      {
        text: 'replace --debug, --log-output, --log-package-levels and --logger=capnslog if they are set, because etcd 3.5 does not start with them',
      },
      {
        when: 'users',
        text: 'plan to stop all members, because 3.4 and 3.5 cannot run side by side with authentication',
      },
    ],
    source: 'etcd.io/docs/v3.5/upgrades/upgrade_3_5',
  },
];
