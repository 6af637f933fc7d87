import { joinLabels, plural } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { getWorstSeverity } from '../../core/severity.ts';
import { type Advisory, findUpgradeAdvisory } from '../../releases/advisories.ts';
import { toMinorVersion } from '../../sample/versions.ts';
import { isCallable } from '../../view/members/members.ts';
import { findDowngradeTarget, inferVersionDirection } from '../../view/version-direction.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';

/** Members run different versions, as during a rolling upgrade. */
export const upgradeInProgress: CauseDefinition = {
  id: 'upgrade-in-progress',
  title: 'upgrade in progress',
  isInferred: true,
  outranks: ['restart'],
  isNote: true,
  find: (context) => {
    const direction = inferVersionDirection(context.moment, context.view);
    if (direction === 'downgrade') return [];
    const [lowest = 'the old version'] = context.view.versions;
    const advisory = findUpgradeAdvisory(context.view.versions);
    return explainSkew(context, {
      advisory,
      text: `upgrade in progress${direction === undefined ? ', or a downgrade' : ''}: ${describeRemaining(context, lowest)}`,
      advice:
        direction === undefined
          ? 'Continue in the same direction, one member at a time. Wait until each is healthy'
          : 'Continue one member at a time, and wait until each is healthy. Do not roll back once all run the new version',
    });
  },
};

/** A rolling downgrade, or one that was enabled and never started. */
export const downgradeInProgress: CauseDefinition = {
  id: 'downgrade-in-progress',
  title: 'downgrade in progress',
  outranks: ['restart'],
  isNote: true,
  find: (context) => {
    const direction = inferVersionDirection(context.moment, context.view);
    const highest = context.view.versions.at(-1) ?? 'the newer version';
    if (direction !== 'downgrade') return explainUnusedDowngrade(context);
    const running = explainSkew(context, {
      text: `downgrade in progress: ${describeRemaining(context, highest)}`,
      advice: 'Continue one member at a time, and wait until each is healthy. Do not upgrade the finished ones',
    });
    return [explainUnusedDowngrade(context), running].flat();
  },
};

function explainUnusedDowngrade(context: CauseContext): PossibleCause | [] {
  const support = getFindings(context, ['downgrade-enabled']);
  const target = toMinorVersion(findDowngradeTarget(context.view) ?? '');
  const member = context.view.members.find(isCallable);
  if (support.length === 0 || member === undefined) return [];
  return {
    confidence: 'high',
    headline: `A downgrade to ${target} is enabled but has not started.`,
    support,
    evidence: [
      support[0]?.text,
      `the cluster operates as ${target} until the downgrade is cancelled`,
      `members run ${context.view.versions.join(', ')}`,
    ],
    steps: [
      { ...context.commands.etcdctl(member, 'downgrade cancel'), remark: 'if the downgrade is no longer wanted' },
      `To downgrade, install ${target} on one member at a time, and wait until each is healthy`,
    ],
  };
}

type VersionChange = { readonly text: string; readonly advice: string; readonly advisory?: Advisory | undefined };

/** When an advisory warns against this upgrade, its remedy is the next step and its findings set the severity. */
function explainSkew(context: CauseContext, { text, advice, advisory }: VersionChange): PossibleCause | [] {
  const support = getFindings(context, ['version-skew']);
  if (support.length === 0) return [];
  const isSupported = support.every(({ severity }) => severity === 'info');
  const advised = advisory === undefined ? [] : getFindings(context, ['version-advisory']);
  return {
    confidence: isSupported ? 'high' : 'medium',
    severity: getWorstSeverity(advised, isSupported ? 'info' : 'warning'),
    headline: `${capitalize(text)}.`,
    effect: 'Reads and writes work.',
    support,
    consequences: ['member-restarted', 'version-advisory'],
    evidence: [
      advisory?.text,
      ...context.view.members.flatMap(({ label, version }) => (version === undefined ? [] : [`${label}: ${version}`])),
    ],
    steps: advisory === undefined ? [advice] : [...new Set([advisory, ...advised].map(({ remedy }) => remedy))],
  };
}

function describeRemaining({ view }: CauseContext, version: string): string {
  const remaining = view.members.filter((member) => member.version === version);
  return `${joinLabels(remaining)} still ${plural(remaining, 'runs', 'run')} ${version}`;
}
