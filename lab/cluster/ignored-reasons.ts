import type { IgnorableReason } from '../../src/model/core/option-values.ts';

/** Lab clusters keep their data on tmpfs on purpose, or run in a CI container. Their recordings show that too. */
export const labIgnoredReasons: readonly IgnorableReason[] = ['volatile-storage'];

/** Every program that the lab starts gets this variable. A test of the default sets it to an empty string. */
export const labIgnoreEnv = { ETCDOC_IGNORE: labIgnoredReasons.join() } as const;
