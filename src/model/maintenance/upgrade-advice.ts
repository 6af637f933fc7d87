import { capitalised } from '../basics/did-you-mean.ts';
import { plural } from '../basics/format.ts';
import { advisoriesFor, advisoriesReviewed, isNewerThanAdvisories, newestPatch } from '../checks/advisories.ts';
import { ofCluster } from '../checks/check.ts';
import {
  type Condition,
  type Conditions,
  conditionNames,
  conditionsOf,
  conditionWords,
  mayHold,
} from '../checks/conditions.ts';
import { type Fault, releasesWith, toldFault } from '../checks/fault.ts';
import { type Harm, knownFaults, oldestSupported } from '../checks/known-faults/data.ts';
import { type DistributionId, distributionOf } from '../commands/distributions.ts';
import { compareVersions, minorOf } from '../sample/versions.ts';
import type { Finding } from '../view/finding.ts';
import { downgradeTarget } from '../view/version-direction.ts';
import type { ClusterView } from '../view/view.ts';

/** `owner` is the name of the distribution that bundles this etcd, if any. */
type Cluster = { readonly conditions: Conditions; readonly owner?: string | undefined };

type AdviceOptions = {
  readonly distribution?: DistributionId | undefined;
  /** Reports only the number of known bugs. `check -v` lists them. */
  readonly brief?: boolean | undefined;
};

/** Adds findings on known bugs and the next upgrade. Only for one-off reports: the screen would show them for years. */
export function withUpgradeAdvice(view: ClusterView, { distribution, brief = false }: AdviceOptions = {}): ClusterView {
  if (view.rules !== undefined) return view;
  const { bringsEtcd = false, name } = distributionOf(distribution);
  const cluster = { conditions: conditionsOf(view, bringsEtcd), owner: bringsEtcd ? name : undefined };
  const bugs = view.versions.flatMap((version) => reportKnownBugs(version, cluster, brief));
  return { ...view, findings: [...view.findings, ...(brief ? [] : reportNextUpgrade(view, cluster)), ...bugs] };
}

/** Gives no advice if an advisory applies, the upgrade has begun, or a downgrade is enabled. */
function reportNextUpgrade(view: ClusterView, cluster: Cluster): Finding[] {
  const { versions } = view;
  const [lowest, highest] = [versions[0], versions.at(-1)];
  const hasAdvisory = versions.some((version) => advisoriesFor(version, versions, () => cluster.conditions).length > 0);
  if (lowest === undefined || highest === undefined || hasAdvisory || downgradeTarget(view) !== undefined) return [];
  if (minorOf(lowest) !== minorOf(highest)) return [];
  const upgrade = upgrades.find(({ from }) => from === minorOf(lowest));
  const steps = upgrade === undefined ? [] : listUpgradeSteps(upgrade, lowest, cluster.conditions);
  if (upgrade === undefined || steps.length === 0) return [];
  const { to, source, date } = upgrade;
  const remedy =
    cluster.owner === undefined
      ? `Then upgrade to the latest ${to} (${newestPatch(to)} or later).`
      : `Then upgrade ${cluster.owner}, which bundles etcd.`;
  return [toFinding({ text: `before upgrading to ${to}: ${steps.join('; ')}`, remedy, source: `${source} (${date})` })];
}

function listUpgradeSteps({ least, steps }: UpgradeSteps, lowest: string, conditions: Conditions): string[] {
  const [required, reason] = least ?? [];
  const first =
    required === undefined || compareVersions(lowest, required) >= 0
      ? []
      : [`upgrade all members to ${required} or later, because ${reason}`];
  const others = steps.flatMap(({ when, text }) => {
    if (when === undefined || conditions[when] === true) return text;
    return conditions[when] === false ? [] : `if ${conditionWords(when)}: ${text}`;
  });
  return [...first, ...others];
}

/** Reports the known bugs of a release, or that it is newer than the advisories. */
function reportKnownBugs(version: string, { conditions, owner }: Cluster, brief: boolean): Finding[] {
  const source = `etcd changelogs and security advisories until ${advisoriesReviewed.date}`;
  if (isNewerThanAdvisories(version)) {
    const text = `${version} is newer than etcdoc's advisories (${advisoriesReviewed.date})`;
    const remedy = 'Read the etcd changelog, or upgrade etcdoc.';
    return [toFinding({ text, remedy, source })];
  }
  const bugs = knownOf(version, conditions);
  if (bugs === undefined) return [];
  const text = brief ? bugs.summary : bugs.text;
  return [toFinding({ text, remedy: buildUpgradeRemedy(version, bugs, owner), source })];
}

function buildUpgradeRemedy(version: string, { fixed, isPatch }: Known, owner: string | undefined): string {
  const minor = minorOf(fixed);
  if (owner !== undefined)
    return `Upgrade ${owner} to a release with etcd ${isPatch ? fixed : newestPatch(minor)} or later.`;
  if (isPatch) return `Upgrade to the latest ${minor} (${fixed} or later).`;
  return `No ${minorOf(version)} release fixes all of them. Upgrade one minor release at a time, to at least the latest ${minor}.`;
}

const toFinding = (details: Pick<Finding, 'text' | 'remedy' | 'source'>): Finding => ({
  check: 'version-advisory',
  ...ofCluster,
  severity: 'info',
  ...details,
});

/** The known bugs of a release that can affect this cluster. */
export type Known = {
  /** Lists each bug with its impact and likelihood. */
  readonly text: string;
  /** Only the number of bugs. */
  readonly summary: string;
  /** The release that fixes them, and whether it is a patch of the same minor release. */
  readonly fixed: string;
  readonly isPatch: boolean;
};

/** Returns undefined if no bug applies. Bugs that depend on an unknown condition are grouped under that condition. */
export function knownOf(version: string, conditions: Conditions): Known | undefined {
  const categories = knownFaults(version).map((category) =>
    filterBugs(category, ({ when }) => mayHold(when, conditions)),
  );
  const possible = categories.flatMap(({ faults }) => faults);
  if (possible.length === 0) return undefined;
  const conditional = conditionNames.map(
    (condition): Harm => ({
      words: `if ${conditionWords(condition)}`,
      faults: possible.filter((bug) => findUnknownCondition(bug, conditions) === condition),
    }),
  );
  const certain = categories.map((category) => filterBugs(category, (bug) => !findUnknownCondition(bug, conditions)));
  const groups = [
    ...certain.flatMap((category) => describeCategory(category, 'it ')),
    ...conditional.flatMap((category) => describeCategory(category, '')),
  ];
  const text = groups.map((group) => capitalised(group)).join('. ');
  const count = new Set(possible.map((bug) => bug.text)).size;
  const summary = `${version} has ${plural(count, '# known bug')}`;
  return { text: `${summary}. ${text}`, summary, ...findFixRelease(version, possible) };
}

function filterBugs(category: Harm, predicate: (bug: Fault) => boolean): Harm {
  return { ...category, faults: category.faults.filter(predicate) };
}

const findUnknownCondition = ({ when = [] }: Fault, conditions: Conditions): Condition | undefined =>
  when.find((condition) => conditions[condition] === undefined);

/** Lists the bugs of one group after its title. Returns nothing for an empty group. */
function describeCategory({ words, rareWords, faults }: Harm, subject: string): string[] {
  if (faults.length === 0) return [];
  const title = faults.every(({ rare }) => rare) ? (rareWords ?? words) : words;
  const texts = new Set(faults.map((bug) => (title === words ? toldFault(bug) : bug.text)));
  return [`${subject}${title}: ${[...texts].join('; ')}`];
}

/** Prefers the patch with all fixes in this minor release, and otherwise the next supported release with a fix. */
function findFixRelease(version: string, bugs: readonly Fault[]): Pick<Known, 'fixed' | 'isPatch'> {
  if (compareVersions(version, oldestSupported) < 0) return { fixed: oldestSupported, isPatch: false };
  const fixes = bugs.flatMap((bug) => releasesWith(bug, version)?.[1] ?? []).toSorted(compareVersions);
  const patch = fixes.findLast((fix) => minorOf(fix) === minorOf(version));
  if (patch !== undefined) return { fixed: patch, isPatch: true };
  return { fixed: fixes.find((fix) => minorOf(fix) !== minorOf(version)) ?? '', isPatch: false };
}

/** The preparation for an upgrade from one minor release to the next. */
export type UpgradeSteps = {
  readonly date: string;
  readonly from: string;
  readonly to: string;
  /** The oldest patch release that is safe to upgrade from. */
  readonly least?: readonly [version: string, reason: string] | undefined;
  readonly steps: readonly UpgradeStep[];
  readonly source: string;
};

type UpgradeStep = {
  /** The step is omitted if this condition is false, and prefixed with "if ..." if it is unknown. */
  readonly when?: Condition | undefined;
  readonly text: string;
};

/** Newest first, from etcd's upgrade guides and changelogs. The claims about flags were tested. */
export const upgrades: readonly UpgradeSteps[] = [
  {
    date: '2026-07-08',
    from: '3.6',
    to: '3.7',
    least: ['3.6.11', 'earlier releases are not known to work with 3.7'],
    steps: [
      {
        text: 'replace all --experimental-* settings, because etcd 3.7 does not start with these flags and ignores them in variables and in its config file',
      },
    ],
    source: 'etcd.io/docs/v3.7/upgrades/upgrade_3_7',
  },
  {
    date: '2025-12-21',
    from: '3.5',
    to: '3.6',
    least: ['3.5.26', 'upgrading from earlier releases can bring removed members back'],
    steps: [
      {
        when: 'v2',
        text: 'remove these flags and verify that etcdutl check v2store (3.5.32 or later) finds nothing, or etcd 3.6 does not start',
      },
    ],
    source: 'etcd.io/docs/v3.6/upgrades/upgrade_3_6, etcd.io/blog/2025/zombie_members_upgrade',
  },
  {
    date: '2021-06-15',
    from: '3.4',
    to: '3.5',
    steps: [
      {
        text: 'replace --debug, --log-output, --log-package-levels and --logger=capnslog if they are set, because etcd 3.5 does not start with them',
      },
      {
        when: 'users',
        text: 'plan to stop all members, because 3.4 and 3.5 cannot run side by side with authentication',
      },
    ],
    source: 'etcd.io/docs/v3.5/upgrades/upgrade_3_5',
  },
];
