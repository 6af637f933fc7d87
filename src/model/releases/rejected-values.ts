import type { SettingFix } from '../commands/setting-fixes.ts';
import { isTrueSetting } from '../sample/next-start.ts';
import { compareVersions } from '../sample/versions.ts';
import { findFlagReplacement, versionedFlags } from './etcd-flags.ts';

/** The settings that etcd really reads, by flag name. They can hold credentials. */
export type EffectiveSettings = {
  readonly values: Readonly<Record<string, string>>;
  readonly isConfigFile: boolean;
  /** The keys of a config file that have no value at all. */
  readonly nullKeys?: readonly string[] | undefined;
};

/** Built only from the table below, so it cannot contain a credential. */
export type RejectedValue = SettingFix & {
  /** The setting to change. */
  readonly name: string;
  /** Follows the setting's name: "set to proxy". */
  readonly problem: string;
};

type ValueRule = RejectedValue & {
  /** The first release that rejects it, and the first that accepts or ignores it again. */
  readonly since: string;
  readonly until?: string | undefined;
  readonly matches: (value: string | undefined, settings: EffectiveSettings) => boolean;
};

/** The values and combinations with which this release exits, although it knows each setting. */
export const findRejectedValues = (settings: EffectiveSettings, version: string): readonly RejectedValue[] =>
  listRules()
    .filter(
      ({ since, until }) => compareVersions(version, since) >= 0 && !(until && compareVersions(version, until) >= 0),
    )
    .filter(({ name, matches }) => matches(settings.values[name], settings))
    .map(({ name, problem, fix, value }) => ({ name, problem, fix, value }));

const from35 = { since: '3.5.0' };
const from36 = { since: '3.6.0' };
const only36 = { since: '3.6.0', until: '3.7.0' };
const before37 = { since: '3.4.0', until: '3.7.0' };

/**
 * The differences in validation between releases. Most need a variable or config key that the running release still
 * ignores. `test/model/releases/rejected-values.live.test.ts` compares the rules with binaries.
 */
const listRules = (): readonly ValueRule[] => [...valueRules, ...featureRules, ...listRenameRules(), ...durationRules];

const valueRules: readonly ValueRule[] = [
  {
    ...from36,
    name: 'discovery-fallback',
    problem: 'set to proxy',
    fix: 'remove',
    matches: (value, { isConfigFile }) => value === 'proxy' && !isConfigFile,
  },
  {
    ...from36,
    name: 'auto-compaction-mode',
    problem: 'set to an empty value',
    fix: 'remove',
    matches: (value) => value === '',
  },
  {
    ...from36,
    name: 'log-format',
    problem: 'set to an unknown format',
    fix: 'set',
    value: 'json or console',
    matches: (value) => Boolean(value) && value !== 'json' && value !== 'console',
  },
  {
    ...from36,
    name: 'compact-hash-check-time',
    problem: 'set to zero or less',
    fix: 'remove',
    matches: isNotPositive,
  },
  {
    since: '3.5.5',
    until: '3.7.0',
    name: 'experimental-compact-hash-check-time',
    problem: 'set to zero or less',
    fix: 'remove',
    matches: isNotPositive,
  },
  {
    ...from36,
    name: 'distributed-tracing-sampling-rate',
    problem: 'outside the range of 0 to 1000000',
    fix: 'correct',
    matches: (value, { values }) =>
      isTrueSetting(values['enable-distributed-tracing']) && (Number(value) < 0 || Number(value) > 1_000_000),
  },
  ...[
    ['discovery-token', 'discovery-endpoints'],
    ['discovery-endpoints', 'discovery-token'],
  ].map(
    ([name = '', other = '']): ValueRule => ({
      ...from36,
      name,
      problem: `set without ${other}`,
      fix: 'remove',
      matches: (value, { values, isConfigFile }) => Boolean(value) && !values[other] && !isConfigFile,
    }),
  ),
  {
    ...from36,
    name: 'discovery-endpoints',
    problem: 'set together with another way to bootstrap',
    fix: 'remove',
    matches: (value, { values, isConfigFile }) =>
      Boolean(value && (values['initial-cluster'] || values['discovery-srv'])) && !isConfigFile,
  },
  {
    ...only36,
    name: 'discovery-proxy',
    problem: 'set together with v3 discovery',
    fix: 'remove',
    matches: (value, { values, isConfigFile }) =>
      Boolean(value) && !isConfigFile && v3Discovery.some((name) => values[`discovery-${name}`]),
  },
  {
    ...from35,
    until: '3.6.0',
    name: 'enable-v2',
    problem: 'set together with a v2-deprecation other than not-yet',
    fix: 'remove-either',
    value: 'v2-deprecation',
    matches: (value, { values }) => isTrueSetting(value) && (values['v2-deprecation'] || 'not-yet') !== 'not-yet',
  },
  ...['tls-min-version', 'tls-max-version'].map(
    (name): ValueRule => ({
      since: '3.5.8',
      name,
      problem: 'set to an unknown version',
      fix: 'set',
      value: 'TLS1.2 or TLS1.3',
      matches: (value) => Boolean(value) && value !== 'TLS1.2' && value !== 'TLS1.3',
    }),
  ),
  {
    ...before37,
    name: 'log-level',
    problem: 'set to warning',
    fix: 'set',
    value: 'warn',
    matches: (value) => value === 'warning',
  },
  ...['advertise-client-urls', 'initial-advertise-peer-urls'].map(
    (name): ValueRule => ({
      ...before37,
      name,
      problem: 'set to the path of a Unix socket',
      fix: 'add-host',
      matches: (value = '') => /(^|,)unixs?:\/(\/\/|[^/])/.test(value),
    }),
  ),
];

const v3Discovery = ['endpoints', 'token', 'cert', 'key', 'cacert', 'user', 'password'];

/** The gates of 3.6. `etcd-flags.ts` has those that were added later. */
const knownGates =
  /^(All(Alpha|Beta)|StopGRPCServiceOnDefrag|InitialCorruptCheck|CompactHashCheck|TxnModeWriteWithSharedBuffer|LeaseCheckpoint(Persist)?|SetMemberLocalAddr)$/;

const featureRules: readonly ValueRule[] = [
  {
    ...from36,
    // Later releases can add gates that this table lacks.
    until: '3.8.0',
    name: 'feature-gates',
    problem: 'naming an unknown gate',
    fix: 'remove-gate',
    matches: (value) =>
      [...parseGates(value).keys()].some(
        (gate) => !knownGates.test(gate) && !versionedFlags.includes(`feature-gates=${gate}`),
      ),
  },
  {
    ...from36,
    name: 'feature-gates',
    problem: 'enabling LeaseCheckpointPersist without LeaseCheckpoint',
    fix: 'add-lease-gate',
    matches: (value) => {
      const gates = parseGates(value);
      return gates.get('LeaseCheckpointPersist') === true && !(gates.get('LeaseCheckpoint') ?? gates.get('AllAlpha'));
    },
  },
];

/** 3.6 knows both the experimental name of a setting and its successor, and rejects the two together. */
function listRenameRules(): readonly ValueRule[] {
  const names = versionedFlags.filter((flag) => flag.startsWith('experimental-'));
  return names.flatMap((name): ValueRule[] => {
    const [successor, gate] = findFlagReplacement(name, ['3.6.0'])?.split('=') ?? [];
    if (successor === undefined || name === 'experimental-backend-bbolt-freelist-type') return [];
    const rule = { ...only36, name, fix: 'remove' } as const;
    if (gate === undefined) {
      const matches: ValueRule['matches'] = (value, { values }) => value !== undefined && successor in values;
      return [{ ...rule, problem: `set together with ${successor}`, matches }];
    }
    return [
      {
        ...rule,
        problem: `set together with the feature gate ${gate}`,
        // etcd searches the whole text for the name.
        matches: (value, { values }) => value !== undefined && (values[successor] ?? '').includes(gate),
      },
      { ...rule, problem: 'left without a value', matches: (_, { nullKeys = [] }) => nullKeys.includes(name) },
    ];
  });
}

/** In a config file, a duration is a number of nanoseconds. Before 3.6, these keys are ignored. */
const durationRules = [
  ...['corrupt-check-time', 'compact-hash-check-time', 'compaction-sleep-interval', 'downgrade-check-time'],
  ...['watch-progress-notify-interval', 'warning-apply-duration', 'warning-unary-request-duration'],
].map(
  (name): ValueRule => ({
    ...from36,
    name,
    problem: 'set to something other than a number',
    fix: 'use-nanoseconds',
    matches: (value, { isConfigFile }) => isConfigFile && value !== undefined && !/^-?\d+$/.test(value),
  }),
);

function isNotPositive(duration: string | undefined): boolean {
  return Boolean(duration) && /^-|^[^1-9]*$/.test(duration ?? '');
}

function parseGates(text = ''): ReadonlyMap<string, boolean> {
  const pairs = text.split(',').flatMap((item) => (item.trim() === '' ? [] : [item.split('=')]));
  return new Map(pairs.map(([name = '', value]) => [name.trim(), isTrueSetting(value?.trim())]));
}
