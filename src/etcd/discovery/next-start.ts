import { basename } from 'node:path';
import type { DistributionId } from '../../model/commands/distributions.ts';
import { type SettingKind, type SettingOrigin, toVariableName } from '../../model/sample/next-start.ts';
import { type FileFailure, getFileFailure } from './candidate.ts';
import { parseContainerRun } from './containers.ts';
import { distributionProbes, isSameDataDir } from './discover.ts';
import { probeUnit } from './distributions/host-services.ts';
import { listTrustedServers, readProcessServer } from './distributions/process.ts';
import type { EtcdServer } from './etcd-server.ts';
import { existsOnHost, type HostFiles } from './host-files.ts';
import { openProcessRoot, readEtcdProcess, readProcessPlacement } from './processes.ts';
import { isUnitMasked, readUnit, type SystemdUnit, type VariableSource } from './systemd/read-unit.ts';

/** One description of how etcd is started: a unit, a manifest, a distribution's files or the running process. */
export type Launch = {
  readonly id: DistributionId;
  readonly path: string;
  readonly server: EtcdServer;
  /** False for a wrapper script, or a file that is only known by its usual location. Either can have more settings. */
  readonly isComplete: boolean;
  readonly unit?: SystemdUnit | undefined;
  /** The etcd executable, if a unit starts it directly. */
  readonly program?: string | undefined;
  /** The file that has the command line. */
  readonly flagFile?: string | undefined;
  /** Lowest priority first. */
  readonly variableSources: readonly VariableSource[];
  /** The host path of the config file that etcd reads instead of flags and variables. */
  readonly configFile?: string | undefined;
};

export type NextStart = {
  /** The best description of the next start. */
  readonly launch: Launch;
  /** What the host's files say, even if they are incomplete. */
  readonly configured: Launch | undefined;
  readonly running: Launch | undefined;
};

/** Identifies a local etcd. `dataDir` includes the host root. */
export type NextStartQuery = {
  readonly dataDir?: string | undefined;
  readonly pid?: number | undefined;
  /** The installation that is known to be this etcd's, whatever its files say by now. */
  readonly distribution?: DistributionId | undefined;
};

/** Decides which settings a local etcd reads when it starts again. Call it inside `runDeferredReads`. */
export function readNextStart(host: HostFiles, query: NextStartQuery): NextStart | undefined {
  const running = findRunning(host, query);
  const dataDir = query.dataDir ?? running?.server.dataDir;
  // The files of a running member can already name another data directory.
  const isSame: ServerTest = (server) =>
    hasDataDir(server, dataDir) || (query.pid !== undefined && hasSameAddress(server, running?.server));
  const configured =
    findConfigured(host, isSame, query.pid ?? running?.server.pid) ??
    findFileLaunch(
      host,
      () => true,
      ['manager', 'command'],
      (id) => id === query.distribution,
    );
  if (configured?.isComplete) return { launch: configured, configured, running };
  // Whatever a wrapper adds is visible only in the process.
  const launch = running ?? configured;
  return launch && { launch, configured, running };
}

/**
 * Lists the places that give a setting a value. Beside a config file, etcd ignores flags and variables. Two results
 * are a conflict: etcd does not start with both a flag and a variable for one setting.
 */
export function listSettingUses(launch: Launch, name: string): readonly (SettingOrigin & { readonly value: string })[] {
  const { flags, environment, configFile } = launch.server.sources ?? {};
  const use = (kind: SettingKind, value: string | undefined, file: string | undefined) =>
    value === undefined ? [] : [{ kind, file, value }];
  if (configFile !== undefined) return use('config-key', configFile[name], launch.configFile);
  return [
    ...use('flag', flags?.[name], findFlagFile(launch, name)),
    ...use('variable', environment?.[name] || undefined, findVariableSource(launch, name)?.file),
  ];
}

export const findVariableSource = ({ variableSources }: Launch, name: string): VariableSource | undefined =>
  variableSources.findLast(({ variables }) => Object.hasOwn(variables, toVariableName(name)));

/** A unit can take flags from a variable, such as Debian's `$DAEMON_ARGS`. */
function findFlagFile({ unit, flagFile, variableSources }: Launch, name: string): string | undefined {
  const pattern = new RegExp(`(^|[\\s"'])--?${name}($|[\\s"'=])`);
  if (unit === undefined || pattern.test(unit.execStart.line)) return flagFile;
  const source = variableSources.findLast(({ variables }) =>
    Object.values(variables).some((text) => pattern.test(text)),
  );
  return source?.file ?? flagFile;
}

function findRunning(host: HostFiles, { dataDir, pid }: NextStartQuery): Launch | undefined {
  const given = pid === undefined ? undefined : readEtcdProcess(host, pid);
  if (pid !== undefined && given === undefined) return undefined;
  const server = given
    ? readProcessServer(host, given)
    : listTrustedServers(host).find((candidate) => hasDataDir(candidate, dataDir));
  if (server?.pid === undefined) return undefined;
  const isOnHost = openProcessRoot(host, { pid: server.pid, args: [] }) === host;
  return {
    id: 'process',
    path: `/proc/${server.pid}/cmdline`,
    server,
    isComplete: server.sources?.environment !== undefined || server.sources?.configFile !== undefined,
    variableSources: [],
    configFile: isOnHost ? server.sources?.config?.path : undefined,
  };
}

/**
 * How each distribution's file relates to a start. `manager` generates the settings from a config of its own,
 * `command` holds the whole command line, and `usual` is a file that a script or an unknown service could read.
 */
const fileRoles: Readonly<Partial<Record<DistributionId, 'manager' | 'command' | 'usual'>>> = {
  rke2: 'manager',
  k3s: 'manager',
  k0s: 'manager',
  minikube: 'command',
  kind: 'command',
  'eks-anywhere': 'command',
  kubeadm: 'command',
  'k8s-snap': 'command',
  microk8s: 'command',
  kubespray: 'usual',
  'kubespray-events': 'usual',
  etcdadm: 'usual',
  debian: 'usual',
  'red-hat': 'usual',
  'config-file': 'usual',
};

type ServerTest = (server: EtcdServer | undefined) => boolean;

/** A process that was started by hand can be in any unit, such as that of sshd. */
export function findOwnUnit(host: HostFiles, pid: number | undefined): string | undefined {
  const unit = pid === undefined ? undefined : readProcessPlacement(host, pid).unit;
  return unit?.includes('etcd') ? unit : undefined;
}

/** Whether the process uses a certificate that kubeadm has put on this host, and can be the kubelet's static pod. */
export function isKubeadmMember(host: HostFiles, running: Launch | undefined): boolean {
  const { pid, sources } = running?.server ?? {};
  const certificate = sources?.flags?.['cert-file'];
  if (pid === undefined || !certificate?.endsWith('/etcd/server.crt') || !existsOnHost(host, certificate)) return false;
  const { isPod, isInContainer } = readProcessPlacement(host, pid);
  return isPod || (certificate.startsWith('/etc/kubernetes/pki/') && !isInContainer && !findOwnUnit(host, pid));
}

function findConfigured(host: HostFiles, isSame: ServerTest, pid: number | undefined): Launch | undefined {
  const placement = pid === undefined ? undefined : readProcessPlacement(host, pid);
  const ownUnit = findOwnUnit(host, pid);
  const own = ownUnit === undefined ? undefined : readUnitLaunch(host, ownUnit);
  if (own?.isComplete) return own;
  const managed = findFileLaunch(host, isSame, ['manager', 'command']);
  if (managed !== undefined || placement?.isPod) return managed;
  // A masked unit cannot have started a process outside its cgroup.
  const isRuledOut = pid !== undefined && own === undefined && isUnitMasked(host, 'etcd.service');
  const unit = isRuledOut ? undefined : (own ?? readUnitLaunch(host, 'etcd.service'));
  if (isSame(unit?.server)) return unit;
  const usual = findFileLaunch(host, isSame, ['usual']);
  return usual ? { ...usual, unit: own?.unit } : own;
}

function findFileLaunch(
  host: HostFiles,
  isSame: ServerTest,
  roles: readonly string[],
  isWanted = (_: DistributionId) => true,
): Launch | undefined {
  for (const { id, probe } of distributionProbes) {
    const role = fileRoles[id];
    if (role === undefined || !roles.includes(role) || !isWanted(id)) continue;
    const { path, outcome } = probe(host).find((location) => isSame(location.outcome.server)) ?? {};
    const server = outcome?.server;
    if (path === undefined || server === undefined) continue;
    const { environment = {}, config } = server.sources ?? {};
    const variables = Object.fromEntries(
      Object.entries(environment).map(([name, text]) => [toVariableName(name), text]),
    );
    return {
      id,
      path,
      server,
      isComplete: role === 'command' || (role === 'manager' && config !== undefined),
      flagFile: role === 'command' ? path : undefined,
      variableSources: [{ file: path, variables, isEnvFile: role === 'usual' && id !== 'etcdadm' }],
      configFile: config?.path,
    };
  }
  return undefined;
}

/** Says what is wrong with each file that starts etcd, but is invalid or names a config that does not exist. */
export function listUnreadableLaunches(host: HostFiles, { pid }: NextStartQuery): readonly FileFailure[] {
  const unit = findOwnUnit(host, pid);
  const own = unit === undefined ? undefined : readUnit(host, unit);
  if (own?.hasUnknownSpecifier) return [];
  const locations = own
    ? [probeUnit(host, own)]
    : distributionProbes.flatMap(({ id, probe }) => ((fileRoles[id] ?? 'usual') === 'usual' ? [] : probe(host)));
  const failures = locations.flatMap(({ outcome }) => (outcome.unreadEtcd && getFileFailure(outcome)) ?? []);
  return [...new Map(failures.map((failure) => [failure.file || failure.problem, failure])).values()];
}

export function readUnitLaunch(
  host: HostFiles,
  name: string,
  { withDropIns = true }: { readonly withDropIns?: boolean | undefined } = {},
): Launch | undefined {
  const unit = readUnit(host, name, withDropIns);
  const location = unit && probeUnit(host, unit);
  const server = location?.outcome.server;
  if (unit === undefined || server === undefined) return undefined;
  const container = parseContainerRun(host, unit.args, unit.environment);
  const inContainer = container?.variableSources.map(({ file, variables }) => ({
    file: file ?? unit.execStart.file,
    variables,
    isEnvFile: file !== undefined,
  }));
  const program = container === undefined ? findEtcdProgram(host, unit) : undefined;
  return {
    id: 'systemd',
    path: location?.path ?? unit.path,
    server,
    isComplete: (container !== undefined || program !== undefined) && !unit.hasUnknownSpecifier,
    program,
    unit,
    flagFile: unit.execStart.file,
    variableSources: inContainer ?? unit.variableSources,
    configFile: server.sources?.config?.path,
  };
}

/** etcd itself is far larger. */
const maxScriptBytes = 1 << 18;

/** kubespray installs a script under the name etcd. */
function findEtcdProgram(host: HostFiles, { args }: SystemdUnit): string | undefined {
  const program = args.find((arg) => /^etcd[\d.v-]*$/.test(basename(arg)) || arg.startsWith('-'));
  if (program === undefined || program.startsWith('-')) return undefined;
  const isSmall = (host.stat(program)?.size ?? 0) < maxScriptBytes;
  return isSmall && host.text(program)?.startsWith('#!') ? undefined : program;
}

const hasDataDir = (server: EtcdServer | undefined, dataDir: string | undefined): boolean =>
  server?.dataDir !== undefined && dataDir !== undefined && isSameDataDir(server.dataDir, dataDir);

const hasSameAddress = (server: EtcdServer | undefined, other: EtcdServer | undefined): boolean =>
  ['name', 'advertise-client-urls'].every(
    (key) => server?.settings[key] && server.settings[key] === other?.settings[key],
  );
