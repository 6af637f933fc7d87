import { shiftTimes } from '../history/store/elapsed-time.ts';
import { getUniqueLabel } from '../sample/access.ts';
import type { ClusterSample } from '../sample/sample.ts';
import type { Alert } from '../view/finding.ts';
import { maxTimelineEntries, type Outage } from '../view/timeline-entry.ts';
import type { ClusterView } from '../view/view.ts';
import type { TimelineTick } from './open-entry.ts';

/** What the timeline needs beside the history's episodes and elections. Each list is oldest first. */
export type Observations = {
  readonly outages: readonly Outage[];
  /** The periods without samples. */
  readonly gaps: readonly { readonly at: number; readonly endedAt: number }[];
  /** By ID, including members that have left. */
  readonly members: ReadonlyMap<string, KnownMember>;
};

export type KnownMember = {
  readonly name: string;
  readonly bootId?: string | undefined;
  /** When its node reported another boot ID. */
  readonly boots: readonly { readonly at: number }[];
  /** When it left the member list. */
  readonly endedAt?: number | undefined;
};

export const noObservations: Observations = { outages: [], gaps: [], members: new Map() };

/** Each list keeps its identity until it changes. */
export function addObservations(earlier: Observations, { moment, view, stepMs }: TimelineTick): Observations {
  const before = stepMs === 0 ? earlier : shiftObservations(earlier, stepMs);
  const gapFrom = moment.previous ? undefined : moment.earlier(moment.sampleNumber - 1)?.at;
  const gaps = gapFrom === undefined ? before.gaps : append(before.gaps, { at: gapFrom, endedAt: moment.at });
  const outages = gapFrom === undefined ? before.outages : endOutage(before.outages, gapFrom, { isCutShort: true });
  return {
    outages: addOutage(outages, view, moment.previous === undefined),
    gaps,
    members: addMembers(before.members, moment.sample),
  };
}

export const findQuorumAlert = (view: ClusterView): Alert | undefined =>
  view.alerts.find(({ check, clearedAt }) => check === 'quorum-lost' && clearedAt === undefined);

const append = <T>(list: readonly T[], item: T): readonly T[] => [...list, item].slice(-maxTimelineEntries);

function endOutage(
  outages: readonly Outage[],
  endedAt: number,
  { isCutShort = false }: { readonly isCutShort?: boolean | undefined } = {},
): readonly Outage[] {
  const last = outages.at(-1);
  if (last === undefined || last.endedAt !== undefined) return outages;
  return outages.with(-1, { ...last, endedAt, isPartial: last.isPartial || isCutShort });
}

/** As in the header, a quorum loss lasts as long as its alert, even if the last member stops responding too. */
function addOutage(outages: readonly Outage[], view: ClusterView, isFirst: boolean): readonly Outage[] {
  const ongoing = outages.at(-1)?.endedAt === undefined ? outages.at(-1)?.reason : undefined;
  const holds = (id: 'quorum-lost' | 'no-answer') =>
    view.causes.some(({ cause }) => cause === id) || (id === ongoing && id === 'quorum-lost' && findQuorumAlert(view));
  const reason = (['quorum-lost', 'no-answer'] as const).find(holds);
  if (reason === ongoing) return outages;
  const ended = endOutage(outages, view.at);
  return reason === undefined ? ended : append(ended, { reason, at: view.at, isPartial: isFirst });
}

/** An empty member list means that no member responded. */
function addMembers(known: Observations['members'], { members, at }: ClusterSample): Observations['members'] {
  const changes: [string, KnownMember][] = [];
  for (const member of members) {
    const old = known.get(member.id);
    const [name, bootId] = [getUniqueLabel(members, member), member.node?.bootId ?? old?.bootId];
    if (old?.name === name && old.bootId === bootId && old.endedAt === undefined) continue;
    const boots = old?.bootId === undefined || old.bootId === bootId ? (old?.boots ?? []) : append(old.boots, { at });
    changes.push([member.id, { name, bootId, boots }]);
  }
  for (const [id, old] of known)
    if (old.endedAt === undefined && members.length > 0 && !members.some((member) => member.id === id))
      changes.push([id, { ...old, endedAt: at }]);
  return changes.length === 0 ? known : new Map([...known, ...changes].slice(-maxTimelineEntries));
}

function shiftObservations({ outages, gaps, members }: Observations, ms: number): Observations {
  const shiftAll = <T extends { readonly at: number }>(items: readonly T[]) => items.map((one) => shiftTimes(one, ms));
  const shifted = [...members].map(
    ([id, one]) => [id, { ...shiftTimes(one, ms), boots: shiftAll(one.boots) }] as const,
  );
  return { outages: shiftAll(outages), gaps: shiftAll(gaps), members: new Map(shifted) };
}
