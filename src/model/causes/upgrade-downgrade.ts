import { capitalised } from '../basics/capitalised.ts';
import { joinNames, plural } from '../basics/format.ts';
import { worseSeverity } from '../basics/severity.ts';
import { type Advisory, advisoryAgainstUpgrade } from '../checks/advisories.ts';
import { minorOf } from '../sample/versions.ts';
import { downgradeTarget, versionDirectionOf } from '../view/version-direction.ts';
import type { CauseContext, CauseRow, PossibleCause } from './cause-row.ts';
import { findingsOf } from './evidence.ts';

/** Members run different versions, as during a rolling upgrade. */
export const upgradeInProgress: CauseRow = {
  id: 'upgrade-in-progress',
  title: 'upgrade in progress',
  isNote: true,
  reads: 'version of each member, restarts',
  find: (context) => {
    const direction = versionDirectionOf(context.moment, context.view);
    if (direction === 'downgrade') return [];
    const [lowest = 'the old version'] = context.view.versions;
    const advisory = advisoryAgainstUpgrade(context.view.versions);
    return explainSkew(context, {
      against: advisory,
      text: `upgrade in progress${direction === undefined ? ', or a downgrade' : ''}: ${describeRemaining(context, lowest)}`,
      next:
        direction === undefined
          ? 'Continue in the same direction, one member at a time. Wait until each is healthy'
          : 'Continue one member at a time, and wait until each is healthy. Do not roll back once all run the new version',
    });
  },
};

/** A rolling downgrade, or one that was enabled and never started. */
export const downgradeInProgress: CauseRow = {
  id: 'downgrade-in-progress',
  title: 'downgrade in progress',
  isNote: true,
  reads: 'version of each member, restarts, downgradeInfo in the Status of each member',
  namedBy: ['downgrade-enabled'],
  find: (context) => {
    const direction = versionDirectionOf(context.moment, context.view);
    const highest = context.view.versions.at(-1) ?? 'the newer version';
    if (direction !== 'downgrade') return explainUnusedDowngrade(context);
    const running = explainSkew(context, {
      text: `downgrade in progress: ${describeRemaining(context, highest)}`,
      next: 'Continue one member at a time, and wait until each is healthy. Do not upgrade the finished ones',
    });
    return [explainUnusedDowngrade(context), running].flat();
  },
};

function explainUnusedDowngrade(context: CauseContext): PossibleCause | [] {
  const support = findingsOf(context, ['downgrade-enabled']);
  const target = minorOf(downgradeTarget(context.view) ?? '');
  const member = context.view.members.find(({ access }) => access !== 'down');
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

type VersionChange = { readonly text: string; readonly next: string; readonly against?: Advisory | undefined };

/** When an advisory warns against this upgrade, its remedy is the next step and its findings set the severity. */
function explainSkew(context: CauseContext, { text, next, against: advisory }: VersionChange): PossibleCause | [] {
  const support = findingsOf(context, ['version-skew']);
  if (support.length === 0) return [];
  const supported = support.every(({ severity }) => severity === 'info');
  const advised = advisory === undefined ? [] : findingsOf(context, ['version-advisory']);
  return {
    confidence: supported ? 'high' : 'medium',
    severity: advised.map(({ severity }) => severity).reduce(worseSeverity, supported ? 'info' : 'warning'),
    headline: `${capitalised(text)}.`,
    effect: 'Reads and writes work.',
    support,
    consequences: ['member-restarted', 'version-advisory'],
    evidence: [
      advisory?.text,
      ...context.view.members.flatMap(({ label, version }) => (version === undefined ? [] : [`${label}: ${version}`])),
    ],
    steps: advisory === undefined ? [next] : [...new Set([advisory, ...advised].map(({ remedy }) => remedy))],
  };
}

function describeRemaining({ view }: CauseContext, version: string): string {
  const remaining = view.members.filter((member) => member.version === version).map(({ label }) => label);
  return `${joinNames(remaining)} still ${plural(remaining, 'runs', 'run')} ${version}`;
}
