import { type Command, Option } from 'commander';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import { asBoolean, asMilliseconds, type SettingParser } from './parsers.ts';
import { describeSettingHelp } from './read-settings.ts';
import type { SettingSpec, SettingValue } from './settings.ts';
import { parseThreshold } from './threshold-values.ts';
import { readVariable } from './user-input.ts';

/** etcd-defrag's variables are supported so that existing jobs keep working. */
export const defragEnvPrefix = 'ETCD_DEFRAG_';

const asBytes: SettingParser<number> = (from) => (text) => {
  const bytes = parseThreshold(text, 'bytes') ?? 0;
  // A plain fraction is a size whose unit is missing.
  if (bytes >= 1 && bytes < 1e16 && !/^[\d.]*\.\d*$/.test(text)) return Math.round(bytes);
  throw new UsageError(from, `invalid size "${text}"`, 'use a size such as 8GiB or 8589934592');
};

const asRatio: SettingParser<number> = (from) => (text) => {
  const value = parseThreshold(text, 'ratio') ?? 0;
  if (value > 0 && value < 1) return value;
  throw new UsageError(from, `invalid ratio "${text}"`, 'use a number between 0 and 1, such as 0.9 or 90%');
};

const asPause: SettingParser<number> = (from) => (text) => (/^0[a-z]*$/.test(text) ? 0 : asMilliseconds(from)(text));

const off = { parser: asBoolean, default: 'false' } as const;
const on = { parser: asBoolean, default: 'true' } as const;

/** The flag names match etcdctl and etcd-defrag. Boolean flags also accept `=false`. */
const definitions = {
  cluster: { flag: '--cluster [bool]', help: 'defragment all members, not only the given endpoints', ...off },
  defragRule: {
    flag: '--defrag-rule <rule>',
    help: 'defragment only members that match, such as "dbQuotaUsage > 0.8 || dbSizeFree > 200*1024*1024"; other variables: dbSize, dbSizeInUse, dbQuota',
    default: '',
  },
  compaction: { flag: '--compaction [bool]', help: 'compact first, which deletes all older revisions', ...off },
  moveLeader: {
    flag: '--move-leader [bool]',
    help: 'move the leader before defragmenting it, so that leases keep being renewed',
    ...off,
  },
  continueOnError: {
    flag: '--continue-on-error [bool]',
    help: 'continue with the next member after an error; a missing voter, a lack of disk space or a failed defragmentation always stops the run (DEFAULT)',
    ...on,
  },
  waitBetweenDefrags: {
    flag: '--wait-between-defrags <duration>',
    help: 'pause after each member and after moving the leader (DEFAULT)',
    parser: asPause,
    default: '0s',
  },
  autoDisalarm: {
    flag: '--auto-disalarm [bool]',
    help: 'disarm the NOSPACE alarm at the end if there is space',
    ...off,
  },
  disalarmThreshold: {
    flag: '--disalarm-threshold <ratio>',
    help: 'highest quota usage at which to disarm (DEFAULT)',
    parser: asRatio,
    default: '0.9',
  },
  etcdStorageQuotaBytes: {
    flag: '--etcd-storage-quota-bytes <bytes>',
    help: 'quota for the rule (default: that of the members)',
    parser: asBytes,
  },
  excludeLocalhost: {
    flag: '--exclude-localhost [bool]',
    help: 'with --cluster, skip members that advertise only a loopback address',
    ...off,
  },
  skipHealthcheckClusterEndpoints: {
    flag: '--skip-healthcheck-cluster-endpoints [bool]',
    help: 'check only the given endpoints, not the other members',
    ...off,
  },
  keepaliveTime: {
    flag: '--keepalive-time <duration>',
    help: 'ping interval during defragmentation, at least 10s (DEFAULT)',
    parser: asMilliseconds,
    default: '10s',
  },
  keepaliveTimeout: {
    flag: '--keepalive-timeout <duration>',
    help: 'timeout for each ping (DEFAULT)',
    parser: asMilliseconds,
    default: '6s',
  },
  insecureTransport: {
    flag: '--insecure-transport [bool]',
    help: 'false uses TLS for endpoints without a scheme',
    ...on,
  },
  insecureDiscovery: { flag: '--insecure-discovery [bool]', help: 'false ignores SRV records without TLS', ...on },
} as const satisfies Record<string, DefragDefinition>;

type DefragDefinition = SettingSpec & { readonly flag: string };
type DefragKey = keyof typeof definitions;

export type DefragFlags = { readonly [Key in DefragKey]?: string | boolean | undefined };
export type DefragSettings = { readonly [Key in DefragKey]: SettingValue<(typeof definitions)[Key]> };

/** The default help lists only these. The others exist for jobs that were written for etcdctl or etcd-defrag. */
const mainKeys: readonly DefragKey[] = ['cluster', 'defragRule', 'compaction', 'moveLeader'];

export function addDefragFlags(command: Command): Command {
  for (const [key, setting] of Object.entries(definitions))
    command.addOption(
      new Option(setting.flag, describeSettingHelp(setting)).hideHelp(!mainKeys.includes(key as DefragKey)),
    );
  return command;
}

/** A flag overrides the etcd-defrag variable, which overrides the default. */
export function readDefragSettings(flags: DefragFlags, env: Environment): DefragSettings {
  const entries = Object.entries(definitions).map(([key, setting]: [string, DefragDefinition]) => {
    const flag = setting.flag.split(' ')[0] ?? '';
    const variable = defragEnvPrefix + flag.slice(2).replaceAll('-', '_').toUpperCase();
    const flagValue = flags[key as DefragKey];
    const text = flagValue === undefined ? (readVariable(env, variable) ?? setting.default) : String(flagValue);
    const from = flagValue === undefined ? variable : flag;
    return [key, text === undefined || setting.parser === undefined ? text : setting.parser(from)(text)];
  });
  return Object.fromEntries(entries) as DefragSettings;
}
