import { dirname, join } from 'node:path';
import { readRancherSettings } from '../../../etcd/discovery/distributions/rancher.ts';
import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import { openHost } from '../../../etcd/discovery/host-files.ts';
import { canSeePath } from '../../../etcd/discovery/visibility.ts';
import { getBackupLocations } from '../../../model/commands/distributions.ts';
import { parseDuration } from '../../../util/duration.ts';
import { getOwn } from '../../../util/json.ts';
import { shorten } from '../../../util/shorten.ts';
import { hourMs } from '../../../util/time.ts';
import type { HostContext } from '../diagnostic.ts';

/** The snapshot settings of K3s or RKE2. S3 credentials are never read. */
export type BackupSettings = {
  readonly directory?: string | undefined;
  /** A cron expression. Undefined if scheduled snapshots are disabled. */
  readonly schedule?: string | undefined;
  /** The retention count. */
  readonly kept: string;
  /** Undefined if S3 is disabled, and '' if the config names no bucket. */
  readonly bucket?: string | undefined;
};

const defaultSchedule = '0 */12 * * *';
/** Long enough to contain consecutive runs of a monthly schedule. */
const searchedHours = 24 * 70;

/** Returns undefined for other distributions, or if the config is unreadable or not visible. */
export function readBackupSettings(location: EtcdLocation): BackupSettings | undefined {
  const { root, distribution } = location;
  if ((distribution !== 'k3s' && distribution !== 'rke2') || findInvisibleConfig(location)) return undefined;
  const { settings, failure } = readRancherSettings(openHost(root), distribution);
  if (failure !== undefined) return undefined;
  const get = (name: string) => (settings[name] ? shorten(settings[name]) : undefined);
  return {
    directory: get('etcd-snapshot-dir'),
    schedule:
      get('etcd-disable-snapshots') === 'true' ? undefined : (get('etcd-snapshot-schedule-cron') ?? defaultSchedule),
    kept: get('etcd-snapshot-retention') ?? '5',
    bucket: get('etcd-s3') === 'true' ? (get('etcd-s3-bucket') ?? '') : undefined,
  };
}

/** Returns the config directory of K3s or RKE2 if it is not visible. It can name another directory, or S3. */
export function findInvisibleConfig({ root, distribution, visibility }: EtcdLocation): string | undefined {
  if (distribution !== 'k3s' && distribution !== 'rke2') return undefined;
  const directory = join(root, '/etc/rancher', distribution);
  return canSeePath(visibility, join(directory, 'config.yaml')) ? undefined : directory;
}

/** `isDedicated` means that the directories hold only etcd backups. */
export function listBackupDirs(
  { location, backups }: Pick<HostContext, 'location' | 'backups'>,
  settings?: BackupSettings,
) {
  if (backups !== undefined) return { directories: [backups], isDedicated: true };
  const host = openHost(location.root);
  if (settings?.directory !== undefined) return { directories: [host.path(settings.directory)], isDedicated: true };
  const { directories, siblingDirectory } = getBackupLocations(location.distribution);
  if (siblingDirectory !== undefined)
    return { directories: [join(dirname(getDataDir(location)), siblingDirectory)], isDedicated: true };
  // When etcdctl runs in etcd's pod, the data directory is the only place it can write to.
  const dataDirs = location.dataDir === undefined ? [] : [location.dataDir];
  return { directories: [...directories.map(host.path), ...dataDirs], isDedicated: false };
}

/** Falls back to the default of K3s and RKE2, whose snapshots remain even if etcd cannot be discovered. */
const getDataDir = ({ root, dataDir, distribution }: EtcdLocation): string =>
  dataDir ?? openHost(root).path(`/var/lib/rancher/${distribution}/server/db/etcd`);

/** The longest time between two scheduled snapshots in seconds, if it is known. */
export const findScheduleGap = (settings: BackupSettings | undefined): number | undefined =>
  settings?.schedule === undefined ? undefined : findMaxCronGap(settings.schedule);

const cronMacros: Readonly<Record<string, string>> = {
  '@hourly': '0 * * * *',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@weekly': '0 0 * * 0',
  '@monthly': '0 0 1 * *',
};

/** The longest gap between two cron runs in seconds, accurate to an hour. Undefined if it cannot be determined. */
export function findMaxCronGap(expression: string): number | undefined {
  const schedule = normalizeCron(expression);
  if (!schedule.startsWith('@every ')) return findMaxFieldGap(schedule);
  const ms = parseDuration(schedule.slice('@every '.length)) ?? 0;
  return ms > 0 && ms <= searchedHours * hourMs ? ms / 1000 : undefined;
}

const weekdayNames = 'sun mon tue wed thu fri sat'.split(' ');
const monthNames = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');

/** Drops the time zone, and replaces `?` and the names of weekdays and months. */
const normalizeCron = (expression: string): string =>
  expression
    .replace(/^(?:CRON_)?TZ=\S+\s+/, '')
    .replaceAll('?', '*')
    .toLowerCase()
    .replace(/\b[a-z]{3}\b/g, (name) => {
      if (weekdayNames.includes(name)) return `${weekdayNames.indexOf(name)}`;
      return monthNames.includes(name) ? `${monthNames.indexOf(name) + 1}` : name;
    });

function findMaxFieldGap(schedule: string): number | undefined {
  const [minute, hour, day, month, weekday, extra] = (getOwn(cronMacros, schedule) ?? schedule).trim().split(/\s+/);
  if (minute === undefined || weekday === undefined || extra !== undefined) return undefined;
  const hours = parseField(hour, 0, 23);
  const [days, months, weekdays] = [parseField(day, 1, 31), parseField(month, 1, 12), parseField(weekday, 0, 7)];
  if (!hours || !days || !months || !weekdays) return undefined;
  // If both day fields are restricted, cron runs when either matches.
  const isEither = day !== '*' && weekday !== '*';
  const isScheduled = (time: Date) => {
    if (!hours.has(time.getUTCHours()) || !months.has(time.getUTCMonth() + 1)) return false;
    const isDay = days.has(time.getUTCDate());
    const isWeekday = weekdays.has(time.getUTCDay()) || (time.getUTCDay() === 0 && weekdays.has(7));
    return isEither ? isDay || isWeekday : isDay && isWeekday;
  };
  let last: number | undefined;
  let maxGap: number | undefined;
  for (let offset = 0; offset < searchedHours; offset += 1) {
    if (!isScheduled(new Date(offset * hourMs))) continue;
    if (last !== undefined) maxGap = Math.max(maxGap ?? 0, offset - last);
    last = offset;
  }
  return maxGap === undefined ? undefined : maxGap * 3600;
}

/** Expands `*`, `5`, `1-5`, steps such as `0-12/3`, and lists of these. Returns undefined for any other syntax. */
function parseField(field: string | undefined, from: number, to: number): ReadonlySet<number> | undefined {
  const values = new Set<number>();
  for (const part of (field ?? '').split(',')) {
    const [, first, last, step = '1'] = /^(?:\*|(\d+)(?:-(\d+))?)(?:\/(\d+))?$/.exec(part) ?? [];
    if (!/^[\d*]/.test(part) || Number(step) === 0 || (first === undefined && !part.startsWith('*'))) return undefined;
    const end = last ?? (first === undefined || part.includes('/') ? to : first);
    for (let value = Number(first ?? from); value <= Math.min(to, Number(end)); value += Number(step))
      values.add(value);
  }
  return values.size === 0 ? undefined : values;
}
