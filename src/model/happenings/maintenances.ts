import { clockTime } from '../basics/clock.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import { listForms } from '../basics/message.ts';
import { awaySeconds, goesOn, isDown, type NodeSteps } from '../history/node-steps.ts';
import type { EventEntry } from '../view/finding.ts';
import { isRebooting } from '../view/reboots.ts';
import { type Now, type Thread, type Threads, type Words, worsen } from './thread.ts';
import { pauseSince, wholeSeconds, wordsOf, writesText } from './words.ts';

/** One thread for each maintenance of the node of a member. */
export type Maintenances = {
  update(now: Now): void;
  /** The maintenance for which this member is down, or was until this sample; without an id that of any member. */
  rebooting(now: Now, memberId?: string): Thread | undefined;
  /** The maintenance that an event is a part of. */
  threadOf(event: EventEntry, now: Now): Thread | undefined;
};

type Maintenance = {
  readonly thread: Thread;
  readonly name: string;
  steps: NodeSteps;
  /** Whether quorum was gone in a sample; the others may still name a leader then. */
  lostQuorum?: boolean | undefined;
  /** Both as they were when the member came back. */
  pauseSeconds?: number | undefined;
  leader?: string | undefined;
};

export function createMaintenances(threads: Threads): Maintenances {
  /** Those that go on, or ended with the last sample. */
  const open = new Map<string, Maintenance>();
  const find = (fits: (one: Maintenance) => boolean) => [...open.values()].findLast(fits)?.thread;
  const rebooting: Maintenances['rebooting'] = ({ view }, id) =>
    find(
      ({ steps }) =>
        (id === undefined || id === steps.memberId) && !steps.unplanned && (isDown(steps) || steps.backAt === view.at),
    );
  return {
    update(now) {
      const { at, nodeSteps = [], members } = now.view;
      for (const [key, one] of open) {
        if (one.thread.endedAt !== undefined) open.delete(key);
        else if (!nodeSteps.some((steps) => keyOf(steps) === key)) giveUp(one, now);
      }
      for (const steps of nodeSteps.filter((one) => goesOn(one) || open.has(keyOf(one)))) {
        const one = getOrCreate(open, keyOf(steps), () => ({
          thread: threads.open('maintenance', 'maintenance', Math.min(at, steps.cordonedAt ?? steps.seenAt)),
          name: members.find(({ id }) => id === steps.memberId)?.label ?? steps.node,
          steps,
        }));
        advance(one, steps, now);
      }
    },
    rebooting,
    threadOf({ step, about, subject }, now) {
      if (step !== undefined) return find(({ steps }) => steps.memberId === subject);
      if (about === 'leader') return find(({ name, steps }) => name === now.view.leader.last?.from && !steps.unplanned);
      if (about !== 'restart') return undefined;
      // The metrics page that shows a restart may come some samples after the first answer.
      const isJustBack = ({ steps }: Maintenance) =>
        steps.memberId === subject && !steps.unplanned && now.view.at - (steps.backAt ?? 0) < 30_000;
      return rebooting(now, subject) ?? find(isJustBack);
    },
  };
}

const keyOf = ({ memberId, seenAt }: NodeSteps): string => `${memberId} ${seenAt}`;

/** Its member was removed, or its node stays cordoned for good. */
function giveUp({ thread, name, steps }: Maintenance, { view, moment }: Now): void {
  thread.endedAt = view.at;
  if (!moment.member(steps.memberId)) thread.words = wordsOf(`${name} cordoned and removed`, []);
  else if (isDown(steps)) thread.words = wordsOf(`${name} did not come back`, []);
}

function advance(one: Maintenance, steps: NodeSteps, { view, moment }: Now): void {
  const { thread } = one;
  one.steps = steps;
  one.lostQuorum ||= isDown(steps) && view.quorum.healthy + (view.quorum.unknown ?? 0) < view.quorum.needed;
  if (steps.backAt === view.at && steps.downAt !== undefined) {
    one.pauseSeconds = steps.foundDown ? undefined : pauseSince(steps.downAt, moment);
    one.leader = view.leader.name;
  }
  const isAlarm = view.findings.some(({ subject, severity }) => subject === steps.memberId && severity === 'critical');
  if (isAlarm && isDown(steps) && !steps.unplanned) worsen(thread, 'critical');
  // The event follows the headline when the reboot goes as planned again.
  else if (!one.lostQuorum && view.members.some((member) => member.id === steps.memberId && isRebooting(view, member)))
    thread.severity = 'info';
  thread.endedAt = goesOn(steps) ? undefined : view.at;
  thread.words = maintenanceWords(one);
}

function maintenanceWords(one: Maintenance): Words {
  const { name, steps, thread } = one;
  const uncordoned = steps.uncordonedAt !== undefined && 'uncordoned';
  const drained = steps.drainedAt !== undefined && 'drained';
  if (steps.unplanned) return wordsOf(`${name} cordoned`, ['it had already failed', uncordoned]);
  if (steps.backAt !== undefined) return rebootedWords(one);
  if (steps.isUpgrade && !isDown(steps)) return wordsOf(`${name} ${uncordoned ? 'upgraded' : 'is being upgraded'}`, []);
  if (!isDown(steps))
    return wordsOf(`${name} cordoned${drained ? ', drained' : ''}`, [uncordoned && 'uncordoned without a reboot']);
  if (thread.severity !== 'info') return wordsOf(`${name} down`, ['the reboot is not going as planned']);
  const timed = (step: string, at: number | undefined) => at !== undefined && `${step} ${clockTime(at)}`;
  return wordsOf(`${name} rebooting as planned`, [
    timed('cordoned', steps.cordonedAt) || 'cordoned',
    timed('drained', steps.drainedAt),
    steps.foundDown ? 'down before etcdoc started' : timed('down', steps.downAt),
    uncordoned,
  ]);
}

function rebootedWords({ name, steps, thread, pauseSeconds, leader, lostQuorum }: Maintenance): Words {
  const seconds = awaySeconds(steps);
  const hasHandedOver = steps.led && leader !== undefined && leader !== name;
  const words = wordsOf(`${name} rebooted${thread.severity === 'info' ? ' as planned' : ' with an alert'}`, [
    seconds !== undefined && `down ${wholeSeconds(seconds)}`,
    // An election between two samples stops the writes unseen.
    !((steps.led || lostQuorum) && pauseSeconds === 0) && writesText(pauseSeconds),
  ]);
  const more = [hasHandedOver && `leader moved to ${leader}`, goesOn(steps) && 'still cordoned'];
  return { short: words.short, text: [words.text, ...more].filter(Boolean).join('; '), shorter: listForms(words) };
}
