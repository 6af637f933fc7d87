import { type SettingRow, settings } from '../../src/cli/options/settings.ts';
import { outputIds } from '../../src/daemon/outputs/outputs.ts';
import { formatValue } from '../../src/model/basics/format.ts';
import { metricIds, registry } from '../../src/model/metrics/registry.ts';
import { usualLines } from '../../src/ui/saved-view.ts';

const groups = Map.groupBy(Object.values<SettingRow>(settings), ({ config }) => config.split('.')[0] ?? '');

const head = `# The config file of etcdoc, with the keys that it may have. All of them are commented out: what is not set keeps its default.
# To set a key, take the # away from its line and from that of its group. Flags and variables win over this file: see etcdoc(1).
#
# Every user of this host, that of the service too, may read this file: write no password here.`;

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
    `# Alerts can also go to ${outputIds.join(', ')}: keys under serve:, see daemon.md in the documentation.`,
    '',
    '# When a number is a warning, and when it is critical: in seconds, bytes and parts of one.',
    '# For limits on other metrics, waiting times and metrics of your own see limits.md in the documentation.',
    '#thresholds:',
    '#  metrics:',
    ...bounds,
    '',
    '# The screen of etcdoc top: its key V prints these lines as the screen is at that moment.',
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
