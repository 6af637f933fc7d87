import { allSettings, type SettingDefinition } from '../../src/cli/options/settings.ts';
import { outputIds } from '../../src/daemon/outputs/outputs.ts';
import { metricIds, metricRegistry } from '../../src/model/metrics/registry.ts';
import { formatDefaultView } from '../../src/ui/saved-view.ts';
import { formatValue } from '../../src/util/format.ts';

const groups = Map.groupBy(Object.values<SettingDefinition>(allSettings), ({ config }) => config.split('.')[0] ?? '');

const head = `# The etcdoc config file. Every key is commented out, so the defaults apply.
# To set a key, uncomment its line and the line of its section. Flags and environment variables take precedence: see etcdoc(1).
#
# This file is world-readable. Do not put passwords in it.`;

/** Renders the installed /etc/etcdoc/config.yaml. Every line is commented out, and is valid without its leading #. */
export function configExample(): string {
  const settingLines = [...groups].flatMap(([group, definitions]) => [
    '',
    `#${group}:`,
    ...definitions.flatMap((definition) => [`#  # ${describeSetting(definition)}`, `#  ${formatKeyValue(definition)}`]),
  ]);
  const thresholdLines = metricIds.flatMap((id) => {
    const { levels, unit } = metricRegistry[id];
    if (levels === undefined) return [];
    const [warning, critical] = [levels.warning, levels.critical];
    const formatted = [warning, critical].flatMap((threshold) =>
      threshold === undefined ? [] : formatValue(threshold, unit),
    );
    const definedLevels = Object.entries({ warning, critical }).filter(([, threshold]) => threshold !== undefined);
    return `#    ${id}: { ${definedLevels.map(([name, threshold]) => `${name}: ${threshold}`).join(', ')} }  # ${formatted.join(', ')}`;
  });
  return `${[
    head,
    ...settingLines,
    '',
    `# To send alerts to ${outputIds.join(', ')}, add keys under serve:. See docs/reference/config.md.`,
    '',
    '# Warning and critical thresholds, in seconds, bytes or ratios.',
    '# For other metrics, alert delays and custom metrics, see docs/reference/config.md.',
    '#thresholds:',
    '#  metrics:',
    ...thresholdLines,
    '',
    '# The layout of etcdoc top. Press V in top to print these lines for the current layout.',
    ...formatDefaultView(),
  ].join('\n')}\n`;
}

function describeSetting({
  flag = '',
  config,
  configType,
  help,
  default: defaultValue = '',
}: SettingDefinition): string {
  const text = help.replace('DEFAULT', defaultValue);
  if (typeof configType === 'object') return `${text}: ${configType.join(', ')}`;
  // The help text describes the negated flag, but the config key is positive.
  return flag.startsWith('--no-') && !config.includes('.no_') ? `false: ${text}` : text;
}

function formatKeyValue({ config, flag = '', configType, default: defaultValue }: SettingDefinition): string {
  const key = config.split('.')[1];
  if (typeof configType === 'object') return `${key}: ${defaultValue ?? configType[0]}`;
  const isSwitch = !flag.includes(' ');
  const value = defaultValue ?? toPlaceholder(flag);
  return `${key}: ${isSwitch ? value : JSON.stringify(value)}`;
}

/** `FILE` for `--cacert <file>`. */
const toPlaceholder = (flag: string) => (/<(.*)>/.exec(flag)?.[1] ?? '').toUpperCase();
