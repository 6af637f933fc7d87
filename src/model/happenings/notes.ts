import { noticeOver } from '../alerts/event-log.ts';
import type { CheckId } from '../basics/check-id.ts';
import type { EventEntry } from '../view/finding.ts';
import type { Now, Thread, Threads, Words } from './thread.ts';
import { checkTitle } from './trouble-words.ts';
import { fewNames, wordsOf } from './words.ts';

/** What a change of the members brings with it. */
const ofMembership: ReadonlySet<CheckId> = new Set(['learner', 'even-members', 'member-unstarted'] as const);

/** The thread of an event that is a part of nothing else. Events of one kind in a short time share one. */
export function noteOf(event: EventEntry, threads: Threads, { view }: Now): Thread {
  const { at, about, kind, text, shorter = [], subjectName } = event;
  if (about === 'notice') return noticeOf(event, threads);
  const check = view.alerts.find(({ key }) => key === event.alertKey)?.check;
  const membership = check && ofMembership.has(check) ? threads.recent('membership', at) : undefined;
  if (membership) return membership;
  // Should the changes of the leader become a trouble, this thread is its begin.
  const topic = about === 'leader' ? 'leader-flapping' : check && `note ${check}`;
  const thread =
    (topic && threads.recent(topic, at)) ||
    threads.open(topic ?? about ?? 'note', kind === 'MARK' ? 'mark' : 'note', at);
  if (thread.kind === 'trouble') return thread;
  const events = [...thread.events, event];
  const names = events.flatMap((one) => one.subjectName ?? []);
  const who = subjectName === undefined ? '' : `${fewNames(names, 'members')}${check ? ':' : ''} `;
  if (about === 'leader') {
    thread.endedAt = at;
    thread.words = leaderWords(events.length, event, view.leader.name);
  } else {
    const short = check ? checkTitle(check) : (shorter.at(-1) ?? text);
    thread.words = { text: who + text, shorter: shorter.map((form) => who + form), short: who + short };
  }
  return thread;
}

function leaderWords(changes: number, { text, shorter = [] }: EventEntry, leader = 'another member'): Words {
  if (changes > 1) return wordsOf(`leader changed ${changes} times`, [`last to ${leader}`]);
  return { short: `${leader} became leader`, text: shorter[0] ?? text };
}

/** A problem of etcdoc itself goes on until the event that says that it is over. */
function noticeOf({ at, kind, text }: EventEntry, threads: Threads): Thread {
  const isOver = kind === 'OK';
  const topic = isOver ? text : noticeOver(text);
  const thread = threads.recent(topic, at) ?? threads.open(topic, 'note', at);
  thread.severity = 'warning';
  thread.endedAt = isOver ? at : undefined;
  if (!isOver) thread.words = { text, short: text };
  return thread;
}
