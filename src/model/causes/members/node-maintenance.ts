import { formatDuration } from '../../../util/format.ts';
import { formatClock } from '../../../util/time.ts';
import type { Step } from '../../core/step.ts';
import { findCordonConflict, findRebootBlocker } from '../../maintenance/cordons.ts';
import { isDownOnLiveHost } from '../../view/nodes/failed-boot.ts';
import {
  findOpenMaintenance,
  findPlannedReboot,
  formatRebootDowntime,
  formatRebootProgress,
} from '../../view/nodes/reboots.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';

/** A member went down while its node was cordoned or it held the maintenance lock, and is not overdue yet. */
export const plannedReboot: CauseDefinition = {
  id: 'planned-reboot',
  title: 'planned reboot',
  outranks: ['partition'],
  find: (context) =>
    context.view.members.flatMap((member): PossibleCause | [] => {
      const [finding] = getFindings(context, ['planned-reboot'], member.id);
      if (finding === undefined) return [];
      const isCordoned = findPlannedReboot(context.view, member) !== undefined;
      const announcement = isCordoned ? describeCordon(context, member) : finding.source;
      const deadline = `an alert fires after ${formatDuration(finding.threshold ?? 0)}`;
      return {
        about: member,
        confidence: 'high',
        title: isCordoned ? undefined : 'planned stop',
        headline: `${member.label} ${finding.text}.`,
        holdsVoters: true,
        support: [finding],
        consequences: context.findings.filter(
          (other) =>
            other.inhibitedBy === 'planned-reboot' ||
            (other.check === 'peer-disconnected' && other.severity === 'info'),
        ),
        // Without a cordon, the alert fires sooner if the host is up.
        evidence: [announcement, isCordoned ? deadline : `${deadline} at the latest`],
        steps: ['Wait until it is back', isCordoned && adviseUncordon(context, member)],
      };
    }),
};

/** More nodes are in maintenance than etcd can spare. */
export const nodesCordoned: CauseDefinition = {
  id: 'nodes-cordoned',
  title: 'second node cordoned',
  outranks: ['planned-reboot'],
  find: (context) => {
    const support = getFindings(context, ['nodes-cordoned']);
    const conflict = support.length > 0 ? findCordonConflict(context.view) : undefined;
    if (conflict === undefined) return [];
    const { voters, needed } = context.view.quorum;
    return {
      confidence: 'high',
      headline: `${conflict.text}.`,
      holdsVoters: true,
      support,
      evidence: [
        `a cordon usually precedes a reboot, and etcd needs ${needed} of its ${voters} voters`,
        ...conflict.toUncordon.map((member) => describeCordon(context, member)),
      ],
      steps: [
        ...conflict.toUncordon.map((member) => adviseUncordon(context, member)),
        'If nobody cordoned it by hand, stop the tool that upgrades or reboots the nodes',
      ],
    };
  },
};

/** If the member went down for a reboot, rewrites its cause as a reboot that is not going as planned. */
export function withFailedReboot(context: CauseContext, member: MemberView, cause: PossibleCause): PossibleCause {
  const steps = findPlannedReboot(context.view, member);
  if (steps === undefined) return cause;
  const { view, moment } = context;
  const blocker = findRebootBlocker(view, member);
  const hasBooted = blocker === undefined && isDownOnLiveHost(moment, member.id) === 1;
  const reason = blocker ?? (hasBooted ? 'etcd has not come back' : 'it has not come back');
  const progress = hasBooted
    ? `${formatRebootDowntime(view, steps)}, but its host is up`
    : formatRebootProgress(view, steps);
  return {
    ...cause,
    confidence: cause.confidence === 'low' ? 'medium' : cause.confidence,
    severity: undefined,
    headline: `${member.label} has been down ${progress}.`,
    evidence: [`its node is cordoned for a reboot, but ${reason}`, ...cause.evidence],
  };
}

function describeCordon({ view }: CauseContext, member: MemberView): string {
  const at = findOpenMaintenance(view, member)?.cordonedAt;
  return `the node of ${member.label} ${at === undefined ? 'is cordoned' : `was cordoned at ${formatClock(at)}`}`;
}

const adviseUncordon = ({ commands, view }: CauseContext, member: MemberView): Step =>
  commands.uncordon(findOpenMaintenance(view, member)?.node ?? member.label);
