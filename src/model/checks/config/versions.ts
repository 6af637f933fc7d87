import {
  findAdvisories,
  findUpgradeAdvisory,
  isNewerThanAdvisories,
  lastAdvisoryReview,
} from '../../releases/advisories.ts';
import { evaluateConditions } from '../../releases/conditions.ts';
import { compareVersions, countMinorsApart, toMinorVersion } from '../../sample/versions.ts';
import { findDowngradeTarget, inferVersionDirection, type VersionDirection } from '../../view/version-direction.ts';
import { type Check, listUnmeasured } from '../check.ts';

/** `wideSkewRemedy` applies if the members are more than one minor release apart. */
type SkewMessages = Readonly<Record<'text' | 'remedy' | 'wideSkewRemedy', string>>;

const skewMessages: Readonly<Record<VersionDirection | 'unknown', SkewMessages>> = {
  upgrade: {
    text: 'an upgrade is in progress',
    remedy: 'Finish the upgrade. The cluster operates at the lowest version until then.',
    wideSkewRemedy: 'Upgrade one minor release at a time, starting with the oldest members.',
  },
  downgrade: {
    text: 'a downgrade is in progress',
    remedy: 'Finish the downgrade, one member at a time. The cluster operates at the lowest version.',
    wideSkewRemedy: 'Downgrade one minor release at a time, starting with the newest members.',
  },
  unknown: {
    text: 'an upgrade or downgrade is in progress',
    remedy: 'Bring all members to one version. The cluster operates at the lowest version until then.',
    wideSkewRemedy: 'Change one minor release at a time: upgrade the oldest members first, or downgrade the newest.',
  },
};

export const versionSkewCheck: Check = {
  id: 'version-skew',
  title: 'version skew',
  alertText: 'the members run different versions',
  alertRemedy: 'Finish the upgrade, one member at a time.',
  runbook: 'versions',
  inputs: 'Status of the members',
  evaluate: (facts, { moment }) => {
    const { versions } = facts;
    const [lowest, highest] = [versions[0], versions.at(-1)];
    if (lowest === undefined || highest === undefined || lowest === highest) return [];
    const minorsApart = countMinorsApart(lowest, highest);
    const isSupported = minorsApart !== undefined && minorsApart <= 1;
    const direction = inferVersionDirection(moment, facts) ?? 'unknown';
    const messages = skewMessages[direction];
    const advisory = direction === 'downgrade' ? undefined : findUpgradeAdvisory(versions);
    return {
      severity: isSupported ? 'info' : 'warning',
      text: `members run ${versions.join(', ')}: ${isSupported ? messages.text : 'more than one minor release apart'}`,
      remedy: advisory?.remedy ?? (isSupported ? messages.remedy : messages.wideSkewRemedy),
      source: 'etcd upgrade guides: one minor release at a time',
    };
  },
};

export const downgradeEnabledCheck: Check = {
  id: 'downgrade-enabled',
  title: 'downgrade enabled',
  alertText: 'a downgrade is enabled',
  alertRemedy: 'Finish the downgrade, or run etcdctl downgrade cancel.',
  runbook: 'versions',
  standingUpTo: 'warning',
  inputs: 'downgradeInfo in the Status of each member (3.6)',
  // An administrator who has just enabled it needs time to replace the first member.
  forSeconds: 900,
  evaluate: (facts) => {
    const target = findDowngradeTarget(facts);
    // Once a member runs that version, version-skew reports the downgrade.
    if (target === undefined || facts.versions.some((version) => countMinorsApart(version, target) === 0)) return [];
    return {
      severity: 'warning',
      text: `a downgrade to ${toMinorVersion(target)} is enabled, but no member runs ${toMinorVersion(target)}`,
      remedy: `Cancel it (etcdctl downgrade cancel), or install ${toMinorVersion(target)} on one member at a time.`,
      source: 'etcd downgrade guides; downgradeInfo in Status',
    };
  },
  notApplicable: (members) =>
    members.every(({ version }) => version !== undefined && compareVersions(version, '3.6.0') < 0)
      ? 'needs etcd 3.6 or later'
      : undefined,
};

export const versionAdvisoryCheck: Check = {
  id: 'version-advisory',
  title: 'version advisory',
  alertText: 'this etcd version has a known problem',
  alertRemedy: 'Run etcdoc check to read the advisory, and upgrade to a release that fixes it.',
  runbook: 'versions',
  standingUpTo: 'critical',
  inputs: 'version of each member and a dated table of advisories',
  evaluateMember: ({ version }, { moment }, facts) => {
    // Advisories on an upgrade between two versions do not apply to a downgrade.
    const peerVersions = inferVersionDirection(moment, facts) === 'downgrade' ? [] : facts.versions;
    const [worst, ...rest] =
      version === undefined ? [] : findAdvisories(version, peerVersions, () => evaluateConditions(facts));
    if (!worst) return undefined;
    return {
      severity: worst.severity,
      text: `runs ${version}: ${[worst, ...rest].map(({ text }) => text).join('; ')}`,
      remedy: worst.remedy,
      source: `${worst.source} (${worst.date})`,
    };
  },
  unmeasured: (facts) =>
    listUnmeasured(facts, ({ version }) => {
      if (version === undefined) return 'it does not report its version';
      return isNewerThanAdvisories(version)
        ? `its release is newer than etcdoc's advisories (${lastAdvisoryReview.date})`
        : undefined;
    }),
  isInconclusive: (_, member) => member !== undefined && member.version === undefined,
};
