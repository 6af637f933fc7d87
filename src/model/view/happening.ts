import type { Severity } from '../basics/severity.ts';
import type { CauseId } from './cause.ts';
import type { EventEntry } from './finding.ts';

/** One thing that happened, as a person would tell it: many events, one line. */
export type Happening = {
  /** The same in every view that has it. A later view lacks it when it has turned out to be a part of another one. */
  readonly id: string;
  /** `maintenance`: of the node of a member. `load`: a drain, a rollout, a burst. `trouble`: a cause or an alert. `note`: all else. */
  readonly kind: 'maintenance' | 'load' | 'trouble' | 'mark' | 'note';
  /** Wall ms. What takes no time ends when it begins; what still goes on has no end. */
  readonly at: number;
  /** Whether it may have begun before etcdoc looked. */
  readonly wasFound?: boolean | undefined;
  readonly endedAt?: number | undefined;
  /** The worst that it has reached. */
  readonly severity: Severity;
  /** What it was and what it meant: "cp-2 rebooted as planned: away 50s, writes went on". */
  readonly text: string;
  /** Forms between `text` and `short`, longest first. */
  readonly shorter?: readonly string[] | undefined;
  /** The cause that it is named after. */
  readonly cause?: CauseId | undefined;
  /** For little room: "cp-2 rebooted as planned". */
  readonly short: string;
  /** The keys of the alerts in force that it stands for. */
  readonly alertKeys?: readonly string[] | undefined;
  /** Oldest first; of more than a hundred the first and the last fifty. */
  readonly events: readonly EventEntry[];
};
