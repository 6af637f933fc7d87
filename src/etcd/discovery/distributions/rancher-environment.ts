import type { ForcedStart } from '../../../model/sample/next-start.ts';
import { parseShellVariables } from '../command-line.ts';
import { existsOnHost, type HostFiles } from '../host-files.ts';
import { readProcessOwner } from '../process-owner.ts';
import { isInSameNamespace, listPids, readEnvironment, readProcessPlacement } from '../processes.ts';
import type { SystemdUnit } from '../systemd/read-unit.ts';

type Values = Readonly<Record<string, string>>;

/** The settings from one source, by the names of their flags. */
export type SettingsLayer = {
  readonly origin: Pick<ForcedStart, 'kind' | 'file' | 'isInUnit'>;
  readonly values: Values;
};

/** The settings that etcdoc reads and that have a variable, by its name without `K3S_` or `RKE2_`. */
const settingsByVariable: Values = {
  CONFIG_FILE: 'config',
  DATA_DIR: 'data-dir',
  URL: 'server',
  TOKEN: 'token',
  TOKEN_FILE: 'token-file',
  CLUSTER_RESET: 'cluster-reset',
  DATASTORE_ENDPOINT: 'datastore-endpoint',
  DATASTORE_CAFILE: 'datastore-cafile',
  DATASTORE_CERTFILE: 'datastore-certfile',
  DATASTORE_KEYFILE: 'datastore-keyfile',
};

/** Lowest priority first. The files come after the process, because they describe the next start. */
export function listEnvironmentLayers(
  host: HostFiles,
  product: string,
  unit: SystemdUnit | undefined,
): readonly SettingsLayer[] {
  if (unit === undefined && !['/etc/rancher', '/var/lib/rancher'].some((path) => existsOnHost(host, path))) return [];
  const prefix = `${product.toUpperCase()}_`;
  const toLayer = (variables: Values, file?: string, isInUnit?: boolean): SettingsLayer => {
    const entries = Object.entries(settingsByVariable).map(([name, setting]) => [setting, variables[prefix + name]]);
    const values = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
    return { origin: { kind: 'variable', file, ...(isInUnit && { isInUnit }) }, values };
  };
  const pid = findServerPid(host, product);
  // A variable that only such a process has was removed from the unit. A wrapper script can add its own.
  const isStartedByUnit = pid && unit?.args.includes('server') && readProcessPlacement(host, pid).unit === unit.name;
  const process = toLayer((pid && !isStartedByUnit && readEnvironment(host, pid, prefix)) || {});
  if (unit !== undefined)
    return [
      process,
      ...unit.variableSources.map(({ variables, file, isEnvFile }) => toLayer(variables, file, !isEnvFile)),
    ];
  // The installer writes this file for OpenRC.
  const file = `/etc/rancher/${product}/${product}.env`;
  return [process, toLayer(parseShellVariables(host.text(file) ?? ''), file)];
}

/** Any user can start a program of that name, and a server in a container has other files. */
function findServerPid(host: HostFiles, product: string): number | undefined {
  return listPids(host).find(
    (pid) =>
      host.text(`/proc/${pid}/comm`)?.startsWith(product) &&
      // The server rewrites its command line to a single argument.
      host.text(`/proc/${pid}/cmdline`)?.split(/[\0 ]/).includes('server') &&
      readProcessOwner(host, { pid, args: [product] }).trusted &&
      isInSameNamespace(host, pid, 'mnt'),
  );
}
