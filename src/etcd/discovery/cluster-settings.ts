import { type SettingOrigin, toVariableName } from '../../model/sample/next-start.ts';
import { getOwn } from '../../util/json.ts';
import type { HostFiles } from './host-files.ts';
import { findVariableSource, type Launch, listSettingUses, type NextStart } from './next-start.ts';

/** `mention` is the file to name if `file` is undefined. */
type ClusterSettings = SettingOrigin & { readonly mention?: string };

const clusterNames = ['initial-cluster', 'initial-cluster-state'];
const peerUrlsName = 'initial-advertise-peer-urls';
/** etcd rejects initial-cluster together with one of these. */
const discoveryNames = ['discovery', 'discovery-srv', 'discovery-endpoints'];

/**
 * Finds where initial-cluster and initial-cluster-state must be set for etcd to use them. Sets `file` only if the
 * simple edit works there: appending two variables, replacing two lines of YAML, or changing the command line.
 */
export function locateClusterSettings(host: HostFiles, { launch, configured }: NextStart): ClusterSettings | undefined {
  if (launch.server.sources?.configFile !== undefined) {
    const { configFile } = launch;
    return toResult('config-key', configFile, {
      isEditable: configFile !== undefined && canReplaceKeys(host, launch, configFile),
    });
  }
  const uses = clusterNames.flatMap((name) => listSettingUses(launch, name));
  const [first] = [...uses, ...listSettingUses(launch, peerUrlsName)];
  if (first === undefined) return undefined;
  const isEditable = uses.every(({ kind }) => kind === first.kind) && !usesDiscovery(launch);
  if (first.kind === 'flag') {
    const isInCommand = [first, ...uses].every(({ file }) => file === launch.flagFile);
    const hasVariables = /initial-cluster(-state)?[= ]["']*\S*\$/.test(launch.unit?.execStart.line ?? '');
    return toResult('flag', first.file, {
      isEditable: isEditable && launch.isComplete && isInCommand && !hasVariables,
    });
  }
  if (configured === undefined) return toResult('variable', undefined, { isEditable: false });
  const file = findAppendableFile(host, configured, launch);
  const mention = findVariableSource(configured, 'initial-cluster') ?? findVariableSource(configured, peerUrlsName);
  return isEditable && file !== undefined
    ? toResult('variable', file, { isEditable: true })
    : toResult('variable', mention?.file, { isEditable: false });
}

function toResult(
  kind: SettingOrigin['kind'],
  file: string | undefined,
  { isEditable }: { readonly isEditable: boolean },
): ClusterSettings {
  if (isEditable || file === undefined) return { kind, file };
  return { kind, file: undefined, mention: file };
}

const usesDiscovery = (launch: Launch): boolean =>
  discoveryNames.some((name) => listSettingUses(launch, name).some(({ value }) => value !== ''));

/** The environment file with the member's peer URL, if variables at its end would reach etcd. */
function findAppendableFile(host: HostFiles, configured: Launch, launch: Launch): string | undefined {
  const { variableSources } = configured;
  const source = findVariableSource(configured, peerUrlsName);
  if (!source?.isEnvFile) return undefined;
  const isOverridden = variableSources
    .slice(variableSources.indexOf(source) + 1)
    .some(({ variables }) => clusterNames.some((name) => getOwn(variables, toVariableName(name)) !== undefined));
  // Behind a wrapper, only equal values show that the file is in use.
  const isInUse = [peerUrlsName, ...clusterNames].every(
    (name) => configured.server.settings[name] === launch.server.settings[name],
  );
  const hasUrlLine = hasPeerUrlLine(host.text(source.file) ?? '', `${toVariableName(peerUrlsName)}=`, launch);
  return !isOverridden && isInUse && hasUrlLine ? source.file : undefined;
}

/** Whether the file is one block mapping in which each of the two keys, if present, has a plain line of its own. */
function canReplaceKeys(host: HostFiles, launch: Launch, file: string): boolean {
  const text = host.text(file) ?? '';
  const lines = text.split(/\r?\n/).filter((line) => !/^\s*(#|$)/.test(line));
  const isOneMapping = lines.every(
    (line, index) => /^([\w-]+:(\s|$)|\s|- )/.test(line) || (index === 0 && line === '---'),
  );
  const isSimple = (line: string, index: number) =>
    !/^initial-cluster(-state)?:/i.test(line) ||
    (/^initial-cluster(-state)?:[^&]*$/.test(line) && !/^(\s|- )/.test(lines[index + 1] ?? ''));
  return (
    isOneMapping && lines.every(isSimple) && hasPeerUrlLine(text, `${peerUrlsName}:`, launch) && !usesDiscovery(launch)
  );
}

/** The printed edit recognizes the member's host by this line. */
function hasPeerUrlLine(text: string, prefix: string, { server }: Launch): boolean {
  const [url] = server.settings[peerUrlsName]?.split(',') ?? [];
  return Boolean(url) && text.split('\n').some((line) => line.startsWith(prefix) && line.includes(url ?? ''));
}
