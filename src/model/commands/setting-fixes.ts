import { getOwn } from '../../util/json.ts';

/** How to correct a setting that etcd rejects. `value` is what to write instead. */
export type SettingFix = { readonly fix: keyof typeof settingFixes; readonly value?: string | undefined };

const settingFixes = {
  correct: () => 'correct it',
  set: (value) => `set it to ${value}`,
  rename: (value) => `change it to --${value}`,
  remove: () => 'remove that setting',
  'remove-either': (value) => `remove that setting or ${value}`,
  'remove-gate': () => 'remove that gate',
  'keep-one': () => 'keep only one',
  'set-both': () => 'set both',
  'add-unit': () => 'give it a unit, as in 1h',
  'add-host': () => 'give each URL a host and a port',
  'add-lease-gate': () => 'add LeaseCheckpoint=true to it, in place of experimental-enable-lease-checkpoint',
  'use-nanoseconds': () => 'give the duration in nanoseconds',
} as const satisfies Readonly<Record<string, (value: string) => string>>;

/** A newer recording can have a fix that this release does not know. */
export function formatSettingFix({
  fix,
  value = '',
}: {
  readonly fix: string;
  readonly value?: string | undefined;
}): string {
  const format: (value: string) => string = getOwn(settingFixes, fix) ?? settingFixes.correct;
  return format(value);
}
