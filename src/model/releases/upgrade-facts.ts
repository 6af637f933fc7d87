import type { DistributionId } from '../commands/distributions.ts';
import { compareVersions, toMinorVersion } from '../sample/versions.ts';

// The advisories, the advice in `check -v` and `check --upgrade-to` all read these facts.

/** The oldest release that is safe to upgrade from, by target. */
export const minUpgradeVersions = { '3.6': '3.5.26', '3.7': '3.6.11' } as const;

/** The preparation for a change between one minor release and the next. */
export type UpgradeGuide = {
  readonly date: string;
  readonly from: string;
  readonly to: string;
  readonly minVersion?: readonly [version: string, reason: string] | undefined;
  /** Only advice, because a distribution can lack this release. */
  readonly recommendedVersion?: string | undefined;
  /** The two releases encode auth requests differently, so they cannot run side by side with authentication. */
  readonly breaksAuth?: boolean | undefined;
  /** Set if the downgrade API does not cover the way back. The older release then needs this version and flag. */
  readonly manualDowngrade?: { readonly minVersion: string; readonly flag: string } | undefined;
  /** A step is omitted if its condition is false, and prefixed with "if ..." if it is unknown. */
  readonly steps: readonly { readonly when?: 'v2' | 'users' | 'experimental' | undefined; readonly text: string }[];
  readonly source: string;
};

/** Newest first, from etcd's upgrade guides and changelogs. */
const upgradeGuides: readonly UpgradeGuide[] = [
  {
    date: '2026-07-08',
    from: '3.6',
    to: '3.7',
    minVersion: [minUpgradeVersions['3.7'], 'earlier releases are not known to work with 3.7'],
    steps: [
      {
        when: 'experimental',
        text: 'replace all --experimental-* settings, because etcd 3.7 does not start with these flags and ignores them in variables and in its config file',
      },
    ],
    source: 'etcd.io/docs/v3.7/upgrades/upgrade_3_7',
  },
  {
    date: '2025-12-21',
    from: '3.5',
    to: '3.6',
    minVersion: [minUpgradeVersions['3.6'], 'upgrading from earlier releases can bring removed members back'],
    recommendedVersion: '3.5.32',
    steps: [{ when: 'v2', text: 'remove these settings and all v2 data, or etcd 3.6 does not start' }],
    source: 'etcd.io/docs/v3.6/upgrades/upgrade_3_6, etcd.io/blog/2025/zombie_members_upgrade',
  },
  {
    date: '2021-06-15',
    from: '3.4',
    to: '3.5',
    breaksAuth: true,
    manualDowngrade: { minVersion: '3.4.32', flag: '--next-cluster-version-compatible' },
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

/** The guide that leads from this version to the next minor release. */
export const findUpgradeGuide = (version: string): UpgradeGuide | undefined =>
  upgradeGuides.find(({ from }) => from === toMinorVersion(version));

/** The first release with each behavior, from etcd's source. */
export const v2Releases = {
  /** Has no v2 API, rejects v2 keys in the raft snapshot, and panics on v2 client requests in the WAL after it. */
  rejectsData: '3.6.0',
  /** Tolerates the empty directories that v2 authentication leaves behind. */
  acceptsEmptyAuth: '3.6.3',
  /** Also panics on the v2 requests with which members up to 3.5 publish their URLs and the cluster version. */
  rejectsInternalRequests: '3.7.0',
  skipsInternalRequests: '3.7.4',
} as const;

export const getDefaultSnapshotCount = (version: string): number =>
  compareVersions(version, '3.6.0') < 0 ? 100_000 : 10_000;

type DistributionUpgrade = {
  /** Its source is known never to enable the v2 API. kubespray, for one, enabled it from 2.14 to 2.30. */
  readonly lacksV2?: boolean | undefined;
  /** It passes every setting in a config file, where etcd ignores unknown keys. */
  readonly usesConfigFile?: boolean | undefined;
  /** Its own flags that the next etcd rejects. The release that brings that etcd replaces them. */
  readonly ownFlags?: readonly string[] | undefined;
  /** Where users add flags. Set only if `ownFlags` is complete, so that any other removed flag is the user's. */
  readonly userFlags?: string | undefined;
  /** Where a minor release of etcd arrives unexpectedly, by that release. */
  readonly notes?: Readonly<Record<string, string>> | undefined;
};

const kubeadm: DistributionUpgrade = { lacksV2: true, userFlags: 'etcd.local.extraArgs in the ClusterConfiguration' };

const distributionUpgrades: Readonly<Partial<Record<DistributionId, DistributionUpgrade>>> = {
  kubeadm,
  kind: kubeadm,
  minikube: kubeadm,
  'eks-anywhere': kubeadm,
  rke2: {
    lacksV2: true,
    usesConfigFile: true,
    notes: { '3.6': 'RKE2 moves to etcd 3.6 in the patch release v1.33.11' },
  },
  k3s: { lacksV2: true, usesConfigFile: true },
  k0s: { lacksV2: true, userFlags: 'spec.storage.etcd.extraArgs in k0s.yaml' },
  talos: {
    lacksV2: true,
    ownFlags: [
      'experimental-initial-corrupt-check',
      'experimental-watch-progress-notify-interval',
      'experimental-compact-hash-check-enabled',
    ],
    userFlags: 'extraArgs in cluster.etcd or EtcdMemberConfig, where an edit restarts etcd since Talos 1.15',
  },
};

export const getDistributionUpgrade = (id: DistributionId | undefined): DistributionUpgrade =>
  (id && distributionUpgrades[id]) ?? {};
