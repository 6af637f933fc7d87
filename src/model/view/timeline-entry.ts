import type { Severity } from '../core/severity.ts';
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
  /** The entry groups the episodes of unavailable members, and any resulting outage. */
  readonly isDowntime?: boolean | undefined;
  /** For narrow screens: "cp-2 rebooted as planned". */
  readonly short: string;
  /** For a failure that is over: a sentence for line 1, which continues with the age of its end. */
  readonly recap?: { readonly text: string; readonly isOutage?: boolean | undefined } | undefined;
  /** Where etcdoc read about it, if it was over before the first sample. */
  readonly source?: string | undefined;
  /** The keys of the active alerts that this entry represents. */
  readonly alertKeys?: readonly string[] | undefined;
  /** Oldest first. Beyond 100 events, only the first and last 50 are retained. */
  readonly events: readonly EventEntry[];
  readonly omittedEvents?: number | undefined;
};

/** Beyond this count, the oldest finished entry is dropped. */
export const maxTimelineEntries = 500;
