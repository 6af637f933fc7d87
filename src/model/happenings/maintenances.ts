import { clockTime } from '../basics/clock.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import { listForms } from '../basics/message.ts';
import { awaySeconds, goesOn, isDown, type NodeSteps } from '../history/node-steps.ts';
import type { EventEntry } from '../view/finding.ts';
import { isRebooting } from '../view/reboots.ts';
import { type Now, type Thread, type Threads, type Words, worsen } from './thread.ts';
import { pauseSince, wholeSeconds, wordsOf, writesText } from './words.ts';

/** Keeps one timeline entry for each maintenance of a member's node. */
export type Maintenances = {
  update(tick: Now): void;
  /** The maintenance for which this member (by default, any member) is down or has just come back. */
  rebooting(tick: Now, memberId?: string): Thread | undefined;
  threadOf(event: EventEntry, tick: Now): Thread | undefined;
};

type Maintenance = {
  readonly thread: Thread;
  readonly name: string;
  steps: NodeSteps;
  /** Quorum was lost in some sample, even if the remaining members still reported a leader. */
  lostQuorum?: boolean | undefined;
  /** The write pause and the leader, as of the member's return. */
  pauseSeconds?: number | undefined;
  leader?: string | undefined;
};

export function createMaintenances(entries: Threads): Maintenances {
  /** Includes maintenances that ended with the last sample. */
  const open = new Map<string, Maintenance>();
  const find = (matches: (maintenance: Maintenance) => boolean) => [...open.values()].findLast(matches)?.thread;
  const findReboot: Maintenances['rebooting'] = ({ view }, id) =>
    find(
      ({ steps }) =>
        (id === undefined || id === steps.memberId) && !steps.unplanned && (isDown(steps) || steps.backAt === view.at),
    );
  return {
    update(tick) {
      const { at, nodeSteps = [], members } = tick.view;
      for (const [key, maintenance] of open) {
        if (maintenance.thread.endedAt !== undefined) open.delete(key);
        else if (!nodeSteps.some((steps) => toKey(steps) === key)) abandon(maintenance, tick);
      }
      for (const steps of nodeSteps.filter((node) => goesOn(node) || open.has(toKey(node)))) {
        const maintenance = getOrCreate(open, toKey(steps), () => ({
          thread: entries.open('maintenance', 'maintenance', Math.min(at, steps.cordonedAt ?? steps.seenAt)),
          name: members.find(({ id }) => id === steps.memberId)?.label ?? steps.node,
          steps,
        }));
        advance(maintenance, steps, tick);
      }
    },
    rebooting: findReboot,
    threadOf({ step, about, subject }, tick) {
      if (step !== undefined) return find(({ steps }) => steps.memberId === subject);
      if (about === 'leader')
        return find(({ name, steps }) => name === tick.view.leader.last?.from && !steps.unplanned);
      if (about !== 'restart') return undefined;
      // The metrics page that shows a restart can arrive several samples after the first response.
      const isJustBack = ({ steps }: Maintenance) =>
        steps.memberId === subject && !steps.unplanned && tick.view.at - (steps.backAt ?? 0) < 30_000;
      return findReboot(tick, subject) ?? find(isJustBack);
    },
  };
}

const toKey = ({ memberId, seenAt }: NodeSteps): string => `${memberId} ${seenAt}`;

/** Closes a maintenance whose member was removed, or whose node stays cordoned indefinitely. */
function abandon({ thread, name, steps }: Maintenance, { view, moment }: Now): void {
  thread.endedAt = view.at;
  if (!moment.member(steps.memberId)) thread.words = wordsOf(`${name} cordoned and removed`, []);
  else if (isDown(steps)) thread.words = wordsOf(`${name} did not come back`, []);
}

function advance(state: Maintenance, steps: NodeSteps, { view, moment }: Now): void {
  const { thread } = state;
  state.steps = steps;
  state.lostQuorum ||= isDown(steps) && view.quorum.healthy + (view.quorum.unknown ?? 0) < view.quorum.needed;
  if (steps.backAt === view.at && steps.downAt !== undefined) {
    state.pauseSeconds = steps.foundDown ? undefined : pauseSince(steps.downAt, moment);
    state.leader = view.leader.name;
  }
  const hasAlert = view.findings.some(({ subject, severity }) => subject === steps.memberId && severity === 'critical');
  if (hasAlert && isDown(steps) && !steps.unplanned) worsen(thread, 'critical');
  // Like the headline, the entry returns to info once the reboot is back on track.
  else if (
    !state.lostQuorum &&
    view.members.some((member) => member.id === steps.memberId && isRebooting(view, member))
  )
    thread.severity = 'info';
  thread.endedAt = goesOn(steps) ? undefined : view.at;
  thread.words = describeMaintenance(state);
}

function describeMaintenance(maintenance: Maintenance): Words {
  const { name, steps, thread } = maintenance;
  const uncordoned = steps.uncordonedAt !== undefined && 'uncordoned';
  const drained = steps.drainedAt !== undefined && 'drained';
  if (steps.unplanned) return wordsOf(`${name} cordoned`, ['it had already failed', uncordoned]);
  if (steps.backAt !== undefined) return describeReboot(maintenance);
  if (steps.isUpgrade && !isDown(steps)) return wordsOf(`${name} ${uncordoned ? 'upgraded' : 'is being upgraded'}`, []);
  if (!isDown(steps))
    return wordsOf(`${name} cordoned${drained ? ', drained' : ''}`, [uncordoned && 'uncordoned without a reboot']);
  if (thread.severity !== 'info') return wordsOf(`${name} down`, ['the reboot is not going as planned']);
  const formatStep = (step: string, at: number | undefined) => at !== undefined && `${step} ${clockTime(at)}`;
  return wordsOf(`${name} rebooting as planned`, [
    formatStep('cordoned', steps.cordonedAt) || 'cordoned',
    formatStep('drained', steps.drainedAt),
    steps.foundDown ? 'down before etcdoc started' : formatStep('down', steps.downAt),
    uncordoned,
  ]);
}

function describeReboot({ name, steps, thread, pauseSeconds, leader, lostQuorum }: Maintenance): Words {
  const seconds = awaySeconds(steps);
  const hasHandedOver = steps.led && leader !== undefined && leader !== name;
  const label = wordsOf(`${name} rebooted${thread.severity === 'info' ? ' as planned' : ' with an alert'}`, [
    seconds !== undefined && `down ${wholeSeconds(seconds)}`,
    // An election between two samples pauses writes unnoticed.
    !((steps.led || lostQuorum) && pauseSeconds === 0) && writesText(pauseSeconds),
  ]);
  const details = [hasHandedOver && `leader moved to ${leader}`, goesOn(steps) && 'still cordoned'];
  return { short: label.short, text: [label.text, ...details].filter(Boolean).join('; '), shorter: listForms(label) };
}
