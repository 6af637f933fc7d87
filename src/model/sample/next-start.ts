export const settingKinds = ['flag', 'variable', 'config-key'] as const;
export type SettingKind = (typeof settingKinds)[number];

/** Where etcd gets a setting from. */
export type SettingOrigin = {
  readonly kind: SettingKind;
  /** The host path, without the host root, of the environment file, unit, drop-in, manifest or config that sets it. */
  readonly file: string | undefined;
};

/** The risks in the settings of a local member. An empty object means that they were read and have none. */
export type NextStartSample = { readonly forced?: ForcedStart | undefined };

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
