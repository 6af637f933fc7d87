import type { Commands } from '../../commands/commands.ts';
import type { DistributionId } from '../../commands/distributions.ts';
import type { Caveat, Refusal } from '../../core/gate-result.ts';
import type { ClusterConditions } from '../../releases/conditions.ts';
import type { RejectedValue } from '../../releases/rejected-values.ts';
import type { ForcedStart, SettingKind, SettingOrigin } from '../../sample/next-start.ts';
import type { Facts } from '../../view/facts.ts';

/** What was read about a member in addition to the samples. It holds no setting's value and no key. */
export type UpgradeEvidence = {
  readonly settings: readonly SettingsSource[];
  /** The values in effect that the target release rejects. */
  readonly rejected?: readonly (RejectedValue & SettingOrigin)[] | undefined;
  /** Set only if the samples lack the member's settings, because its process was not identified. */
  readonly forced?: ForcedStart | undefined;
  /** Its command line was read, and leaves the configuration to the environment or a config file. */
  readonly isConfiguredElsewhere?: boolean | undefined;
  /** `--snapshot-count` of the running process, if it is known to be set. */
  readonly snapshotCount?: number | undefined;
  readonly servesV2?: boolean | undefined;
  /** Undefined if the data directory is on another host, or `dataProblem` is set. */
  readonly data?: V2Leftovers | undefined;
  readonly dataProblem?: string | undefined;
};

type SettingsSource = {
  readonly kind: SettingKind;
  /** A file or a URL. */
  readonly from: string;
  /** See `pickVersionedFlags`. */
  readonly flags: readonly string[];
};

/** What a data directory holds from the v2 store. An index is 0 if there is no such entry. */
export type V2Leftovers = {
  /** The raft snapshot from which a restart replays the WAL. */
  readonly snapshotIndex: number;
  /** Whether that snapshot has v2 keys, users or roles. */
  readonly hasKeys: boolean;
  readonly hasAuthDirectories: boolean;
  /** The WAL has every entry after this index. */
  readonly purgedIndex: number;
  readonly lastClientRequestIndex: number;
  /** Includes the requests that etcd itself sends. */
  readonly lastRequestIndex: number;
  /** The member list in the database. etcd 3.5 uses the one in the v2 store, and 3.6 uses this one. */
  readonly members: readonly { readonly id: string; readonly learner: boolean }[];
};

export type UpgradeMember = UpgradeEvidence & {
  readonly id: string;
  readonly label: string;
  readonly version: string;
  readonly appliedIndex: number;
};

export type UpgradeContext = {
  readonly facts: Facts;
  /** A full version, such as 3.6.5. */
  readonly target: string;
  /** The members with a known version. */
  readonly members: readonly UpgradeMember[];
  readonly distribution: DistributionId | undefined;
  readonly conditions: ClusterConditions;
  readonly commands: Commands;
  readonly isReplay: boolean;
};

/** Returns `false` or undefined in place of a reason that does not apply. */
export type UpgradeRule = (context: UpgradeContext) => readonly (Refusal | Caveat | false | undefined)[];

export const liveCheckRemedy = 'run this check on the live cluster, because a recording does not have that data';
