import { formatDuration, plural } from '../basics/format.ts';
import { withDetails } from '../basics/message.ts';
import { severityWords } from '../basics/severity-words.ts';
import { causeNote } from '../causes/cause-words.ts';
import { lastRestart } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { isLearner, unstarted } from '../sample/access.ts';
import { labelAmong } from '../sample/labels.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import type { Cause } from '../view/cause.ts';
import type { Alert, EventEntry } from '../view/finding.ts';
import { leaderChanges } from '../view/leadership.ts';
import { type AlertChange, clearedText } from './alerts.ts';
import { nodeEventsOf } from './node-events.ts';

/** An alert that returned more often than this has no more lines; the list of alerts goes on counting. */
const loggedReturns = 3;

/** The lines that a moment adds to the event log, first to last; `before` is the sample before it, `causes` are those of this one. */
export function eventsOf(
  moment: Moment,
  before: ClusterSample | undefined,
  changes: readonly AlertChange[],
  causes: readonly Cause[],
): EventEntry[] {
  const { sample } = moment;
  return [
    ...(before ? [] : [startOf(sample)]),
    ...marksOf(sample),
    ...allAbout('notice', noticesOf(sample, before)),
    ...(before ? allAbout('membership', membershipOf(sample, before)) : []),
    ...allAbout('restart', restartsOf(moment)),
    ...allAbout('leader', leaderOf(moment)),
    ...allAbout('node', nodeEventsOf(moment)),
    ...changes.flatMap((change) => alertLine(sample, change, causes) ?? []),
  ];
}

/** The line for the end of a notice. */
export const noticeOver = (text: string): string => `resolved: ${text}`;

const allAbout = (about: EventEntry['about'], events: readonly EventEntry[]): EventEntry[] =>
  events.map((event) => ({ ...event, about }));

function startOf(sample: ClusterSample): EventEntry {
  const count = sample.members.length;
  return {
    at: sample.at,
    kind: 'INFO',
    about: 'start',
    ...withDetails('etcdoc started', [plural(count, '# member'), `interval ${formatDuration(sample.intervalSeconds)}`]),
  };
}

function marksOf(sample: ClusterSample): EventEntry[] {
  return (sample.marks ?? []).map(({ at, text }) => ({ at, kind: 'MARK', text }));
}

/** Every sample repeats a notice that still holds: only its begin and its end are lines. */
function noticesOf({ at, notices = [] }: ClusterSample, before: ClusterSample | undefined): EventEntry[] {
  const known = before?.notices ?? [];
  return [
    ...notices.filter((text) => !known.includes(text)).map((text): EventEntry => ({ at, kind: 'WARN', text })),
    ...known
      .filter((text) => !notices.includes(text))
      .map((text): EventEntry => ({ at, kind: 'OK', text: noticeOver(text) })),
  ];
}

function memberLine({ at, members }: ClusterSample, member: MemberSample, text: string, short = text): EventEntry {
  return { at, kind: 'INFO', subject: member.id, subjectName: labelAmong(members, member), text, shorter: [short] };
}

function membershipOf(sample: ClusterSample, before: ClusterSample): EventEntry[] {
  // No member list at all: nobody answered, which says nothing about the members.
  if (sample.members.length === 0 || before.members.length === 0) return [];
  const line = (member: MemberSample, text: string, short?: string) => memberLine(sample, member, text, short);
  const removed = before.members
    .filter(({ id }) => !sample.members.some((member) => member.id === id))
    .map((member) => line(member, 'was removed from the cluster', 'was removed'));
  const others = sample.members.flatMap((member) => {
    const old = before.members.find(({ id }) => id === member.id);
    if (!old) {
      const as = isLearner(member) ? ' as a learner' : '';
      return [
        line(member, `was added to the cluster${as}${unstarted(member) ? ', not started yet' : ''}`, 'was added'),
      ];
    }
    const lines: EventEntry[] = [];
    if (isLearner(old) && !isLearner(member))
      lines.push(line(member, 'was promoted from learner to voter', 'was promoted'));
    if (old.name !== member.name) {
      lines.push(line(member, old.name === '' ? `started as ${member.name}` : `was renamed from ${old.name}`));
    }
    return lines;
  });
  return [...removed, ...others];
}

function restartsOf(moment: Moment): EventEntry[] {
  return moment.sample.members.flatMap((member) => {
    const restart = lastRestart(moment, member.id);
    if (restart?.sampleNumber !== moment.sampleNumber) return [];
    const versions = restart.versions ? ` (${restart.versions.join(' -> ')})` : '';
    return [memberLine(moment.sample, member, `restarted${versions}`)];
  });
}

function leaderOf(moment: Moment): EventEntry[] {
  const changes = moment.changes('leader');
  if (changes.at(-1)?.sampleNumber !== moment.sampleNumber) return [];
  const turn = leaderChanges(changes).at(-1);
  if (turn?.to.sampleNumber !== moment.sampleNumber) return [];
  const gap = changes.find((change) => change.sampleNumber > turn.from.sampleNumber && change.value.state === 'none');
  const without = gap ? ` after ${formatDuration(Math.max(0, moment.at - gap.at) / 1000)} without a leader` : '';
  const { from, to } = turn;
  const who = from.value.id === to.value.id ? `${to.value.name} re-elected` : `${from.value.name} -> ${to.value.name}`;
  const term = to.value.term === undefined ? '' : `, term ${to.value.term}`;
  // A change without a pause is what maintenance does; too many of them are an alert.
  const text = `leader changed: ${who}${without}`;
  return [{ at: moment.at, kind: gap ? 'WARN' : 'INFO', text: text + term, shorter: [text] }];
}

function alertLine(
  sample: ClusterSample,
  { kind, alert, check, seconds }: AlertChange,
  causes: readonly Cause[],
): EventEntry | undefined {
  if (check.silent || alert.flaps > loggedReturns) return undefined;
  const subject = alert.subject === 'cluster' ? undefined : alert.subject;
  const base = { at: sample.at, subject, subjectName: subject && alert.subjectName, alertKey: alert.key };
  if (kind !== 'cleared') {
    const cause = causeNote(alert.finding, causes) || undefined;
    const { severity, text, shorter } = alert.finding;
    return { ...base, kind: severityWords[severity], text, shorter, cause };
  }
  if (alert.severity === 'info') return undefined;
  return { ...base, kind: 'OK', text: `${clearedText(alert, seconds)}${returnsOf(alert)}` };
}

/** For an alert that returned: how often, and over what time; the text before it is about the last time only. */
function returnsOf({ flaps, raisedAt, clearedAt = raisedAt }: Alert): string {
  return flaps === 0 ? '' : `; fired ${flaps + 1} times in ${formatDuration((clearedAt - raisedAt) / 1000)}`;
}
