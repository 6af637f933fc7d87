import { getFlagName, listVariableNames } from '../../src/cli/options/read-settings.ts';
import { allSettings, type SettingDefinition, type SettingKey } from '../../src/cli/options/settings.ts';
import { code, codeList, optionalCode, renderTable, toMarkdown } from './markdown.ts';

/** Renders one row for each setting. Without descriptions, the page leaves them to the help of the flags. */
export function renderSettings(keys: readonly SettingKey[], hasDescriptions = true): string {
  return renderTable(
    ['Config key', 'Flag', 'Variables', 'Default', ...(hasDescriptions ? ['Description'] : [])],
    keys.map((key) => {
      const setting: SettingDefinition = allSettings[key];
      const names = [code(setting.config), optionalCode(setting.flag), codeList(listVariableNames(key))];
      return [...names, optionalCode(setting.default), ...(hasDescriptions ? [describeSetting(key)] : [])];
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
