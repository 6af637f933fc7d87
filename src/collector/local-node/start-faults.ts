import { dirname } from 'node:path';
import { findRejectedValues, type RejectedValue } from '../../model/checks/config/rejected-values.ts';
import {
  findInvalidValues,
  findUnknownFlags,
  findWrongTexts,
  findWrongTypes,
} from '../../model/checks/config/setting-faults.ts';
import { isPresent } from '../../model/core/step.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { toVariableName } from '../../model/sample/next-start.ts';
import { isRecord } from '../../util/json.ts';
import { listEtcdArgValues, readRancherSettings } from '../discovery/distributions/rancher.ts';
import { existsOnHost } from '../discovery/host-files.ts';
import { listSettingUses } from '../discovery/next-start.ts';
import { readHostYaml } from '../discovery/yaml-values.ts';
import { findAddressFaults } from './address-faults.ts';
import { findDataFaults } from './data-faults.ts';
import { canJudgePath, isExpandedLater, isGenerated, type StartContext } from './start-context.ts';
import { findTlsFaults, listTlsFiles } from './tls-faults.ts';

/**
 * Would etcd start from these files, rejoin and serve the node's client? Returns the reasons against it. Whatever
 * cannot be seen or is not known gives no fault. Call it inside `runDeferredReads`.
 */
export function findStartFaults(context: StartContext): readonly StartFault[] {
  const isProven = areFilesProven(context);
  const generated = [...(isProven ? [] : findTlsFaults(context)), ...findAddressFaults(context)];
  return [
    ...findUnitFaults(context),
    ...(isProven ? [] : findSettingFaults(context)),
    ...findRancherFaults(context),
    ...generated.map((fault): StartFault => (isGenerated(context.launch) ? { ...fault, doubt: 'possible' } : fault)),
    ...findAccessFaults(context),
    ...findDataFaults(context),
  ].filter(({ effect }) => effect !== 'peers' || context.hasPeers);
}

/** A working etcd that started from these very files outweighs any rule, and no private key has to be read. */
function areFilesProven({ host, launch, process }: StartContext): boolean {
  if (!process?.isProven) return false;
  const { path, configFile, unit, variableSources, server } = launch;
  const sources = [path, configFile, ...variableSources.map(({ file }) => file)];
  const isOld = (file: string) => (host.stat(file)?.ctimeMs ?? Number.POSITIVE_INFINITY) < process.startedAt;
  // Replacing a symlink changes only its directory.
  const tlsPaths = listTlsFiles(server.settings).flatMap((file) => [file, dirname(file)]);
  return [...sources, ...(unit?.files ?? []), ...tlsPaths].filter(isPresent).every(isOld);
}

/** Once etcd is down, systemd's own message names these files. */
function findUnitFaults(context: StartContext): readonly StartFault[] {
  const { host, launch, process } = context;
  const { unit, program } = launch;
  return [unit?.missingFile, program].flatMap((path) => {
    if (path === undefined || !canJudgePath(context, path) || ((host.stat(path)?.mode ?? 0) & 0o111) !== 0) return [];
    if (!process || ((host.stat(path) ?? host.stat(dirname(path)))?.ctimeMs ?? Date.now()) < process.startedAt)
      return [];
    const problem = existsOnHost(host, path) ? 'is not executable' : 'does not exist';
    return { effect: 'exit', text: `${path} ${problem}`, remedy: `Restore that file, or correct ${unit?.path}` };
  });
}

const toFault = (setting: string, file: string, { problem, remedy }: RejectedValue): StartFault => ({
  effect: 'exit',
  text: `${setting} in ${file} is ${problem}`,
  remedy: `Edit ${setting} in ${file}: ${remedy}`,
});

function findSettingFaults({ host, launch, version, process }: StartContext): readonly StartFault[] {
  // K3s never starts etcd from the config of its last run.
  if (launch.id === 'k3s') return [];
  const { flags = {}, environment = {}, configFile, config } = launch.server.sources ?? {};
  const variables = filterSettings(environment, (_, value) => value !== '');
  const values = filterSettings(configFile ?? { ...variables, ...flags }, (_, value) => !isExpandedLater(value));
  const yaml = config && readHostYaml(host, config.path);
  // A vendor's build can have flags of its own, and a wrapper such as ionice has its own too.
  const isWrapped = launch.program !== undefined && launch.unit?.args[0] !== launch.program;
  const newFlags = filterSettings(flags, (name) => !isWrapped && process?.flags[name] === undefined);
  const conflicts = Object.keys(configFile ? {} : flags).filter((name) => name in variables && name !== 'config-file');
  const rejected = [
    ...findUnknownFlags(newFlags, version),
    ...conflicts.map((name) => ({ name, problem: `also set as ${toVariableName(name)}`, remedy: 'keep only one' })),
    ...(yaml?.state === 'value' && isRecord(yaml.value) ? findWrongTypes(yaml.value, version) : []),
    ...(yaml === undefined ? findWrongTexts(values, version) : []),
    ...findInvalidValues(values),
    ...(version ? findRejectedValues({ values, isConfigFile: !!config, nullKeys: config?.nullKeys }, version) : []),
  ];
  if (!config && values['listen-client-urls'] && !{ ...variables, ...flags }['advertise-client-urls'] && !values.proxy)
    rejected.push({ name: 'listen-client-urls', problem: 'set without advertise-client-urls', remedy: 'set both' });
  return rejected.map((value) => {
    const { kind = config ? 'config-key' : 'flag', file = launch.path } = listSettingUses(launch, value.name)[0] ?? {};
    const spellings = { flag: `--${value.name}`, variable: toVariableName(value.name), 'config-key': value.name };
    return toFault(spellings[kind], file, value);
  });
}

const filterSettings = (settings: Readonly<Record<string, string>>, test: (name: string, value: string) => boolean) =>
  Object.fromEntries(Object.entries(settings).filter(([name, value]) => test(name, value)));

/** RKE2 and K3s guess the type of each `etcd-arg` from its text. How they write a duration depends on the release. */
function findRancherFaults({ host, launch, version }: StartContext): readonly StartFault[] {
  if (launch.id !== 'rke2' && launch.id !== 'k3s') return [];
  const rancher = readRancherSettings(host, launch.id);
  const outcome = rancher.failure?.outcome;
  if (outcome?.state === 'unusable') return [toUnreadableFault(outcome.reason)];
  const args = listEtcdArgValues(rancher);
  const texts = Object.fromEntries(args.map(({ name, value }) => [name, value]));
  const typed = args.flatMap(({ name, value }) => {
    if (/^[+-]?\d+$/.test(value)) return [[name, Number(value)] as const];
    if (/^\[|^$/.test(value) || (/\d[mun]?[smh]$/.test(value) && !/^(?:heartbeat|election)/.test(name))) return [];
    return [[name, /^(?:true|false)$/i.test(value) || value] as readonly [string, unknown]];
  });
  return [
    ...findWrongTypes(Object.fromEntries(typed), version),
    ...findInvalidValues({ ...launch.server.settings, ...texts }),
  ].flatMap((value) => {
    const arg = args.find(({ name }) => name.replace('heartbeat-interval', 'election-timeout') === value.name);
    const file = (args.find(({ name }) => name === value.name) ?? arg)?.file;
    return file === undefined ? [] : toFault(`etcd-arg ${value.name}`, file, value);
  });
}

/** etcdoc's parser is not the one that counts, so this is not certain. */
export const toUnreadableFault = (text: string): StartFault => ({
  effect: 'exit',
  doubt: 'possible',
  text,
  remedy: 'Correct or restore that file',
});

/** Groups and ACLs show in the group bits, so a file without those is closed to all but its owner. */
function findAccessFaults({ host, launch, process }: StartContext): readonly StartFault[] {
  const user = launch.program && launch.unit?.user;
  if (!user || process?.pid === undefined) return [];
  const entry = (host.text('/etc/passwd') ?? '').split('\n').find((line) => line.startsWith(`${user}:`));
  const uid = Number(entry?.split(':')[2] ?? user);
  const { settings } = launch.server;
  const data = ['', '/member', '/member/wal', '/member/snap/db'].map((path) => `${settings['data-dir']}${path}`);
  // A process with another owner shows that the unit's user does not apply, as with a user namespace.
  const owner = host.stat(`/proc/${process.pid}`)?.uid;
  const closed = [launch.configFile, ...listTlsFiles(settings), ...data].filter(isPresent).find((path) => {
    const stat = uid > 0 && owner === uid ? host.stat(path) : undefined;
    return stat !== undefined && stat.uid !== uid && (stat.mode & 0o044) === 0;
  });
  if (closed === undefined) return [];
  const remedy = `Make ${user} the owner of ${data.includes(closed) ? `everything in ${data[0]}` : closed}`;
  return [{ effect: 'exit', text: `${closed} is not readable by etcd's user ${user}`, remedy }];
}
