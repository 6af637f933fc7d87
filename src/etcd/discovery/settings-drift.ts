import { dirname } from 'node:path';
import type { SettingDifference, SettingsDrift } from '../../model/sample/next-start.ts';
import { deferredFs } from '../../system/guarded-fs/deferred-fs.ts';
import { pathExists } from '../../system/regular-file.ts';
import { tryOr } from '../../system/try-or.ts';
import { getNested } from '../../util/json.ts';
import { shorten, shortenAll } from '../../util/shorten.ts';
import { isSameDataDir } from './discover.ts';
import { listEtcdArgValues, type RancherProduct, readRancherSettings } from './distributions/rancher.ts';
import { type EtcdSettings, readEtcdVariables } from './evaluate-settings.ts';
import type { HostFiles } from './host-files.ts';
import { type Launch, listSettingUses, type NextStart, readUnitLaunch } from './next-start.ts';
import { canShowSetting } from './unusual-start.ts';
import { readHostYaml } from './yaml-values.ts';

/** What is known about a process besides its command line and environment. */
type ProcessFacts = {
  readonly startedAt: number;
  /** Its config file, if etcdoc read that before it changed. */
  readonly loadedConfig: EtcdSettings | undefined;
  readonly reported: EtcdSettings;
  readonly newProgram: string | undefined;
};

const maxDifferences = 10;

/** Compares a running etcd with its files. Returns undefined if it has none. Call it inside `runDeferredReads`. */
export function findDrift(host: HostFiles, next: NextStart, facts: ProcessFacts): SettingsDrift | undefined {
  const { configured, running } = next;
  const { loadedConfig, newProgram } = facts;
  const product = configured?.id === 'rke2' || configured?.id === 'k3s' ? configured.id : undefined;
  const configFile = running?.configFile ?? configured?.configFile;
  if (configured?.server.sources?.flags === undefined && configFile === undefined) return undefined;
  // RKE2 and K3s rewrite etcd's config at each of their own starts, so only their own config states an intent.
  const inConfig = product
    ? compareEtcdArgs(host, product, configured?.server.settings ?? {})
    : compareConfig(configFile, running, facts);
  const inLaunch = configured && running ? compareStart(host, configured, running, facts) : [];
  const differences = [...inLaunch, ...inConfig].filter(isDifferent);
  // Replacing a symlink changes only its directory.
  const files = [...differences.map(({ file }) => file), ...(newProgram ? [dirname(newProgram)] : [])];
  const isConfigUnknown =
    configFile && !product && loadedConfig === undefined && readChangeTime(host, configFile) > facts.startedAt;
  const uncompared = isConfigUnknown ? configFile : newProgram;
  return {
    differences: differences.slice(0, maxDifferences).map(hideSecrets),
    changedAt: Math.round(Math.max(0, ...files.map((file) => readChangeTime(host, file)))),
    otherManifest: differences.length > 0 && configured ? listOtherManifests(host, configured)[0] : undefined,
    uncompared: uncompared && shorten(uncompared),
  };
}

const readChangeTime = (host: HostFiles, file: string): number => host.stat(file)?.ctimeMs ?? 0;

function compareStart(host: HostFiles, configured: Launch, running: Launch, facts: ProcessFacts): SettingDifference[] {
  const { path, unit, variableSources } = configured;
  const files = [path, ...(unit?.files ?? []), ...variableSources.map(({ file }) => file)];
  const isEdited = files.some((file) => readChangeTime(host, file) > facts.startedAt);
  // Air-gapped sites give an image the tag that kubeadm expects, so a tag counts only if the pod can be an older one.
  const canBeOld = () => unit !== undefined || isEdited || listOtherManifests(host, configured).length > 0;
  return [
    ...compareVersion(configured, facts).filter((version) => isDifferent(version) && canBeOld()),
    ...compareLaunches(configured, running, isEdited),
    ...compareVolume(configured, running),
    ...listOverridden(host, configured),
    ...listIgnoredFlags(configured),
  ];
}

/** These apply only to a member's first start, or have their own check. */
const ignoredSetting = /^(?:initial-(?:cluster|advertise)|discovery|force-new-cluster$)/;

/** A shell, the kubelet or systemd expands some values, and YAML can spell a number in several ways. */
function isDifferent({ name, configured = '', running = '' }: SettingDifference): boolean {
  if (ignoredSetting.test(name) || /[$`]/.test(configured) || running.startsWith('/run/credentials/')) return false;
  return configured !== running && (configured === '' || running === '' || Number(configured) !== Number(running));
}

function hideSecrets({ name, file, configured, running, overriddenBy }: SettingDifference): SettingDifference {
  const show = (value: string | undefined, placeholder: string) => {
    if (!value) return undefined;
    return canShowSetting(name, value) ? shorten(value) : placeholder;
  };
  return {
    name: shorten(name),
    file: shorten(file),
    configured: show(configured, 'a hidden value'),
    running: show(running, configured ? 'another value' : 'a hidden value'),
    overriddenBy: overriddenBy && shorten(overriddenBy),
  };
}

/** A digest overrides the tag of an image. A distribution's suffix, as in `3.5.16-0`, is not part of the version. */
export const readImageVersion = ({ server }: Launch): string | undefined =>
  /etcd[^/@]*:v?(3\.\d+\.\d+)[^/@]*$/.exec(server.image ?? '')?.[1];

function compareVersion(launch: Launch, { reported }: ProcessFacts): SettingDifference[] {
  const [configured, running] = [readImageVersion(launch), reported.version?.split('-')[0]];
  return configured && running ? [{ name: 'version', file: launch.path, configured, running }] : [];
}

/** Returns `path` if it is not the file that the process runs. It is never run, because etcd's user can choose it. */
export function findNewProgram(host: HostFiles, pid: number | undefined, path: string | undefined): string | undefined {
  if (host.root !== '/' || pid === undefined || !path?.startsWith('/')) return undefined;
  // The link to a file that was replaced ends with "(deleted)".
  const current = host.readLink(`/proc/${pid}/exe`);
  const realPath = tryOr(() => deferredFs.realpath(path), undefined);
  return realPath === undefined || current === undefined || current === realPath ? undefined : path;
}

/** The flags and variables as they were written. Beside a config file, etcd ignores all others. */
function listGiven({ server: { sources } }: Launch): EtcdSettings {
  const given = { ...sources?.environment, ...sources?.flags };
  if (sources?.configFile === undefined) return given;
  return given['config-file'] === undefined ? {} : { 'config-file': given['config-file'] };
}

const findFile = (launch: Launch, name: string): string =>
  listSettingUses(launch, name)[0]?.file ??
  (launch.server.sources?.flags?.[name] ? launch.flagFile : undefined) ??
  launch.path;

/** A wrapper, an image or systemd's own environment can add settings, so some differences need an edit as evidence. */
function compareLaunches(configured: Launch, running: Launch, isEdited: boolean): SettingDifference[] {
  const { isComplete, unit, program, server } = configured;
  const isLiteral = isComplete && !unit?.execStart.line.includes('${');
  if (server.sources?.flags === undefined || !(isLiteral || isEdited)) return [];
  const [wanted, actual] = isComplete
    ? [listGiven(configured), listGiven(running)]
    : [server.sources.environment ?? {}, running.server.sources?.environment ?? {}];
  // Whether a setting of the process can only have come from these files.
  const isFromFiles = (name: string) =>
    running.server.sources?.flags?.[name] ? isComplete && (!unit || program) : program && isEdited;
  // An incomplete launch can be a file that nothing reads.
  if (!isComplete && !Object.keys(wanted).some((name) => name in actual)) return [];
  const names = new Set([...Object.keys(wanted), ...Object.keys(actual).filter(isFromFiles)]);
  return [...names].map((name) => ({
    name,
    file: findFile(configured, name),
    configured: wanted[name],
    running: actual[name],
  }));
}

/** After a restore, a manifest mounts another directory at the same path in the container. */
function compareVolume({ server, path }: Launch, running: Launch): SettingDifference[] {
  const [wanted, actual] = [server.dataDir, running.server.dataDir];
  const hasSameFlag = server.sources?.flags?.['data-dir'] === running.server.sources?.flags?.['data-dir'];
  if (server.image === undefined || wanted === undefined || actual === undefined || !hasSameFlag) return [];
  if (isSameDataDir(wanted, actual) || ![wanted, actual].every((directory) => pathExists(`${directory}/member`)))
    return [];
  return [{ name: 'data-dir', file: path, configured: server.settings['data-dir'], running: 'another directory' }];
}

/**
 * Finds edits that have no effect because of a drop-in. Overriding is what a drop-in is for, so the losing file must be
 * the newer one. The defaults of a package or of the unit itself do not count.
 */
function listOverridden(host: HostFiles, configured: Launch): SettingDifference[] {
  const { unit, program } = configured;
  const dropIns = unit?.files.slice(1) ?? [];
  const base =
    unit && program && dropIns.length > 0 ? readUnitLaunch(host, unit.name, { withDropIns: false }) : undefined;
  if (unit === undefined || base === undefined) return [];
  const variables = [
    ...base.variableSources.filter(({ isEnvFile }) => isEnvFile && base.configFile === undefined),
    ...unit.variableSources.filter(({ file }) => dropIns.includes(file)),
  ].map(({ file, variables }) => ({ file, settings: readEtcdVariables(variables) }));
  const effective = { ...configured.server.sources?.configFile, ...listGiven(configured) };
  const flags = { file: unit.path, settings: base.server.sources?.flags ?? {} };
  // A package update changes ctime, but keeps the older mtime.
  const readEditTime = (file: string) => host.stat(file)?.mtimeMs ?? 0;
  return [flags, ...variables].flatMap(({ file, settings }) =>
    Object.entries(settings).flatMap(([name, value]) => {
      const overriddenBy =
        listSettingUses(configured, name)[0]?.file ??
        dropIns.find((path) => path === unit.execStart.file) ??
        dropIns.at(-1) ??
        file;
      const isLost =
        file.startsWith('/etc/') && name !== 'config-file' && readEditTime(file) > readEditTime(overriddenBy);
      return isLost ? { name, file, configured: value, running: effective[name], overriddenBy } : [];
    }),
  );
}

/** Beside a config file, etcd ignores its other flags without an error. */
function listIgnoredFlags({ server, flagFile: file, configFile: overriddenBy, isComplete }: Launch) {
  const { sources } = server;
  if (file === undefined || overriddenBy === undefined || !isComplete) return [];
  return Object.entries(sources?.flags ?? {}).flatMap(([name, configured]) =>
    name === 'config-file' ? [] : { name, file, configured, running: sources?.configFile?.[name], overriddenBy },
  );
}

/** Both products convert durations and lists, so those count only if they are missing. */
function compareEtcdArgs(host: HostFiles, product: RancherProduct, generated: EtcdSettings): SettingDifference[] {
  if (generated.name === undefined) return [];
  return listEtcdArgValues(readRancherSettings(host, product)).flatMap(({ name, file, value }) =>
    /^(?:\d+|true|false)$/.test(value) || (generated[name] === undefined && /^\w+$/.test(value))
      ? { name, file, configured: value, running: generated[name] }
      : [],
  );
}

/** A process does not show what it read from its config file, except for the few values that it reports. */
function compareConfig(
  file: string | undefined,
  running: Launch | undefined,
  { loadedConfig: loaded, reported }: ProcessFacts,
): SettingDifference[] {
  const wanted = running?.server.sources?.configFile;
  if (file === undefined || wanted === undefined) return [];
  // Zero selects the default, which etcd then reports.
  const names = loaded
    ? Object.keys({ ...wanted, ...loaded })
    : Object.keys(reported).filter((name) => Number(wanted[name]) > 0);
  return names.map((name) => ({ name, file, configured: wanted[name], running: (loaded ?? reported)[name] }));
}

/** The kubelet reads every file whose name does not start with a dot, and runs only one pod of each name. */
export function listOtherManifests(host: HostFiles, { path, server, unit }: Launch): readonly string[] {
  if (server.image === undefined || unit !== undefined) return [];
  const readPodName = (file: string) => {
    const read = readHostYaml(host, file);
    return read.state === 'value' ? getNested(read.value, 'metadata', 'name') : undefined;
  };
  const name = readPodName(path);
  const files = host.list(dirname(path)).flatMap((file) => (file.startsWith('.') ? [] : `${dirname(path)}/${file}`));
  return shortenAll(files.filter((file) => file !== path && name !== undefined && readPodName(file) === name));
}
