import { isPresent } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { type Episode, listEpisodes } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import { bootReportMs } from '../history/node-maintenance.ts';
import { getPast } from '../history/past/past.ts';
import type { MemberAbsence } from '../view/timeline-entry.ts';
import type { KnownMember, Observations } from './observations.ts';

/** Returns the episodes of all members, watched or read, oldest first. Each covers only time that was observed. */
export function listAbsences(moment: Moment, { members, gaps }: Observations): readonly MemberAbsence[] {
  const all = [...members].flatMap(([memberId, member]) => {
    const episodes = listEpisodes(moment, memberId).filter((one) => one.kind !== 'unobserved' || hasRestart(one));
    const rebooted = listBootReports(moment, memberId, member).map((at) => findReboot(episodes, at));
    return episodes.flatMap((episode) => {
      const { kind, start, end, lastSeenAt, wasLeader, wasPlanned, source } = episode;
      const wasRemoved = end === undefined && member.endedAt !== undefined;
      const absence: MemberAbsence = {
        id: `${memberId} ${start.sampleNumber} ${kind === 'cut-off' || kind === 'isolated' ? kind : 'away'}`,
        memberId,
        name: member.name,
        state: nameState(episode),
        at: start.at,
        endedAt: end?.at ?? member.endedAt,
        isPartial: lastSeenAt === undefined || wasRemoved,
        restarts: episode.restarts.filter(({ isFirstSighting }) => !isFirstSighting),
        hasRebooted: rebooted.includes(episode),
        wasRemoved,
        wasLeader,
        wasPlanned,
        source,
      };
      return splitAtGaps(wasNoticedLate(absence, moment) ? { ...absence, isPartial: true } : absence, gaps);
    });
  });
  return all.sort((a, b) => a.at - b.at);
}

const hasRestart = ({ restarts }: Episode): boolean => restarts.some(({ isFirstSighting }) => !isFirstSighting);

/** If no other host responded either, the fault can be on etcdoc's side. */
function nameState({ kind, outcome, wasOutOfSight }: Episode): MemberAbsence['state'] {
  if (kind === 'cut-off' || kind === 'isolated') return kind === 'isolated' ? 'without a leader' : 'cut off';
  if (outcome === 'restarted' || kind === 'port-closed') return 'down';
  return wasOutOfSight || kind === 'host-unreachable' ? 'unreachable' : 'unresponsive';
}

/** The times at which a new boot ID was seen in the samples, in the WAL, or by the kubelet's Rebooted event. */
function listBootReports(moment: Moment, id: string, { name, boots }: KnownMember): readonly number[] {
  const { name: node = name, rebootedAt, previousRebootAt } = moment.member(id)?.node ?? {};
  const written = getPast(moment)?.facts.wal?.events.filter((one) => one.kind === 'reboot' && one.node === node);
  return [...[...boots, ...(written ?? [])].map(({ at }) => at), rebootedAt, previousRebootAt].filter(isPresent);
}

/** A kubelet can report the boot before it starts etcd. */
const bootLeadMs = 30_000;

function findReboot(episodes: readonly Episode[], reportedAt: number): Episode | undefined {
  const last = episodes.findLast(
    ({ outcome, start, end }) => outcome === 'restarted' && start.at <= reportedAt + (start === end ? bootLeadMs : 0),
  );
  return reportedAt <= (last?.end?.at ?? Infinity) + bootReportMs ? last : undefined;
}

/** A host without power closes its connections only when it is back, so a peer's log can have just the last seconds. */
function wasNoticedLate({ source, at, endedAt = at, hasRebooted }: MemberAbsence, moment: Moment): boolean {
  if (source === undefined || at === endedAt) return false;
  const isInOutage = getPast(moment)?.outages.some(
    ({ reason, from, to }) => reason === 'quorum-lost' && from + 1000 < at && at < to,
  );
  return isInOutage === true || (hasRebooted && endedAt - at < timings.restartSeconds * 1000);
}

/** The member can have been back during a gap. */
function splitAtGaps(absence: MemberAbsence, gaps: Observations['gaps']): readonly MemberAbsence[] {
  const { id, at, endedAt = Infinity } = absence;
  const gap = gaps.find((one) => one.at >= at && one.at < endedAt);
  const isPartial = absence.isPartial || gaps.some((one) => one.endedAt === at && endedAt > at);
  if (gap === undefined) return [{ ...absence, isPartial }];
  const before = { ...absence, endedAt: gap.at, isPartial: true };
  if (endedAt <= gap.endedAt) return [before];
  return [{ ...before, restarts: [] }, ...splitAtGaps({ ...absence, id: `${id}+`, at: gap.endedAt }, gaps)];
}
