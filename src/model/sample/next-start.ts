import type { Inferred } from './schema/inferred.ts';
import type {
  forcedStartSchema,
  nextStartSampleSchema,
  settingDifferenceSchema,
  settingsDriftSchema,
  unusualStartSchema,
} from './schema/next-start.ts';

export type SettingKind = ForcedStart['kind'];

/** Where etcd gets a setting from. */
export type SettingOrigin = Pick<ForcedStart, 'kind' | 'file'>;

/** The risks in the settings of a local member. It exists only if they were read. */
export type NextStartSample = Inferred<typeof nextStartSampleSchema>;

/** How a running etcd differs from its files. */
export type SettingsDrift = Inferred<typeof settingsDriftSchema>;

/** `name` is a flag or `version`. A value is undefined if it is unset, and replaced if it can be a secret. */
export type SettingDifference = Inferred<typeof settingDifferenceSchema>;

/** What few servers are started with, by what it affects. Each item completes "it was started with". */
export type UnusualStart = Inferred<typeof unusualStartSchema>;

/** A force-new-cluster setting. Without `file`, only the running process is known to have it. */
export type ForcedStart = Inferred<typeof forcedStartSchema>;

/** The spellings of true that Go accepts for a flag. */
export const isTrueSetting = (value: string | undefined): boolean => /^(1|t|true)$/i.test(value ?? '');

export const toVariableName = (flag: string): string => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;
