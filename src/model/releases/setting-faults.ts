import { findClosestMatch } from '../../util/strings.ts';
import { isNewerThanAdvisories } from './advisories.ts';
import { isFlagAccepted, pickVersionedFlags, versionedFlags } from './etcd-flags.ts';
import type { RejectedValue } from './rejected-values.ts';

// The settings that every release rejects. `test/model/releases/rejected-values.live.test.ts` tries them on binaries.

const split = (...lines: readonly string[]): readonly string[] => lines.flatMap((line) => line.split(' '));

/** The flags of all releases from 3.4 on, and the common ones of `versionedFlags`, without `experimental-`. */
const flagsByType = {
  integer: split(
    'backend-batch-limit bcrypt-cost election-timeout heartbeat-interval max-request-bytes max-snapshots max-txn-ops',
    'max-wals quota-backend-bytes snapshot-count auth-token-ttl compaction-batch-limit max-concurrent-streams',
  ),
  duration: split(
    'backend-batch-interval grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout',
    'corrupt-check-time warning-apply-duration watch-progress-notify-interval',
  ),
  boolean: split(
    'auto-tls client-cert-auth enable-grpc-gateway enable-pprof force-new-cluster initial-election-tick-advance',
    'peer-auto-tls peer-client-cert-auth pre-vote strict-reconfig-check version',
  ),
  urls: split(
    'advertise-client-urls initial-advertise-peer-urls listen-client-urls listen-metrics-urls listen-peer-urls',
  ),
  string: split('auto-compaction-mode auto-compaction-retention initial-cluster-token log-level metrics name'),
  other: split(
    'auth-token cert-file cipher-suites client-cert-allowed-hostname client-crl-file config-file cors data-dir',
    'discovery-fallback discovery-srv discovery-srv-name host-whitelist initial-cluster initial-cluster-state key-file',
    'log-outputs logger peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-crl-file peer-key-file',
    'peer-trusted-ca-file trusted-ca-file wal-dir',
    // etcd accepts and ignores these flags of its first releases.
    'cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer max-retry-attempts',
    'peer-heartbeat-interval peer-election-timeout retry-interval snapshot v vv',
  ),
};

type FlagType = keyof typeof flagsByType;

export const knownFlags: readonly string[] = [...Object.values(flagsByType).flat(), ...versionedFlags];

/** A release ignores a variable or config key that it does not know, whatever its value. */
function findType(name: string, version: string | undefined): FlagType | undefined {
  const isVersioned = versionedFlags.includes(name);
  if (isVersioned && (version === undefined || !isFlagAccepted(name, version))) return undefined;
  const stem = isVersioned ? name.replace(/^experimental-/, '') : name;
  return (Object.keys(flagsByType) as FlagType[]).find((type) => flagsByType[type].includes(stem));
}

/** A release that is newer than the table, or unknown, can have any flag. */
export function findUnknownFlags(
  flags: Readonly<Record<string, string>>,
  version: string | undefined,
): readonly RejectedValue[] {
  if (version === undefined || !/^3\.[4-9]\.\d+$/.test(version) || isNewerThanAdvisories(version)) return [];
  const removed = pickVersionedFlags(flags).filter((flag) => !isFlagAccepted(flag, version));
  return [...Object.keys(flags).filter((name) => !knownFlags.includes(name)), ...removed].map((name) => {
    const closest = removed.includes(name) ? undefined : findClosestMatch(name, knownFlags);
    const problem = `unknown to etcd ${version}`;
    return closest ? { name, problem, fix: 'rename', value: closest } : { name, problem, fix: 'remove' };
  });
}

const goDuration = /^[+-]?(?:0|(?:(?:\d+(?:\.\d*)?|\.\d+)(?:[num\u00b5\u03bc]?s|m|h))+)$/;

const textFormats: Readonly<Partial<Record<FlagType, readonly [RegExp, string]>>> = {
  integer: [/^[+-]?(?:\d[\d_]*|0[xob][\da-f_]+)$/i, 'a plain number'],
  duration: [goDuration, 'a duration such as 5s'],
  boolean: [/^(?:[01tfTF]|[tT]rue|TRUE|[fF]alse|FALSE)$/, 'true or false'],
};

const reject = (name: string, expected: string): RejectedValue => ({
  name,
  problem: `not ${expected}`,
  fix: 'set',
  value: expected,
});

/** Checks the values of flags and variables. */
export const findWrongTexts = (values: Readonly<Record<string, string>>, version: string | undefined) =>
  Object.entries(values).flatMap(([name, value]): RejectedValue | [] => {
    const [format, expected = ''] = textFormats[findType(name, version) ?? 'other'] ?? [];
    return format === undefined || format.test(value) ? [] : reject(name, expected);
  });

const yamlTypes: Readonly<Partial<Record<FlagType, readonly [string, string]>>> = {
  integer: ['number', 'a plain number'],
  duration: ['number', 'a number of nanoseconds'],
  boolean: ['boolean', 'a plain true or false'],
  string: ['string', 'a string'],
  urls: ['string', 'a comma-separated string'],
};

/** Checks the top-level values of a config file, which etcd does not convert. It ignores TLS settings there. */
export const findWrongTypes = (values: Readonly<Record<string, unknown>>, version: string | undefined) =>
  Object.entries(values).flatMap(([name, value]): RejectedValue | [] => {
    const [type, expected = ''] = yamlTypes[findType(name, version) ?? 'other'] ?? [];
    const isIgnored = value === null || /auto-tls$|cert-auth$|^version$/.test(name);
    if (type === undefined || isIgnored || typeof value === type) return [];
    const rejected = reject(name, expected);
    return name.endsWith('retention') ? { ...rejected, fix: 'add-unit' } : rejected;
  });

/** Checks what the values mean, however they are given. */
export function findInvalidValues(values: Readonly<Record<string, string>>): readonly RejectedValue[] {
  const { 'heartbeat-interval': heartbeat = 100, 'election-timeout': election = 1000 } = values;
  const expect = (name: string, isValid: (value: string) => boolean, expected: string) =>
    !values[name] || isValid(values[name]) ? [] : [reject(name, expected)];
  const expectOneOf = (name: string, ...choices: string[]) =>
    expect(name, (value) => choices.includes(value), choices.join(' or '));
  const isTimeoutValid = !(Number(election) < 5 * Number(heartbeat) || Number(election) > 50_000);
  return [
    ...(isTimeoutValid ? [] : [reject('election-timeout', 'a value between 5 heartbeats and 50000 ms')]),
    ...expectOneOf('auto-compaction-mode', 'periodic', 'revision'),
    ...expect('auto-compaction-retention', (text) => /^\d+$/.test(text) || goDuration.test(text), 'a value such as 1h'),
    ...expect('log-level', (text) => /^(?:debug|info|warn(?:ing)?|error|d?panic|fatal)$/i.test(text), 'a log level'),
    ...flagsByType.urls.flatMap((name) =>
      expect(name, (list) => list.split(',').every(isEtcdUrl), 'a list of URLs with a port and no path'),
    ),
  ];
}

const isEtcdUrl = (text: string): boolean => /^(?:unixs?:.+|https?:\/\/[^/\s]*:\d+)$/i.test(text.trim());
