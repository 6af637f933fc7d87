import type { Unit } from '../../util/format.ts';
import type { CheckId } from '../core/check-id.ts';
import type { Message } from '../core/message.ts';
import type { UnknownValue } from '../core/reading.ts';
import type { Severity } from '../core/severity.ts';
import type { Step } from '../core/step.ts';

/** A problem that a check has found. */
export type Finding = FindingState & {
  readonly check: CheckId;
  readonly severity: Severity;
  readonly subjectType: 'member' | 'cluster' | 'endpoint' | 'file';
  /** The id of the member, 'cluster', or the name of the endpoint or the file. */
  readonly subject: string;
  /** Name of the member, or 'cluster'. */
  readonly subjectName: string;
  readonly value?: number | undefined;
  readonly threshold?: number | undefined;
  /** Whether the threshold comes from the config file. */
  readonly isCustomThreshold?: true | undefined;
  /** Carried over from an earlier sample, because this sample cannot measure it. */
  readonly isCarriedOver?: true | undefined;
  /** The inhibit rule that lowered its severity to info. */
  readonly inhibitedBy?: 'planned-reboot' | 'outage-over' | 'defragmentation' | 'learner' | undefined;
  /** What the finding is left over from: "cp-2 was down until 12s ago". */
  readonly afterEffectOf?: string | undefined;
  /** The check has already waited for the problem to last, so its alert does not. */
  readonly hasLasted?: true | undefined;
  /** Set on a symptom that no cause explains: the evidence at hand, and the diagnostic to run. */
  readonly unexplained?: { readonly evidence: readonly string[]; readonly step: Step } | undefined;
  readonly unit?: Unit | undefined;
  /** One sentence without the subject's name in front: "WAL fsync p99 38 ms > 10 ms". */
  readonly text: string;
  /** Shorter forms of `text`, longest first. */
  readonly shorter?: readonly string[] | undefined;
  /** Replaces a `text` in the present tense on the timeline, once the problem is over. */
  readonly past?: Message | undefined;
  /** Details that support `text`, shown if no cause explains the finding. */
  readonly evidence?: readonly string[] | undefined;
  /** It names the reason for failing requests, so it ranks like a cause. */
  readonly isDirectEvidence?: boolean | undefined;
  /** Set if the finding is a repeated log line. `kind` is the id of its pattern. */
  readonly logged?: { readonly kind: string; readonly isAboutClient: boolean } | undefined;
  readonly remedy: Step;
  readonly source: string;
};

/** A finding can be usual or pending, but not both. */
type FindingState =
  | {
      /** A latency that has always been above its default threshold. It alerts, but the cluster is healthy. */
      readonly isUsual?: true | undefined;
      readonly isPending?: undefined;
    }
  | {
      /** A new warning whose alert has not fired yet. It is listed, but does not change the state of the cluster. */
      readonly isPending: true;
      readonly isUsual?: undefined;
    };

/** A check that could not run for a subject. It never counts as passed. */
export type UnmeasuredCheck = {
  readonly check: CheckId;
  /** Member id, or 'cluster'. */
  readonly subject: string;
  readonly subjectName: string;
  /** The reason, without the subject's name: "needs 4m12s more of history". */
  readonly text: string;
  /** The reason as a code, if it is one of the common ones. */
  readonly reason?: UnknownValue['reason'] | undefined;
  /** The reason is a finding in itself, such as a read error, so the short report prints it. */
  readonly isNotable?: boolean | undefined;
  /** Seconds until the check can run, if it only lacks history. */
  readonly secondsLeft?: number | undefined;
};

/** A finding over time. When it returns soon after it cleared, it is still the same alert. */
export type Alert = {
  /** The check id and subject, which identify the alert over time. */
  readonly key: string;
  readonly check: CheckId;
  readonly subject: string;
  readonly subjectName: string;
  /** The worst severity it has reached. */
  readonly severity: Severity;
  readonly raisedAt: number;
  /** Whether the problem could predate monitoring, in which case its duration is a lower bound. */
  readonly preexisting?: boolean | undefined;
  readonly lastMeasuredAt?: number | undefined;
  /** How long its finding had to last before it became an alert. */
  readonly forSeconds?: number | undefined;
  readonly clearedAt?: number | undefined;
  /** When the finding disappeared. Set while the alert waits to clear. */
  readonly absentSince?: number | undefined;
  readonly isMemberRemoved?: boolean | undefined;
  /** How often the finding returned within the merge window. */
  readonly flaps: number;
  readonly min?: number | undefined;
  readonly max?: number | undefined;
  /** The most recent finding. */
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
  /** The related alert, whose duration and values the screen shows. */
  readonly alertKey?: string | undefined;
  /** The kind of change, if the event can be part of a larger timeline entry. */
  readonly category?: 'start' | 'membership' | 'restart' | 'leader' | 'node' | 'notice' | undefined;
  /** The related step in the maintenance of the member's node. */
  readonly step?: NodeStep | undefined;
  /** A change to nodes that run no member. */
  readonly nodeChange?: 'cordoned' | 'uncordoned' | 'deleted' | undefined;
};

export type NodeStep = 'cordoned' | 'drained' | 'down' | 'returned' | 'back' | 'uncordoned';

export const clusterSubject = { subjectType: 'cluster', subject: 'cluster', subjectName: 'cluster' } as const;
