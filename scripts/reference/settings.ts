import { getFlagName, listVariableNames } from '../../src/cli/options/read-settings.ts';
import { allSettings, type SettingDefinition, type SettingKey } from '../../src/cli/options/settings.ts';
import { code, codeList, optionalCode, renderTable, toMarkdown } from './markdown.ts';

/** Renders one row for each setting. `firstColumn` is the name that the page's readers look up. */
export function renderSettings(keys: readonly SettingKey[], firstColumn: 'Config key' | 'Flag'): string {
  const secondColumn = firstColumn === 'Flag' ? 'Config key' : 'Flag';
  return renderTable(
    [firstColumn, secondColumn, 'Variables', 'Default', 'Description'],
    keys.map((key) => {
      const setting: SettingDefinition = allSettings[key];
      const names = { 'Config key': code(setting.config), Flag: optionalCode(setting.flag) };
      const variables = codeList(listVariableNames(key));
      return [names[firstColumn], names[secondColumn], variables, optionalCode(setting.default), describeSetting(key)];
    }),
  );
}

function describeSetting(key: SettingKey): string {
  const { config, configType, help, default: defaultValue = '' }: SettingDefinition = allSettings[key];
  const text = toMarkdown(help.replace(' (DEFAULT)', '').replace('DEFAULT', defaultValue));
  if (typeof configType === 'object') return `${text}: ${codeList(configType)}`;
  // The help text describes the negated flag, but the config key and the variable are positive.
  return getFlagName(key).startsWith('--no-') && !config.includes('.no_') ? `\`false\`: ${text}` : text;
}
