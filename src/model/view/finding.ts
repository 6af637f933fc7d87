import type { CheckId } from '../basics/check-id.ts';
import type { Unit } from '../basics/format.ts';
import type { Unknown } from '../basics/reading.ts';
import type { Severity } from '../basics/severity.ts';
import type { Step } from '../basics/step.ts';

/** A problem that a check has found, of one member or of the cluster. */
export type Finding = {
  readonly check: CheckId;
  readonly severity: Severity;
  readonly subjectType: 'member' | 'cluster' | 'endpoint' | 'file';
  /** The id of the member, 'cluster', or the name of the endpoint or the file. */
  readonly subject: string;
  /** Name of the member, or 'cluster'. */
  readonly subjectName: string;
  readonly value?: number | undefined;
  readonly threshold?: number | undefined;
  /** Whether that bound is one of the configuration. */
  readonly isOwnLimit?: true | undefined;
  /** Whether it is that of a sample before, as this one cannot measure it. */
  readonly isHeld?: true | undefined;
  /** The inhibit rule that lowered its severity to info. */
  readonly inhibitedBy?: 'planned-reboot' | 'outage-over' | 'defragmentation' | undefined;
  /** Set on a symptom that no cause explains: the evidence at hand, and the diagnostic to run. */
  readonly unexplained?: { readonly evidence: readonly string[]; readonly step: Step } | undefined;
  readonly unit?: Unit | undefined;
  /** One sentence without the subject's name in front: "WAL fsync p99 38 ms > 10 ms". */
  readonly text: string;
  /** Shorter forms of `text`, longest first. */
  readonly shorter?: readonly string[] | undefined;
  readonly remedy: Step;
  readonly source: string;
};

/** Where a check could not be made, and why. It is never counted as passed. */
export type UnmeasuredCheck = {
  readonly check: CheckId;
  /** Member id, or 'cluster'. */
  readonly subject: string;
  readonly subjectName: string;
  /** Why, without the subject in front: "needs 4m12s more of history". */
  readonly text: string;
  /** The reason as a code, if it is one of the common ones. */
  readonly reason?: Unknown['reason'] | 'no-api' | undefined;
  /** Seconds until it can be made, where only history is missing. */
  readonly secondsLeft?: number | undefined;
};

/** A finding over time. When it returns soon after it cleared, it is still the same alert. */
export type Alert = {
  /** Check and subject, which identify it over time. */
  readonly key: string;
  readonly check: CheckId;
  readonly subject: string;
  readonly subjectName: string;
  /** The worst severity it has reached. */
  readonly severity: Severity;
  readonly raisedAt: number;
  /** Whether it may have begun before etcdoc looked: then it has lasted at least since `raisedAt`. */
  readonly wasFound?: boolean | undefined;
  /** When its finding was last measured. */
  readonly foundAt?: number | undefined;
  /** How long its finding had to last before it became an alert. */
  readonly forSeconds?: number | undefined;
  readonly clearedAt?: number | undefined;
  /** When its finding disappeared, while the alert waits for its end. */
  readonly goneAt?: number | undefined;
  /** It ended because its member is no member any more. */
  readonly hasLeft?: boolean | undefined;
  /** How often it came back within the merge time. */
  readonly flaps: number;
  readonly min?: number | undefined;
  readonly max?: number | undefined;
  /** Its last finding. */
  readonly finding: Finding;
};

/** A line of the event log. */
export type EventEntry = {
  readonly at: number;
  readonly kind: 'CRIT' | 'WARN' | 'INFO' | 'OK' | 'MARK';
  /** Member id, or undefined for the whole cluster. */
  readonly subject?: string | undefined;
  readonly subjectName?: string | undefined;
  readonly text: string;
  /** Shorter forms of `text`, longest first. */
  readonly shorter?: readonly string[] | undefined;
  /** The cause of an alert when it was raised, in a few words. */
  readonly cause?: string | undefined;
  /** The key of the alert that the line is about, if any: the screen shows its duration and values. */
  readonly alertKey?: string | undefined;
  /** What kind of change it tells, where it may be a part of something larger. */
  readonly about?: 'start' | 'membership' | 'restart' | 'leader' | 'node' | 'notice' | undefined;
  /** The step in the maintenance of the member's node that the line is about, if any. */
  readonly step?: NodeStep | undefined;
  /** The change to nodes that have no member. */
  readonly nodeChange?: 'cordoned' | 'uncordoned' | 'deleted' | undefined;
};

export type NodeStep = 'cordoned' | 'drained' | 'down' | 'back' | 'uncordoned';
