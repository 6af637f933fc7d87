import { plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { type DistributionId, getDistributionProfile } from '../commands/distributions.ts';
import { findAdvisories, findLatestPatch, isNewerThanAdvisories, lastAdvisoryReview } from '../releases/advisories.ts';
import { findAffectedRange, formatKnownBug, type KnownBug } from '../releases/bug.ts';
import {
  type ClusterCondition,
  type ClusterConditions,
  canConditionsApply,
  conditionNames,
  describeCondition,
  evaluateConditions,
} from '../releases/conditions.ts';
import { type BugCategory, findKnownBugs, oldestSupportedVersion } from '../releases/known-bugs.ts';
import { findUpgradeGuide, getDistributionUpgrade, type UpgradeGuide } from '../releases/upgrade-facts.ts';
import { compareVersions, toMinorVersion } from '../sample/versions.ts';
import type { Finding } from '../view/finding.ts';
import { clusterSubject } from '../view/finding.ts';
import { findDowngradeTarget } from '../view/version-direction.ts';
import type { ClusterView } from '../view/view.ts';

/** `owner` is the name of the distribution that bundles this etcd, if any. */
type Cluster = {
  readonly conditions: ClusterConditions;
  readonly owner?: string | undefined;
  readonly distribution: DistributionId | undefined;
};

type AdviceOptions = {
  readonly distribution?: DistributionId | undefined;
  /** Reports only the number of known bugs. `check -v` lists them. */
  readonly brief?: boolean | undefined;
};

/** Adds findings on known bugs and the next upgrade. Only for one-off reports: the screen would show them for years. */
export function addUpgradeAdvice(view: ClusterView, { distribution, brief = false }: AdviceOptions = {}): ClusterView {
  if (view.rules !== undefined) return view;
  const { bundlesEtcd = false, name } = getDistributionProfile(distribution);
  const cluster = {
    conditions: evaluateConditions(view, distribution),
    distribution,
    owner: bundlesEtcd ? name : undefined,
  };
  const bugs = view.versions.flatMap((version) => reportKnownBugs(version, cluster, brief));
  return { ...view, findings: [...view.findings, ...(brief ? [] : reportNextUpgrade(view, cluster)), ...bugs] };
}

/** Gives no advice if an advisory applies, the upgrade has begun, or a downgrade is enabled. */
function reportNextUpgrade(view: ClusterView, cluster: Cluster): Finding[] {
  const { versions } = view;
  const [lowest, highest] = [versions[0], versions.at(-1)];
  const hasAdvisory = versions.some(
    (version) => findAdvisories(version, versions, () => cluster.conditions).length > 0,
  );
  if (lowest === undefined || highest === undefined || hasAdvisory || findDowngradeTarget(view) !== undefined)
    return [];
  if (toMinorVersion(lowest) !== toMinorVersion(highest)) return [];
  const guide = findUpgradeGuide(lowest);
  const steps = guide === undefined ? [] : listUpgradeSteps(guide, lowest, cluster);
  if (guide === undefined || steps.length === 0) return [];
  const { to, source, date } = guide;
  const upgrade =
    cluster.owner === undefined
      ? `upgrade to the latest ${to} (${findLatestPatch(to)} or later)`
      : `upgrade ${cluster.owner}, which bundles etcd`;
  const remedy = { where: `Verify first, then ${upgrade}`, command: `etcdoc check --upgrade-to ${to}` };
  return [toFinding({ text: `before upgrading to ${to}: ${steps.join('; ')}`, remedy, source: `${source} (${date})` })];
}

function listUpgradeSteps(guide: UpgradeGuide, lowest: string, { conditions, owner, distribution }: Cluster): string[] {
  const [required, reason] = guide.minVersion ?? [];
  const advised = owner === undefined ? (guide.recommendedVersion ?? required) : required;
  const isBefore = (version: string | undefined) => version !== undefined && compareVersions(lowest, version) < 0;
  const minimum = advised === required ? '' : ` (at least ${required})`;
  const detail = isBefore(required) ? `${minimum}, because ${reason}` : ', as etcd recommends';
  const first = isBefore(advised) ? [`upgrade all members to ${advised} or later${detail}`] : [];
  const note = getDistributionUpgrade(distribution).notes?.[guide.to];
  const others = guide.steps.flatMap(({ when, text }) => {
    if (when === undefined || conditions[when] === true) return text;
    return conditions[when] === false ? [] : `if ${describeCondition(when)}: ${text}`;
  });
  return [...first, ...others, ...(note === undefined ? [] : [`note that ${note}`])];
}

/** Reports the known bugs of a release, or that it is newer than the advisories. */
function reportKnownBugs(version: string, { conditions, owner }: Cluster, brief: boolean): Finding[] {
  const source = `etcd changelogs and security advisories until ${lastAdvisoryReview.date}`;
  if (isNewerThanAdvisories(version)) {
    const text = `${version} is newer than etcdoc's advisories (${lastAdvisoryReview.date})`;
    const remedy = 'Read the etcd changelog, or upgrade etcdoc.';
    return [toFinding({ text, remedy, source })];
  }
  const bugs = summarizeKnownBugs(version, conditions);
  if (bugs === undefined) return [];
  const text = brief ? bugs.summary : bugs.text;
  return [toFinding({ text, remedy: buildUpgradeRemedy(version, bugs, owner), source })];
}

function buildUpgradeRemedy(
  version: string,
  { fixVersion, isPatch }: KnownBugSummary,
  owner: string | undefined,
): string {
  const minor = toMinorVersion(fixVersion);
  if (owner !== undefined)
    return `Upgrade ${owner} to a release with etcd ${isPatch ? fixVersion : findLatestPatch(minor)} or later.`;
  if (isPatch) return `Upgrade to the latest ${minor} (${fixVersion} or later).`;
  return `No ${toMinorVersion(version)} release fixes all of them. Upgrade one minor release at a time, to at least the latest ${minor}.`;
}

const toFinding = (details: Pick<Finding, 'text' | 'remedy' | 'source'>): Finding => ({
  check: 'version-advisory',
  ...clusterSubject,
  severity: 'info',
  ...details,
});

/** The known bugs of a release that can affect this cluster. */
export type KnownBugSummary = {
  /** Lists each bug with its impact and likelihood. */
  readonly text: string;
  /** Only the number of bugs. */
  readonly summary: string;
  /** The release that fixes them, and whether it is a patch of the same minor release. */
  readonly fixVersion: string;
  readonly isPatch: boolean;
};

/** Returns undefined if no bug applies. Bugs that depend on an unknown condition are grouped under that condition. */
export function summarizeKnownBugs(version: string, conditions: ClusterConditions): KnownBugSummary | undefined {
  const categories = findKnownBugs(version).map((category) =>
    filterBugs(category, ({ when }) => canConditionsApply(when, conditions)),
  );
  const possible = categories.flatMap(({ bugs }) => bugs);
  if (possible.length === 0) return undefined;
  const conditional = conditionNames.map(
    (condition): BugCategory => ({
      label: `if ${describeCondition(condition)}`,
      bugs: possible.filter((bug) => findUnknownCondition(bug, conditions) === condition),
    }),
  );
  const certain = categories.map((category) => filterBugs(category, (bug) => !findUnknownCondition(bug, conditions)));
  const groups = [
    ...certain.flatMap((category) => describeCategory(category, 'it ')),
    ...conditional.flatMap((category) => describeCategory(category, '')),
  ];
  const text = groups.map((group) => capitalize(group)).join('. ');
  const count = new Set(possible.map((bug) => bug.text)).size;
  const summary = `${version} has ${plural(count, '# known bug')}`;
  return { text: `${summary}. ${text}`, summary, ...findFixRelease(version, possible) };
}

function filterBugs(category: BugCategory, predicate: (bug: KnownBug) => boolean): BugCategory {
  return { ...category, bugs: category.bugs.filter(predicate) };
}

const findUnknownCondition = ({ when = [] }: KnownBug, conditions: ClusterConditions): ClusterCondition | undefined =>
  when.find((condition) => conditions[condition] === undefined);

function describeCategory({ label, rareLabel, bugs }: BugCategory, subject: string): string[] {
  if (bugs.length === 0) return [];
  const title = bugs.every(({ rare }) => rare) ? (rareLabel ?? label) : label;
  const texts = new Set(bugs.map((bug) => (title === label ? formatKnownBug(bug) : bug.text)));
  return [`${subject}${title}: ${[...texts].join('; ')}`];
}

/** Prefers the patch with all fixes in this minor release, and otherwise the next supported release with a fix. */
function findFixRelease(version: string, bugs: readonly KnownBug[]): Pick<KnownBugSummary, 'fixVersion' | 'isPatch'> {
  if (compareVersions(version, oldestSupportedVersion) < 0)
    return { fixVersion: oldestSupportedVersion, isPatch: false };
  const fixes = bugs.flatMap((bug) => findAffectedRange(bug, version)?.[1] ?? []).toSorted(compareVersions);
  const patch = fixes.findLast((fix) => toMinorVersion(fix) === toMinorVersion(version));
  if (patch !== undefined) return { fixVersion: patch, isPatch: true };
  return { fixVersion: fixes.find((fix) => toMinorVersion(fix) !== toMinorVersion(version)) ?? '', isPatch: false };
}
