import type { Severity } from '../core/severity.ts';
import type { Episode } from '../history/episodes/episodes.ts';
import type { PastSource } from '../history/past/evidence.ts';
import type { PastOutage } from '../history/past/outages.ts';
import type { CauseId } from './cause.ts';
import type { EventEntry } from './finding.ts';

/** A group of related events, such as one reboot, shown as one line. */
export type TimelineEntry = {
  /** Stable across views. The entry disappears from later views if it turns out to be part of another. */
  readonly id: string;
  /** `load` is a drain, rollout or burst. `incident` is a cause or an alert. `note` is anything else. */
  readonly kind: 'maintenance' | 'load' | 'incident' | 'mark' | 'note';
  /**
   * When the thing that `short` names began, in epoch ms. Related events can be earlier or later. `endedAt` equals this
   * for an instantaneous entry, and is undefined for an ongoing one.
   */
  readonly at: number;
  /** Whether the entry could have begun before monitoring did. */
  readonly preexisting?: boolean | undefined;
  readonly endedAt?: number | undefined;
  /** The worst severity so far. */
  readonly severity: Severity;
  readonly text: string;
  /** Forms between `text` and `short`, longest first. */
  readonly shorter?: readonly string[] | undefined;
  /** The cause that the entry is named after. */
  readonly cause?: CauseId | undefined;
  /** Set if the entry is derived from the history: one member's absences, an outage, or elections without either. */
  readonly subject?: 'member' | 'outage' | 'election' | undefined;
  /** The absences of a member, or those of a maintenance. */
  readonly absences?: readonly MemberAbsence[] | undefined;
  /** The member of a maintenance, unless it had failed before. */
  readonly memberId?: string | undefined;
  /** For narrow screens: "cp-2 rebooted as planned". */
  readonly short: string;
  /** Set for a failure that is over. */
  readonly recap?: Recap | undefined;
  /** Where etcdoc read about it, if it was over before the first sample. */
  readonly source?: string | undefined;
  /** The keys of the active alerts that this entry represents. */
  readonly alertKeys?: readonly string[] | undefined;
  /** Oldest first. Beyond 100 events, only the first and last 50 are retained. */
  readonly events: readonly EventEntry[];
  readonly omittedEvents?: number | undefined;
};

export const sourcesEntryId = 'past sources';

/** Whether the entry says when etcdoc started or what it has read, rather than what the cluster did. */
export const isAboutMonitor = ({ id, events }: TimelineEntry): boolean =>
  id === sourcesEntryId || events[0]?.category === 'start';

/** `text` is a sentence that continues with the age of the entry's end. */
type Recap = {
  readonly text: string;
  /** What the members did, longest form first. */
  readonly details?: readonly string[] | undefined;
  readonly isOutage?: boolean | undefined;
  /** The failure was at an unknown time after the entry. */
  readonly isBound?: boolean | undefined;
};

/** In wall ms. `endedAt` is undefined while it lasts. */
type ObservedSpan = {
  readonly at: number;
  readonly endedAt?: number | undefined;
  /** The start or the end was not observed, so the length is a lower bound. */
  readonly isPartial?: boolean | undefined;
  /** Set if it was over before the first sample. */
  readonly source?: PastSource | undefined;
};

/** A period in which the whole cluster accepted no writes, or did not respond. */
export type Outage = ObservedSpan & { readonly reason: PastOutage['reason'] | 'no-answer' };

/** An episode as the timeline shows it. It has no length if only the restart is known. */
export type MemberAbsence = ObservedSpan &
  Pick<Episode, 'restarts' | 'wasLeader' | 'wasPlanned'> & {
    readonly id: string;
    readonly memberId: string;
    readonly name: string;
    readonly state: 'down' | 'unreachable' | 'unresponsive' | 'cut off' | 'without a leader';
    /** The member's node reported a new boot ID. */
    readonly hasRebooted: boolean;
    /** The member left the member list instead of coming back. */
    readonly wasRemoved: boolean;
  };

/** Beyond this count, the oldest finished entry is dropped. */
export const maxTimelineEntries = 500;
