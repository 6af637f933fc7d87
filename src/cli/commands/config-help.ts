import { Command } from 'commander';
import { outputIds } from '../../daemon/outputs/outputs.ts';
import { checks, findCheckUnit, findSharedMetric } from '../../model/checks/checks.ts';
import type { Levels } from '../../model/metrics/registry/entry.ts';
import { metricIds, metricRegistry } from '../../model/metrics/registry.ts';
import { viewKeys, viewOptions } from '../../model/view/view-options.ts';
import { formatValue, type Unit } from '../../util/format.ts';
import { listConfigCandidates } from '../options/config-file.ts';
import { buildConfigSchema } from '../options/config-schema.ts';
import { listSchemaKeys } from '../options/config-values.ts';
import { customMetricKeyHelp } from '../options/custom-metric-schema.ts';
import { addHelp, configureHelp, type HelpList } from '../options/help.ts';
import { describeSettingHelp } from '../options/read-settings.ts';
import { allSettings, type SettingDefinition } from '../options/settings.ts';
import { parseThreshold, thresholdSyntax } from '../options/threshold-values.ts';

type Row = HelpList[1][number];

/** `etcdoc help config`, from the same tables as the schema of the file. */
export function formatConfigHelp(columns: number): string {
  const files = listConfigCandidates(undefined, { HOME: '~' }).map(({ file }) => file);
  const command = new Command('etcdoc')
    .usage('COMMAND [--config FILE]')
    .description('keys of the YAML config file')
    .helpOption(false);
  addHelp(command, {
    details: `etcdoc reads the file that --config or ETCDOC_CONFIG names, or else ${files.join(' or ')}. A flag overrides a variable, which overrides the file.`,
    examples: [
      [
        'Accept disks that have always been modest, delay one alert and disable another',
        'thresholds:',
        '  accept_modest_disks: true',
        '  checks:',
        '    member-down: { for: 5m }',
        '    learner: false',
      ],
      ['Set the cluster', 'etcd:', '  endpoints: https://10.0.0.11:2379'],
    ],
    lists: [...listSettings(), ...listThresholds(), customMetricKeys, ['view:', viewKeys.map(describeViewKey)]],
    notes: [
      'Your own warning threshold for a latency applies to every window, whatever is usual. Do not raise it to accept modest disks.',
      'A threshold without a unit is in seconds, bytes or a ratio of 1. K, M and G after a size are powers of 1024, as etcdoc prints them, and KB, MB and GB are powers of 1000.',
      `These checks have no thresholds, and take only false or for: ${checks.flatMap(({ id }) => (findCheckUnit(id) ? [] : id)).join(', ')}.`,
    ],
  });
  return command.configureHelp(configureHelp(columns)).helpInformation();
}

function listSettings(): HelpList[] {
  const schema = buildConfigSchema([]);
  const outputs = outputIds.map(
    (id): Row => [id, `alert output, with the keys ${listSchemaKeys(['serve', id], schema).join(', ')}`],
  );
  const groups = Map.groupBy(Object.values<SettingDefinition>(allSettings), ({ config }) => config.split('.')[0]);
  return [...groups].map(([group, settings]) => [
    `${group}:`,
    [...settings.map(describeSettingKey), ...(group === 'serve' ? outputs : [])],
  ]);
}

function describeSettingKey(setting: SettingDefinition): Row {
  const { flag = '', config, configType } = setting;
  const key = config.split('.')[1] ?? '';
  const text = describeSettingHelp(setting);
  if (typeof configType === 'object') return [key, `${text}: ${configType.join(', ')} (default: ${setting.default})`];
  if (flag.includes(' ')) return [key, text];
  // The help describes the flag, which can be the negation of the key.
  return [key, `${flag.startsWith('--no-') === key.startsWith('no_')}: ${text}`];
}

function listThresholds(): HelpList[] {
  const metrics = metricIds.map((id): Row => {
    const { title, unit, levels } = metricRegistry[id];
    return [id, describeThreshold(title, unit, levels)];
  });
  const ownChecks = checks.flatMap(({ id, title, levels }): Row[] => {
    const unit = findCheckUnit(id);
    const metric = findSharedMetric(id);
    if (unit === undefined) return [];
    return [[id, metric === undefined ? describeThreshold(title, unit, levels) : `same as the metric ${metric}`]];
  });
  return [
    ['thresholds:', [['accept_modest_disks', 'no notice about usual disk latency; a change still alerts']]],
    ['thresholds.metrics (each takes warning, critical and for):', metrics],
    ['thresholds.checks (each takes the same, or false):', ownChecks],
  ];
}

export function describeThreshold(title: string, unit: Unit, levels: Levels = {}): string {
  const defaults = (['warning', 'critical'] as const).flatMap((level) => {
    const value = levels[level];
    return value === undefined ? [] : `${level} ${levels.below ? 'below ' : ''}${formatExactly(value, unit)}`;
  });
  return defaults.length > 0 ? `${title} (default: ${defaults.join(', ')})` : `${title}; ${thresholdSyntax[unit].noun}`;
}

/** Falls back to the plain number if the unit would round it, so that a default can be copied into the file. */
function formatExactly(value: number, unit: Unit): string {
  const text = formatValue(value, unit);
  return parseThreshold(text, unit) === value ? text : String(value);
}

const customMetricKeys: HelpList = [
  'metrics.NAME (a custom metric, for thresholds.metrics and view):',
  customMetricKeyHelp.map(({ keys, help }) => [keys.join(', '), help]),
];

const describeViewKey = (key: (typeof viewKeys)[number]): Row => [key, viewOptions[key].help];
