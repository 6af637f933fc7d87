import type { Command } from 'commander';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import { milliseconds, onOrOff, type Parser } from './parsers.ts';
import type { GivenRow, ValueOf } from './settings.ts';
import { variableIn } from './typed-text.ts';

/** Where the variables of etcd-defrag begin: a job that sets them goes on to work. */
export const defragVariables = 'ETCD_DEFRAG_';

const wholeBytes: Parser<number> = (from) => (text) => {
  if (/^[1-9]\d{0,15}$/.test(text)) return Number(text);
  throw new UsageError(from, `${text} is no number of bytes`, 'write it as 8589934592');
};

const share: Parser<number> = (from) => (text) => {
  const value = Number(text);
  if (text.trim() !== '' && value > 0 && value < 1) return value;
  throw new UsageError(from, `${text} is no share of the quota`, 'write a number between 0 and 1, as 0.9');
};

const pause: Parser<number> = (from) => (text) => (/^0[a-z]*$/.test(text) ? 0 : milliseconds(from)(text));

const off = { read: onOrOff, default: 'false' } as const;
const on = { read: onOrOff, default: 'true' } as const;

/** ★ What can be said of a defragmentation, by the names that etcdctl and etcd-defrag have for it. Switches take =false, too. */
const rows = {
  cluster: { flag: '--cluster [yes]', help: 'all members, not only the given endpoints', ...off },
  defragRule: {
    flag: '--defrag-rule <rule>',
    help: 'only members for which it is true, as "dbQuotaUsage > 0.8 || dbSizeFree > 200*1024*1024"; also dbSize, dbSizeInUse, dbQuota',
    default: '',
  },
  compaction: { flag: '--compaction [yes]', help: 'remove old revisions before (true)', ...on },
  moveLeader: {
    flag: '--move-leader [yes]',
    help: 'move the leader to another voter before its turn, so that leases are renewed meanwhile',
    ...off,
  },
  continueOnError: {
    flag: '--continue-on-error [yes]',
    help: 'go on with the next member after one was left as it is, as for want of room on its disk. A voter that is missing, or that etcd fails to defragment, ends the run all the same (true)',
    ...on,
  },
  waitBetweenDefrags: {
    flag: '--wait-between-defrags <duration>',
    help: 'pause after each member and after the leader was moved (0s)',
    read: pause,
    default: '0s',
  },
  autoDisalarm: {
    flag: '--auto-disalarm [yes]',
    help: 'end the alarm NOSPACE at the end, if there is room again',
    ...off,
  },
  disalarmThreshold: {
    flag: '--disalarm-threshold <share>',
    help: 'share of the quota up to which there is room (0.9)',
    read: share,
    default: '0.9',
  },
  etcdStorageQuotaBytes: {
    flag: '--etcd-storage-quota-bytes <bytes>',
    help: 'the quota to take for the rule; without it that of the members',
    read: wholeBytes,
  },
  excludeLocalhost: {
    flag: '--exclude-localhost [yes]',
    help: 'with --cluster, leave out members that only name a loopback address',
    ...off,
  },
  skipHealthcheckClusterEndpoints: {
    flag: '--skip-healthcheck-cluster-endpoints [yes]',
    help: 'look only at the given endpoints, not at the other members',
    ...off,
  },
  keepaliveTime: {
    flag: '--keepalive-time <duration>',
    help: 'how often a member is pinged while it defragments, 10s at least',
    read: milliseconds,
    default: '10s',
  },
  keepaliveTimeout: {
    flag: '--keepalive-timeout <duration>',
    help: 'how long it may take to answer that (6s)',
    read: milliseconds,
    default: '6s',
  },
  insecureTransport: {
    flag: '--insecure-transport [yes]',
    help: 'false: endpoints without a scheme are asked by TLS',
    ...on,
  },
  insecureDiscovery: { flag: '--insecure-discovery [yes]', help: 'false: SRV records without TLS are left out', ...on },
} as const satisfies Record<string, DefragRow>;

type DefragRow = GivenRow & { readonly flag: string };
type DefragKey = keyof typeof rows;

/** Their values as commander gives them. */
export type DefragFlags = { readonly [Key in DefragKey]?: string | boolean | undefined };
export type DefragSettings = { readonly [Key in DefragKey]: ValueOf<(typeof rows)[Key]> };

export function addDefragFlags(command: Command): Command {
  for (const { flag, help } of Object.values(rows)) command.option(flag, help);
  return command;
}

/** From the flag, the variable of etcd-defrag, or the default. */
export function readDefragSettings(flags: DefragFlags, env: Environment): DefragSettings {
  const read = Object.entries(rows).map(([key, row]: [string, DefragRow]) => {
    const flag = row.flag.split(' ')[0] ?? '';
    const variable = defragVariables + flag.slice(2).replaceAll('-', '_').toUpperCase();
    const given = flags[key as DefragKey];
    const text = given === undefined ? (variableIn(env, variable) ?? row.default) : String(given);
    const from = given === undefined ? variable : flag;
    return [key, text === undefined || row.read === undefined ? text : row.read(from)(text)];
  });
  return Object.fromEntries(read) as DefragSettings;
}
