import { joinLabels, plural } from '../../../util/format.ts';
import { getDistributionProfile } from '../../commands/distributions.ts';
import { gateResults } from '../../core/gate-result.ts';
import type { Step } from '../../core/step.ts';
import {
  findAdvisories,
  findLatestPatch,
  isNewerThanAdvisories,
  lastAdvisoryReview,
} from '../../releases/advisories.ts';
import { findUpgradeGuide, getDistributionUpgrade } from '../../releases/upgrade-facts.ts';
import { compareVersions, countMinorsApart, toMinorVersion } from '../../sample/versions.ts';
import { explainOutOfReach, listOutOfReach } from '../../view/members/members.ts';
import { findDowngradeTarget } from '../../view/version-direction.ts';
import type { UpgradeContext, UpgradeRule } from './context.ts';

const { no, unknown, note } = gateResults;

export const pathRules: readonly UpgradeRule[] = [
  checkKnownReleases,
  checkDistance,
  checkPatchRelease,
  checkUnseenVersions,
  checkAuth,
  checkEnabledDowngrade,
  checkTargetAdvisories,
];

/** A member refuses to start with data of a later minor release, until the cluster has converted that data. */
export function checkDowngrade(context: UpgradeContext) {
  const { facts, target, members } = context;
  const newer = listMembersAt(context, 1);
  const guide = findUpgradeGuide(target);
  if (newer.length === 0 || guide === undefined) return [];
  if (findDowngradeTarget(facts) !== undefined) {
    const pending = facts.members.filter(
      ({ id, sample }) =>
        newer.some((member) => member.id === id) && toMinorVersion(sample.status?.storageVersion ?? '') !== guide.from,
    );
    const text = `the storage version of ${joinLabels(pending)} is not ${guide.from} yet`;
    return [pending.length > 0 && no('storage-version', text, 'try again in a few seconds')];
  }
  // The cluster stays at the old version until its last member has been upgraded.
  const isRollback = members.some(({ version }) => toMinorVersion(version) === guide.from);
  if (isRollback && toMinorVersion(facts.clusterVersion ?? target) === guide.from) return [];
  if (guide.manualDowngrade === undefined)
    return [no('downgrade-disabled', `the downgrade to ${guide.from} is not enabled`, buildEnableStep(context))];
  const { minVersion, flag } = guide.manualDowngrade;
  if (compareVersions(target, minVersion) < 0)
    return [no('min-patch', `${target} cannot join a ${guide.to} cluster`, `choose ${minVersion} or later`)];
  const text = `${target} joins only with ${flag}, which cannot be set while ${guide.to} runs`;
  return [unknown('downgrade-flag', text, 'add that flag to each member when you replace its binary')];
}

function buildEnableStep({ target, distribution, commands }: UpgradeContext): Step {
  const { bundlesEtcd, name } = getDistributionProfile(distribution);
  const enable = `etcdctl downgrade enable ${toMinorVersion(target)}`;
  if (bundlesEtcd)
    return `follow the rollback procedure of ${name}; unless it restores a snapshot from before the upgrade, it needs ${enable}`;
  // A plain eval would succeed if etcdoc fails, and etcdctl would then change whatever cluster it finds.
  const command = `exports="$(${commands.etcdoc('env').command})" && eval "$exports" && ${enable}`;
  return { where: 'when nothing else blocks, take a snapshot and run', command };
}

/** The members that are one minor release below (-1) or above (1) the target. */
const listMembersAt = ({ members, target }: UpgradeContext, offset: -1 | 1) =>
  members.filter(
    ({ version }) => countMinorsApart(version, target) === 1 && Math.sign(compareVersions(version, target)) === offset,
  );

/** The cluster version proves only the minor release of a member that cannot be queried. */
function checkUnseenVersions({ facts, target, members }: UpgradeContext) {
  const unseen = listOutOfReach(facts.members).filter(({ version }) => version === undefined);
  if (unseen.length === 0) return [];
  const isPatch = toMinorVersion(facts.clusterVersion ?? '') === toMinorVersion(target);
  const text = `only ${joinLabels(members)} ${plural(members, 'is', 'are')} checked, because ${explainOutOfReach(unseen)}`;
  const remedy = `run this command on ${joinLabels(unseen)} too, and continue if no host reports another problem`;
  return [(isPatch ? note : unknown)('health', text, remedy)];
}

function checkKnownReleases({ facts, target }: UpgradeContext) {
  const isKnown = (version: string) =>
    findLatestPatch(toMinorVersion(version)) !== undefined && !/-(alpha|beta|rc)/.test(version);
  const release = isNewerThanAdvisories(target) ? target : [target, ...facts.versions].find((one) => !isKnown(one));
  if (release === undefined) return [];
  const text = `etcdoc does not know etcd ${release} (it knows the releases up to ${lastAdvisoryReview.releases.join(', ')})`;
  const remedy = `${isNewerThanAdvisories(release) ? 'upgrade etcdoc, or ' : ''}read etcd's changelog and upgrade guide`;
  return [unknown('unknown-release', text, remedy)];
}

function checkDistance({ facts: { versions, clusterVersion }, target }: UpgradeContext) {
  const isFar = (version: string) => (countMinorsApart(version, target) ?? 0) > 1;
  const far = versions.find(isFar);
  if (far !== undefined) {
    const [major, minor] = far.split('.');
    const next = `${major}.${Number(minor) + Math.sign(compareVersions(target, far))}`;
    return [no('skipped-minor', `${far} to ${target} skips a minor release`, `move all members to ${next}`)];
  }
  if (clusterVersion === undefined || !isFar(clusterVersion)) return [];
  const text = `the cluster version is still ${toMinorVersion(clusterVersion)}`;
  return [no('cluster-version', text, 'wait until the previous version change has finished')];
}

function checkPatchRelease(context: UpgradeContext) {
  const older = listMembersAt(context, -1);
  const guide = findUpgradeGuide(older[0]?.version ?? '');
  if (guide?.minVersion === undefined) return [];
  const [required, reason] = guide.minVersion;
  const { bundlesEtcd, name } = getDistributionProfile(context.distribution);
  const advised = bundlesEtcd ? required : (guide.recommendedVersion ?? required);
  const listBefore = (limit: string) => older.filter(({ version }) => compareVersions(version, limit) < 0);
  const tooOld = listBefore(required);
  const hint = getDistributionUpgrade(context.distribution).notes?.[guide.to];
  const text = `${joinLabels(tooOld)} ${plural(tooOld, 'is', 'are')} older than ${required}, and ${reason}`;
  const subject = bundlesEtcd ? `${name} to a release with etcd` : 'all members to';
  return [
    tooOld.length > 0
      ? no('min-patch', text, `upgrade ${subject} ${advised} or a later ${guide.from}`)
      : listBefore(advised).length > 0 && note('recommended-patch', `etcd recommends upgrading to ${advised} first`),
    hint !== undefined && note('distribution', hint),
  ];
}

function checkAuth(context: UpgradeContext) {
  const [older] = listMembersAt(context, -1);
  const guide = findUpgradeGuide(older?.version ?? (listMembersAt(context, 1).length > 0 ? context.target : ''));
  const { users } = context.conditions;
  if (!guide?.breaksAuth || users === false) return [];
  const text = `${guide.from} and ${guide.to} cannot run side by side with authentication`;
  const remedy = `if authentication is enabled, ${older ? 'stop all members for the upgrade' : 'disable it and delete all users'}`;
  if (users) return [no('auth', `${text}, and users or roles have been created`, remedy)];
  return [unknown('auth', `${text}, and no metric shows whether the cluster has users`, remedy)];
}

function checkEnabledDowngrade({ facts, target, commands }: UpgradeContext) {
  const enabled = toMinorVersion(findDowngradeTarget(facts) ?? target);
  const member = facts.members.find(({ sample }) => sample.status?.downgradeTo !== undefined);
  if (member === undefined || enabled === toMinorVersion(target)) return [];
  return [
    no('downgrade-enabled', `a downgrade to ${enabled} is enabled`, commands.etcdctl(member, 'downgrade cancel')),
  ];
}

function checkTargetAdvisories({ target, conditions }: UpgradeContext) {
  return findAdvisories(target, [target], () => conditions).map(({ severity, text }) =>
    severity === 'critical' ? no('advisory', text, 'choose a later release') : note('advisory', `${target}: ${text}`),
  );
}
