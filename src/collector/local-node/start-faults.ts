import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { FileFailure } from '../../etcd/discovery/candidate.ts';
import { existsOnHost } from '../../etcd/discovery/host-files.ts';
import { listSettingUses } from '../../etcd/discovery/next-start.ts';
import { listOtherManifests } from '../../etcd/discovery/settings-drift.ts';
import { readUnit } from '../../etcd/discovery/systemd/read-unit.ts';
import { readHostYaml } from '../../etcd/discovery/yaml-values.ts';
import { findClosedData } from '../../etcd/host/data-access.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { isPresent } from '../../model/core/step.ts';
import { findRejectedValues, type RejectedValue } from '../../model/releases/rejected-values.ts';
import {
  findInvalidValues,
  findUnknownFlags,
  findWrongTexts,
  findWrongTypes,
} from '../../model/releases/setting-faults.ts';
import type { FaultFact } from '../../model/sample/fault-facts.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { toVariableName } from '../../model/sample/next-start.ts';
import { isRecord } from '../../util/json.ts';
import { findAddressFaults } from './address-faults.ts';
import { findDataFaults } from './data-faults.ts';
import { readSupervisorConfig } from './pending-settings.ts';
import {
  areSettingsProven,
  canJudgePath,
  hasChangedSince,
  isExpandedLater,
  isGenerated,
  type StartContext,
  withSettings,
} from './start-context.ts';
import { findExpiredCertificates, findTlsFaults, listTlsFiles } from './tls-faults.ts';

/**
 * Would etcd start from these files, rejoin and serve the node's client? Returns the reasons against it. Whatever
 * cannot be seen or is not known gives no fault. Call it inside `runDeferredReads`.
 */
export function findStartFaults(read: StartContext): readonly StartFault[] {
  const isProven = areSettingsProven(read);
  // Where unchanged files disagree with the process, etcdoc has misread them.
  const context = isProven ? withSettings(read, read.process?.differing ?? {}) : read;
  return [
    ...findUnitFaults(context),
    ...(isProven ? [] : findSettingFaults(context)),
    ...findPendingFaults(context),
    ...findHostFaults(context).map(
      (fault): StartFault => (isGenerated(context.launch) ? { ...fault, answer: 'unknown' } : fault),
    ),
    ...findUserFaults(context),
    ...findDataFaults(context),
  ].filter(({ effect }) => effect !== 'peers' || context.hasPeers);
}

/** TLS files that a working etcd has loaded can only expire, so no private key has to be read. */
function findHostFaults(context: StartContext): readonly StartFault[] {
  const isTlsProven = areSettingsProven(context) && !context.changes.hasNewTls && !context.isApiServerFailing;
  return [
    ...(isTlsProven ? [] : findTlsFaults(context)),
    ...findExpiredCertificates(context),
    ...findAddressFaults(context),
  ];
}

function findUnitFaults(context: StartContext): readonly StartFault[] {
  const { host, launch, process } = context;
  const { manifest = '', startingUnit } = getDistributionProfile(launch.id);
  if (launch.id === 'kubeadm' && launch.path !== manifest)
    return [{ effect: 'exit', answer: 'no', fact: { kind: 'manifest-moved', manifest, file: launch.path } }];
  // While etcd runs, the gate has a condition of its own for these.
  const [stray] = process ? [] : listOtherManifests(host, launch);
  if (stray !== undefined) {
    const fact: FaultFact = { kind: 'stray-manifest', file: stray, manifest: basename(launch.path) };
    return [{ effect: 'exit', answer: 'unknown', fact }];
  }
  const unit = launch.unit ?? (startingUnit === undefined ? undefined : readUnit(host, `${startingUnit}.service`));
  return [unit?.missingFile, launch.unit ? launch.program : unit?.programs.at(-1)].flatMap((path) => {
    if (path === undefined || !canJudgePath(context, path) || ((host.stat(path)?.mode ?? 0) & 0o111) !== 0) return [];
    if (!hasChangedSince(host, path, process?.startedAt ?? 0)) return [];
    const kind = existsOnHost(host, path) ? 'not-executable' : 'file-missing';
    // A supervisor that is still running does not need its files to start etcd.
    const effect = process || launch.unit ? 'exit' : 'supervisor';
    return { effect, answer: 'no', fact: { kind, file: path, config: unit?.path ?? '' } };
  });
}

const toFault = (setting: string, config: string, { problem, fix, value = '' }: RejectedValue): StartFault => ({
  effect: 'exit',
  answer: 'no',
  fact: { kind: 'rejected-setting', setting, config, problem, fix, value },
});

function findSettingFaults({ host, launch, version, process }: StartContext): readonly StartFault[] {
  // K3s never starts etcd from the config of its last run.
  if (launch.id === 'k3s') return [];
  const { flags = {}, environment = {}, configFile, config } = launch.server.sources ?? {};
  const variables = filterSettings(environment, (_, value) => value !== '');
  const values = filterSettings(configFile ?? { ...variables, ...flags }, (_, value) => !isExpandedLater(value));
  const newValues = filterSettings(values, (name, value) => process?.given[name] !== value);
  const yaml = config && readHostYaml(host, config.path);
  // A vendor's build can have flags of its own, and a wrapper such as ionice has its own too.
  const isWrapped = launch.program !== undefined && launch.unit?.args[0] !== launch.program;
  const newFlags = filterSettings(flags, (name) => !isWrapped && process?.given[name] === undefined);
  const conflicts = Object.keys(configFile ? {} : flags).filter((name) => name in variables && name !== 'config-file');
  const rejected: RejectedValue[] = [
    ...findUnknownFlags(newFlags, version),
    ...conflicts.map(
      (name): RejectedValue => ({ name, problem: `also set as ${toVariableName(name)}`, fix: 'keep-one' }),
    ),
    ...(yaml?.state === 'value' && isRecord(yaml.value) ? findWrongTypes(yaml.value, version) : []),
    ...(yaml === undefined ? findWrongTexts(newValues, version) : []),
    ...findInvalidValues(values).filter(({ name }) => name in newValues || 'heartbeat-interval' in newValues),
    ...(version ? findRejectedValues({ values, isConfigFile: !!config, nullKeys: config?.nullKeys }, version) : []),
  ];
  if (!config && values['listen-client-urls'] && !{ ...variables, ...flags }['advertise-client-urls'] && !values.proxy)
    rejected.push({ name: 'listen-client-urls', problem: 'set without advertise-client-urls', fix: 'set-both' });
  return rejected.map((value) => {
    const { kind = config ? 'config-key' : 'flag', file = launch.path } = listSettingUses(launch, value.name)[0] ?? {};
    const spellings = { flag: `--${value.name}`, variable: toVariableName(value.name), 'config-key': value.name };
    return toFault(spellings[kind], file, value);
  });
}

const filterSettings = (settings: Readonly<Record<string, string>>, test: (name: string, value: string) => boolean) =>
  Object.fromEntries(Object.entries(settings).filter(([name, value]) => test(name, value)));

/** Merges the settings that a distribution will generate into those of its last start, and checks the result. */
function findPendingFaults(context: StartContext): readonly StartFault[] {
  const { host, launch, version, process, changes } = context;
  const config = process?.isWorking && changes.supervisor.length === 0 ? undefined : readSupervisorConfig(host, launch);
  if (config?.failure !== undefined) return [toUnreadableFault(config.failure)];
  const pending =
    config?.settings.filter(({ name, value }) => !process || launch.server.settings[name] !== value) ?? [];
  if (config === undefined || pending.length === 0) return [];
  const values = Object.fromEntries(pending.map(({ name, value }) => [name, value]));
  const rejected = config.reject(values, version).flatMap((value) => {
    // A longer heartbeat interval can make the election timeout invalid.
    const names = [value.name, value.name.replace('election-timeout', 'heartbeat-interval')];
    const [setting] = names.flatMap((name) => pending.findLast((one) => one.name === name) ?? []);
    return setting === undefined ? [] : toFault(setting.key.replace(setting.name, value.name), setting.file, value);
  });
  const edited = pending.filter(({ name, value }) => launch.server.settings[name] !== value);
  if (rejected.length > 0 || edited.length === 0) return rejected;
  const listFaults = (one: StartContext) => [...findHostFaults(one), ...findDataFaults(one)];
  const known = listFaults(context);
  const source = {
    files: [...new Set(edited.map(({ file }) => file))],
    keys: [...new Set(edited.map(({ key }) => key))],
  };
  return listFaults({ ...withSettings(context, values), changes: { ...changes, hasNewSettings: true } })
    .filter(({ fact }) => !known.some((fault) => isDeepStrictEqual(fault.fact, fact)))
    .map((fault) => ({ ...fault, pending: source }));
}

/** The fault is not certain, because etcd's parser counts, and not etcdoc's. */
export const toUnreadableFault = (failure: FileFailure): StartFault => ({
  effect: 'exit',
  answer: 'unknown',
  fact: { kind: 'unreadable', ...failure },
});

function findUserFaults(context: StartContext): readonly StartFault[] {
  const { host, launch, process } = context;
  const user = launch.program && launch.unit?.user;
  if (!user || (process && process.pid === undefined)) return [];
  const accounts = host.text('/etc/passwd');
  const entry = accounts?.split('\n').find((line) => line.startsWith(`${user}:`));
  const uid = Number(entry?.split(':')[2] ?? user);
  if (!Number.isNaN(uid)) return findAccessFaults(context, user, uid);
  // A directory service can have users that /etc/passwd lacks.
  const sources = /^passwd:([^#\n]*)/m.exec(host.text('/etc/nsswitch.conf') ?? '')?.[1] ?? 'files';
  const isLocal = accounts !== undefined && /^(?:\s*(?:files|systemd))+\s*$/.test(sources);
  if (!isLocal || (areSettingsProven(context) && !hasChangedSince(host, '/etc/passwd', process?.startedAt ?? 0)))
    return [];
  return [{ effect: 'exit', answer: 'no', fact: { kind: 'unknown-user', user, unit: launch.unit?.name ?? '' } }];
}

/** `watchStartFiles` checks the data for the user of the running process. */
function findAccessFaults({ host, launch, process, changes }: StartContext, user: string, uid: number): StartFault[] {
  const { settings } = launch.server;
  const owner = host.stat(`/proc/${process?.pid}`)?.uid;
  if (uid === 0 || owner === undefined) return [];
  if (owner !== uid) {
    // If the unit is unchanged, its user does not apply, as with a user namespace.
    const { 'data-dir': dataDir, 'wal-dir': walDir } = settings;
    const data =
      changes.hasNewSettings && dataDir && findClosedData(host, { dataDir, walDir: walDir || undefined }, { uid });
    if (!data) return [];
    // The fault is not certain, because a unit can change the owner before it starts etcd.
    return [
      {
        effect: 'exit',
        answer: 'unknown',
        fact: { kind: 'closed-data', file: data.file, user, dataDir: data.dataDir },
      },
    ];
  }
  // Groups and ACLs show in the group bits, so a file without those is closed to all but its owner.
  const closed = [launch.configFile, ...listTlsFiles(settings)].filter(isPresent).find((path) => {
    const stat = host.stat(path);
    return (
      stat !== undefined &&
      stat.uid !== uid &&
      (stat.mode & 0o044) === 0 &&
      hasChangedSince(host, path, process?.startedAt ?? 0)
    );
  });
  return closed === undefined
    ? []
    : [{ effect: 'exit', answer: 'no', fact: { kind: 'closed-file', file: closed, user } }];
}
