export const settingKinds = ['flag', 'variable', 'config-key'] as const;
export type SettingKind = (typeof settingKinds)[number];

/** Where etcd gets a setting from. */
export type SettingOrigin = {
  readonly kind: SettingKind;
  /** The host path, without the host root, of the environment file, unit, drop-in, manifest or config that sets it. */
  readonly file: string | undefined;
};

/** The risks in the settings of a local member. It exists only if they were read. */
export type NextStartSample = {
  readonly forced?: ForcedStart | undefined;
  /** Undefined if there are no files to compare the process with. */
  readonly drift?: SettingsDrift | undefined;
  readonly unusual?: UnusualStart | undefined;
  /** Set without `drift` if a unit, the kubelet or K3s has started etcd, so that its files should exist. */
  readonly isSupervised?: boolean | undefined;
};

/** How a running etcd differs from its files. */
export type SettingsDrift = {
  readonly differences: readonly SettingDifference[];
  /** When the files last changed, in wall ms. */
  readonly changedAt: number;
  /** Another file in the manifests directory that starts etcd. */
  readonly otherManifest?: string | undefined;
  /** A file that changed after etcd started, and whose earlier contents are unknown. */
  readonly uncompared?: string | undefined;
};

/** `name` is a flag or `version`. A value is undefined if it is unset, and replaced if it can be a secret. */
export type SettingDifference = {
  readonly name: string;
  readonly file: string;
  readonly configured?: string | undefined;
  readonly running?: string | undefined;
  /** The file whose value wins, so that a restart would change nothing. */
  readonly overriddenBy?: string | undefined;
};

/** What few servers are started with, by what it affects. Each item completes "it was started with". */
export type UnusualStart = { readonly connections: readonly string[]; readonly speed: readonly string[] };

/** The settings through which a distribution passes force-new-cluster to etcd. */
export const forcingOptions = ['etcd-arg', 'cluster-reset', 'extraArgs'] as const;

/** A force-new-cluster setting. Without `file`, only the running process is known to have it. */
export type ForcedStart = SettingOrigin & {
  readonly option?: (typeof forcingOptions)[number] | undefined;
  /** The files no longer have it, but systemd can still hold an older version of the unit. */
  readonly needsReload?: boolean | undefined;
  /** `file` is a unit or a drop-in, so an edit needs a daemon-reload. */
  readonly isInUnit?: boolean | undefined;
};

/** The spellings of true that Go accepts for a flag. */
export const isTrueSetting = (value: string | undefined): boolean => /^(1|t|true)$/i.test(value ?? '');

export const toVariableName = (flag: string): string => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;
