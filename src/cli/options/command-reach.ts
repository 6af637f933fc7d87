import { relative, resolve } from 'node:path';
import type { TlsFiles } from '../../collector/wire/connection.ts';
import { shellWord } from '../../model/commands/command-line.ts';
import type { ConnectionSettings } from '../../model/commands/etcdctl.ts';
import type { Discovered } from './discovery.ts';
import { flagName, type GivenConnection } from './read-settings.ts';
import { settings as rows, type SettingRow } from './settings.ts';
import { kindOfFlag, listOf } from './typed-text.ts';

type PlannedReach = {
  readonly endpoints: readonly string[];
  readonly tls: TlsFiles;
  /** The config file that a flag names. */
  readonly configFile: string | undefined;
};

/** What printed etcdctl commands need to reach the same cluster from any directory of the host. */
export function commandReach(
  settings: GivenConnection,
  discovered: Discovered | undefined,
  plan: PlannedReach,
): ConnectionSettings {
  const { tls } = plan;
  const { hostRoot, discoverySrv } = settings;
  const { tls: foundTls = {}, dataDir } = discovered?.found ?? {};
  const found = [...Object.values(foundTls), dataDir];
  const onHost = (path: string | undefined): string | undefined => {
    if (path === undefined) return undefined;
    // On the host itself a file that was found has no mount point in its path.
    return hostRoot !== undefined && found.includes(path) ? `/${relative(hostRoot.value, path)}` : resolve(path);
  };
  return {
    ca: onHost(tls.ca),
    cert: onHost(tls.cert),
    key: onHost(tls.key),
    dataDir: onHost(dataDir),
    insecureSkipVerify: tls.insecureSkipVerify,
    user: userToName(settings),
    srv: discoverySrv !== undefined,
    endpoints: plan.endpoints,
    envFlags: envFlags(settings, plan),
    exportedEndpoints: exportedEndpoints(settings),
  };
}

/** The flags that say which cluster it is, as they were given, with whole paths and without a password. */
function envFlags(settings: GivenConnection, { endpoints, configFile }: PlannedReach): string {
  const keys = [
    'endpoints',
    'discoverySrv',
    'discoverySrvName',
    'noExpand',
    'noNodes',
    'hostRoot',
    ...readByEtcdctl,
  ] as const;
  const words = keys.flatMap((key) => {
    const { from, value = '' } = settings[key] ?? {};
    const { flag = '' }: SettingRow = rows[key];
    if (from !== flagName(key)) return [];
    if (!flag.includes(' ')) return [from];
    const isPath = kindOfFlag(flag) === 'path';
    if (key === 'endpoints') return [from, shellWord(endpoints.join())];
    if (key === 'user') return [from, shellWord(value.split(':', 1).join())];
    return [from, shellWord(isPath ? resolve(value) : value)];
  });
  return [...words, ...(configFile === undefined ? [] : ['--config', shellWord(resolve(configFile))])].join(' ');
}

const readByEtcdctl = ['cacert', 'cert', 'key', 'insecureSkipTlsVerify', 'user'] as const;

function exportedEndpoints({ endpoints, commandTimeout, ...others }: GivenConnection): number {
  // etcdctl refuses a flag whose variable is set, and the commands that take long have this flag.
  if (endpoints?.from !== 'ETCDCTL_ENDPOINTS' || commandTimeout?.from === 'ETCDCTL_COMMAND_TIMEOUT') return 0;
  const isWhole = readByEtcdctl.every((key) => others[key]?.from.startsWith('ETCDCTL_') ?? true);
  return isWhole ? listOf(endpoints.value).length : 0;
}

/** None where the calling shell has exported user and password: `--user` with a name alone would override that password. */
function userToName({ user, password }: GivenConnection): string | undefined {
  const name = user?.value.split(':')[0];
  const exported = user?.from === 'ETCDCTL_USER' && (user.value !== name || password?.from === 'ETCDCTL_PASSWORD');
  return exported ? undefined : name;
}
