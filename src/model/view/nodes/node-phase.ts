import { isMaintenanceOpen, isStillDown, type NodeMaintenance } from '../../history/node-maintenance.ts';
import type { MemberSample } from '../../sample/sample.ts';
import type { NodeShortfall } from './node-return.ts';

/** The phase that a maintenance has reached, as far as the cordon, the pods and etcd show it. */
export type StepPhase =
  /** The node is cordoned, and has yet to reboot. `hasEtcdRestarted` is set if only etcd restarted meanwhile. */
  | { readonly kind: 'draining' | 'drained'; readonly hasEtcdRestarted: boolean }
  | { readonly kind: 'upgrading' }
  | { readonly kind: 'down'; readonly hasPodsLeft: boolean }
  /** The member responds again, but nothing shows yet whether it restarted. */
  | { readonly kind: 'unconfirmed' }
  /** etcd has restarted, but the node still reports its old boot. */
  | { readonly kind: 'etcd-restarted' }
  /** The member is back, and its node is still cordoned. */
  | { readonly kind: 'back' }
  /** The node was uncordoned after this work. */
  | { readonly kind: 'done'; readonly work: NodeWork }
  /** The node was uncordoned before any work was proven. */
  | { readonly kind: 'reverted' };

/** With `etcd-restart`, the node has reported no reboot. With `drain`, nothing was restarted. */
type NodeWork = 'restart' | 'etcd-restart' | 'upgrade' | 'drain';

/** A node that is `not-back` lacks its kubelet or its API server. Its phase becomes `next` once they run. */
type NodePhase = StepPhase | { readonly kind: 'not-back'; readonly shortfall: NodeShortfall; readonly next: StepPhase };

/** A maintenance and its phase. Readers switch on the phase, and take only times and names from the other fields. */
export type NodeSteps = NodeMaintenance & { readonly phase: NodePhase };

type NodeMember = { readonly sample: MemberSample; readonly shortfall?: NodeShortfall | undefined };

/** `member` is undefined if it has been removed from the cluster. */
export function addPhase(record: NodeMaintenance, member: NodeMember | undefined): NodeSteps {
  const hasPodsLeft = !record.isUpgrade && (member?.sample.node?.podsLeft ?? 0) > 0;
  const phase = isMaintenanceOpen(record) ? decideOpenPhase(record, hasPodsLeft) : decideEnd(record);
  if (member?.shortfall === undefined || !isExpectedBack(record, phase, member.sample, hasPodsLeft))
    return { ...record, phase };
  return { ...record, phase: { kind: 'not-back', shortfall: member.shortfall, next: phase } };
}

/** Returns the phase without regard to the node's kubelet and API server. */
export const getStepPhase = ({ phase }: NodeSteps): StepPhase => (phase.kind === 'not-back' ? phase.next : phase);

/** Returns what was done on a node that has been uncordoned, whether or not the node is back. */
export function getDoneWork(steps: NodeSteps | undefined): NodeWork | undefined {
  const phase = steps && getStepPhase(steps);
  return phase?.kind === 'done' ? phase.work : undefined;
}

function decideOpenPhase(record: NodeMaintenance, hasPodsLeft: boolean): StepPhase {
  const { backAt, hasRebooted, isUnconfirmed, isUpgrade, drainedAt } = record;
  const hasEtcdRestarted = backAt !== undefined;
  if (isStillDown(record)) return { kind: 'down', hasPodsLeft };
  if (isUpgrade) return { kind: hasEtcdRestarted ? 'back' : 'upgrading' };
  if (hasEtcdRestarted && hasRebooted !== false) return { kind: 'back' };
  // Without proof of a reboot, pods that are left mean that the drain is still in progress.
  if (isUnconfirmed && !hasPodsLeft) return { kind: 'unconfirmed' };
  if (hasEtcdRestarted && !hasPodsLeft) return { kind: 'etcd-restarted' };
  return { kind: drainedAt === undefined ? 'draining' : 'drained', hasEtcdRestarted };
}

function decideEnd(record: NodeMaintenance): StepPhase {
  const { drainedAt, downAt, backAt, returnedAt, hasRebooted, wasInterrupted, isUpgrade } = record;
  if (backAt !== undefined)
    return { kind: 'done', work: hasRebooted === false && !isUpgrade ? 'etcd-restart' : 'restart' };
  if (isUpgrade) return { kind: 'done', work: 'upgrade' };
  // The node needed no reboot if it was drained and then uncordoned, although nothing prevented one.
  const wasAway = downAt !== undefined || returnedAt !== undefined;
  if (drainedAt !== undefined && !wasAway && !wasInterrupted) return { kind: 'done', work: 'drain' };
  return { kind: 'reverted' };
}

/**
 * Whether the node has possibly been rebooted. That needs no proof of a restart, because a node that is not back hides
 * the proof: it reports no boot, and its member's metrics can be out of reach.
 */
function isExpectedBack(record: NodeMaintenance, phase: StepPhase, member: MemberSample, hasPodsLeft: boolean) {
  const { isUnconfirmed = false, seenAt, cordonedAt = 0 } = record;
  const canHaveMissedReboot = cordonedAt < seenAt && member.metrics === undefined;
  switch (phase.kind) {
    case 'draining':
    case 'drained':
    case 'upgrading':
      return !hasPodsLeft && (isUnconfirmed || canHaveMissedReboot);
    case 'down':
      return false;
    case 'reverted':
      return isUnconfirmed;
    case 'unconfirmed':
    case 'etcd-restarted':
    case 'back':
    case 'done':
      return true;
  }
}
