import { formatClock } from '../../util/time.ts';
import { listForms } from '../core/message.ts';
import { bootReportMs, getDowntimeSeconds, isMaintenanceOpen } from '../history/node-maintenance.ts';
import { shiftTimes } from '../history/store/elapsed-time.ts';
import { formatSpanSeconds } from '../history/streak.ts';
import { isStanding } from '../summary/standing.ts';
import type { EventEntry } from '../view/finding.ts';
import { getStepPhase, type NodeSteps } from '../view/nodes/node-phase.ts';
import { isRebooting } from '../view/nodes/reboots.ts';
import { getBestCaseMargin } from '../view/quorum.ts';
import { buildLabel, describeWritePause, measurePause } from './labels.ts';
import {
  type EntryLabel,
  type EntrySpan,
  type EntryStore,
  type OpenEntry,
  raiseSeverity,
  type TimelineTick,
} from './open-entry.ts';

/** Keeps one timeline entry for each maintenance of a member's node. */
export type MaintenanceTimeline = {
  update(tick: TimelineTick): void;
  /** The maintenance for which this member (by default, any member) is down or has just come back. */
  findReboot(tick: TimelineTick, memberId?: string): OpenEntry | undefined;
  findEntry(event: EventEntry, tick: TimelineTick): OpenEntry | undefined;
};

type Maintenance = {
  readonly entry: OpenEntry;
  readonly name: string;
  steps: NodeSteps;
  /** Quorum was lost in some sample, even if the remaining members still reported a leader. */
  lostQuorum?: boolean | undefined;
  /** The write pause and the leader, as of the member's return. */
  pauseSeconds?: number | undefined;
  leader?: string | undefined;
};

export function createMaintenanceTimeline(entries: EntryStore): MaintenanceTimeline {
  /** Includes maintenances that ended with the last sample. */
  const open = new Map<string, Maintenance>();
  /** Evidence of a reboot can still change the label of an entry that has just ended. */
  const ended = new Map<string, Maintenance>();
  const find = (matches: (maintenance: Maintenance) => boolean) => [...open.values()].findLast(matches)?.entry;
  const findReboot: MaintenanceTimeline['findReboot'] = ({ view }, id) =>
    find(
      ({ steps }) =>
        (id === undefined || id === steps.memberId) &&
        !steps.isUnplanned &&
        (steps.phase.kind === 'down' || hasJustReturned(steps, view.at)),
    );
  return {
    update(tick) {
      const { at, nodeSteps = [], members } = tick.view;
      shiftKeys([open, ended], tick.stepMs);
      for (const [key, maintenance] of open) {
        if (maintenance.entry.endedAt !== undefined) {
          open.delete(key);
          ended.set(key, maintenance);
        } else if (!nodeSteps.some((steps) => toKey(steps) === key)) abandonMaintenance(maintenance, tick);
      }
      for (const [key, maintenance] of ended) if (!relabelEnded(maintenance, tick)) ended.delete(key);
      for (const steps of nodeSteps.filter((node) => isMaintenanceOpen(node) || open.has(toKey(node)))) {
        const maintenance = open.getOrInsertComputed(toKey(steps), () => ({
          entry: entries.open('maintenance', 'maintenance', Math.min(at, steps.cordonedAt ?? steps.seenAt)),
          name: members.find(({ id }) => id === steps.memberId)?.label ?? steps.node,
          steps,
        }));
        updateMaintenance(maintenance, steps, tick);
      }
    },
    findReboot,
    findEntry({ step, category, subject }, tick) {
      if (step !== undefined) return find(({ steps }) => steps.memberId === subject);
      if (category === 'leader')
        return find(({ name, steps }) => name === tick.view.leader.last?.from && !steps.isUnplanned);
      if (category !== 'restart') return undefined;
      // The metrics page that shows a restart can arrive several samples after the first response.
      const isJustBack = ({ steps }: Maintenance) =>
        steps.memberId === subject && !steps.isUnplanned && tick.view.at - (steps.backAt ?? 0) < 30_000;
      return findReboot(tick, subject) ?? find(isJustBack);
    },
  };
}

const toKey = ({ memberId, seenAt }: NodeSteps): string => `${memberId} ${seenAt}`;

function shiftKeys(maps: readonly Map<string, Maintenance>[], stepMs: number): void {
  for (const map of stepMs === 0 ? [] : maps) {
    const shifted = [...map.values()].map((one) => ({ ...one, steps: shiftTimes(one.steps, stepMs) }));
    map.clear();
    for (const maintenance of shifted) map.set(toKey(maintenance.steps), maintenance);
  }
}

const hasJustReturned = ({ backAt, returnedAt }: NodeSteps, at: number): boolean => backAt === at || returnedAt === at;

/** Returns whether the label can change again. */
function relabelEnded(maintenance: Maintenance, { view }: TimelineTick): boolean {
  const steps = view.nodeSteps?.find((other) => toKey(other) === toKey(maintenance.steps));
  if (steps === undefined) return false;
  maintenance.steps = steps;
  maintenance.entry.label = describeMaintenance(maintenance);
  return view.at - (maintenance.entry.endedAt ?? 0) <= bootReportMs;
}

/** Closes a maintenance whose member was removed, or whose node stays cordoned indefinitely. */
function abandonMaintenance({ entry, name, steps }: Maintenance, { view, moment }: TimelineTick): void {
  entry.endedAt = view.at;
  if (!moment.member(steps.memberId)) entry.label = buildLabel(`${name} cordoned and removed`, []);
  else if (steps.phase.kind === 'down')
    entry.label = { ...buildLabel(`${name} did not come back`, []), span: getDownSpan(steps, view.at) };
}

function updateMaintenance(state: Maintenance, steps: NodeSteps, { view, moment }: TimelineTick): void {
  const { entry } = state;
  state.steps = steps;
  entry.memberId = steps.isUnplanned ? undefined : steps.memberId;
  state.lostQuorum ||= steps.phase.kind === 'down' && getBestCaseMargin(view.quorum) < 0;
  if (hasJustReturned(steps, view.at) && steps.downAt !== undefined) {
    state.pauseSeconds = steps.wasAlreadyDown ? undefined : measurePause(steps.downAt, moment.at, moment);
    state.leader = view.leader.name;
  }
  const hasAlert = view.findings.some(
    (finding) => finding.subject === steps.memberId && finding.severity === 'critical' && !isStanding(finding),
  );
  if (hasAlert && steps.phase.kind === 'down' && !steps.isUnplanned) raiseSeverity(entry, 'critical');
  // Like the headline, the entry returns to info once the reboot is back on track.
  else if (
    !state.lostQuorum &&
    view.members.some((member) => member.id === steps.memberId && isRebooting(view, member))
  )
    entry.severity = 'info';
  entry.endedAt = isMaintenanceOpen(steps) ? undefined : view.at;
  entry.label = describeMaintenance(state);
}

/** The timeline records what happened, so a node that is not back keeps the label of its last step. */
function describeMaintenance(maintenance: Maintenance): EntryLabel {
  const { name, steps } = maintenance;
  const uncordoned = steps.uncordonedAt === undefined ? undefined : 'uncordoned';
  if (steps.isUnplanned) return buildLabel(`${name} cordoned`, ['it had already failed', uncordoned]);
  const phase = getStepPhase(steps);
  switch (phase.kind) {
    case 'draining':
    case 'drained':
      return phase.hasEtcdRestarted ? describeReboot(maintenance) : describeCordon(maintenance);
    case 'upgrading':
      return buildLabel(`${name} is being upgraded`, []);
    case 'down':
      return { ...describeWhileDown(maintenance, phase.hasPodsLeft), span: getDownSpan(steps, undefined) };
    case 'unconfirmed':
      return describeCordon(maintenance);
    case 'etcd-restarted':
    case 'back':
      return describeReboot(maintenance);
    case 'reverted':
      return describeCordon(maintenance, steps.isUnconfirmed ? uncordoned : withoutReboot);
    case 'done':
      if (phase.work === 'upgrade') return buildLabel(`${name} upgraded`, []);
      return phase.work === 'drain' ? describeCordon(maintenance, withoutReboot) : describeReboot(maintenance);
  }
}

const withoutReboot = 'uncordoned without a reboot';

function describeCordon({ name, steps }: Maintenance, ending?: string): EntryLabel {
  const title = steps.drainedAt === undefined ? `${name} cordoned` : `${name} cordoned, drained`;
  return buildLabel(title, [describeInterruption(steps), ending]);
}

/** The entry lasts from the cordon to the uncordon, but a label that names the reboot gets the time of the reboot. */
function getDownSpan({ downAt, wasAlreadyDown }: NodeSteps, endedAt: number | undefined): EntrySpan | undefined {
  return downAt === undefined ? undefined : { at: downAt, endedAt, preexisting: wasAlreadyDown };
}

function describeWhileDown({ name, steps, entry }: Maintenance, hasPodsLeft: boolean): EntryLabel {
  if (entry.severity !== 'info') return buildLabel(`${name} down`, ['the reboot is not going as planned']);
  if (hasPodsLeft) return buildLabel(`${name} down while cordoned`, ['its node is not drained']);
  const formatStep = (step: string, at: number | undefined) => at !== undefined && `${step} ${formatClock(at)}`;
  return buildLabel(`${name} rebooting as planned`, [
    formatStep('cordoned', steps.cordonedAt) || 'cordoned',
    formatStep('drained', steps.drainedAt),
    steps.wasAlreadyDown ? 'down before etcdoc started' : formatStep('down', steps.downAt),
    steps.uncordonedAt !== undefined && 'uncordoned',
  ]);
}

function describeInterruption({ unreachableSeconds, isUnconfirmed }: NodeSteps): string | undefined {
  if (unreachableSeconds === undefined) return undefined;
  const outcome = isUnconfirmed ? ', no restart confirmed' : ' without a restart';
  return `unreachable for ${formatSpanSeconds(unreachableSeconds)}${outcome}`;
}

function describeReboot({ name, steps, entry, pauseSeconds, leader, lostQuorum }: Maintenance): EntryLabel {
  const seconds = getDowntimeSeconds(steps);
  const hasHandedOver = steps.wasLeader && leader !== undefined && leader !== name;
  const event = steps.hasRebooted ? `${name} rebooted` : `etcd restarted on ${name}`;
  const asPlanned = steps.hasRebooted ? ' as planned' : '';
  const isOpen = isMaintenanceOpen(steps);
  const title = isOpen
    ? `${name} still cordoned after ${steps.hasRebooted ? 'its reboot' : 'etcd restarted'}`
    : `${event}${entry.severity === 'info' ? asPlanned : ' with an alert'}`;
  const label = buildLabel(title, [
    seconds !== undefined && `down ${formatSpanSeconds(seconds)}`,
    // An election between two samples pauses writes unnoticed.
    !((steps.wasLeader || lostQuorum) && pauseSeconds === 0) && describeWritePause(pauseSeconds),
  ]);
  const text = hasHandedOver ? `${label.text}; leader moved to ${leader}` : label.text;
  const shorter = listForms(label);
  if (isOpen) return { text, shorter, short: `${name} still cordoned` };
  return { text, shorter, short: title, span: getDownSpan(steps, steps.backAt) };
}
