import type { SettingKind } from '../sample/next-start.ts';
import { compareVersions, toMinorVersion } from '../sample/versions.ts';

/** Flags that only some releases from 3.4 on accept. `name=value` stands for one value or feature gate. */
type FlagLifetime = {
  /** The first release that accepts them. A backport has one entry per minor release, oldest first. */
  readonly since: readonly string[];
  /** The first release that rejects them again. */
  readonly until?: string | undefined;
  readonly flags: readonly string[];
};

const withPrefix = (prefix: string, names: string) => names.split(' ').map((name) => prefix + name);
const added = (since: string, names: string, prefix = ''): FlagLifetime => ({
  since: since.split(' '),
  flags: withPrefix(prefix, names),
});
const experimental = (since: string, names: string) => ({ ...added(since, names, 'experimental-'), until: '3.7.0' });

/** From the source of each release. `test/model/releases/upgrade-facts.live.test.ts` compares them with binaries. */
const lifetimes: readonly FlagLifetime[] = [
  { ...added('3.4.0', 'debug log-output log-package-levels logger=capnslog'), until: '3.5.0' },
  { ...added('3.4.0', 'experimental-backend-bbolt-freelist-type'), until: '3.5.0' },
  { ...added('3.4.31', 'next-cluster-version-compatible'), until: '3.5.0' },
  { ...added('3.4.0', 'enable-v2 experimental-enable-v2v3 proxy'), until: '3.6.0' },
  {
    ...added('3.4.0', 'dial-timeout failure-wait read-timeout refresh-interval write-timeout', 'proxy-'),
    until: '3.6.0',
  },
  { ...added('3.5.0', 'v2-deprecation=not-yet'), until: '3.6.0' },
  { ...added('3.4.0', 'discovery discovery-proxy'), until: '3.7.0' },
  experimental('3.4.0', 'compaction-batch-limit corrupt-check-time enable-lease-checkpoint initial-corrupt-check'),
  experimental('3.4.0', 'peer-skip-client-san-verification'),
  experimental('3.4.11', 'watch-progress-notify-interval'),
  experimental('3.4.16', 'warning-apply-duration'),
  experimental('3.4.20 3.5.2', 'enable-lease-checkpoint-persist'),
  experimental('3.5.0', 'bootstrap-defrag-threshold-megabytes downgrade-check-time enable-distributed-tracing'),
  experimental('3.5.0', 'distributed-tracing-address distributed-tracing-instance-id distributed-tracing-service-name'),
  experimental('3.5.0', 'memory-mlock txn-mode-write-with-shared-buffer'),
  experimental('3.5.5', 'compact-hash-check-enabled compact-hash-check-time'),
  experimental('3.5.11', 'distributed-tracing-sampling-rate'),
  experimental('3.5.14', 'snapshot-catchup-entries stop-grpc-service-on-defrag'),
  experimental('3.5.16', 'compaction-sleep-interval'),
  experimental('3.6.0', 'warning-unary-request-duration'),
  added('3.4.10', 'auth-token-ttl unsafe-no-fsync'),
  added('3.4.20 3.5.5', 'max-concurrent-streams'),
  added('3.4.25 3.5.8', 'listen-client-http-urls tls-max-version tls-min-version'),
  added('3.5.0', 'client-cert-file client-key-file peer-client-cert-file peer-client-key-file'),
  added('3.5.0', 'backend-bbolt-freelist-type enable-log-rotation log-rotation-config-json self-signed-cert-validity'),
  added('3.5.0', 'raft-read-timeout raft-write-timeout socket-reuse-address socket-reuse-port v2-deprecation'),
  added('3.5.32 3.6.13', 'v2-deprecation=write-only-skip-check'),
  added('3.6.0', 'bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit'),
  added('3.6.0', 'compaction-sleep-interval corrupt-check-time downgrade-check-time enable-distributed-tracing'),
  added('3.6.0', 'feature-gates log-format max-learners memory-mlock peer-skip-client-san-verification'),
  added('3.6.0', 'snapshot-catchup-entries warning-apply-duration warning-unary-request-duration'),
  added('3.6.0', 'watch-progress-notify-interval'),
  added('3.6.0', 'address instance-id sampling-rate service-name', 'distributed-tracing-'),
  added('3.6.0', 'cacert cert dial-timeout endpoints insecure-skip-tls-verify insecure-transport', 'discovery-'),
  added('3.6.0', 'keepalive-time keepalive-timeout key password request-timeout token user', 'discovery-'),
  added('3.7.0', 'FastLeaseKeepAlive PriorityRequest', 'feature-gates='),
];

const lifetimeByFlag = new Map(lifetimes.flatMap((lifetime) => lifetime.flags.map((flag) => [flag, lifetime])));

export const versionedFlags: readonly string[] = [...lifetimeByFlag.keys()];

/** A flag that is not in `versionedFlags` counts as accepted. */
export function isFlagAccepted(flag: string, version: string): boolean {
  const { since = [], until } = lifetimeByFlag.get(flag) ?? {};
  const first = since.find((release) => toMinorVersion(release) === toMinorVersion(version)) ?? since[0] ?? version;
  return compareVersions(version, first) >= 0 && (until === undefined || compareVersions(version, until) < 0);
}

/** Returns only entries of `versionedFlags`, so the result cannot contain a credential. */
export const pickVersionedFlags = (settings: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(settings)
    .flatMap(([name, value]) => [name, ...value.split(',').map((item) => `${name}=${item.split('=')[0]?.trim()}`)])
    .filter((flag) => lifetimeByFlag.has(flag));

/** Replacements other than adding or dropping the prefix `experimental-`. */
const replacements: Readonly<Record<string, string>> = {
  debug: 'log-level=debug',
  'log-output': 'log-outputs',
  'logger=capnslog': 'logger=zap',
  'experimental-compact-hash-check-enabled': 'feature-gates=CompactHashCheck=BOOL',
  'experimental-enable-lease-checkpoint': 'feature-gates=LeaseCheckpoint=BOOL',
  'experimental-enable-lease-checkpoint-persist': 'feature-gates=LeaseCheckpointPersist=BOOL',
  'experimental-initial-corrupt-check': 'feature-gates=InitialCorruptCheck=BOOL',
  'experimental-stop-grpc-service-on-defrag': 'feature-gates=StopGRPCServiceOnDefrag=BOOL',
  'experimental-txn-mode-write-with-shared-buffer': 'feature-gates=TxnModeWriteWithSharedBuffer=BOOL',
};

/** An equivalent flag that all of these versions accept. */
export function findFlagReplacement(flag: string, versions: readonly string[]): string | undefined {
  const renamed = [flag.replace(/^experimental-/, ''), `experimental-${flag}`];
  const replacement = replacements[flag] ?? renamed.find((name) => name !== flag && lifetimeByFlag.has(name));
  const [name = ''] = replacement?.split('=') ?? [];
  return versions.every((version) => isFlagAccepted(name, version)) ? replacement : undefined;
}

/**
 * What a release does with a setting that it does not accept. Unknown variables and config keys are ignored, which
 * `breaks-peers` if peer TLS depends on them. An invalid value of a known setting is fatal almost anywhere.
 */
export function getSettingEffect(flag: string, kind: SettingKind, version: string) {
  const [name = '', value] = flag.split('=');
  const isValidated = kind !== 'config-key' || name !== 'v2-deprecation';
  if (kind === 'flag' || (value !== undefined && isValidated && isFlagAccepted(name, version))) return 'fatal';
  return /(^|-)peer-/.test(name) ? 'breaks-peers' : 'ignored';
}
