import { joinLabels, joinNames } from '../../../util/format.ts';
import { getDistributionProfile } from '../../commands/distributions.ts';
import { formatSettingFix } from '../../commands/setting-fixes.ts';
import { gateResults } from '../../core/gate-result.ts';
import { findFlagReplacement, getSettingEffect, isFlagAccepted, versionedFlags } from '../../releases/etcd-flags.ts';
import { getDistributionUpgrade } from '../../releases/upgrade-facts.ts';
import { type SettingKind, toVariableName } from '../../sample/next-start.ts';
import { liveCheckRemedy, type UpgradeContext, type UpgradeMember, type UpgradeRule } from './context.ts';

const { no, unknown, note } = gateResults;

export const flagRules: readonly UpgradeRule[] = [
  checkRemovedSettings,
  checkRejectedValues,
  checkFlagCoverage,
  checkUnreadSettings,
];

/** Whether the member's command line, where any unknown flag is fatal, was checked. */
export function getFlagCoverage(
  { version, settings }: UpgradeMember,
  { target, distribution }: UpgradeContext,
): 'checked' | 'not-needed' | 'unchecked' {
  const { usesConfigFile } = getDistributionUpgrade(distribution);
  if (settings.some(({ kind }) => kind === 'flag' || usesConfigFile)) return 'checked';
  return losesFlags(version, target) && !usesConfigFile ? 'unchecked' : 'not-needed';
}

const losesFlags = (version: string, target: string) =>
  versionedFlags.some((flag) => isFlagAccepted(flag, version) && !isFlagAccepted(flag, target));

type SettingUse = {
  readonly member: UpgradeMember;
  readonly kind: SettingKind;
  readonly flag: string;
  readonly from: string;
};

function checkRemovedSettings(context: UpgradeContext) {
  const uses = context.members.flatMap((member) =>
    member.settings.flatMap(({ kind, from, flags }) => flags.map((flag): SettingUse => ({ member, kind, flag, from }))),
  );
  // A setting that the running release already ignores changes nothing.
  const removed = uses.filter(
    ({ member, kind, flag }) =>
      !isFlagAccepted(flag, context.target) &&
      (isFlagAccepted(flag, member.version) || getSettingEffect(flag, kind, context.target) === 'fatal'),
  );
  const groups = Map.groupBy(removed, ({ kind, flag }) => formatSetting(flag, kind));
  return [...groups.values()].map((group) => group[0] && explainSetting(group[0], group, context));
}

function explainSetting({ flag, kind }: SettingUse, uses: readonly SettingUse[], context: UpgradeContext) {
  const { target, distribution } = context;
  const members = [...new Set(uses.map(({ member }) => member))];
  const files = [...new Set(uses.map(({ from }) => from))].filter((from) => /^\/(?!proc\/)/.test(from));
  const setting = `${formatSetting(flag, kind)}, which is set on ${joinLabels(members)}${files.length > 0 ? ` (${joinNames(files)})` : ''}`;
  const replacement = findFlagReplacement(flag, [target, ...members.map(({ version }) => version)]);
  const change = replacement === undefined ? 'remove it' : `replace it with ${formatSetting(replacement, kind)}`;
  const { bundlesEtcd, name } = getDistributionProfile(distribution);
  const { userFlags, ownFlags } = getDistributionUpgrade(distribution);
  const remedy = `${change}${userFlags ? ` (also under ${userFlags}, if it is there)` : ''}, and restart one member at a time`;
  const ifCustom = `if you added it to the settings of ${name}, ${change}`;
  const effect = getSettingEffect(flag, kind, target);
  if (effect === 'ignored')
    return note('ignored-setting', `${target} ignores ${setting}`, bundlesEtcd ? ifCustom : change);
  if (effect === 'breaks-peers')
    return no('removed-flag', `${target} ignores ${setting}, so peer TLS can fail`, remedy);
  const text = `${target} does not start with ${setting}`;
  if (ownFlags?.includes(flag))
    return note(
      'distribution-flag',
      `${text}; upgrading ${name} replaces it, unlike changing only etcd's image`,
      ifCustom,
    );
  if (!bundlesEtcd || userFlags !== undefined || kind !== 'flag') return no('removed-flag', text, remedy);
  return unknown('removed-flag', `${text}; ${name} rewrites its own flags, but keeps those that you added`, ifCustom);
}

function checkRejectedValues({ members, target }: UpgradeContext) {
  const uses = members.flatMap((member) => (member.rejected ?? []).map((value) => ({ ...value, member })));
  const groups = Map.groupBy(uses, ({ name, kind, problem }) => `${formatSetting(name, kind)} ${problem}`);
  return [...groups].map(([setting, group]) => {
    const labels = joinLabels([...new Set(group.map(({ member }) => member))]);
    const files = [...new Set(group.flatMap(({ file }) => file ?? []))];
    const text = `${target} does not start with ${setting}, as on ${labels}${files.length > 0 ? ` (${joinNames(files)})` : ''}`;
    const fix = formatSettingFix(group[0] ?? { fix: 'correct' });
    return no('rejected-value', text, `${fix}, and restart one member at a time`);
  });
}

function formatSetting(flag: string, kind: SettingKind): string {
  if (kind === 'flag') return `--${flag}`;
  if (kind === 'config-key') return `the config key ${flag}`;
  return flag.replace(/^[^=]+/, toVariableName);
}

function checkFlagCoverage(context: UpgradeContext) {
  const unchecked = context.members.filter((member) => getFlagCoverage(member, context) === 'unchecked');
  const remedy = context.isReplay ? liveCheckRemedy : 'run this check as root on each of those hosts';
  const text = `the command line of ${joinLabels(unchecked)} could not be read`;
  return [unchecked.length > 0 && unknown('flags-unchecked', text, remedy)];
}

/** Hosts are usually configured alike, so one member's environment or config file stands for the others. */
function checkUnreadSettings(context: UpgradeContext) {
  const { members, target, distribution, isReplay } = context;
  const wasRead = ({ settings }: UpgradeMember) => settings.some(({ kind }) => kind !== 'flag');
  const unread = members.filter(
    (member) =>
      !wasRead(member) && losesFlags(member.version, target) && getFlagCoverage(member, context) !== 'unchecked',
  );
  if (unread.length === 0) return [];
  const text = `the environment and config file of ${joinLabels(unread)} were not read`;
  const holdsSettings =
    getDistributionUpgrade(distribution).usesConfigFile || unread.some((member) => member.isConfiguredElsewhere);
  if (holdsSettings && !members.some(wasRead))
    return [unknown('settings-unread', text, isReplay ? liveCheckRemedy : "run this check as root on a member's host")];
  return [note('settings-unread', text, 'run this check as root on each host that is configured differently')];
}
