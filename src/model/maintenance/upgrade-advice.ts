import { advisoriesFor, advisoriesReviewed, isNewerThanAdvisories, newestPatch } from '../checks/advisories.ts';
import { ofCluster } from '../checks/check.ts';
import { type Conditions, conditionsOf, conditionWords } from '../checks/conditions.ts';
import { type DistributionId, distributionOf } from '../commands/distributions.ts';
import { compareVersions, minorOf } from '../sample/versions.ts';
import type { Finding } from '../view/finding.ts';
import { downgradeTarget } from '../view/version-direction.ts';
import type { ClusterView } from '../view/view.ts';
import { type Known, knownOf } from './known-faults-text.ts';
import { type UpgradeSteps, upgrades } from './upgrade-steps.ts';

/** What is asked about: what the cluster is, and the distribution that brings its etcd, if one does. */
type Cluster = { readonly conditions: Conditions; readonly owner?: string | undefined };

type AdviceOptions = {
  readonly distribution?: DistributionId | undefined;
  /** Says how many faults are known, and not each: `check -v` does that. */
  readonly brief?: boolean | undefined;
};

/**
 * Adds findings on known faults of the releases and on the next upgrade. Only for reports that are made once: a
 * screen would show them for years.
 */
export function withUpgradeAdvice(view: ClusterView, { distribution, brief = false }: AdviceOptions = {}): ClusterView {
  if (view.rules !== undefined) return view;
  const { bringsEtcd = false, name } = distributionOf(distribution);
  const cluster = { conditions: conditionsOf(view, bringsEtcd), owner: bringsEtcd ? name : undefined };
  const faults = view.versions.flatMap((version) => faultsFinding(version, cluster, brief));
  return { ...view, findings: [...view.findings, ...(brief ? [] : adviceFor(view, cluster)), ...faults] };
}

/** No advice when an advisory says more, when the upgrade has begun, or during a downgrade. */
function adviceFor(view: ClusterView, cluster: Cluster): Finding[] {
  const { versions } = view;
  const [lowest, highest] = [versions[0], versions.at(-1)];
  const hasAdvisory = versions.some((version) => advisoriesFor(version, versions, () => cluster.conditions).length > 0);
  if (lowest === undefined || highest === undefined || hasAdvisory || downgradeTarget(view) !== undefined) return [];
  if (minorOf(lowest) !== minorOf(highest)) return [];
  const upgrade = upgrades.find(({ from }) => from === minorOf(lowest));
  const steps = upgrade === undefined ? [] : stepsOf(upgrade, lowest, cluster.conditions);
  if (upgrade === undefined || steps.length === 0) return [];
  const { to, source, date } = upgrade;
  const remedy =
    cluster.owner === undefined
      ? `Then upgrade to the latest ${to} (${newestPatch(to)} or later).`
      : `Then upgrade ${cluster.owner}, which bundles etcd.`;
  return [
    adviceFinding({ text: `before upgrading to ${to}: ${steps.join('; ')}`, remedy, source: `${source} (${date})` }),
  ];
}

function stepsOf({ least, steps }: UpgradeSteps, lowest: string, conditions: Conditions): string[] {
  const [needed, why] = least ?? [];
  const first =
    needed === undefined || compareVersions(lowest, needed) >= 0
      ? []
      : [`upgrade all members to ${needed} or later, because ${why}`];
  const others = steps.flatMap(({ when, text }) => {
    if (when === undefined || conditions[when] === true) return text;
    return conditions[when] === false ? [] : `if ${conditionWords(when)}: ${text}`;
  });
  return [...first, ...others];
}

/** Known faults of a release that raise no alarm, or that the release is newer than the advisories. */
function faultsFinding(version: string, { conditions, owner }: Cluster, brief: boolean): Finding[] {
  const source = `etcd changelogs and security advisories until ${advisoriesReviewed.date}`;
  if (isNewerThanAdvisories(version)) {
    const text = `${version} is newer than etcdoc's advisories (${advisoriesReviewed.date})`;
    const remedy = 'Read the etcd changelog, or upgrade etcdoc.';
    return [adviceFinding({ text, remedy, source })];
  }
  const known = knownOf(version, conditions);
  if (known === undefined) return [];
  const text = brief ? known.summary : known.text;
  return [adviceFinding({ text, remedy: remedyOf(version, known, owner), source })];
}

function remedyOf(version: string, { fixed, isPatch }: Known, owner: string | undefined): string {
  const minor = minorOf(fixed);
  if (owner !== undefined)
    return `Upgrade ${owner} to a release with etcd ${isPatch ? fixed : newestPatch(minor)} or later.`;
  if (isPatch) return `Upgrade to the latest ${minor} (${fixed} or later).`;
  return `No ${minorOf(version)} release fixes all of them. Upgrade one minor release at a time, to at least the latest ${minor}.`;
}

const adviceFinding = (details: Pick<Finding, 'text' | 'remedy' | 'source'>): Finding => ({
  check: 'version-advisory',
  ...ofCluster,
  severity: 'info',
  ...details,
});
