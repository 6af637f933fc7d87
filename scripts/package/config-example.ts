import { type SettingRow, settings } from '../../src/cli/options/settings.ts';
import { outputIds } from '../../src/daemon/outputs/outputs.ts';
import { formatValue } from '../../src/model/basics/format.ts';
import { metricIds, registry } from '../../src/model/metrics/registry.ts';
import { usualLines } from '../../src/ui/saved-view.ts';

const groups = Map.groupBy(Object.values<SettingRow>(settings), ({ config }) => config.split('.')[0] ?? '');

const head = `# The etcdoc config file. Every key is commented out, so the defaults apply.
# To set a key, uncomment its line and the line of its section. Flags and environment variables take precedence: see etcdoc(1).
#
# This file is world-readable. Do not put passwords in it.`;

/** /etc/etcdoc/config.yaml as it is installed: comments alone, which are a valid file once each leading # is gone. */
export function configExample(): string {
  const settingLines = [...groups].flatMap(([group, rows]) => [
    '',
    `#${group}:`,
    ...rows.flatMap((row) => [`#  # ${meaning(row)}`, `#  ${keyAndValue(row)}`]),
  ]);
  const bounds = metricIds.flatMap((id) => {
    const { levels, unit } = registry[id];
    if (levels === undefined) return [];
    const [warning, critical] = [levels.warning, levels.critical];
    const shown = [warning, critical].flatMap((bound) => (bound === undefined ? [] : formatValue(bound, unit)));
    const both = Object.entries({ warning, critical }).filter(([, bound]) => bound !== undefined);
    return `#    ${id}: { ${both.map(([name, bound]) => `${name}: ${bound}`).join(', ')} }  # ${shown.join(', ')}`;
  });
  return `${[
    head,
    ...settingLines,
    '',
    `# To send alerts to ${outputIds.join(', ')}, add keys under serve:. See daemon.md in the documentation.`,
    '',
    '# Warning and critical thresholds, in seconds, bytes or ratios.',
    '# For other metrics, alert delays and custom metrics, see limits.md in the documentation.',
    '#thresholds:',
    '#  metrics:',
    ...bounds,
    '',
    '# The layout of etcdoc top. Press V in top to print these lines for the current layout.',
    ...usualLines(),
  ].join('\n')}\n`;
}

function meaning({ flag = '', config, holds, help, default: usual = '' }: SettingRow): string {
  const text = help.replace('DEFAULT', usual);
  if (typeof holds === 'object') return `${text}: ${holds.join(', ')}`;
  // The flag says no where the key says yes.
  return flag.startsWith('--no-') && !config.includes('.no_') ? `false: ${text}` : text;
}

function keyAndValue({ config, flag = '', holds, default: usual }: SettingRow): string {
  const key = config.split('.')[1];
  if (typeof holds === 'object') return `${key}: ${usual ?? holds[0]}`;
  const isSwitch = !flag.includes(' ');
  const value = usual ?? placeholder(flag);
  return `${key}: ${isSwitch ? value : JSON.stringify(value)}`;
}

/** `FILE` for `--cacert <file>`. */
const placeholder = (flag: string) => (/<(.*)>/.exec(flag)?.[1] ?? '').toUpperCase();
