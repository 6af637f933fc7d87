import { createCommands } from '../../commands/commands.ts';
import type { DistributionId } from '../../commands/distributions.ts';
import type { ConnectionSettings } from '../../commands/etcdctl.ts';
import { isPresent } from '../../core/step.ts';
import { findLatestPatch } from '../../releases/advisories.ts';
import { evaluateConditions } from '../../releases/conditions.ts';
import { compareVersions, toMinorVersion } from '../../sample/versions.ts';
import type { Facts } from '../../view/facts.ts';
import type { UpgradeContext, UpgradeEvidence } from './context.ts';
import { flagRules, getFlagCoverage } from './flag-rules.ts';
import { healthRules } from './health-rules.ts';
import { checkDowngrade, pathRules } from './path-rules.ts';
import { getV2Coverage, v2Rules } from './v2-rules.ts';

type UpgradeOptions = {
  /** By member id. Undefined in a replay. */
  readonly evidence: ReadonlyMap<string, UpgradeEvidence> | undefined;
  readonly distribution?: DistributionId | undefined;
  readonly connection?: ConnectionSettings | undefined;
};

export type UpgradeAssessment = ReturnType<typeof assessUpgrade>;

/** In the order of the remedies. Deleting v2 keys needs --enable-v2, and enabling a downgrade comes last. */
const rules = [...pathRules, ...healthRules, ...v2Rules, ...flagRules, checkDowngrade];

/** The output of this gate has no `wait`. */
const upgradeAnswers = { no: 'no', wait: 'no', unknown: 'unknown', note: 'note' } as const;

/**
 * The upgrade gate: whether the members can be restarted with the requested release, one at a time. Like the drain
 * gate, it reads facts and never findings.
 */
export function assessUpgrade(facts: Facts, requested: string, options: UpgradeOptions) {
  const context = createContext(facts, resolveUpgradeTarget(requested, facts.versions), options);
  const reasons = rules
    .flatMap((rule) => rule(context))
    .filter(isPresent)
    .map(({ id, answer, reason, remedy }) => ({ id, answer: upgradeAnswers[answer], text: reason, remedy }));
  const select = (answer: 'no' | 'unknown' | 'note') => reasons.filter((reason) => reason.answer === answer);
  return {
    answer: (['no', 'unknown'] as const).find((answer) => select(answer).length > 0) ?? ('yes' as const),
    requested,
    target: context.target,
    versions: facts.versions,
    direction: findDirection(context),
    reasons: [...select('no'), ...select('unknown'), ...select('note')],
    members: facts.members.map(({ id, label, version }) => {
      const member = context.members.find((known) => known.id === id);
      return {
        id,
        label,
        version,
        flags: member ? getFlagCoverage(member, context) : ('unchecked' as const),
        sources: member?.settings.map(({ kind, from }) => ({ kind, from })) ?? [],
        v2Data: member ? getV2Coverage(member, context) : ('unchecked' as const),
      };
    }),
  };
}

/** A minor release stands for its latest patch that etcdoc knows, or a later one that a member already runs. */
export function resolveUpgradeTarget(requested: string, versions: readonly string[]): string {
  if (requested !== toMinorVersion(requested)) return requested;
  const running = versions.filter((version) => toMinorVersion(version) === requested);
  return [findLatestPatch(requested) ?? `${requested}.0`, ...running].toSorted(compareVersions).at(-1) ?? requested;
}

function createContext(facts: Facts, target: string, options: UpgradeOptions): UpgradeContext {
  const { evidence, distribution, connection } = options;
  const members = facts.members.flatMap(({ id, label, version, sample }) => {
    const appliedIndex = Number(sample.status?.appliedIndex ?? 0);
    return version === undefined ? [] : { id, label, version, appliedIndex, settings: [], ...evidence?.get(id) };
  });
  return {
    facts,
    target,
    members,
    distribution,
    conditions: evaluateConditions(facts, distribution),
    commands: createCommands(distribution, connection, facts),
    isReplay: evidence === undefined,
  };
}

function findDirection({ facts: { versions }, target }: UpgradeContext): 'upgrade' | 'downgrade' | 'none' | undefined {
  if (versions.length === 0) return undefined;
  if (versions.every((version) => version === target)) return 'none';
  // In a mixed cluster, the member that changes its minor release decides.
  const version =
    versions.find((other) => toMinorVersion(other) !== toMinorVersion(target)) ??
    versions.find((other) => other !== target);
  return compareVersions(version ?? target, target) < 0 ? 'upgrade' : 'downgrade';
}
