import { joinNames } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { capitalize } from '../../util/strings.ts';
import { toLeaderEvent } from '../alerts/event-log.ts';
import { listForms, withDetails } from '../core/message.ts';
import { formatRestartCount } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import { getPast } from '../history/past/past.ts';
import { formatSpanSeconds } from '../history/streak.ts';
import { measureWriteOutage } from '../history/write-availability.ts';
import { isLearner } from '../sample/access.ts';
import { classifyLeaderChange } from '../view/leadership.ts';
import type { MemberAbsence, Outage } from '../view/timeline-entry.ts';
import { type DowntimeGroup, electionMarginMs } from './downtime.ts';
import { buildLabel, describeWritePause, listOrCount, measurePause } from './labels.ts';
import type { EntryLabel } from './open-entry.ts';

export function describeDowntime(group: DowntimeGroup, moment: Moment): EntryLabel {
  if (group.subject === 'member') return describeMember(group, moment);
  return group.subject === 'outage' ? describeOutages(group, moment) : describeElections(group, moment);
}

type Timed = Pick<Outage, 'at' | 'endedAt' | 'isPartial'>;

const getSeconds = ({ at, endedAt = at }: Timed): number => (endedAt - at) / 1000;

const formatTotal = (spans: readonly Timed[]): string =>
  formatSpanSeconds(
    sumBy(spans, getSeconds),
    spans.some(({ isPartial }) => isPartial),
  );

/** Returns undefined if no source shows when the member went down. */
function formatLongest(absences: readonly MemberAbsence[]): string | undefined {
  const [longest] = absences.filter(getSeconds).sort((a, b) => getSeconds(b) - getSeconds(a));
  const hasUnknown = absences.some((one) => one.isPartial || getSeconds(one) === 0);
  return longest && formatSpanSeconds(getSeconds(longest), hasUnknown);
}

/** "rebooted", "restarted 3 times". Returns undefined unless each absence ended with a restart. */
function nameRestarts(absences: readonly MemberAbsence[]): string | undefined {
  if (absences.some(({ restarts }) => restarts.length === 0)) return undefined;
  const count = sumBy(absences, ({ restarts }) => restarts.length);
  if (count > 1) return `restarted ${formatRestartCount(count)} times`;
  return absences[0]?.hasRebooted ? 'rebooted' : 'restarted';
}

/** "down", "unresponsive 3 times" */
function nameStates(absences: readonly MemberAbsence[]): string {
  const [state, other] = new Set(absences.map((one) => one.state));
  const times = absences.length > 1 ? ` ${formatRestartCount(absences.length)} times` : '';
  return `${other === undefined ? state : 'unavailable'}${times}`;
}

function describeMember(group: DowntimeGroup, moment: Moment): EntryLabel {
  const { absences, elections } = group;
  const { name, state, endedAt, wasPlanned, wasRemoved, restarts } = absences.at(-1) as MemberAbsence;
  if (endedAt === undefined) return buildLabel(`${name} ${state}`, []);
  const restart = nameRestarts(absences);
  const title = `${name} ${restart ?? `was ${nameStates(absences)}`}`;
  const length = formatLongest(absences);
  const isSingle = absences.length === 1;
  const lengthWord = restart ? 'down' : 'lasted';
  const version = restarts.at(-1)?.versions?.[1];
  const label = buildLabel(wasPlanned && isSingle ? `${title} during its maintenance` : title, [
    version && `now ${version}`,
    length && `${isSingle ? lengthWord : 'longest'} ${length}`,
    isSingle && describeWritePause(measureWritePause(group, moment)),
  ]);
  const leader = elections.at(-1)?.to.value.name;
  const text = isSingle && leader && leader !== name ? `${label.text}; leader moved to ${leader}` : label.text;
  let recap = `${title} for ${length ?? 'a moment'}, until`;
  if (wasRemoved) recap = `${title}, and was removed`;
  else if (!isSingle || restarts.length > 1) recap = `${title}, last`;
  else if (restart) recap = length ? `${name} was down for ${length}, and ${restart}` : title;
  return {
    text,
    shorter: listForms(label),
    short: label.short,
    recap: wasPlanned && isSingle ? undefined : { text: recap },
  };
}

/** An election between two samples pauses writes unnoticed, and the files show only longer pauses. */
function measureWritePause({ absences: [absence], elections }: DowntimeGroup, moment: Moment): number | undefined {
  const { at = 0, endedAt = at, isPartial, source, wasLeader } = absence ?? {};
  if (isPartial || at === endedAt) return undefined;
  if (source !== undefined)
    return measureWriteOutage(moment, at - (wasLeader ? electionMarginMs : 0), endedAt).failedSeconds || undefined;
  const seconds = measurePause(at, endedAt, moment);
  return seconds === 0 && (wasLeader || elections.length > 0) ? undefined : seconds;
}

const outageTitles: Readonly<Record<Outage['reason'], readonly [present: string, past: string]>> = {
  'quorum-lost': ['quorum lost', 'quorum was lost'],
  'no-answer': ['cluster unreachable', 'the cluster was unreachable'],
  nospace: ['database full', 'the database was full'],
  election: ['no writes', 'writes paused'],
};

/** "quorum lost for 1m00s; m1 down 1m36s, m2 down 45s; writes stopped" */
function describeOutages(group: DowntimeGroup, moment: Moment): EntryLabel {
  const { outages, absences } = group;
  const byReason = [...Map.groupBy(outages, ({ reason }) => reason)].sort(
    ([, a], [, b]) => sumBy(b, getSeconds) - sumBy(a, getSeconds),
  );
  const [[reason, main] = ['quorum-lost', []] as const] = byReason;
  const [title, pastTitle] = outageTitles[reason];
  const hasStopped = outages.some((one) => one.reason !== 'no-answer');
  if (outages.at(-1)?.endedAt === undefined) {
    const names = absences.flatMap(({ name, endedAt }) => (endedAt === undefined ? name : []));
    return buildLabel(title, [
      hasStopped && 'no writes',
      names.length > 0 && `${listOrCount(names, 'members')} unavailable`,
    ]);
  }
  const formatExtent = (same: readonly Outage[]) =>
    same.length > 1 ? `${same.length} times, for ${formatTotal(same)} in total` : `for ${formatTotal(same)}`;
  const extent = byReason.map(([one, same]) => `${outageTitles[one][0]} ${formatExtent(same)}`).join(', and ');
  const details = [...new Set([true, false].map((hasLengths) => describeMembers(group, moment, hasLengths)))].filter(
    Boolean,
  );
  const forms = [...details.map((members) => `${extent}; ${members}`), extent];
  const effect = reason === 'nospace' ? ', alarm NOSPACE' : '';
  return {
    text: hasStopped ? `${forms[0]}; writes stopped${effect}` : (forms[0] ?? extent),
    shorter: forms,
    short: main.length > 1 ? `${title} ${main.length} times` : pastTitle,
    recap: {
      text: `${capitalize(pastTitle)} ${formatExtent(main)}, until`,
      details,
      isOutage: true,
    },
  };
}

/** "m1 rebooted (down 1m36s)", "m2 and m3 down 45s". Members are named together only if their figures are equal. */
function describeMembers({ absences, outages }: DowntimeGroup, moment: Moment, hasLengths: boolean): string {
  const formatFigure = (own: readonly MemberAbsence[]): string => {
    if (own.at(-1)?.endedAt === undefined) return `still ${own.at(-1)?.state}`;
    const [length, restart] = [hasLengths ? formatLongest(own) : undefined, nameRestarts(own)];
    if (length === undefined) return restart ?? nameStates(own);
    if (own.length > 1) return `${nameStates(own)} (longest ${length})`;
    return restart === 'rebooted' ? `rebooted (down ${length})` : `${nameStates(own)} ${length}`;
  };
  const namesByFigure = new Map<string, string[]>();
  for (const [name, own] of Map.groupBy(absences, (one) => one.name))
    namesByFigure.getOrInsert(formatFigure(own), []).push(name);
  const known = Array.from(namesByFigure, ([figure, names]) => `${listOrCount(names, 'members')} ${figure}`);
  // Older releases log no frozen peer. With three voters, a lost quorum means that neither peer responded.
  const localId = getPast(moment)?.facts.memberId;
  const peers = moment.sample.members.filter((member) => !isLearner(member) && member.id !== localId);
  const isLogged = outages.every(({ source, reason }) => source === 'log' && reason === 'quorum-lost');
  if (known.length > 0 || peers.length !== 2 || !isLogged) return known.join(', ');
  return `no response from ${joinNames(peers.map(({ name }) => name))}`;
}

/** An election does not show why the leader was lost, so the label has only the pause and the result. */
function describeElections({ elections, outages }: DowntimeGroup, moment: Moment): EntryLabel {
  const last = elections.at(-1);
  const leader = last?.to.value.name || undefined;
  const pause = outages.length > 0 && `no writes for ${formatTotal(outages)}`;
  const recap = pause ? { text: `Writes paused for ${formatTotal(outages)} during an election, until` } : undefined;
  if (last === undefined || elections.length > 1)
    return { ...buildLabel(`leader changed ${elections.length} times`, [leader && `last to ${leader}`, pause]), recap };
  const former = last.from.value.name;
  if (former !== '' && former !== leader && (pause || classifyLeaderChange(moment, last) === 'failover')) {
    const title = `${former} lost leadership`;
    const text = pause ? `${title}, and writes paused for ${formatTotal(outages)}, until` : title;
    return { ...buildLabel(title, [pause, leader && `${leader} became leader`]), recap: { text } };
  }
  const [text = ''] = toLeaderEvent(last, moment.changes('leader')).shorter ?? [];
  const short = leader ? `${leader} became leader` : 'leader changed';
  return { ...(pause ? withDetails(short, [pause]) : { text }), short, recap };
}
