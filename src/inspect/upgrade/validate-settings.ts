import type { EtcdSettings } from '../../collector/discovery/evaluate-settings.ts';
import { type Launch, listSettingUses, type NextStart } from '../../collector/discovery/next-start.ts';
import type { UpgradeEvidence } from '../../model/maintenance/upgrade/context.ts';
import { type EffectiveSettings, findRejectedValues } from '../../model/releases/rejected-values.ts';

/**
 * Validates a member's settings as the target release would. The running process counts as well as the files, because
 * an edit does not reach systemd before a daemon-reload. `commandLine` stands in for a process that cannot be read.
 */
export function listRejectedValues(
  next: NextStart | undefined,
  commandLine: EtcdSettings | undefined,
  target: string,
): UpgradeEvidence['rejected'] {
  const launches = [...new Set([next?.launch, next?.running])].filter((launch) => launch !== undefined);
  const local = launches.flatMap((launch) =>
    findRejectedValues(toEffectiveSettings(launch), target).map((value) => {
      const { kind = 'config-key', file = launch.configFile } = listSettingUses(launch, value.name)[0] ?? {};
      return { ...value, kind, file };
    }),
  );
  if (next?.running !== undefined || commandLine === undefined || commandLine['config-file']) return local;
  const remote = findRejectedValues({ values: commandLine, isConfigFile: false }, target);
  return [...local, ...remote.map((value) => ({ ...value, kind: 'flag' as const, file: undefined }))];
}

function toEffectiveSettings({ server }: Launch): EffectiveSettings {
  const { flags, environment = {}, configFile, config } = server.sources ?? {};
  if (configFile !== undefined) {
    const empty = Object.fromEntries((config?.emptyKeys ?? []).map((key) => [key, '']));
    return { values: { ...empty, ...configFile }, isConfigFile: true, nullKeys: config?.nullKeys };
  }
  // etcd ignores an empty variable.
  const variables = Object.entries(environment).filter(([, value]) => value !== '');
  return { values: { ...Object.fromEntries(variables), ...flags }, isConfigFile: false };
}
